package decision_test

import (
	"fmt"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The outcome of a vote must follow from the explanation of its count.

// adoptedByExplanation reports whether a vote was adopted, derived only from the explanation and the ballots.
func adoptedByExplanation(c *decision.Count, chairFor, answered, vetoed bool, byHead int) bool {
	if !c.Quorate || !answered || vetoed {
		return false
	}

	thresholds, named := c.Conditions[:len(c.Conditions)-byHead], c.Conditions[len(c.Conditions)-byHead:]
	fails := func(line decision.ConditionCount) bool { return !line.Passed }
	if slices.ContainsFunc(named, fails) {
		return false
	}

	return !slices.ContainsFunc(thresholds, fails) || c.Tie && chairFor
}

// headConditions returns how many of the last conditions count people instead of weight.
func headConditions(r *eventv1.Rule) (n int) {
	if r.MinMembersFor > 0 {
		n++
	}
	if len(r.RequiresFor) > 0 {
		n++
	}
	return n
}

// A vote is adopted if the quorum was met, no veto was used, and every condition passed or the chair broke the tie.
func TestCount_ExplainsTheOutcome(t *testing.T) {
	t.Parallel()

	covered := map[string]int{}
	decidertest.Draws(t, 40, func(t *rapid.T) {
		electors := drawElectors(t, 8, 1, 1, 2, 3, 5, 1<<32)
		varyElectors(t, electors)
		r := drawRule(t, electors)
		choices := drawBallots(t, electors)
		p := decision.NewPoll(r, electors)
		got, c := p.Outcome(choiceFunc(p, choices)), p.Count(choiceFunc(p, choices))
		vetoed := false

		for i, v := range p.Voters {
			index := slices.IndexFunc(electors, func(e *eventv1.Elector) bool { return e.Participant == v.Participant })
			vetoed = vetoed || choices[p.Voters[i].Participant] == no && (electors[index].Standing == vetoing || slices.Contains(r.Veto, v.Participant))
		}

		want := adoptedByExplanation(c, r.Tie == chair && choices[r.Chair] == yes, len(choices) > 0, vetoed, headConditions(r))
		if (got.Outcome == adopted) != want {
			t.Fatalf("%v\n%v\n%v\nOutcome = %v, want adopted = %v as explained by %+v", r, electors, choices, got, want, c)
		}

		tied := got.Reason == eventv1.OutcomeReason_OUTCOME_REASON_TIE_CHAIR || got.Reason == eventv1.OutcomeReason_OUTCOME_REASON_TIE_STATUS_QUO || got.Reason == tieDeferred
		if tied && !c.Tie {
			t.Fatalf("explanation of %v = %+v, want Tie", got.Reason, c)
		}
		if (got.Reason == noQuorum) == c.Quorate {
			t.Fatalf("Quorate = %v for the reason %v, want the opposite", c.Quorate, got.Reason)
		}

		covered[fmt.Sprint(r.Method, got.Outcome)]++
		covered[fmt.Sprint("tie ", c.Tie)]++
		covered[fmt.Sprint("quorate ", c.Quorate)]++
		checkLines(t, r, c)
	}, func() string {
		for _, m := range yesNoMethods() {
			for _, o := range []eventv1.Outcome{adopted, rejected} {
				if covered[fmt.Sprint(m, o)] == 0 {
					return fmt.Sprintf("no vote by %v was %v", m, o)
				}
			}
		}

		if covered["tie true"] == 0 || covered["quorate false"] == 0 {
			return fmt.Sprint(covered)
		}

		return ""
	})
}

// checkLines checks each line: a condition passed exactly if it reached what it needed.
func checkLines(t *rapid.T, r *eventv1.Rule, c *decision.Count) {
	if c.Quorate != (c.Present >= c.Needed && !slices.ContainsFunc(c.Quorums, func(q decision.QuorumCount) bool { return q.Present < q.Needed })) {
		t.Fatalf("count = %+v, want Quorate exactly if every quorum is met", c)
	}

	if r.Method == consent || r.Method == consensus {
		line := c.Conditions[0]
		if line.Needed != 0 || line.Passed != (line.Against == 0 && line.For+line.Abstain == line.Base && line.Base > 0) {
			t.Fatalf("consent = %+v, want no votes needed, and Passed exactly if all answered without objecting", line)
		}
		return
	}

	for _, line := range c.Conditions {
		// A voter who left after voting no longer counts as present, so the base can be smaller than the votes cast.
		if line.Needed == 0 || line.Passed != (line.For >= line.Needed) && line.For <= line.Base {
			t.Fatalf("%v: condition = %+v, want Passed exactly if For reaches Needed", r, line)
		}
	}
}

func TestCountOfTotals_MatchesCountOfBallots(t *testing.T) {
	t.Parallel()

	explained := 0
	decidertest.Draws(t, 10, func(t *rapid.T) {
		electors := drawElectors(t, 8, 1)
		r := drawRule(t, electors)
		r.Veto, r.RequiresFor = nil, nil
		if r.Method == sole || r.Tie == chair {
			t.Skip("the rule depends on a named person")
		}

		choices := drawBallots(t, electors)
		p := decision.NewPoll(r, electors)
		if secret, open := fmt.Sprintf("%+v", p.CountOfTotals(reportedTotals(p, choices))), fmt.Sprintf("%+v", p.Count(choiceFunc(p, choices))); secret != open {
			t.Fatalf("CountOfTotals = %s, want %s as for open ballots", secret, open)
		}

		explained++
	}, func() string {
		if explained == 0 {
			return "nothing was counted"
		}
		return ""
	})
}

func TestCountOfTotals_CountsUnlistedVotersOnce(t *testing.T) {
	t.Parallel()

	poll := decision.NewPoll(&eventv1.Rule{Method: consent}, voters("u1", "u2", "p1"))
	for _, inFavour := range []uint64{2, 3} {
		count := poll.CountOfTotals(&eventv1.TallyReported{Total: &eventv1.Tally{For: inFavour}})
		if got := count.Conditions[0].Base; got != 3 {
			t.Errorf("Base with %d of 3 in favour = %d, want 3", inFavour, got)
		}
	}
}

func TestACountIsExplained(t *testing.T) {
	t.Parallel()

	quarter := &eventv1.Rule{Method: constituencies, Threshold: share(2, 3), Base: members, Quorum: &eventv1.Quorum{Fraction: &eventv1.Fraction{Numerator: 1, Denominator: 2}, Constituencies: map[string]uint32{"user": 2}},
		Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}, Base: cast, MinPresent: 1}, {Of: []string{"family", "professional"}, Base: present}}}
	electors := []*eventv1.Elector{voter("u1"), voter("u2"), voter("u3", away), voter("p1", weighing(2)), voter("p2")}

	room := given(t, charter(quarter), open(electors...), ballot("u1", yes), ballot("u2", abstain), ballot("p1", yes), ballot("p2", no))
	if c := room.State().Count(); c != nil {
		t.Errorf("Count before the close = %+v, want nil", c)
	}

	c := room.Given(&eventv1.PresenceNoted{Participant: "u3", Present: true}, closedWith(rejected, 0, 3, 1, 1)).State().Count()
	want := &decision.Count{Needed: 3, Present: 4, Quorate: true,
		Quorums: []decision.QuorumCount{{"user", 2, 2}, {"user", 1, 2}},
		Conditions: []decision.ConditionCount{
			{Of: []string{"user"}, For: 1, Abstain: 1, Base: 1, Needed: 1, Passed: true},
			{Of: []string{"family", "professional"}, For: 2, Against: 1, Base: 3, Needed: 2, Passed: true},
			{For: 3, Against: 1, Abstain: 1, Base: 6, Needed: 4},
		}}
	if got := fmt.Sprintf("%+v", c); got != fmt.Sprintf("%+v", want) {
		t.Errorf("Count = %s, want %+v", got, want)
	}
}

