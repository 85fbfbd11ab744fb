package views

import (
	"slices"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/known/timestamppb"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The outline of a commit: its time, and the names and times of its events. Most commits record what one person did, so
// decoding the whole log to list the events of groups would take three times as long.

// eventOutline is an event whose content is still encoded.
type eventOutline struct {
	name       string
	occurredAt *timestamppb.Timestamp
	content    []byte // shares the memory of the commit
}

// outlinedEvents are the names of the events in outlines, by field number: those of the group, and corrections of them.
var outlinedEvents = func() map[protowire.Number]string {
	fields, names := (&eventv1.Event{}).ProtoReflect().Descriptor().Fields(), map[protowire.Number]string{}
	for _, name := range slices.Concat(groupEvents, []string{
		decisionCorrected, decisionStruck, sessionCorrected,
	}) {
		names[fields.ByName(protoreflect.Name(name)).Number()] = name
	}
	return names
}()

var (
	commitRecordedAt = fieldNumber(&eventv1.Commit{}, "recorded_at")
	commitEvents     = fieldNumber(&eventv1.Commit{}, "events")
	eventOccurredAt  = fieldNumber(&eventv1.Event{}, "occurred_at")
)

func fieldNumber(m proto.Message, name protoreflect.Name) protowire.Number {
	return m.ProtoReflect().Descriptor().Fields().ByName(name).Number()
}

// outline returns the events of an encoded commit that listEvents reads. recordedAt is nil if there are none.
func outline(commit []byte) (recordedAt *timestamppb.Timestamp, events []eventOutline, err error) {
	var recorded []byte
	err = eachField(commit, func(number protowire.Number, content []byte) error {
		switch number {
		case commitRecordedAt:
			recorded = content
		case commitEvents:
			var e eventOutline
			var occurred []byte
			if err := eachField(content, func(number protowire.Number, content []byte) error {
				if number == eventOccurredAt {
					occurred = content
				} else if name := outlinedEvents[number]; name != "" {
					e.name, e.content = name, content
				}
				return nil
			}); err != nil || e.name == "" {
				return err
			}

			e.occurredAt = &timestamppb.Timestamp{}
			events = append(events, e)
			return proto.Unmarshal(occurred, e.occurredAt)
		}

		return nil
	})
	if err != nil || len(events) == 0 {
		return nil, nil, err
	}

	recordedAt = &timestamppb.Timestamp{}
	return recordedAt, events, proto.Unmarshal(recorded, recordedAt)
}

// eachField calls read for each field of an encoded message. content is nil for numbers.
func eachField(message []byte, read func(number protowire.Number, content []byte) error) error {
	for len(message) > 0 {
		number, kind, n := protowire.ConsumeTag(message)
		if n < 0 {
			return protowire.ParseError(n)
		}

		size := protowire.ConsumeFieldValue(number, kind, message[n:])
		if size < 0 {
			return protowire.ParseError(size)
		}

		var content []byte
		if kind == protowire.BytesType {
			content, _ = protowire.ConsumeBytes(message[n:])
		}
		if err := read(number, content); err != nil {
			return err
		}

		message = message[n+size:]
	}

	return nil
}
