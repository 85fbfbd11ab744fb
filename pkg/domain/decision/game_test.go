package decision_test

import (
	"errors"
	"fmt"
	"math/big"
	"testing"

	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/power"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The game for computing power must match the count: a coalition wins in it exactly if the poll adopts with everyone
// present, the coalition voting for and everyone else against.

func wins(g power.Game, coalition int) bool {
	for k, quota := range g.Quotas {
		sum := int64(0)
		for i, p := range g.Players {
			if coalition>>i&1 == 1 {
				sum += p.Weights[k]
			}
		}
		if sum < quota {
			return false
		}
	}

	return true
}

// coalitionChoices returns the vote of each voter: for if their player is in the coalition.
func coalitionChoices(player []int, coalition int) func(i int) eventv1.Choice {
	return func(i int) eventv1.Choice {
		if coalition>>player[i]&1 == 1 {
			return yes
		}
		return no
	}
}

func TestGame_MatchesPollForEveryCoalition(t *testing.T) {
	t.Parallel()

	covered := map[string]bool{}
	decidertest.Draws(t, 10, func(t *rapid.T) {
		electors := drawElectors(t, 7, 1, 2, 3, 5)
		for _, e := range electors {
			e.Standing = rapid.SampledFrom([]eventv1.Standing{binding, binding, binding, vetoing, consulted}).Draw(t, "standing")
			e.Recused = rapid.IntRange(0, 9).Draw(t, "recused") == 0
		}

		r := drawRule(t, electors)
		r.Quorum = nil // every voter is present; a quorum that counts recused voters does not affect power
		for _, part := range r.Constituencies {
			part.MinPresent = 0
		}

		p := decision.NewPoll(r, electors)
		if len(p.Voters) == 0 {
			t.Skip("no elector has a vote")
		}

		var blocs [][]int
		if rapid.Bool().Draw(t, "blocs") {
			blocs = append(blocs, rapid.SliceOfN(rapid.IntRange(0, len(p.Voters)-1), 0, 3).Draw(t, "bloc"))
			blocs = append(blocs, rapid.SliceOfN(rapid.IntRange(0, len(p.Voters)-1), 0, 3).Draw(t, "bloc"))
		}

		g, player := p.Game(blocs...)
		for _, b := range blocs {
			for _, i := range b {
				if player[i] != player[b[0]] {
					t.Fatalf("players = %v, want one for the bloc %v", player, b)
				}
			}
		}

		for coalition := range 1 << len(g.Players) {
			got := p.Outcome(coalitionChoices(player, coalition))
			if wins(g, coalition) != (got.Outcome == adopted) {
				t.Fatalf("%v\n%+v\ncoalition %b of %v wins = %v, want it to match %v", r, p.Voters, coalition, player, wins(g, coalition), got)
			}
		}

		covered[r.Method.String()], covered[r.Tie.String()] = true, true
		covered[fmt.Sprint("impossible ", decision.OutOfReach(g.Validate()))] = true
	}, func() string {
		for _, m := range []string{majority.String(), unanimity.String(), consent.String(), constituencies.String(),
			sole.String(), chair.String(),
			"impossible true", "impossible false"} {
			if !covered[m] {
				return "no game of " + m
			}
		}
		return ""
	})
}

// A group has the power of one player with all its votes. Here it is counted with the poll itself.
func TestPower_MatchesCountOfDecisiveVotes(t *testing.T) {
	t.Parallel()

	decidertest.Draws(t, 10, func(t *rapid.T) {
		electors := drawElectors(t, 6, 1, 2, 3)
		r := drawRule(t, electors)
		p := decision.NewPoll(r, electors)
		var group []int

		for i := range p.Voters {
			if i == 0 || rapid.Bool().Draw(t, "in") {
				group = append(group, i)
			}
		}

		index, err := p.Power(group, nil, &power.Budget{Work: power.MaxWork})
		if decision.OutOfReach(err) {
			return
		}
		if err != nil {
			t.Fatal(err)
		}

		players, player := p.Contract(group)
		groupBit := 1 << player[group[0]]

		swings := int64(0)
		for coalition := range 1 << players {
			if coalition&groupBit == 0 && p.Outcome(coalitionChoices(player, coalition)).Outcome != adopted && p.Outcome(coalitionChoices(player, coalition|groupBit)).Outcome == adopted {
				swings++
			}
		}

		if want := big.NewRat(swings, 1<<(players-1)); index.Banzhaf.Cmp(want) != 0 {
			t.Fatalf("Power(%v) of %+v under %v = %v, want %v", group, p.Voters, r, index.Banzhaf, want)
		}
	}, nil)
}

func TestPower_ReportsRuleOutOfReach(t *testing.T) {
	t.Parallel()
	for _, r := range []*eventv1.Rule{
		{Method: majority, RequiresFor: []string{"p1"}}, {Method: sole, Holder: "p1"},
		{Method: majority, Threshold: votesFor(3)}, {Method: majority, MinMembersFor: 3},
	} {
		p := decision.NewPoll(r, []*eventv1.Elector{voter("u1"), voter("u2"), voter("p1", recused)})
		if _, err := p.Power([]int{0}, nil, &power.Budget{Work: power.MaxWork}); !decision.OutOfReach(err) {
			t.Errorf("Power under %v with p1 recused = %v, want an out-of-reach error", r, err)
		}
	}

	if decision.OutOfReach(nil) || decision.OutOfReach(errors.New("another")) {
		t.Error("OutOfReach = true for nil or another error, want false")
	}
}

// The same rule among the people who took part: how often a group is decisive when the others neither vote nor count
// as present.
func TestAmong_CountsOthersOnlyAsMembers(t *testing.T) {
	t.Parallel()

	decidertest.Draws(t, 10, func(t *rapid.T) {
		electors := drawElectors(t, 7, 1, 2, 3, 5)
		r := drawRule(t, electors)
		r.Quorum = nil
		for _, part := range r.Constituencies {
			part.MinPresent = 0
		}

		if r.Method == consent || r.Method == consensus { // under these methods, silence is not a way to take part
			t.Skip("everyone has to answer")
		}

		absent := map[string]bool{}
		for _, e := range electors {
			absent[e.Participant] = rapid.IntRange(0, 2).Draw(t, "out") == 0
			e.Present = !absent[e.Participant]
		}

		p := decision.NewPoll(r, electors)
		among := p.RestrictedTo(func(i int) bool { return !absent[p.Voters[i].Participant] })
		g, _ := among.Game()
		for coalition := 1; coalition < 1<<len(among.Voters); coalition++ {
			full := p.Outcome(func(i int) eventv1.Choice {
				index := among.Index(p.Voters[i].Participant)
				if index < 0 {
					return none
				}
				if coalition>>index&1 == 1 {
					return yes
				}
				return no
			})

			if wins(g, coalition) != (full.Outcome == adopted) {
				t.Fatalf("%v\n%+v\nwithout %v, coalition %b of %+v wins = %v, want it to match %v",
					r, p.Voters, absent, coalition, among.Voters, wins(g, coalition), full)
			}
		}
	}, nil)
}

func TestMajorityOfThePresentKeepsSilentVoters(t *testing.T) {
	t.Parallel()

	for base, want := range map[eventv1.Base]int{cast: 1, present: 2} {
		poll := decision.NewPoll(&eventv1.Rule{Method: majority, Base: base}, []*eventv1.Elector{voter("u1"), voter("u2"), voter("u3", away)})
		if got := len(poll.RestrictedTo(func(i int) bool { return i == 0 }).Voters); got != want {
			t.Errorf("one of two present voted, under %v: %d count, want %d", base, got, want)
		}
	}
}
