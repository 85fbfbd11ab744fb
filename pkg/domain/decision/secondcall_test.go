package decision_test

import (
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

var halfOfAll = &eventv1.Quorum{Fraction: &eventv1.Fraction{Numerator: 1, Denominator: 2}}

func TestRuleRefusesSecondCallWithoutLowerQuorum(t *testing.T) {
	t.Parallel()

	ruleWith := func(first, second *eventv1.Quorum) *eventv1.Rule {
		return &eventv1.Rule{Method: majority, Quorum: first, SecondCall: &eventv1.SecondCall{Quorum: second}}
	}

	five, users := &eventv1.Quorum{Count: 5}, &eventv1.Quorum{Constituencies: map[string]uint32{"user": 2}}
	for _, r := range []*eventv1.Rule{
		ruleWith(nil, nil), ruleWith(nil, five), ruleWith(five, five), ruleWith(five, &eventv1.Quorum{Count: 6}), ruleWith(five, users),
		ruleWith(halfOfAll, &eventv1.Quorum{Fraction: &eventv1.Fraction{Numerator: 2, Denominator: 3}}),
	} {
		given(t).When(write(r)).Refused("decision/second-quorum-not-lower")
	}

	for _, r := range []*eventv1.Rule{ruleWith(five, nil), ruleWith(five, &eventv1.Quorum{Count: 3}), ruleWith(halfOfAll, five)} {
		given(t).When(write(r)).Then(charter(r))
	}

	third := ruleWith(five, nil)
	third.Call = decision.SecondCall
	given(t).When(write(third)).Refused("decision/no-third-call")
	given(t).When(write(&eventv1.Rule{Method: majority, Call: 3})).Refused("decision/no-third-call")
}

// The rule book's example: ten members, half of them needed at the first call, three at the second.
func TestSecondCallDecidesWithLowerQuorum(t *testing.T) {
	t.Parallel()
	first := &eventv1.Rule{Method: majority, Quorum: halfOfAll, SecondCall: &eventv1.SecondCall{
		Quorum: &eventv1.Quorum{Count: 3},
	}}
	second := &eventv1.Rule{Method: majority, Quorum: &eventv1.Quorum{Count: 3}, Call: decision.SecondCall}
	assembly := append(voters("u1", "u2", "p1", "p2"),
		voter("u3", away), voter("u4", away), voter("u5", away), voter("p3", away), voter("p4", away), voter("p5", away))
	votes := []proto.Message{ballot("u1", yes), ballot("u2", yes), ballot("p1", yes), ballot("p2", no)}
	given(t, charter(first), open(assembly...)).Given(votes...).When(closeVoting).Then(closedWith(undecided, noQuorum, 3, 1))
	given(t, charter(second), open(assembly...)).Given(votes...).When(closeVoting).Then(closedWith(adopted, 0, 3, 1))
}

func TestSecondCallKeepsTheMatter(t *testing.T) {
	t.Parallel()

	first := &decision.State{Phase: decision.Closed, OutcomeReason: noQuorum, Charter: &eventv1.Charter{
		Rule:   &eventv1.Rule{Method: majority, Quorum: halfOfAll, SecondCall: &eventv1.SecondCall{}},
		Matter: eventv1.Matter_MATTER_GROUP,
	}}
	second, err := first.SecondCharter(&eventv1.Charter{Matter: eventv1.Matter_MATTER_PLANS}, first.OpenedAt)
	if err != nil || second.Matter != eventv1.Matter_MATTER_GROUP {
		t.Errorf("terms of the second call = %v (%v), want the group as their matter", second, err)
	}
}

func TestSecondQuorumMayNeverNeedMorePeople(t *testing.T) {
	t.Parallel()

	aThird := &eventv1.Quorum{Fraction: &eventv1.Fraction{Numerator: 1, Denominator: 3}}
	five, users := &eventv1.Quorum{Count: 5}, func(n uint32) *eventv1.Quorum {
		return &eventv1.Quorum{Constituencies: map[string]uint32{"user": n}}
	}
	for name, test := range map[string]struct {
		first, second *eventv1.Quorum
		isLower       bool
	}{
		"a smaller share":              {halfOfAll, aThird, true},
		"a share after a number":       {five, aThird, true},
		"a share after a side's alone": {users(2), aThird, false},
		"fewer of a side":              {users(2), users(1), true},
		"more of a side":               {users(2), users(3), false},
		"weights in place of people":   {five, &eventv1.Quorum{Count: 3, ByWeight: true}, false},
	} {
		if got := decision.LowerQuorum(test.second, test.first); got != test.isLower {
			t.Errorf("%s is lower: %t, want %t", name, got, test.isLower)
		}
	}
}

func TestLostVoteGetsNoSecondCall(t *testing.T) {
	t.Parallel()

	rule := &eventv1.Rule{Method: majority, Quorum: halfOfAll, SecondCall: &eventv1.SecondCall{}}
	lost := given(t, charter(rule), open(voter("u1")), closedWith(rejected, 0, 0, 1)).State()
	_, err := lost.SecondCharter(nil, decidertest.Now)
	decidertest.Answer{T: t, Err: err}.Refused("decision/no-second-call")
}
