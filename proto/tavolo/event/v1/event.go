package eventv1

import (
	"sync"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"
)

// factField finds the field of a fact; built on first use, because the descriptors are not ready when package variables
// are.
var factField = sync.OnceValue(func() map[protoreflect.FullName]protoreflect.FieldDescriptor {
	fields := map[protoreflect.FullName]protoreflect.FieldDescriptor{}
	facts := (&Event{}).ProtoReflect().Descriptor().Oneofs().ByName("fact").Fields()
	for i := range facts.Len() {
		fields[facts.Get(i).Message().FullName()] = facts.Get(i)
	}
	return fields
})

// NewEvent wraps a fact that happened at the given time. The set of facts is closed: any other message is a programming
// error and panics.
func NewEvent(at *timestamppb.Timestamp, fact proto.Message) *Event {
	m := fact.ProtoReflect()
	field, ok := factField()[m.Descriptor().FullName()]
	if !ok {
		panic("eventv1: not a fact: " + string(m.Descriptor().FullName()))
	}

	e := &Event{OccurredAt: at}
	e.ProtoReflect().Set(field, protoreflect.ValueOfMessage(m))
	return e
}

// Name is the fact's name, for example ballot_cast; empty when there is none (an event written by a newer program).
func (e *Event) Name() string {
	m := e.ProtoReflect()
	if f := m.WhichOneof(m.Descriptor().Oneofs().ByName("fact")); f != nil {
		return string(f.Name())
	}
	return ""
}

// DestroyedKeys names the keys of words that the fact replaced or took back; none for most facts.
func (e *Event) DestroyedKeys() [][]byte {
	switch f := e.GetFact().(type) {
	case *Event_ContributionWorded:
		return f.ContributionWorded.GetDestroyedKeys()
	case *Event_ContributionWithdrawn:
		return f.ContributionWithdrawn.GetDestroyedKeys()
	case *Event_ContributionsCorrected:
		return f.ContributionsCorrected.GetDestroyedKeys()
	case *Event_DocumentWithdrawn:
		return f.DocumentWithdrawn.GetDestroyedKeys()
	case *Event_DatesAnswerTakenBack:
		return f.DatesAnswerTakenBack.GetDestroyedKeys()
	case *Event_DatesEnded:
		return f.DatesEnded.GetDestroyedKeys()
	case *Event_ParticipantNamed:
		return f.ParticipantNamed.GetDestroyedKeys()
	case *Event_ParticipantForgotten:
		return f.ParticipantForgotten.GetDestroyedKeys()
	case *Event_ContributionForgotten:
		return f.ContributionForgotten.GetDestroyedKeys()
	case *Event_DocumentForgotten:
		return f.DocumentForgotten.GetDestroyedKeys()
	case *Event_AnswersSubmitted:
		return f.AnswersSubmitted.GetDestroyedKeys()
	case *Event_AnswersWithdrawn:
		return f.AnswersWithdrawn.GetDestroyedKeys()
	case *Event_AnswerTextDeleted:
		return f.AnswerTextDeleted.GetDestroyedKeys()
	case *Event_AnswersForgotten:
		return f.AnswersForgotten.GetDestroyedKeys()
	}

	return nil
}
