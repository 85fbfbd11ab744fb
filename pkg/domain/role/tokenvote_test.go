package role_test

import (
	"fmt"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/testkit/longrun"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// smallBody is a vote in which v0 chairs. Each voter has a letter for what she does: v votes yes or no, a abstains, and
// - stays away. The last two voters are service users.
type smallBody struct {
	rule    *eventv1.Rule
	weights []uint64
	turnout string
}

func (b smallBody) electors() (electors []*eventv1.Elector) {
	for i, weight := range b.weights {
		side := "professional"
		if i > 0 && i >= len(b.weights)-2 {
			side = "user"
		}
		electors = append(electors, &eventv1.Elector{
			Participant: fmt.Sprint("v", i), Standing: eventv1.Standing_STANDING_BINDING_VOTE, Weight: weight,
			Constituency: side, Present: b.turnout[i] != '-',
		})
	}
	return electors
}

// choice returns a ballot. Bit i of against is set if voter i votes no.
func (b smallBody) choice(i, against int) eventv1.Choice {
	switch {
	case b.turnout[i] == '-':
		return eventv1.Choice_CHOICE_UNSPECIFIED
	case b.turnout[i] == 'a':
		return eventv1.Choice_CHOICE_ABSTAIN
	case against>>i&1 == 1:
		return eventv1.Choice_CHOICE_AGAINST
	}
	return eventv1.Choice_CHOICE_FOR
}

// judge closes the vote as adopted, because R8 does not depend on the ballots.
func (b smallBody) judge() *role.Case {
	electors := b.electors()
	facts := []proto.Message{
		&eventv1.DecisionPosed{}, &eventv1.CharterWritten{Charter: &eventv1.Charter{Rule: b.rule}},
		&eventv1.VotingOpened{Electors: electors},
	}
	for i, elector := range electors {
		if elector.Present {
			facts = append(facts, &eventv1.BallotCast{Participant: elector.Participant, Choice: b.choice(i, 0)})
		}
	}
	facts = append(facts, &eventv1.VotingClosed{Outcome: eventv1.Outcome_OUTCOME_ADOPTED})

	vote := &decision.State{}
	for i, event := range decider.Events(nil, facts...) {
		decision.Evolve(vote, decider.Fact{Event: event, Seq: uint64(i + 1)})
	}
	c := role.NewCase(vote, nil, nil, recordedAt)
	c.OnlyRoles = true
	return c
}

// canChangeResult tries each ballot of a voter against each yes and no of the others.
func (b smallBody) canChangeResult(voter int) bool {
	poll := decision.NewPoll(b.rule, b.electors())
	for against := range 1 << len(b.weights) {
		outcomes := map[eventv1.Outcome]bool{}
		for _, own := range []eventv1.Choice{eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST, eventv1.Choice_CHOICE_ABSTAIN} {
			outcomes[poll.Outcome(func(i int) eventv1.Choice {
				if i == voter {
					return own
				}
				return b.choice(i, against)
			}).Outcome] = true
		}
		if len(outcomes) > 1 {
			return true
		}
	}
	return false
}

func smallRules() (rules []*eventv1.Rule) {
	twoThirds := &eventv1.Threshold{Of: &eventv1.Threshold_Fraction{Fraction: &eventv1.Fraction{Numerator: 2, Denominator: 3}}}
	for _, base := range []eventv1.Base{eventv1.Base_BASE_CAST, eventv1.Base_BASE_PRESENT, eventv1.Base_BASE_MEMBERS} {
		rules = append(rules, &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Base: base, Threshold: twoThirds})
		for _, tie := range []eventv1.Tie{eventv1.Tie_TIE_UNSPECIFIED, eventv1.Tie_TIE_CHAIR, eventv1.Tie_TIE_DEFER} {
			sides := []*eventv1.ConstituencyRule{{Of: []string{"user"}, Base: base}, {Of: []string{"professional"}, Base: base}}
			rules = append(rules,
				&eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Base: base, Tie: tie, Chair: "v0"},
				&eventv1.Rule{Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: sides, Tie: tie, Chair: "v0"},
				&eventv1.Rule{
					Method: eventv1.Method_METHOD_CONSTITUENCIES, Constituencies: sides[:1], Threshold: &eventv1.Threshold{},
					Base: base, Tie: tie, Chair: "v0",
				})
		}
	}
	return rules
}

// sequences returns all lists of n values.
func sequences[T any](n int, values ...T) (all [][]T) {
	if n == 0 {
		return [][]T{nil}
	}
	for _, rest := range sequences(n-1, values...) {
		for _, value := range values {
			all = append(all, append([]T{value}, rest...))
		}
	}
	return all
}

func TestTokenVoteNeverChangesTheResult(t *testing.T) {
	t.Parallel()

	tokenVotes := 0
	for size := 2; size <= longrun.Choose(3, 4); size++ {
		for _, rule := range smallRules() {
			for _, weights := range sequences[uint64](size, 1, 2, 4) {
				for _, turnout := range sequences[byte](size, 'v', 'a', '-') {
					body := smallBody{rule, weights, string(turnout)}
					decided := body.judge()
					for voter := range size {
						if judgement, _ := role.JudgeOf(decided, fmt.Sprint("v", voter)); judgement.Reason != role.TokenVote {
							continue
						}
						if tokenVotes++; body.canChangeResult(voter) {
							t.Fatalf("v%d has a token vote, which can change the result under %v of %v, %s",
								voter, rule, weights, turnout)
						}
					}
				}
			}
		}
	}

	if tokenVotes < 1000 {
		t.Errorf("%d token votes were tried, want at least 1000", tokenVotes)
	}
}

func TestVoteBesideAChairWithACastingVote(t *testing.T) {
	t.Parallel()

	for _, base := range []eventv1.Base{eventv1.Base_BASE_PRESENT, eventv1.Base_BASE_MEMBERS} {
		rule := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Base: base, Tie: eventv1.Tie_TIE_CHAIR, Chair: "v0"}
		for name, c := range map[string]struct {
			body smallBody
			want role.Reason
		}{
			"two voters":                       {smallBody{rule, []uint64{1, 1}, "vv"}, role.BindingVote},
			"half the weight, one abstains":    {smallBody{rule, []uint64{2, 1, 1}, "vva"}, role.BindingVote},
			"more than half the weight":        {smallBody{rule, []uint64{3, 1, 1}, "vvv"}, role.TokenVote},
			"more than half, and one abstains": {smallBody{rule, []uint64{3, 1, 1}, "vva"}, role.TokenVote},
		} {
			if got, _ := role.JudgeOf(c.body.judge(), "v1"); got.Reason != c.want {
				t.Errorf("%s, %v: reason = %s, want %s", name, base, got.Reason, c.want)
			}
		}
	}
}
