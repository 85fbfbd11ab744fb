package disclosure_test

import (
	"testing"

	"tavolo/pkg/domain/disclosure"
)

// An evaluator knows who took part and for which constituency, reads their own counts and the public ones, and knows
// which are withheld. Within a constituency all participants look alike. So a choice is revealed if all votes that look
// the same have only that choice in a constituency.
func TestCountsRevealNoBallot(t *testing.T) {
	t.Parallel()

	for users := range 8 {
		for professionals := 2; professionals <= 8; professionals++ {
			lookalikes := map[evaluatorView][2]disclosure.Tally{} // the sums of the votes with this view, by constituency
			for _, u := range allTallies(users) {
				for _, p := range allTallies(professionals) {
					view := viewOfEvaluator([2]disclosure.Tally{u, p})
					lookalikes[view] = [2]disclosure.Tally{addTallies(lookalikes[view][0], u), addTallies(lookalikes[view][1], p)}
				}
			}

			for view, sums := range lookalikes {
				if users > 0 && isUnanimous(sums[0]) || isUnanimous(sums[1]) {
					t.Errorf("%d users, %d professionals: %+v reveals the choice of a side, want none", users, professionals, view)
				}
			}
		}
	}
}

func addTallies(a, b disclosure.Tally) disclosure.Tally {
	return disclosure.Tally{For: a.For + b.For, Against: a.Against + b.Against, Abstain: a.Abstain + b.Abstain}
}

func allTallies(voters int) (all []disclosure.Tally) {
	for yes := range voters + 1 {
		for no := range voters + 1 - yes {
			all = append(all, disclosure.Tally{For: yes, Against: no, Abstain: voters - yes - no})
		}
	}
	return all
}

// evaluatorView is what an evaluator reads about a vote by majority. A withheld count is empty.
type evaluatorView struct {
	adopted    bool
	counts     disclosure.Counts
	all, users disclosure.Tally

	publicAll, publicUsers disclosure.Tally
}

func viewOfEvaluator(sides [2]disclosure.Tally) (view evaluatorView) {
	v := disclosure.Vote{Voters: map[string]int{}, Parts: map[string]disclosure.Tally{}, SimpleMajority: true}
	for i, t := range sides {
		v.All = addTallies(v.All, t)
		if t != (disclosure.Tally{}) {
			side := []string{"user", "professional"}[i]
			v.Parts[side], v.Voters[side] = t, t.For+t.Against+t.Abstain
		}
	}

	view.adopted = v.All.For > v.All.Against
	if view.counts = v.ForEvaluators(disclosure.People); view.counts.Total {
		view.all = v.All
	}
	if view.counts.Sides {
		view.users = sides[0]
	}

	if public := v.FiguresUnder(disclosure.Thresholds{disclosure.People}); public.Tally != nil {
		view.publicAll, view.publicUsers = *public.Tally, public.Parts["user"]
	}

	return view
}

func TestHidesPreference_NeedsBothAnswersPossible(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		tally disclosure.Tally
		group int
		want  bool
	}{
		{disclosure.Tally{For: 5, Against: 4}, 1, true},
		{disclosure.Tally{For: 5, Against: 4}, 3, true},
		{disclosure.Tally{For: 6, Against: 3}, 8, false}, // at least five of the eight were for
		{disclosure.Tally{For: 6, Against: 3}, 4, true},
		{disclosure.Tally{For: 9}, 3, false},
		{disclosure.Tally{For: 5, Against: 4}, 0, false},
		{disclosure.Tally{For: 4, Against: 1, Abstain: 4}, 3, true}, // one against, two abstained
		{disclosure.Tally{For: 3, Against: 6}, 8, false},            // at least five of the eight were against
		{disclosure.Tally{For: 6, Against: 1}, 2, false},            // at most a tie
	} {
		if got := c.tally.HidesPreference(c.group); got != c.want {
			t.Errorf("%+v.HidesPreference(%d) = %v, want %v", c.tally, c.group, got, c.want)
		}
	}
}

func TestEvaluatorsReadOnlyLargeDividedTotals(t *testing.T) {
	t.Parallel()

	nothing, total, both := disclosure.Counts{}, disclosure.Counts{Total: true}, disclosure.Counts{Total: true, Sides: true}
	divided := tally{For: 3, Against: 2}
	for name, c := range map[string]struct {
		vote disclosure.Vote
		want disclosure.Counts
	}{
		"five ballots, of which two differ": {disclosure.Vote{All: divided}, total},
		"the two differ from each other":    {disclosure.Vote{All: tally{For: 3, Against: 1, Abstain: 1}}, total},
		"four ballots":                      {disclosure.Vote{All: tally{For: 2, Against: 2}}, nothing},
		"a ballot has a weight":             {disclosure.Vote{All: divided, Weighted: true}, nothing},
		"only one is against":               {disclosure.Vote{All: tally{For: 8, Against: 1}}, nothing},
		"only one is for":                   {disclosure.Vote{All: tally{For: 1, Against: 8}}, nothing},
		"only one did not abstain":          {disclosure.Vote{All: tally{For: 1, Abstain: 8}}, nothing},
		"each side is large and divided":    {voteOf(divided, divided, 0), both},
		"one side has four ballots":         {voteOf(tally{For: 2, Against: 2}, divided, 0), total},
	} {
		if got := c.vote.ForEvaluators(disclosure.People); got != c.want {
			t.Errorf("%s: ForEvaluators = %+v, want %+v", name, got, c.want)
		}
	}
}

func isUnanimous(t tally) bool {
	all := t.For + t.Against + t.Abstain
	return t.For == all || t.Against == all || t.Abstain == all
}
