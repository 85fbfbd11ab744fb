package evidence

import (
	"testing"
	"time"
)

func TestFiguresKeepToTheirPeriod(t *testing.T) {
	t.Parallel()

	from, to := in2026(time.March, 1), in2026(time.April, 1)
	stopped := func(d *decisionFacts) { d.adopted, d.implementation.refused, d.request = true, true, requestGranted }
	group := table()
	days := []time.Time{from.Add(-time.Second), from, to}
	for _, day := range days {
		group.agree(1, day, stopped)
	}
	facts := group.reading()
	for _, day := range days {
		facts.items = append(facts.items, itemFacts{proposer: "u1", proposedAt: day})
		facts.advice = append(facts.advice, adviceFacts{
			Item: day.String(), At: day, authorIsUser: perUserDefinition[bool]{true, true},
		})
		facts.otherFindings = append(facts.otherFindings, Finding{Code: UnloggedDecision, At: day})
	}

	data := facts.PeriodData(Strict, from, to, nextSpring)
	for figure, got := range map[string]int{
		"decisions": len(data.Votes), "listed decisions": len(facts.List(Strict, from, to, nextSpring)),
		"proposals": len(data.Proposals), "raised items": data.Path.All.At(StepRaised).Reached,
		"requests": data.Requests.Sent(), "unrecorded decisions": data.UnrecordedDecisions,
		"unanswered advice": len(facts.adviceFindings(from, to, nextSpring)),
		"not carried out":   len(facts.notCarriedOutFindings(from, to, nextSpring)),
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
		if got := len(facts.notCarriedOutFindings(time.Time{}, time.Time{}, nextSpring)); got != want {
			t.Errorf("fate %d: %d outcomes were not carried out, want %d", state, got, want)
		}
	}
}

func TestWhichDecisionsAreNotCarriedOut(t *testing.T) {
	t.Parallel()

	today := in2026(time.June, 4)
	later := today.Add(time.Second)
	for name, test := range map[string]struct {
		work implementationFacts
		want bool
	}{
		"due now":                      {implementationFacts{isToBeDone: true, due: today}, true},
		"due in a second":              {implementationFacts{isToBeDone: true, due: later}, false},
		"without a due date":           {implementationFacts{isToBeDone: true}, false},
		"late, with an explanation":    {implementationFacts{isToBeDone: true, due: today, explained: true}, false},
		"late, but no longer to do":    {implementationFacts{due: today}, false},
		"refused before its day":       {implementationFacts{due: later, refused: true}, true},
		"refused, with an explanation": {implementationFacts{refused: true, explained: true}, true},
		"refused, and done after all":  {implementationFacts{refused: true, done: true}, false},
		"refused, and then called off": {implementationFacts{refused: true, calledOff: true}, false},
	} {
		adopted := decisionFacts{adopted: true, fate: fateInForce, implementation: test.work}
		if got := adopted.isNotCarriedOut(today); got != test.want {
			t.Errorf("%s: not carried out: %t, want %t", name, got, test.want)
		}

		rejected := decisionFacts{fate: fateFailed, implementation: test.work}
		if rejected.isNotCarriedOut(today) {
			t.Errorf("%s: a rejected proposal counts as not carried out", name)
		}
	}
}
