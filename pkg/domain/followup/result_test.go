package followup

import (
	"testing"
	"time"
)

func TestOnlyANoRestartsTheYear(t *testing.T) {
	t.Parallel()

	decidedAt := time.Date(2025, time.March, 1, 12, 0, 0, 0, time.UTC)
	for between, wantOverdue := range map[Step]bool{StepYes: true, StepNo: false} {
		var acts []Act
		for i, step := range []Step{StepYes, between, StepYes, StepNotYet} {
			act := Act{ActRecorded: Event(step)}
			act.At = decidedAt.AddDate(0, 5*i, 0)
			acts = append(acts, act)
		}

		got := Fold(Terms{IsAdopted: true, ExpectsAnswer: true}, acts).NotYetAfterAYear(decidedAt)
		if got.IsZero() == wantOverdue {
			t.Errorf("with %v in between, NotYetAfterAYear = %v, want overdue: %t", between, got, wantOverdue)
		}
	}
}
