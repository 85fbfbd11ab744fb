package eventv1

import (
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"
)

// factFields maps each event payload type to its field in the oneof Event.fact. It is built on first use, because the
// descriptors are not ready when package variables are initialized.
var factFields = sync.OnceValue(func() map[protoreflect.FullName]protoreflect.FieldDescriptor {
	fields := map[protoreflect.FullName]protoreflect.FieldDescriptor{}
	payloadFields := (&Event{}).ProtoReflect().Descriptor().Oneofs().ByName("fact").Fields()
	for i := range payloadFields.Len() {
		fields[payloadFields.Get(i).Message().FullName()] = payloadFields.Get(i)
	}
	return fields
})

// NewEvent wraps a payload (fact) in an Event with the given time. It panics if fact is not one of the event payload
// types.
func NewEvent(occurredAt *timestamppb.Timestamp, fact proto.Message) *Event {
	payload := fact.ProtoReflect()
	field, ok := factFields()[payload.Descriptor().FullName()]
	if !ok {
		panic("eventv1: not an event payload type: " + string(payload.Descriptor().FullName()))
	}

	e := &Event{OccurredAt: occurredAt}
	e.ProtoReflect().Set(field, protoreflect.ValueOfMessage(payload))
	return e
}

// Name returns the name of the event's payload, such as "ballot_cast". It returns "" if the payload is unknown, as in
// an event written by a newer version.
func (e *Event) Name() string {
	m := e.ProtoReflect()
	if f := m.WhichOneof(m.Descriptor().Oneofs().ByName("fact")); f != nil {
		return string(f.Name())
	}
	return ""
}

// DestroyedKeys returns the ids of the encryption keys that must be destroyed after this event, to erase the texts that
// it replaces or withdraws. Most events have none.
func (e *Event) DestroyedKeys() [][]byte {
	switch fact := e.GetFact().(type) {
	case *Event_ContributionWorded:
		return fact.ContributionWorded.GetDestroyedKeys()
	case *Event_ContributionWithdrawn:
		return fact.ContributionWithdrawn.GetDestroyedKeys()
	case *Event_ContributionsCorrected:
		return fact.ContributionsCorrected.GetDestroyedKeys()
	case *Event_DocumentWithdrawn:
		return fact.DocumentWithdrawn.GetDestroyedKeys()
	case *Event_DatesAnswerTakenBack:
		return fact.DatesAnswerTakenBack.GetDestroyedKeys()
	case *Event_DatesEnded:
		return fact.DatesEnded.GetDestroyedKeys()
	case *Event_ParticipantNamed:
		return fact.ParticipantNamed.GetDestroyedKeys()
	case *Event_ParticipantForgotten:
		return fact.ParticipantForgotten.GetDestroyedKeys()
	case *Event_ContributionForgotten:
		return fact.ContributionForgotten.GetDestroyedKeys()
	case *Event_DocumentForgotten:
		return fact.DocumentForgotten.GetDestroyedKeys()
	case *Event_RetentionReported:
		return fact.RetentionReported.GetDestroyedKeys()
	case *Event_AnswersSubmitted:
		return fact.AnswersSubmitted.GetDestroyedKeys()
	case *Event_AnswersWithdrawn:
		return fact.AnswersWithdrawn.GetDestroyedKeys()
	case *Event_AnswerTextDeleted:
		return fact.AnswerTextDeleted.GetDestroyedKeys()
	case *Event_AgreementAnswersCounted:
		return fact.AgreementAnswersCounted.GetDestroyedKeys()
	case *Event_DecisionStruck:
		return fact.DecisionStruck.GetDestroyedKeys()
	case *Event_AnswersForgotten:
		return fact.AnswersForgotten.GetDestroyedKeys()
	case *Event_ParagraphWritten:
		return fact.ParagraphWritten.GetDestroyedKeys()
	case *Event_ParagraphRemoved:
		return fact.ParagraphRemoved.GetDestroyedKeys()
	case *Event_NotesForgotten:
		return fact.NotesForgotten.GetDestroyedKeys()
	case *Event_WordingForgotten:
		return fact.WordingForgotten.GetDestroyedKeys()
	}

	return nil
}

// StayPublic reports whether the public still gets the totals of a vote that has this many corrections.
func (t CorrectedTotals) StayPublic(corrections int) bool {
	return t == CorrectedTotals_CORRECTED_TOTALS_KEPT || t == CorrectedTotals_CORRECTED_TOTALS_UNSPECIFIED && corrections == 0
}

// PublishesPast reports whether the event also publishes the decisions that have stayed private. e may be nil.
func (e *PublicationSet) PublishesPast() bool { return e.GetPublic() && !e.GetWithoutPast() }

// LatestFeedRules is the value of Commit.FeedRules in a new commit.
const LatestFeedRules = 4

// CopiesSides reports whether the event only gives a meeting or a decision the sides that people have stated in their
// group. Whether it exists depends on hidden sides, so nothing that members or the public read may follow from it.
func (e *Event) CopiesSides() bool { return e.GetSidesAdded() != nil || e.GetCapacityNoted() != nil }
