package aggregate

import (
	"bytes"
	"testing"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestSharedTasksTextGoesWithItsLastPerson(t *testing.T) {
	t.Parallel()
	text := func(key string) *eventv1.Sealed { return &eventv1.Sealed{KeyId: []byte(key)} }
	alone := &eventv1.TaskTaken{Number: 1, Participant: "u1", Text: text("first")}
	joined := &eventv1.TaskTaken{Number: 1, Participant: "u1", Others: []string{"u2"}}
	reworded := &eventv1.TaskTaken{Number: 1, Participant: "u1", Others: []string{"u2"}, Text: text("second")}
	dropped := &eventv1.TaskEnded{Number: 1, End: eventv1.TaskEnd_TASK_END_DROPPED}
	erased := func(who string) proto.Message { return &eventv1.ParticipantForgotten{Participant: who} }

	for name, test := range map[string]struct {
		facts        []proto.Message
		erases, want string
	}{
		"a task of one":          {[]proto.Message{alone}, "u1", "first"},
		"the first of two":       {[]proto.Message{alone, joined}, "u1", ""},
		"a repeated erasure":     {[]proto.Message{alone, joined, erased("u1")}, "u1", ""},
		"the second of two":      {[]proto.Message{alone, joined}, "u2", ""},
		"the second is last":     {[]proto.Message{alone, joined, erased("u1")}, "u2", "first"},
		"the first is last":      {[]proto.Message{alone, joined, erased("u2")}, "u1", "first"},
		"an earlier text":        {[]proto.Message{alone, reworded}, "u1", "first"},
		"a task that is dropped": {[]proto.Message{alone, joined, dropped}, "u1", "first"},
	} {
		commit := &eventv1.Commit{}
		for _, fact := range append([]proto.Message{
			&eventv1.ParticipantEnrolled{Participant: "u1"}, &eventv1.ParticipantEnrolled{Participant: "u2"},
		}, test.facts...) {
			commit.Events = append(commit.Events, eventv1.NewEvent(nil, fact))
		}

		if got := string(bytes.Join(KeysToErase(test.erases, []*eventv1.Commit{commit}), nil)); got != test.want {
			t.Errorf("%s: KeysToErase(%s) = %q, want %q", name, test.erases, got, test.want)
		}
	}
}
