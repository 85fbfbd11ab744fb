package decision_test

import (
	"testing"
	"time"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestMinutesKeepTheAnswerThatStoodAtClose(t *testing.T) {
	t.Parallel()

	answer := func(step eventv1.FollowUpStep) *commandv1.RecordFollowUp {
		return &commandv1.RecordFollowUp{Step: step, Reason: words}
	}
	n := newNotebook(t).agree(&commandv1.RecordAgreement{LastWord: asAdvice}).do(answer(eventv1.FollowUpStep_FOLLOW_UP_STEP_YES))
	afterYes := n.now
	n.do(answer(eventv1.FollowUpStep_FOLLOW_UP_STEP_NO))

	for closedAt, wantYes := range map[time.Time]bool{afterYes: true, n.now: false} {
		if acts := n.AtClose("a:next", closedAt).Acts; len(acts) != 1 || acts[0].SameAsOutcome != wantYes {
			t.Errorf("at %v the steps are %v, want one answer, which is a yes: %t", closedAt, acts, wantYes)
		}
	}
}
