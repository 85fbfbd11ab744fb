package decision_test

import (
	"fmt"
	"maps"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Ex-post power, compared with an exhaustive search.

// eachAlternative calls do with every other combination of ballots of these voters, and the number of ballots changed.
func eachAlternative(p *decision.Poll, choices map[string]eventv1.Choice, group []int, visit func(alternative map[string]eventv1.Choice, changed int)) {
	alternative := maps.Clone(choices)

	var next func(k, changed int)
	next = func(k, changed int) {
		if k == len(group) {
			visit(alternative, changed)
			return
		}

		id := p.Voters[group[k]].Participant
		for _, c := range []eventv1.Choice{yes, no, abstain} {
			alternative[id] = c
			if c == choices[id] {
				next(k+1, changed)
			} else {
				next(k+1, changed+1)
			}
		}
	}

	next(0, 0)
}

func exhaustiveMargin(p *decision.Poll, choices map[string]eventv1.Choice, group []int) int {
	actual, margin := p.Outcome(choiceFunc(p, choices)).Outcome, 0
	eachAlternative(p, choices, group, func(alternative map[string]eventv1.Choice, changed int) {
		if (margin == 0 || changed < margin) && p.Outcome(choiceFunc(p, alternative)).Outcome != actual {
			margin = changed
		}
	})
	return margin
}

func drawVote(t *rapid.T, most int) (*decision.Poll, map[string]eventv1.Choice) {
	t.Helper()
	electors := drawElectors(t, most, 1, 2, 3)
	varyElectors(t, electors)
	r := drawRule(t, electors)
	choices := drawBallots(t, electors)
	t.Log(r)
	return decision.NewPoll(r, electors), choices
}

// Pivotal only tries equal ballots. For yes/no rules the result is the same as for all combinations.
func TestPivotal_MatchesExhaustiveSearch(t *testing.T) {
	t.Parallel()

	covered := map[bool]int{}
	decidertest.Draws(t, 5, func(t *rapid.T) {
		p, choices := drawVote(t, 7)
		group := drawParty(t, p, choices, 5)
		if len(group) == 0 {
			t.Skip("the party is empty")
		}
		got, want := p.Pivotal(choiceFunc(p, choices), group), exhaustiveMargin(p, choices, group) > 0
		if got != want {
			t.Fatalf("Pivotal(%v) of %+v with %v = %v, want %v", group, p.Voters, choices, got, want)
		}
		covered[got]++
	}, func() string {
		if covered[true] < 50 || covered[false] < 50 {
			return fmt.Sprint("pivotal and not: ", covered)
		}
		return ""
	})
}

func TestPivotalEach_MatchesPivotal(t *testing.T) {
	t.Parallel()
	decidertest.Draws(t, 10, func(t *rapid.T) {
		p, choices := drawVote(t, 8)
		pivotal := p.PivotalEach(choiceFunc(p, choices))
		for i, v := range p.Voters {
			if choices[v.Participant] != none && pivotal[i] != p.Pivotal(choiceFunc(p, choices), []int{i}) {
				t.Fatalf("PivotalEach for %s of %+v with %v = %v, want %v", v.Participant, p.Voters, choices, pivotal[i], !pivotal[i])
			}
		}
	}, nil)
}

func TestMargin_MatchesExhaustiveSearch(t *testing.T) {
	t.Parallel()

	covered := map[int]int{}
	decidertest.Draws(t, 10, func(t *rapid.T) {
		p, choices := drawVote(t, 7)
		group := drawParty(t, p, choices, 5)
		got, want := p.Margin(choiceFunc(p, choices), group), exhaustiveMargin(p, choices, group)
		if got != want {
			t.Fatalf("Margin(%v) of %+v with %v = %d, want %d", group, p.Voters, choices, got, want)
		}
		covered[got]++
	}, func() string {
		if covered[0] == 0 || covered[1] == 0 || covered[2] == 0 {
			return fmt.Sprint("margins: ", covered)
		}
		return ""
	})
}

// u0 decides alone and votes for. u2 uses a veto, u1 could but votes for, and u3, whose vote for is required,
// abstains. Only an undecided outcome is reachable: u0 and u2 would have to abstain. u1 does not matter, although
// the rule treats u1 and u2 alike.
func TestMargin_LiftsVetoWithoutBallotsInFavour(t *testing.T) {
	t.Parallel()
	electors, choices := board(4, 2, 1, 1)
	p := decision.NewPoll(&eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: "u0", Veto: []string{"u1", "u2"}, RequiresFor: []string{"u3"}}, electors)
	if got := p.Margin(choiceFunc(p, choices), []int{0, 1, 2}); got != 2 {
		t.Errorf("margin %d, want 2", got)
	}
}

// Three of four present voters vote for, among them the chair u0. If u2 abstained, two votes would not be enough. If
// u2 voted against, the chair would break the tie of two to two in favour.
func TestMargin_AbstentionPreventsTieBrokenByChair(t *testing.T) {
	t.Parallel()
	electors, choices := board(4, 3, 1, 0)
	p := decision.NewPoll(&eventv1.Rule{Method: majority, Threshold: simple.Threshold, Base: eventv1.Base_BASE_PRESENT, Tie: eventv1.Tie_TIE_CHAIR, Chair: "u0"}, electors)
	if got := p.Margin(choiceFunc(p, choices), []int{3, 2}); got != 1 {
		t.Errorf("margin %d, want 1", got)
	}
}

func TestMargin_LimitsSearchOfLargeElectorates(t *testing.T) {
	t.Parallel()

	electors, choices := board(120, 70, 50, 0)
	p := decision.NewPoll(simple, electors)
	var allVoters []int
	for i := range p.Voters {
		allVoters = append(allVoters, i)
	}

	if got := p.Margin(choiceFunc(p, choices), allVoters); got != 10 {
		t.Errorf("70 against 50: margin %d, want 10", got)
	}

	for i, e := range electors { // sixty different weights, so no two voters are interchangeable
		e.Weight = uint64(i + 1)
	}

	p = decision.NewPoll(&eventv1.Rule{Method: majority, Threshold: share(1, 100)}, electors)
	if got := p.Margin(choiceFunc(p, choices), allVoters); got != 0 {
		t.Errorf("Margin of a search that is too long = %d, want 0", got)
	}
}

func TestPivotalOfTotals_MatchesPivotal(t *testing.T) {
	t.Parallel()

	covered := map[bool]int{}
	decidertest.Draws(t, 10, func(t *rapid.T) {
		electors := drawElectors(t, 7, 1, 2)
		r := drawRule(t, electors)
		r.Veto, r.RequiresFor, r.MinMembersFor = nil, nil, 0
		if r.Method == sole || r.Tie == chair {
			t.Skip("the rule depends on a named person")
		}

		choices := drawBallots(t, electors)
		p := decision.NewPoll(r, electors)
		code := rapid.SampledFrom(codes).Draw(t, "code")
		var group []int

		for i, v := range p.Voters {
			if v.Constituency == code && choices[v.Participant] != none {
				group = append(group, i)
			}
		}

		if len(group) == 0 {
			t.Skip("the party is empty")
		}

		got, want := p.PivotalOfTotals(reportedTotals(p, choices), []string{code}), p.Pivotal(choiceFunc(p, choices), group)
		if got != want {
			t.Fatalf("PivotalOfTotals(%s) of %+v with %v = %v, want %v", code, p.Voters, choices, got, want)
		}

		covered[got]++
	}, func() string {
		if covered[true] == 0 || covered[false] == 0 {
			return fmt.Sprint("pivotal and not: ", covered)
		}
		return ""
	})
}
