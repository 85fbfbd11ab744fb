package evidence

import (
	"testing"
	"time"
)

func TestItemIsAsFarAsItsSlowestOutcome(t *testing.T) {
	t.Parallel()

	march := in2026(time.March, 5)
	seenByRelative := itemOutcome{fate: fateInForce, since: march, doneAt: march, seenByUser: either(perUserDefinition[bool]{}, perUserDefinition[bool]{false, true})}
	dueLater, overdue := itemOutcome{fate: fateInForce, firstDue: nextSpring}, itemOutcome{fate: fateInForce, firstDue: march}
	for name, test := range map[string]struct {
		outcomes []itemOutcome
		want     progress
	}{
		"one is seen":           {[]itemOutcome{seenByRelative}, progress{reached: StepSeen}},
		"another has time":      {[]itemOutcome{seenByRelative, dueLater}, progress{StepAdopted, true}},
		"the first is overdue":  {[]itemOutcome{overdue, dueLater}, progress{StepAdopted, false}},
		"the second is overdue": {[]itemOutcome{dueLater, overdue}, progress{StepAdopted, false}},
	} {
		item := itemFacts{history: itemHistory{outcomes: test.outcomes}}
		if got := item.progress(march, Broad, in2026(time.June, 4)); got != test.want {
			t.Errorf("%s: %+v, want %+v", name, got, test.want)
		}
	}
}

func TestWithdrawnItemWaitsForNoDecision(t *testing.T) {
	t.Parallel()

	for _, isWithdrawn := range []bool{false, true} {
		item := itemFacts{withdrawn: isWithdrawn}
		if got, want := item.progress(nextSpring, Strict, nextSpring), (progress{StepDiscussed, !isWithdrawn}); got != want {
			t.Errorf("withdrawn: %t: %+v, want %+v", isWithdrawn, got, want)
		}
	}
}
