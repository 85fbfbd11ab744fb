package aggregate

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Title returns the text that identifies the aggregate for people, such as the wording of a decision.
func (a *Aggregate) Title() decider.Words {
	switch a.Kind {
	case Workspace:
		return a.Workspace.Name
	case Initiative:
		return a.Initiative.Title
	case Session:
		return a.Session.Title
	case Item:
		return a.Item.Title
	case Questionnaire:
		return a.Questionnaire.Title
	case JointDocument:
		return a.JointDocument.Title
	default:
		return a.Decision.Wording()
	}
}

// PersonalEvent returns what an event holds about one participant, for the export of their personal data. ownKeys holds
// the ids of the keys that encrypt the participant's texts. otherMemberIDs holds the ids of all other members.
//
// fact has the type of the event's payload, and only the fields that ownData copies. texts lists the encrypted texts in
// it that belong to the group or to the participant. involved is false if the participant neither caused the event nor
// appears in it.
func PersonalEvent(
	participant string, commit *eventv1.Commit, e *eventv1.Event, ownKeys [][]byte, otherMemberIDs map[string]bool,
) (fact proto.Message, texts []decider.Words, involved bool) {
	event := e.ProtoReflect()
	payloadField := event.WhichOneof(event.Descriptor().Oneofs().ByName("fact"))
	isOwnEntry := cmp.Or(commit.Actor.GetSeat(), commit.Actor.GetParticipant()) == participant && !e.CopiesSides()
	if payloadField == nil || (!isOwnEntry && !concerns(e, participant)) {
		return nil, nil, false
	}

	own := ownData{participant: participant, commitID: commit.Id, keys: ownKeys, isOther: otherMemberIDs}
	fact = own.copy(event.Get(payloadField).Message(), false).Interface()

	return fact, own.texts, true
}

// concerns reports whether an event names a participant. The list of those who were removed before a vote does not count,
// because they would read the wording of decisions that the group took without them.
func concerns(e *eventv1.Event, participant string) bool {
	if len(e.GetVotingOpened().GetRemoved()) > 0 {
		e = proto.CloneOf(e)
		e.GetVotingOpened().Removed = nil
	}
	return mentions(e.ProtoReflect(), participant)
}

// subjectFields are the names of the fields that say whom a message is about. A message without one is about the same
// person as the message around it.
var subjectFields = []protoreflect.Name{"participant", "by", "respondent", "proposed_by", "to", "answer"}

// commonFields are the names of the fields that a person gets also from a message that is not about them. They say what
// happened in the group, and nothing about a person or a side.
var commonFields = strings.Fields(`session item items decision questionnaire repeats in_session part_of number passage
	version question code kind form purpose scope area stage minutes starts_at opened_at closed_at closes_at approved_at
	since due whole_day taken_on outcome winners tied round end public shown anonymity can endorsement instructed`)

// ownData copies from an event what belongs to one participant. What it does not know, it leaves out.
type ownData struct {
	participant, commitID string
	keys                  [][]byte
	isOther               map[string]bool
	texts                 []decider.Words
}

func (o *ownData) copy(from protoreflect.Message, isOwn bool) protoreflect.Message {
	fields := from.Descriptor().Fields()
	for _, name := range subjectFields {
		if field := fields.ByName(name); field != nil && field.Kind() == protoreflect.StringKind && !field.IsList() {
			isOwn = from.Get(field).String() == o.participant
			break
		}
	}

	to := from.New()
	for i := range fields.Len() {
		field := fields.Get(i)
		if !from.Has(field) || field.IsMap() || field.Name() == "destroyed_keys" {
			continue
		}

		isListed := isOwn || slices.Contains(commonFields, string(field.Name()))
		if !field.IsList() {
			if value, ok := o.value(field, from.Get(field), isListed); ok {
				to.Set(field, value)
			}
			continue
		}

		for list, n := from.Get(field).List(), 0; n < list.Len(); n++ {
			if value, ok := o.value(field, list.Get(n), isListed); ok {
				to.Mutable(field).List().Append(value)
			}
		}
	}

	return to
}

func (o *ownData) value(
	field protoreflect.FieldDescriptor, value protoreflect.Value, isListed bool,
) (_ protoreflect.Value, ok bool) {
	switch {
	case field.Kind() == protoreflect.StringKind:
		return value, value.String() == o.participant || (isListed && !o.isOther[value.String()])
	case field.Message() == nil:
		return value, isListed
	}

	message := value.Message()
	if sealed, isText := sealedText(field, message); isText {
		o.addText(field, sealed)
		return value, false
	}

	namesOthers := containsValue(message, func(id string) bool { return o.isOther[id] })
	if namesOthers && !isListed && !mentions(message, o.participant) {
		return value, false
	}

	copied := o.copy(message, isListed)
	return protoreflect.ValueOfMessage(copied), isListed || proto.Size(copied.Interface()) > 0
}

func (o *ownData) addText(field protoreflect.FieldDescriptor, sealed *eventv1.Sealed) {
	isOwn := slices.ContainsFunc(o.keys, func(key []byte) bool { return bytes.Equal(key, sealed.KeyId) })
	// A paragraph of notes can report the words of people who refuse that. The minutes have the rest.
	isReadable := field.ContainingMessage().Name() != "ParagraphWritten" && (isOwn || ruleOfText(field).owner == ownedByGroup)
	if isReadable && len(sealed.KeyId) > 0 && unexportableFields[field.Name()] == "" {
		o.texts = append(o.texts, decider.Words{Commit: o.commitID, Field: string(field.Name()), Sealed: sealed})
	}
}

func mentions(m protoreflect.Message, participant string) bool {
	return containsValue(m, func(value string) bool { return value == participant })
}

// unexportableFields lists, by field name, the encrypted fields that are never included in a person's data export. The
// value documents the reason.
var unexportableFields = map[protoreflect.Name]string{
	"key":  "it decrypts an uploaded document",
	"lot":  "the seed would reveal the result of a tie-breaking draw",
	"link": "it lets anyone submit answers",
	"rows": "only evaluators may read the table of answers",
}

func containsValue(m protoreflect.Message, matches func(string) bool) (found bool) {
	m.Range(func(field protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case field.IsMap():
		case field.IsList():
			for i := range v.List().Len() {
				if field.Message() != nil {
					found = found || containsValue(v.List().Get(i).Message(), matches)
				} else if field.Kind() == protoreflect.StringKind {
					found = found || matches(v.List().Get(i).String())
				}
			}
		case field.Message() != nil:
			found = containsValue(v.Message(), matches)
		case field.Kind() == protoreflect.StringKind:
			found = matches(v.String())
		}

		return !found
	})

	return found
}
