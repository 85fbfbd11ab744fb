package evidence

import (
	"testing"
	"time"
)

func TestFiguresKeepToTheirPeriod(t *testing.T) {
	t.Parallel()

	from, to := in2026(time.March, 1), in2026(time.April, 1)
	carriedOut := func(d *decisionFacts) { d.adopted, d.implementation.done, d.request = true, true, requestGranted }
	group := table()
	days := []time.Time{from.Add(-time.Second), from, to}
	for _, day := range days {
		group.agree(1, day, carriedOut)
	}
	facts := group.reading()
	for _, day := range days {
		facts.items = append(facts.items, itemFacts{proposer: "u1", proposedAt: day})
		facts.advice = append(facts.advice, adviceFacts{Advice: Advice{At: day}, authorIsUser: perUserDefinition[bool]{true}})
		facts.otherFindings = append(facts.otherFindings, Finding{Code: UnloggedDecision, At: day})
	}

	data := facts.PeriodData(Strict, from, to, nextSpring)
	for figure, got := range map[string]int{
		"decisions": len(data.Votes), "listed decisions": len(facts.List(Strict, from, to, nextSpring)),
		"proposals": len(data.Proposals), "raised items": data.Path.All.At(StepRaised).Reached,
		"requests": data.Requests.Sent(), "advice": data.Advice.Answered.Whole, "unrecorded decisions": data.UnrecordedDecisions,
		"carried out": facts.Implementation(from, to, nextSpring).Done.Whole, "changes": facts.Changes(Strict, from, to).Traced.Whole,
	} {
		if got != 1 {
			t.Errorf("%s: %d, want only the one of the period", figure, got)
		}
	}
}

func TestProgressCountsOnlyWhileARequestIsGranted(t *testing.T) {
	t.Parallel()

	for state, want := range map[fate]int{fateInForce: 1, fateAwaited: 0, fateDormant: 0, fateNotGranted: 0, fateAnswered: 0} {
		stopped := func(d *decisionFacts) { d.adopted, d.fate, d.implementation.refused = true, state, true }
		facts := table().agree(1, in2026(time.March, 5), stopped).reading()
		if got := facts.Implementation(time.Time{}, time.Time{}, nextSpring).Done.Whole; got != want {
			t.Errorf("fate %d: %d outcomes were to be carried out, want %d", state, got, want)
		}
	}
}
