package aggregate

import (
	"cmp"
	"iter"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file determines who owns each encrypted text in the event log, so that erasing a person erases their texts.

// textOwnership says how to find the person who owns the text in an encrypted field of an event.
type textOwnership string

const (
	// byGroup marks texts that belong to the group, such as questions and titles. Erasing a person keeps them.
	byGroup textOwnership = "group"
	// byActor marks texts that belong to the person who sent the command, such as the reason for a cancellation.
	byActor textOwnership = "actor"
	// bySpeaker marks texts that belong to the speaker of a contribution. The speaker is named by the earlier event
	// that recorded the contribution.
	bySpeaker textOwnership = "speaker"
	// byProposer marks the title of an agenda item, which belongs to its proposer until the group admits the item.
	byProposer textOwnership = "proposer"
	// byObjector marks the reason for an objection, which belongs to the objector even if another person recorded it.
	byObjector textOwnership = "objector"
	// fieldBy and fieldParticipant mark texts whose owner is named in the same protobuf message. The value of each
	// constant is the name of the field that holds the owner's id.
	fieldBy, fieldParticipant textOwnership = "by", "participant"
)

// ownerByField gives the ownership of every encrypted text field in the events, keyed by "Message.field". A test checks
// that no field is missing.
var ownerByField = map[protoreflect.FullName]textOwnership{
	"WorkspaceFounded.name": byGroup, "WorkspaceDescribed.name": byGroup, "RetentionStated.basis": byGroup,
	"CautionAnswered.text":   byGroup,
	"InitiativeOpened.title": byGroup, "InitiativeDescribed.title": byGroup, "StandingRuleSet.source": byGroup,
	"ParticipantEnrolled.ref": fieldParticipant, "ParticipantEnrolled.name": fieldParticipant,
	"ParticipantNamed.name": fieldParticipant, "ParticipantForgotten.reason": byGroup,
	"UnloggedDecisionReported.text": fieldBy, "TaskTaken.text": fieldParticipant, "MembershipEnded.reason": fieldParticipant,
	"SessionPrepared.title": byGroup, "SessionPrepared.place": byGroup, "SessionDescribed.title": byGroup,
	"SessionDescribed.place": byGroup, "SessionCorrected.title": byGroup, "SessionCorrected.place": byGroup,
	"SessionCalledOff.reason": byActor, "DatesAsked.link": byGroup, "DatesAnswered.name": byActor,
	"DocumentAdded.title": fieldBy, "DocumentAdded.key": fieldBy, "DocumentHidden.reason": byActor,
	"DocumentForgotten.reason": byActor, "ItemProposed.title": byProposer, "ItemDescribed.title": byProposer,
	"ItemAdmitted.reason": byActor, "ItemRefused.reason": byActor, "ContributionRecorded.text": fieldBy,
	"ContributionWorded.text": bySpeaker, "ContributionHidden.reason": byActor, "ContributionForgotten.reason": byActor,
	"AttachmentLinked.title": fieldBy, "AttachmentLinked.url": fieldBy,
	"DecisionPosed.question": byGroup, "CharterWritten.ratifier": byGroup, "CharterWritten.lot": byGroup,
	"Option.title": byGroup, "ProposalAmended.text": byGroup, "ActRecorded.reason": byObjector,
	"DecisionCorrected.reason": byActor, "DecisionStruck.reason": byActor, "VotingCancelled.reason": byActor,
	"QuestionnaireCreated.title": byGroup, "Question.text": byGroup, "AnswerOption.title": byGroup,
	"QuestionnaireCreated.sender": byActor, "QuestionnaireCreated.purpose": byGroup,
	"QuestionnaireCreated.reply_to": byActor, "WordingCorrected.text": byGroup,
	"QuestionnaireOpened.link": byGroup, "NamedAnswer.text": fieldBy, "ReleasedText.text": byGroup,
	"QuestionnaireCancelled.reason": byActor, "Organisation.name": byGroup, "QuestionnaireClosed.rows": byGroup,
	"ReplyPublished.text": byGroup, "Theme.text": byGroup, "StatedSource.title": byGroup,
	"JointDocumentCreated.title": byGroup, "JointDocumentCreated.source": byGroup, "PassageWritten.text": fieldBy,
	"PassageWritten.stated_in": byGroup, "PassageTabled.objection": fieldBy,
	"InquiryMade.text": byActor, "InquiryAnswered.text": byActor, "MinutesContested.text": fieldBy,
	"DisputeSettled.text": fieldBy, "SettlementProposed.text": fieldBy, "SettlementDeclined.text": fieldBy,
}

// TextKeyIDs returns the ids of the keys that encrypt a participant's own texts in one aggregate. commits must be all
// commits of the aggregate, in order.
func TextKeyIDs(participant string, commits []*eventv1.Commit) (keyIDs [][]byte) {
	speakerByContribution := map[contributionKey]string{}
	var proposer string
	var itemAdmitted bool
	var proposedTitleKeyIDs [][]byte

	for _, commit := range commits {
		for _, event := range commit.Events {
			switch fact := event.Fact.(type) {
			case *eventv1.Event_ContributionRecorded:
				contribution := fact.ContributionRecorded
				speakerByContribution[contributionKey{contribution.Session, contribution.Number}] = contribution.By
			case *eventv1.Event_ContributionsCorrected:
				corrected := fact.ContributionsCorrected
				for _, contribution := range corrected.Contributions {
					speakerByContribution[contributionKey{corrected.Session, contribution.Number}] = contribution.By
				}
			case *eventv1.Event_ItemProposed:
				proposer = fact.ItemProposed.ProposedBy
			case *eventv1.Event_ItemAdmitted:
				itemAdmitted = true
			}

			eachSealedText(event.ProtoReflect(), func(ownership textOwnership, parent protoreflect.Message, keyID []byte) {
				if ownership == byProposer && proposer == participant {
					proposedTitleKeyIDs = append(proposedTitleKeyIDs, keyID)
				}
				owner := ownership.ownerID(event, parent, commit.Actor, speakerByContribution)
				if owner != "" && owner == participant {
					keyIDs = append(keyIDs, keyID)
				}
			})
		}
	}

	// An agenda item's titles belong to its proposer until the group admits the item to an agenda.
	if !itemAdmitted {
		keyIDs = append(keyIDs, proposedTitleKeyIDs...)
	}

	return keyIDs
}

// contributionKey identifies one of the contributions to an agenda item. They are numbered within each session.
type contributionKey struct {
	session string
	// number is the contribution's number on its agenda item in that session.
	number uint32
}

// ownerID returns the id of the participant who owns an encrypted text in event. parent is the nested message that
// contains the text. It returns "" for the group's texts and for titles of agenda items.
func (o textOwnership) ownerID(
	event *eventv1.Event, parent protoreflect.Message, actor *eventv1.Actor, speakers map[contributionKey]string,
) string {
	switch o {
	case byGroup, byProposer:
		return ""
	case byActor:
		return actor.GetParticipant()
	case bySpeaker:
		edit := event.GetContributionWorded()
		return speakers[contributionKey{edit.GetSession(), edit.GetNumber()}]
	case byObjector:
		act := event.GetActRecorded()
		if act.GetKind() == eventv1.ActKind_ACT_KIND_OBJECTION_RAISED {
			return cmp.Or(act.GetObjector(), act.GetBy(), actor.GetParticipant())
		}
		return cmp.Or(act.GetBy(), actor.GetParticipant())
	}

	ownerField := string(o) // the remaining values, "by" and "participant", are field names
	return cmp.Or(stringField(parent, ownerField), actor.GetParticipant())
}

// stringField returns the value of the string field of m with the given name. The field must exist.
func stringField(m protoreflect.Message, name string) string {
	return m.Get(m.Descriptor().Fields().ByName(protoreflect.Name(name))).String()
}

// children yields each message that is directly nested in m, with its field. It includes list elements but skips maps.
func children(m protoreflect.Message) iter.Seq2[protoreflect.FieldDescriptor, protoreflect.Message] {
	return func(yield func(protoreflect.FieldDescriptor, protoreflect.Message) bool) {
		m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
			switch {
			case field.Message() == nil || field.IsMap():
				return true // skip the field
			case !field.IsList():
				return yield(field, value.Message())
			}

			for i := range value.List().Len() {
				if !yield(field, value.List().Get(i).Message()) {
					return false
				}
			}
			return true
		})
	}
}

