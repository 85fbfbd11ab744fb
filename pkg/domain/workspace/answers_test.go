package workspace

import (
	"testing"
	"time"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestAnswerCaution_RefusesUnknownCodes(t *testing.T) {
	t.Parallel()

	state, now := &State{Founded: true}, time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	for code, want := range map[string]bool{"few_users": true, "side_changed": true, "no_role": false, "": false} {
		_, err := state.answerCaution(&commandv1.AnswerCaution{Caution: code}, now)
		if got := err == nil; got != want {
			t.Errorf("answerCaution(%q) accepted = %t (error %v), want %t", code, got, err, want)
		}
	}
}

func TestCommentOn_KeepsCautionsApart(t *testing.T) {
	t.Parallel()

	end := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	state := &State{Answers: []Answer{
		{Caution: "few_users", To: end, Text: decider.Words{Sealed: &eventv1.Sealed{}}},
	}}
	for code, want := range map[string]bool{"few_users": true, "left_out": false, "": false} {
		if _, got := state.CommentOn(code, time.Time{}, end); got != want {
			t.Errorf("CommentOn(%q) found = %t, want %t", code, got, want)
		}
	}
}
