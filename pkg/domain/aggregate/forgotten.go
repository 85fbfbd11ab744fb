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

// textOwnership says who owns an encrypted text in an event, for example its speaker. Erasing the owner erases the
// text.
type textOwnership string

const (
	// ownedByGroup marks texts that belong to the group, such as questions and titles. Erasing a person keeps them.
	ownedByGroup textOwnership = "group"
	// ownedByActor marks texts that belong to the person who sent the command, such as the reason for a cancellation.
	ownedByActor textOwnership = "actor"
	// ownedBySpeaker marks texts that belong to the speaker of a contribution. The speaker is named by the earlier
	// event that recorded the contribution.
	ownedBySpeaker textOwnership = "speaker"
	// ownedByProposer marks the title of an agenda item. Erasing the person who proposed the item also erases the
	// title, unless the group has accepted the item for an agenda.
	ownedByProposer textOwnership = "proposer"
	// ownedByObjector marks the reason for an objection. It belongs to the objector, even if someone else recorded it.
	ownedByObjector textOwnership = "objector"
	// These two constants mark a text that has its owner's id in a sibling protobuf field, "by" or "participant".
	ownerInFieldBy, ownerInFieldParticipant textOwnership = "by", "participant"
)

// ownerByField gives the ownership of every encrypted text field in the events, keyed by "Message.field". A test checks
// that no field is missing.
var ownerByField = map[protoreflect.FullName]textOwnership{
	"WorkspaceFounded.name": ownedByGroup, "WorkspaceDescribed.name": ownedByGroup,
	"RetentionStated.basis": ownedByGroup, "CautionAnswered.text": ownedByGroup, "InitiativeOpened.title": ownedByGroup,
	"InitiativeDescribed.title": ownedByGroup, "StandingRuleSet.source": ownedByGroup,
	"ParticipantEnrolled.ref": ownerInFieldParticipant, "ParticipantEnrolled.name": ownerInFieldParticipant,
	"ParticipantNamed.name": ownerInFieldParticipant, "ParticipantForgotten.reason": ownedByGroup,
	"UnloggedDecisionReported.text": ownerInFieldBy, "TaskTaken.text": ownerInFieldParticipant,
	"MembershipEnded.reason": ownerInFieldParticipant, "SessionPrepared.title": ownedByGroup,
	"SessionPrepared.place": ownedByGroup, "SessionDescribed.title": ownedByGroup,
	"SessionDescribed.place": ownedByGroup, "SessionCorrected.title": ownedByGroup,
	"SessionCorrected.place": ownedByGroup, "SessionCalledOff.reason": ownedByActor, "DatesAsked.link": ownedByGroup,
	"DatesAnswered.name": ownedByActor, "DocumentAdded.title": ownerInFieldBy, "DocumentAdded.key": ownerInFieldBy,
	"DocumentHidden.reason": ownedByActor, "DocumentForgotten.reason": ownedByActor,
	"ItemProposed.title": ownedByProposer, "ItemDescribed.title": ownedByProposer, "ItemAdmitted.reason": ownedByActor,
	"ItemRefused.reason": ownedByActor, "ContributionRecorded.text": ownerInFieldBy,
	"ContributionWorded.text": ownedBySpeaker, "ContributionHidden.reason": ownedByActor,
	"ContributionForgotten.reason": ownedByActor, "AttachmentLinked.title": ownerInFieldBy,
	"AttachmentLinked.url": ownerInFieldBy, "DecisionPosed.question": ownedByGroup,
	"CharterWritten.ratifier": ownedByGroup, "CharterWritten.lot": ownedByGroup, "Option.title": ownedByGroup,
	"ProposalAmended.text": ownedByGroup, "ActRecorded.reason": ownedByObjector,
	"DecisionCorrected.reason": ownedByActor, "DecisionStruck.reason": ownedByActor,
	"VotingCancelled.reason": ownedByActor, "QuestionnaireCreated.title": ownedByGroup, "Question.text": ownedByGroup,
	"AnswerOption.title": ownedByGroup, "QuestionnaireCreated.sender": ownedByActor,
	"QuestionnaireCreated.purpose": ownedByGroup, "QuestionnaireCreated.reply_to": ownedByActor,
	"WordingCorrected.text": ownedByGroup, "QuestionnaireOpened.link": ownedByGroup, "NamedAnswer.text": ownerInFieldBy,
	"ReleasedText.text": ownedByGroup, "QuestionnaireCancelled.reason": ownedByActor, "Organisation.name": ownedByGroup,
	"QuestionnaireClosed.rows": ownedByGroup, "ReplyPublished.text": ownedByGroup, "Theme.text": ownedByGroup,
	"StatedSource.title": ownedByGroup, "JointDocumentCreated.title": ownedByGroup,
	"JointDocumentCreated.source": ownedByGroup, "PassageWritten.text": ownerInFieldBy,
	"PassageWritten.stated_in": ownedByGroup, "PassageTabled.objection": ownerInFieldBy,
	"InquiryMade.text": ownedByActor, "InquiryAnswered.text": ownedByActor, "MinutesContested.text": ownerInFieldBy,
	"DisputeSettled.text": ownerInFieldBy, "SettlementProposed.text": ownerInFieldBy,
	"SettlementDeclined.text": ownerInFieldBy,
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
				if ownership == ownedByProposer && proposer == participant {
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
// contains the text. It returns "" for the group's texts. It also returns "" for the title of an agenda item, because
// that owner depends on other events.
func (ownership textOwnership) ownerID(
	event *eventv1.Event, parent protoreflect.Message, actor *eventv1.Actor, speakers map[contributionKey]string,
) string {
	switch ownership {
	case ownedByGroup, ownedByProposer:
		return ""
	case ownedByActor:
		return actor.GetParticipant()
	case ownedBySpeaker:
		contributionEdit := event.GetContributionWorded() // the event that changes a contribution's wording
		return speakers[contributionKey{contributionEdit.GetSession(), contributionEdit.GetNumber()}]
	case ownedByObjector:
		act := event.GetActRecorded()
		if act.GetKind() == eventv1.ActKind_ACT_KIND_OBJECTION_RAISED {
			return cmp.Or(act.GetObjector(), act.GetBy(), actor.GetParticipant())
		}
		return cmp.Or(act.GetBy(), actor.GetParticipant())
	}

	ownerFieldName := string(ownership) // here ownership is "by" or "participant", a protobuf field name
	return cmp.Or(stringField(parent, ownerFieldName), actor.GetParticipant())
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
