package eventlog_test

import (
	"testing"

	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func withUnknown[M proto.Message](m M) M {
	m.ProtoReflect().SetUnknown(protowire.AppendVarint(protowire.AppendTag(nil, 2047, protowire.VarintType), 1))
	return m
}

func TestDecode_RefusesUnknownParts(t *testing.T) {
	t.Parallel()

	for name, change := range map[string]func(*eventv1.Commit){
		"no events":                 func(c *eventv1.Commit) { c.Events = nil },
		"an event without a fact":   func(c *eventv1.Commit) { c.Events = append(c.Events, &eventv1.Event{}) },
		"a field of the commit":     func(c *eventv1.Commit) { withUnknown(c) },
		"a field of the actor":      func(c *eventv1.Commit) { withUnknown(c.Actor) },
		"a field of a time":         func(c *eventv1.Commit) { withUnknown(c.RecordedAt) },
		"a field of an event":       func(c *eventv1.Commit) { withUnknown(c.Events[0]) },
		"a field of a fact":         func(c *eventv1.Commit) { withUnknown(c.Events[0].GetBallotCast()) },
		"a value in an enumeration": func(c *eventv1.Commit) { c.Events[0].GetBallotCast().Choice = 77 },
	} {
		c := newCommit("d0", 1)
		change(c)
		data, err := proto.Marshal(c)
		if err != nil {
			t.Fatal(err)
		}
		if got, err := eventlog.Decode("log.w.decision.d0", data); decider.CodeOf(err) != eventlog.CodeUnknownEvent {
			t.Errorf("%s: Decode = %v, %v; want eventlog/unknown-event", name, got, err)
		}
	}

	c := newCommit("d0", 1)
	data, err := proto.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}

	got, err := eventlog.Decode("log.w.decision.d0", data)
	if err != nil || !proto.Equal(got, c) {
		t.Errorf("Decode = %v, %v; want %v", got, err, c)
	}
}

// Decode must accept every event type of the schema; otherwise the log would become unreadable.
func TestDecode_AcceptsEveryEventType(t *testing.T) {
	t.Parallel()

	facts := (&eventv1.Event{}).ProtoReflect().Descriptor().Oneofs().ByName("fact").Fields()
	if facts.Len() < 30 {
		t.Fatalf("the schema has %d facts, want at least 30", facts.Len())
	}

	for i := range facts.Len() {
		c := newCommit("d0", 1)
		e := c.Events[0].ProtoReflect()
		e.Set(facts.Get(i), e.NewField(facts.Get(i)))
		data, err := proto.Marshal(c)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := eventlog.Decode("log.w.decision.d0", data); err != nil {
			t.Errorf("Decode of %s = %v, want success", facts.Get(i).Name(), err)
		}
	}
}

// findUnknownByReflection finds unknown parts independently of Decode, by reflection on each message.
func findUnknownByReflection(m protoreflect.Message) (where string) {
	if len(m.GetUnknown()) > 0 {
		return string(m.Descriptor().FullName())
	}

	checkValue := func(f protoreflect.FieldDescriptor, v protoreflect.Value) {
		switch {
		case where != "":
		case f.Message() != nil:
			where = findUnknownByReflection(v.Message())
		case f.Enum() != nil && f.Enum().Values().ByNumber(v.Enum()) == nil:
			where = string(f.FullName())
		}
	}

	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.IsMap():
			v.Map().Range(func(_ protoreflect.MapKey, v protoreflect.Value) bool {
				checkValue(f.MapValue(), v)
				return where == ""
			})
		case f.IsList():
			for i := range v.List().Len() {
				checkValue(f, v.List().Get(i))
			}
		default:
			checkValue(f, v)
		}

		return where == ""
	})

	return where
}

func FuzzCommit(f *testing.F) {
	good := newCommit("d0", 1)
	for _, c := range []*eventv1.Commit{good, {}, {Events: []*eventv1.Event{{}}}, withUnknown(newCommit("d0", 2)), sizedCommit("d0", 3, 500)} {
		data, err := proto.Marshal(c)
		if err != nil {
			f.Fatal(err)
		}
		f.Add("log.w.decision.d0", data)
	}

	f.Add("log.", []byte{0x52, 0x80, 0x80, 0x80, 0x80, 0x80})
	f.Add("", []byte(nil))

	f.Fuzz(func(t *testing.T, subject string, data []byte) {
		c, err := eventlog.Decode(subject, data)
		if err != nil {
			if decider.CodeOf(err) != eventlog.CodeUnknownEvent || c != nil {
				t.Fatalf("Decode = %v, %v; want nil, eventlog/unknown-event", c, err)
			}
			return
		}

		if len(c.Events) == 0 {
			t.Fatal("Decode accepted a commit without events, want a refusal")
		}

		for _, e := range c.Events {
			if e.Fact == nil {
				t.Fatal("Decode accepted an unknown event, want a refusal")
			}
		}

		if where := findUnknownByReflection(c.ProtoReflect()); where != "" {
			t.Fatalf("Decode accepted an unknown part in %s, want a refusal", where)
		}

		// An accepted commit must survive another round of encoding and decoding.
		encoded, err := proto.Marshal(c)
		if err != nil {
			t.Fatal(err)
		}

		if decoded, err := eventlog.Decode(subject, encoded); err != nil || !proto.Equal(c, decoded) {
			t.Fatalf("Decode after encoding again = %v, %v; want %v", decoded, err, c)
		}
	})
}
