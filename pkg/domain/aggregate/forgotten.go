package aggregate

import (
	"cmp"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file determines to whom each text in the log belongs, so that it can be erased with the person.

// owner defines whose text a sealed field contains.
type owner string

const (
	// ofGroup: questions, titles and rules belong to the group and are never erased with a person.
	ofGroup owner = "group"
	// ofActor: a reason belongs to the person who gave it.
	ofActor owner = "actor"
	// ofSpeaker: the event lacks the speaker; the contribution has it.
	ofSpeaker owner = "speaker"
	// ofProposer: a title belongs to the proposer until the group admits the item.
	ofProposer owner = "proposer"
	// ofObjector: an objection belongs to the person who raised it, even if another person recorded it.
	ofObjector owner = "objector"
	// The other values are the names of the field that contains the person.
	ofBy, ofParticipant owner = "by", "participant"
)

// owners has every sealed field of the protocol. A test finds missing ones.
var owners = map[protoreflect.FullName]owner{
	"WorkspaceFounded.name": ofGroup, "WorkspaceDescribed.name": ofGroup, "RetentionStated.basis": ofGroup,
	"InitiativeOpened.title": ofGroup, "InitiativeDescribed.title": ofGroup, "StandingRuleSet.source": ofGroup,
	"ParticipantEnrolled.ref": ofParticipant, "ParticipantEnrolled.name": ofParticipant, "ParticipantNamed.name": ofParticipant,
	"ParticipantForgotten.reason":   ofGroup,
	"UnloggedDecisionReported.text": ofBy, "TaskTaken.text": ofParticipant,
	"SessionPrepared.title": ofGroup, "SessionPrepared.place": ofGroup, "SessionDescribed.title": ofGroup, "SessionDescribed.place": ofGroup,
	"SessionCorrected.title": ofGroup, "SessionCorrected.place": ofGroup, "SessionCalledOff.reason": ofActor,
	"DatesAsked.link": ofGroup, "DatesAnswered.name": ofActor,
	"DocumentAdded.title": ofBy, "DocumentAdded.key": ofBy, "DocumentHidden.reason": ofActor, "DocumentForgotten.reason": ofActor,
	"ItemProposed.title": ofProposer, "ItemDescribed.title": ofProposer, "ItemAdmitted.reason": ofActor, "ItemRefused.reason": ofActor,
	"ContributionRecorded.text": ofBy, "ContributionWorded.text": ofSpeaker, "ContributionHidden.reason": ofActor, "ContributionForgotten.reason": ofActor,
	"AttachmentLinked.title": ofBy, "AttachmentLinked.url": ofBy,
	"DecisionPosed.question": ofGroup, "CharterWritten.ratifier": ofGroup, "CharterWritten.lot": ofGroup, "Option.title": ofGroup, "ProposalAmended.text": ofGroup,
	"ActRecorded.reason": ofObjector, "DecisionCorrected.reason": ofActor, "DecisionStruck.reason": ofActor, "VotingCancelled.reason": ofActor,
	"QuestionnaireCreated.title": ofGroup, "Question.text": ofGroup, "AnswerOption.title": ofGroup,
	"QuestionnaireOpened.link": ofGroup,
	"NamedAnswer.text":         ofBy, "ReleasedText.text": ofGroup, "QuestionnaireCancelled.reason": ofActor,
	"ReplyPublished.text": ofGroup, "Theme.text": ofGroup, "StatedSource.title": ofGroup,
	"JointDocumentCreated.title": ofGroup, "JointDocumentCreated.source": ofGroup, "PassageWritten.text": ofBy,
	"PassageWritten.stated_in": ofGroup, "PassageTabled.objection": ofBy,
	"Organisation.name": ofGroup, "QuestionnaireClosed.rows": ofGroup,
	"InquiryMade.text": ofActor, "InquiryAnswered.text": ofActor,
	"MinutesContested.text": ofBy, "DisputeSettled.text": ofBy, "SettlementProposed.text": ofBy, "SettlementDeclined.text": ofBy,
}

// WordsOf returns the keys of all texts in an aggregate that belong to a participant. commits must be all commits
// of the aggregate, in order.
func WordsOf(participant string, commits []*eventv1.Commit) (keys [][]byte) {
	type place struct {
		session string
		number  uint32
	}
	speakers, proposed, admitted := map[place]string{}, "", false
	var titles [][]byte

	for _, c := range commits {
		for _, e := range c.Events {
			switch f := e.Fact.(type) {
			case *eventv1.Event_ContributionRecorded:
				speakers[place{f.ContributionRecorded.Session, f.ContributionRecorded.Number}] = f.ContributionRecorded.By
			case *eventv1.Event_ContributionsCorrected:
				for _, x := range f.ContributionsCorrected.Contributions {
					speakers[place{f.ContributionsCorrected.Session, x.Number}] = x.By
				}
			case *eventv1.Event_ItemProposed:
				proposed = f.ItemProposed.ProposedBy
			case *eventv1.Event_ItemAdmitted:
				admitted = true
			}

			eachSealedText(e.ProtoReflect(), func(of owner, m protoreflect.Message, key []byte) {
				who := ""
				switch of {
				case ofGroup:
				case ofActor:
					who = c.Actor.GetParticipant()
				case ofSpeaker:
					w := e.GetContributionWorded()
					who = speakers[place{w.GetSession(), w.GetNumber()}]
				case ofProposer:
					if proposed == participant {
						titles = append(titles, key)
					}
				case ofObjector:
					a := e.GetActRecorded()
					if who = cmp.Or(a.GetBy(), c.Actor.GetParticipant()); a.GetKind() == eventv1.ActKind_ACT_KIND_OBJECTION_RAISED {
						who = cmp.Or(a.GetObjector(), who)
					}
				default:
					if who = m.Get(m.Descriptor().Fields().ByName(protoreflect.Name(of))).String(); who == "" {
						who = c.Actor.GetParticipant()
					}
				}

				if who == participant && who != "" {
					keys = append(keys, key)
				}
			})
		}
	}

	if !admitted {
		keys = append(keys, titles...)
	}

	return keys
}

// eachSealedText calls found for every sealed text of a message, with its owner and the message that contains it.
func eachSealedText(m protoreflect.Message, found func(of owner, m protoreflect.Message, key []byte)) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				eachSealedText(v.List().Get(i).Message(), found)
			}
		default:
			if sealed, ok := v.Message().Interface().(*eventv1.Sealed); ok {
				for _, key := range decider.Keys(sealed) {
					found(owners[protoreflect.FullName(m.Descriptor().Name()+"."+f.Name())], m, key)
				}
				return true
			}
			eachSealedText(v.Message(), found)
		}

		return true
	})
}

// hasTextsOf reports whether a command contains a text of a participant for whom is returns true.
func hasTextsOf(m protoreflect.Message, is func(participant string) bool) (any bool) {
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.Message() == nil || f.IsMap():
		case f.IsList():
			for i := range v.List().Len() {
				any = any || hasTextsOf(v.List().Get(i).Message(), is)
			}
		default:
			if _, text := v.Message().Interface().(*commandv1.Text); !text {
				any = any || hasTextsOf(v.Message(), is)
			} else if of, _ := proto.GetExtension(f.Options(), commandv1.E_WordsOf).(string); of != "" {
				any = any || is(m.Get(m.Descriptor().Fields().ByName(protoreflect.Name(of))).String())
			}
		}

		return !any
	})

	return any
}
