package role_test

import (
	"fmt"
	"testing"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// heavyVote is a vote with weighted voters, whose exact figures are expensive or cannot be computed at all.
type heavyVote struct {
	name    string
	weights []uint64
	rule    *eventv1.Rule
	// tokenVotes is the number of people whose vote can never change the result.
	tokenVotes int
}

func heavyVotes() []heavyVote {
	majority := &eventv1.Threshold{Of: &eventv1.Threshold_Majority{Majority: true}}
	weighted := func(minPeople uint32) *eventv1.Rule {
		return &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Base: eventv1.Base_BASE_CAST, MinMembersFor: minPeople}
	}
	twoSides := func(overall *eventv1.Threshold) *eventv1.Rule {
		return &eventv1.Rule{
			Method: eventv1.Method_METHOD_CONSTITUENCIES, Threshold: overall, Base: eventv1.Base_BASE_CAST,
			Constituencies: []*eventv1.ConstituencyRule{{Of: []string{role.User}}, {Of: []string{role.Family, "professional"}}},
		}
	}
	amongOptions := func(method eventv1.Method) *eventv1.Rule { return &eventv1.Rule{Method: method, Options: 20} }

	var hugeWeights []uint64
	for i := range uint64(40) {
		hugeWeights = append(hugeWeights, 1<<31+i*i*i*9973)
	}
	oneOutweighsAll := append([]uint64{10_000}, weightsToSixty(120)...)

	return []heavyVote{
		{"2000 people", weightsToSixty(2000), weighted(0), 0},
		{"two sides", weightsToSixty(120), twoSides(nil), 0},
		{"two sides and all together", weightsToSixty(120), twoSides(majority), 0},
		{"weights and heads", weightsToSixty(200), weighted(101), 0},
		{"huge weights", hugeWeights, weighted(0), 0},
		{"one outweighs their side", oneOutweighsAll, twoSides(majority), 40},
		{"one outweighs all", oneOutweighsAll, weighted(1), 120},
		{"one outweighs all among options", oneOutweighsAll, amongOptions(eventv1.Method_METHOD_ONE), 120},
		{"300 people rank twenty options", weightsToSixty(300), amongOptions(eventv1.Method_METHOD_RANKED), 0},
	}
}

// hurriedCase returns the vote as the views judge it. In a yes/no vote, every tenth person abstains.
func (v heavyVote) hurriedCase() *role.Case {
	c := hurriedVote(v.weights)
	vote := c.Decision
	vote.Charter.Rule = v.rule
	for i := range v.rule.Options {
		vote.Options = append(vote.Options, decision.Option{ID: fmt.Sprint("o", i)})
	}

	for i, e := range vote.Electors {
		ballot := vote.Ballots[e.Participant]
		if len(vote.Options) > 0 {
			ballot.Choice, ballot.Selection = 0, &eventv1.Selection{Marks: []*eventv1.Mark{{Option: "o0", Number: 1}}}
		} else if i%10 == 9 {
			ballot.Choice = eventv1.Choice_CHOICE_ABSTAIN
		}
		vote.Ballots[e.Participant] = ballot
	}

	return c
}

// The views judge a decision while its department waits. Whatever the rule, that takes a small part of the work of one
// full count (1<<31), and every person gets their role.
func TestHurriedCaseHasBoundedEffort(t *testing.T) {
	t.Parallel()

	limit := role.Effort{YesNoWork: 1 << 25, OptionSteps: 60_000_000, PowerlessSearches: 30}
	for _, vote := range heavyVotes() {
		c := vote.hurriedCase()
		people := role.Judge(c)[:len(vote.weights)]

		got := c.Effort()
		if got.YesNoWork > limit.YesNoWork || got.OptionSteps > limit.OptionSteps ||
			got.PowerlessSearches > limit.PowerlessSearches {
			t.Errorf("%s: got the effort %+v, want at most %+v", vote.name, got, limit)
		}

		tokenVotes := 0
		for _, j := range people {
			if j.Reason == role.TokenVote {
				tokenVotes++
			}
		}
		if tokenVotes != vote.tokenVotes {
			t.Errorf("%s: got %d token votes, want %d", vote.name, tokenVotes, vote.tokenVotes)
		}
	}
}

func TestTokenVoteIsCountedInFullIfTheSearchGivesUp(t *testing.T) {
	t.Parallel()

	c := hurriedVote([]uint64{1, 10, 10, 10})
	c.LimitSearch(0)

	for i, j := range role.Judge(c)[:4] {
		if got, want := j.Reason == role.TokenVote, i == 0; got != want {
			t.Errorf("%s: got the reason %q; token vote = %v, want %v", j.Who, j.Reason, got, want)
		}
	}
}

// Evaluators' means use only the stored figures, so the power of groups must not be postponed in a plain weighted vote.
func TestHurriedCaseHasPowerOfGroups(t *testing.T) {
	t.Parallel()

	if j, _ := role.JudgeOf(hurriedVote(weightsToSixty(200)), role.StrictUsers); j.Power == nil {
		t.Errorf("got no power for the users and the flags %v, want a figure", j.Flags)
	}
}

// BenchmarkJudgeHeavy judges each heavy vote as the views do.
func BenchmarkJudgeHeavy(b *testing.B) {
	for _, vote := range heavyVotes() {
		b.Run(vote.name, func(b *testing.B) {
			var c *role.Case
			for b.Loop() {
				c = vote.hurriedCase()
				role.Judge(c)
			}
			b.ReportMetric(float64(c.Effort().YesNoWork), "words/op")
		})
	}
}

func TestTurnoutIsCountedInFullIfSearchGivesUp(t *testing.T) {
	t.Parallel()

	// The heavy voter abstains, which leaves the result to the three equal ones.
	c := hurriedVote([]uint64{100, 1, 10, 10, 10})
	c.Decision.Ballots["p0"] = decision.Ballot{Choice: eventv1.Choice_CHOICE_ABSTAIN, Seq: 1}
	c.LimitSearch(0)

	checkVerdicts(t, "without the heavy voter", c,
		"p1 consultative token_vote weak zero_power", "p2 decisive binding_vote power_by_participation weak")
}