// eachSealedText calls visit for every encrypted text in m, at any depth. It passes the text's ownership, the message
// that contains the text, and the id of its encryption key.
func eachSealedText(m protoreflect.Message, visit func(_ textOwnership, parent protoreflect.Message, keyID []byte)) {
	for field, child := range children(m) {
		sealed, isText := sealedText(field, child)
		if !isText {
			eachSealedText(child, visit)
		} else if len(sealed.KeyId) > 0 {
			qualifiedName := protoreflect.FullName(m.Descriptor().Name() + "." + field.Name()) // "Message.field"
			visit(ownerByField[qualifiedName], m, sealed.KeyId)
		}
	}
}

// sealedText returns value as an encrypted text. It returns false if value has another type or if f is a list.
func sealedText(f protoreflect.FieldDescriptor, value protoreflect.Message) (*eventv1.Sealed, bool) {
	sealed, ok := value.Interface().(*eventv1.Sealed)
	return sealed, ok && !f.IsList()
}

// hasTextBy reports whether the command m contains, at any depth, a text whose author satisfies matches.
func hasTextBy(m protoreflect.Message, matches func(participant string) bool) bool {
	for field, child := range children(m) {
		if _, isText := child.Interface().(*commandv1.Text); isText && !field.IsList() {
			// The proto option words_of names the sibling field that holds the id of the text's author.
			authorField, _ := proto.GetExtension(field.Options(), commandv1.E_WordsOf).(string)
			if authorField != "" && matches(stringField(m, authorField)) {
				return true
			}
		} else if hasTextBy(child, matches) {
			return true
		}
	}

	return false
}