func TestCount_UsesLowerQuorumOfOpeningAndClose(t *testing.T) {
	t.Parallel()

	rule := &eventv1.Rule{Method: majority, Quorum: &eventv1.Quorum{Count: 2, Constituencies: map[string]uint32{"user": 2}}}

	moved := func(id string, here bool) *eventv1.PresenceNoted {
		return &eventv1.PresenceNoted{Participant: id, Present: here}
	}

	full := given(t, charter(rule), open(voters("u1", "u2", "u3")...), ballot("u1", yes), ballot("u2", yes))
	short := given(t, charter(rule), open(voter("u1"), voter("u2", away)), moved("u2", true), ballot("u1", yes), ballot("u2", yes))
	for name, c := range map[string]struct {
		s       *decision.State
		present int
		quorate bool
	}{
		"all stay":         {full.Given(closed).State(), 3, true},
		"one leaves":       {full.Given(moved("u1", false), closed).State(), 2, true},
		"two leave":        {full.Given(moved("u1", false), moved("u2", false), closed).State(), 1, false},
		"too few at first": {short.Given(closed).State(), 1, false},
	} {
		if got := c.s.Count(); got.Needed != 2 || got.Present != c.present || len(got.Quorums) != 1 || got.Quorums[0].Present != c.present || got.Quorate != c.quorate {
			t.Errorf("%s: Count = %+v, want %d present of 2 needed, quorate %v", name, got, c.present, c.quorate)
		}
	}

	full.When(closeVoting).Then(closedWith(adopted, 0, 2))
	full.Given(moved("u1", false), moved("u2", false)).When(closeVoting).Then(closedWith(undecided, noQuorum, 2))
	short.When(closeVoting).Then(closedWith(undecided, noQuorum, 2))
}

func TestATieThatTheChairBreaksIsExplained(t *testing.T) {
	t.Parallel()
	electors, choices := board(2, 1, 1, 0)
	p := decision.NewPoll(&eventv1.Rule{Method: majority, Tie: chair, Chair: "u0"}, electors)
	c, got := p.Count(choiceFunc(p, choices)), p.Outcome(choiceFunc(p, choices))
	if !c.Tie || c.Conditions[0].Passed || got.Outcome != adopted || got.Reason != eventv1.OutcomeReason_OUTCOME_REASON_TIE_CHAIR {
		t.Errorf("got the count %+v and the result %+v, want a tie that the chair adopts", c, got)
	}
}
