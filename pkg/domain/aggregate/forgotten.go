package aggregate

import (
	"cmp"
	"iter"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file applies the table in texts.go: it finds the texts of a person, and the texts that expire.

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

			eachSealedText(event.ProtoReflect(), func(rule textRule, parent protoreflect.Message, keyID []byte) {
				if rule.owner == ownedByProposer && proposer == participant {
					proposedTitleKeyIDs = append(proposedTitleKeyIDs, keyID)
				}
				owner := rule.owner.ownerID(event, parent, commit.Actor, speakerByContribution)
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

// ExpiringKeys yields the key id and the kind of personal data of each text in an event that expires, unless a command
// of its aggregate deletes it.
func ExpiringKeys(event *eventv1.Event) iter.Seq2[[]byte, eventv1.PersonalData] {
	return func(yield func([]byte, eventv1.PersonalData) bool) {
		wantsMore := true
		eachSealedText(event.ProtoReflect(), func(rule textRule, _ protoreflect.Message, keyID []byte) {
			if wantsMore && rule.class != eventv1.PersonalData_PERSONAL_DATA_UNSPECIFIED && !rule.hasOwnCommand {
				wantsMore = yield(keyID, rule.class)
			}
		})
	}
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
	case ownedByGroup, ownedByAccount, ownedByProposer:
		return ""
	case ownedByActor:
		return actor.GetParticipant()
	case ownedBySpeaker:
		contributionEdit := event.GetContributionWorded()
		return speakers[contributionKey{contributionEdit.GetSession(), contributionEdit.GetNumber()}]
	case ownedByObjector:
		act := event.GetActRecorded()
		if act.GetKind() == eventv1.ActKind_ACT_KIND_OBJECTION_RAISED {
			return cmp.Or(act.GetObjector(), act.GetBy(), actor.GetParticipant())
		}
		return cmp.Or(act.GetBy(), actor.GetParticipant())
	}

	return cmp.Or(stringField(parent, string(ownership)), actor.GetParticipant())
}

func stringField(m protoreflect.Message, name string) string {
	return m.Get(m.Descriptor().Fields().ByName(protoreflect.Name(name))).String()
}

func children(m protoreflect.Message) iter.Seq2[protoreflect.FieldDescriptor, protoreflect.Message] {
	return func(yield func(protoreflect.FieldDescriptor, protoreflect.Message) bool) {
		m.Range(func(field protoreflect.FieldDescriptor, value protoreflect.Value) bool {
			switch {
			case field.Message() == nil || field.IsMap():
				return true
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

func eachSealedText(m protoreflect.Message, visit func(_ textRule, parent protoreflect.Message, keyID []byte)) {
	for field, child := range children(m) {
		sealed, isText := sealedText(field, child)
		if !isText {
			eachSealedText(child, visit)
		} else if len(sealed.KeyId) > 0 {
			visit(ruleOfText(field), m, sealed.KeyId)
		}
	}
}

func sealedText(f protoreflect.FieldDescriptor, value protoreflect.Message) (*eventv1.Sealed, bool) {
	sealed, ok := value.Interface().(*eventv1.Sealed)
	return sealed, ok && !f.IsList()
}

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
