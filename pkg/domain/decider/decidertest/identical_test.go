package decidertest

import (
	"reflect"
	"testing"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestIdentical_IgnoresOnlyCachesOfMessages(t *testing.T) {
	t.Parallel()

	type state struct {
		voters map[string]*eventv1.Elector
		order  []string
		extra  any
	}

	fresh := func() *state {
		return &state{map[string]*eventv1.Elector{"u1": {Participant: "u1", Weight: 1}}, []string{}, 1}
	}

	same := func(s *state) bool { return identical(reflect.ValueOf(fresh()), reflect.ValueOf(s), 0) }
	encoded := fresh()
	if _, err := proto.Marshal(encoded.voters["u1"]); err != nil || !same(encoded) {
		t.Errorf("identical = false after encoding a message (error %v), want true", err)
	}

	for name, change := range map[string]func(*state){
		"a field":         func(s *state) { s.voters["u1"].Weight++ },
		"unknown fields":  func(s *state) { s.voters["u1"].ProtoReflect().SetUnknown([]byte{0xf8, 0x7f, 1}) },
		"no message":      func(s *state) { s.voters["u1"] = nil },
		"another key":     func(s *state) { s.voters = map[string]*eventv1.Elector{"u2": s.voters["u1"]} },
		"a longer list":   func(s *state) { s.order = []string{"u1"} },
		"nil for a list":  func(s *state) { s.order = nil },
		"a type of value": func(s *state) { s.extra = int64(1) },
	} {
		s := fresh()
		change(s)
		if same(s) || Differ(fresh(), s) == "" {
			t.Errorf("changing %s: found no difference, want one", name)
		}
	}
}
