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
		of := [2][]disclosure.Tally{tallies(users), tallies(professionals)}
		vote := [2]disclosure.Tally{
			rapid.SampledFrom(of[0]).Draw(t, "of users"), rapid.SampledFrom(of[1]).Draw(t, "of professionals"),
		}
		told := reading(vote)
		var could [2]disclosure.Tally // number of votes that look the same and have each choice, by constituency

		for _, u := range of[0] {
			for _, p := range of[1] {
				if reading([2]disclosure.Tally{u, p}) == told {
					for side, x := range []disclosure.Tally{u, p} {
						could[side].For += min(x.For, 1)
						could[side].Against += min(x.Against, 1)
						could[side].Abstain += min(x.Abstain, 1)
					}
				}
			}
		}

		for side, size := range []int{users, professionals} {
			c := could[side]
			if size > 0 && min(c.For, 1)+min(c.Against, 1)+min(c.Abstain, 1) < 2 {
				t.Fatalf("%+v: the choice of side %d is known", vote, side)
			}
		}
	})
}

// tallies returns all ways in which so many people can vote.
func tallies(voters int) (all []disclosure.Tally) {
	for yes := range voters + 1 {
		for no := range voters + 1 - yes {
			all = append(all, disclosure.Tally{For: yes, Against: no, Abstain: voters - yes - no})
		}
	}
	return all
}

// read is what an evaluator reads about a vote by majority. A withheld count is empty.
type read struct {
	adopted    bool
	counts     disclosure.Counts
	all, users disclosure.Tally
}

func reading(sides [2]disclosure.Tally) (out read) {
	v := disclosure.Vote{Parts: map[string]disclosure.Tally{}}
	for i, t := range sides {
		v.All.For, v.All.Against, v.All.Abstain = v.All.For+t.For, v.All.Against+t.Against, v.All.Abstain+t.Abstain
		if t != (disclosure.Tally{}) {
			v.Parts[[]string{"user", "professional"}[i]] = t
		}
	}

	out.adopted = v.All.For > v.All.Against
	if out.counts = v.ForEvaluators(disclosure.People); out.counts.Total {
		out.all = v.All
	}
	if out.counts.Sides {
		out.users = sides[0]
	}

	return out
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
			t.Errorf("%+v and %d of them: %v", c.tally, c.group, got)
		}
	}
}
