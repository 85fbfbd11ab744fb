package evidence

import (
	"testing"
	"time"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestOnlyASentRequestMissesItsAnswer(t *testing.T) {
	t.Parallel()

	// These terms count the days from the close, so an unsent request has a last day too.
	for confirmer, canBeLate := range map[string]bool{"": false, "dir": true} {
		vote := &decision.State{
			Phase: decision.Closed, Outcome: eventv1.Outcome_OUTCOME_ADOPTED, ClosedAt: in2026(time.March, 5),
			Charter: &eventv1.Charter{Ratification: eventv1.Ratification_RATIFICATION_MERIT, ConfirmWithinDays: 30, Confirmer: confirmer},
		}
		if got := missingOrLateConfirmation(vote); got.deadline.IsZero() == canBeLate {
			t.Errorf("it reached %q: got %+v, want a deadline: %t", confirmer, got, canBeLate)
		}
	}
}
