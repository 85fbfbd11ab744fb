package disclosure_test

import (
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/disclosure"
)

// An evaluator knows who took part and for which constituency, reads the counts, and knows which ones are withheld.
// Within a constituency all participants look alike. So a choice is revealed if all votes that look the same have
// only that choice in a constituency.
func TestCountsForEvaluatorsRevealNoBallot(t *testing.T) {
	t.Parallel()

	rapid.Check(t, func(t *rapid.T) {
		users, professionals := rapid.IntRange(0, 7).Draw(t, "users"), rapid.IntRange(2, 8).Draw(t, "professionals")
		possible := [2][]disclosure.Tally{allTallies(users), allTallies(professionals)}
		vote := [2]disclosure.Tally{
			rapid.SampledFrom(possible[0]).Draw(t, "of users"), rapid.SampledFrom(possible[1]).Draw(t, "of professionals"),
		}
		view := viewOfEvaluator(vote)
		var lookalikes [2]disclosure.Tally // number of votes that look the same and have each choice, by constituency

		for _, u := range possible[0] {
			for _, p := range possible[1] {
				if viewOfEvaluator([2]disclosure.Tally{u, p}) == view {
					for side, tally := range []disclosure.Tally{u, p} {
						lookalikes[side].For += min(tally.For, 1)
						lookalikes[side].Against += min(tally.Against, 1)
						lookalikes[side].Abstain += min(tally.Abstain, 1)
					}
				}
			}
		}

		for side, size := range []int{users, professionals} {
			c := lookalikes[side]
			if size > 0 && min(c.For, 1)+min(c.Against, 1)+min(c.Abstain, 1) < 2 {
				t.Fatalf("%+v: the choice of side %d is known", vote, side)
			}
		}
	})
}

// allTallies returns all ways in which so many people can vote.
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
}

func viewOfEvaluator(sides [2]disclosure.Tally) (view evaluatorView) {
	v := disclosure.Vote{Parts: map[string]disclosure.Tally{}}
	for i, t := range sides {
		v.All.For, v.All.Against, v.All.Abstain = v.All.For+t.For, v.All.Against+t.Against, v.All.Abstain+t.Abstain
		if t != (disclosure.Tally{}) {
			v.Parts[[]string{"user", "professional"}[i]] = t
		}
	}

	view.adopted = v.All.For > v.All.Against
	if view.counts = v.ForEvaluators(disclosure.People); view.counts.Total {
		view.all = v.All
	}
	if view.counts.Sides {
		view.users = sides[0]
	}

	return view
}

func TestTallyOpen(t *testing.T) {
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
	} {
		if got := c.tally.Open(c.group); got != c.want {
			t.Errorf("%+v.Open(%d) = %v, want %v", c.tally, c.group, got, c.want)
		}
	}
}
