package decision_test

import (
	"fmt"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Ex-post power, compared with an exhaustive search.

// every calls do with every other combination of ballots of these voters, and the number of ballots changed.
func every(p *decision.Poll, b map[string]eventv1.Choice, group []int, do func(otherwise map[string]eventv1.Choice, changed int)) {
	otherwise := map[string]eventv1.Choice{}
	for id, c := range b {
		otherwise[id] = c
	}

	var next func(k, changed int)
	next = func(k, changed int) {
		if k == len(group) {
			do(otherwise, changed)
			return
		}

		id := p.Voters[group[k]].Participant
		for _, c := range []eventv1.Choice{yes, no, abstain} {
			otherwise[id] = c
			if c == b[id] {
				next(k+1, changed)
			} else {
				next(k+1, changed+1)
			}
		}
	}

	next(0, 0)
}

// fewest computes the margin by exhaustive search.
func fewest(p *decision.Poll, b map[string]eventv1.Choice, group []int) int {
	was, least := p.Outcome(chosen(p, b)).Outcome, 0
	every(p, b, group, func(otherwise map[string]eventv1.Choice, changed int) {
		if (least == 0 || changed < least) && p.Outcome(chosen(p, otherwise)).Outcome != was {
			least = changed
		}
	})
	return least
}

// vote draws a poll and its ballots.
func vote(t *rapid.T, most int) (*decision.Poll, map[string]eventv1.Choice) {
	t.Helper()
	electors := checkedElectors(t, most, 1, 2, 3)
	troubled(t, electors)
	r := ruleFor(t, electors)
	b := ballots(t, electors)
	t.Log(r)
	return decision.NewPoll(r, electors), b
}

// Pivotal only tries equal ballots. For yes/no rules the result is the same as for all combinations.
func TestPivotal_MatchesExhaustiveSearch(t *testing.T) {
	t.Parallel()

	met := map[bool]int{}
	decidertest.Draws(t, 5, func(t *rapid.T) {
		p, b := vote(t, 7)
		group := party(t, p, b, 5)
		if len(group) == 0 {
			t.Skip("nobody")
		}
		got, want := p.Pivotal(chosen(p, b), group), fewest(p, b, group) > 0
		if got != want {
			t.Fatalf("%v of %+v with %v: pivotal %v, trying everything %v", group, p.Voters, b, got, want)
		}
		met[got]++
	}, func() string {
		if met[true] < 50 || met[false] < 50 {
			return fmt.Sprint("pivotal and not: ", met)
		}
		return ""
	})
}

func TestPivotalEach_MatchesPivotal(t *testing.T) {
	t.Parallel()
	decidertest.Draws(t, 10, func(t *rapid.T) {
		p, b := vote(t, 8)
		each := p.PivotalEach(chosen(p, b))
		for i, v := range p.Voters {
			if b[v.Participant] != none && each[i] != p.Pivotal(chosen(p, b), []int{i}) {
				t.Fatalf("%s of %+v with %v: %v among all, %v alone", v.Participant, p.Voters, b, each[i], !each[i])
			}
		}
	}, nil)
}

func TestMargin_MatchesExhaustiveSearch(t *testing.T) {
	t.Parallel()

	met := map[int]int{}
	decidertest.Draws(t, 10, func(t *rapid.T) {
		p, b := vote(t, 7)
		group := party(t, p, b, 5)
		got, want := p.Margin(chosen(p, b), group), fewest(p, b, group)
		if got != want {
			t.Fatalf("%v of %+v with %v: margin %d, trying everything %d", group, p.Voters, b, got, want)
		}
		met[got]++
	}, func() string {
		if met[0] == 0 || met[1] == 0 || met[2] == 0 {
			return fmt.Sprint("margins: ", met)
		}
		return ""
	})
}

// u0 decides alone and votes for. u2 uses a veto, u1 could but votes for, and u3, whose vote for is required,
// abstains. Only an undecided outcome is reachable: u0 and u2 would have to abstain. u1 does not matter, although
// the rule treats u1 and u2 alike.
func TestMargin_LiftsVetoWithoutBallotsInFavour(t *testing.T) {
	t.Parallel()
	electors, b := board(4, 2, 1, 1)
	p := decision.NewPoll(&eventv1.Rule{Method: eventv1.Method_METHOD_SOLE, Holder: "u0", Veto: []string{"u1", "u2"}, RequiresFor: []string{"u3"}}, electors)
	if got := p.Margin(chosen(p, b), []int{0, 1, 2}); got != 2 {
		t.Errorf("margin %d, want 2", got)
	}
}

// Three of four present voters vote for, among them the chair u0. If u2 abstained, two votes would not be enough. If
// u2 voted against, the chair would break the tie of two to two in favour.
func TestMargin_AbstentionPreventsTieBrokenByChair(t *testing.T) {
	t.Parallel()
	electors, b := board(4, 3, 1, 0)
	p := decision.NewPoll(&eventv1.Rule{Method: majority, Threshold: simple.Threshold, Base: eventv1.Base_BASE_PRESENT, Tie: eventv1.Tie_TIE_CHAIR, Chair: "u0"}, electors)
	if got := p.Margin(chosen(p, b), []int{3, 2}); got != 1 {
		t.Errorf("margin %d, want 1", got)
	}
}

func TestMargin_LimitsSearchOfLargeElectorates(t *testing.T) {
	t.Parallel()

	electors, b := board(120, 70, 50, 0)
	p := decision.NewPoll(simple, electors)
	var everyone []int
	for i := range p.Voters {
		everyone = append(everyone, i)
	}

	if got := p.Margin(chosen(p, b), everyone); got != 10 {
		t.Errorf("70 against 50: margin %d, want 10", got)
	}

	for i, e := range electors { // sixty different weights, so no two voters are interchangeable
		e.Weight = uint64(i + 1)
	}

	p = decision.NewPoll(&eventv1.Rule{Method: majority, Threshold: share(1, 100)}, electors)
	if got := p.Margin(chosen(p, b), everyone); got != 0 {
		t.Errorf("a search that is too long says %d instead of nothing", got)
	}
}

func TestPivotalOfTotals_MatchesPivotal(t *testing.T) {
	t.Parallel()

	met := map[bool]int{}
	decidertest.Draws(t, 10, func(t *rapid.T) {
		electors := checkedElectors(t, 7, 1, 2)
		r := ruleFor(t, electors)
		r.Veto, r.RequiresFor, r.MinMembersFor = nil, nil, 0
		if r.Method == soleCondition || r.Tie == chair {
			t.Skip("hangs on a name")
		}

		b := ballots(t, electors)
		p := decision.NewPoll(r, electors)
		code := rapid.SampledFrom(codes).Draw(t, "code")
		var group []int

		for i, v := range p.Voters {
			if v.Constituency == code && b[v.Participant] != none {
				group = append(group, i)
			}
		}

		if len(group) == 0 {
			t.Skip("nobody")
		}

		got, want := p.PivotalOfTotals(totals(p, b), []string{code}), p.Pivotal(chosen(p, b), group)
		if got != want {
			t.Fatalf("%s of %+v with %v: in secret %v, in the open %v", code, p.Voters, b, got, want)
		}

		met[got]++
	}, func() string {
		if met[true] == 0 || met[false] == 0 {
			return fmt.Sprint("pivotal and not: ", met)
		}
		return ""
	})
}
