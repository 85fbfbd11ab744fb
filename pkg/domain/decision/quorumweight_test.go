package decision_test

import (
	"testing"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The example of the rule book: weights 5, 1 and 1, and at least half of the weight must be present.
func TestQuorumByWeight(t *testing.T) {
	t.Parallel()

	half, heavy := &eventv1.Fraction{Numerator: 1, Denominator: 2}, weighing(5)

	rule := func(q *eventv1.Quorum) *eventv1.CharterWritten {
		return charter(&eventv1.Rule{Method: majority, Quorum: q})
	}

	byWeight := rule(&eventv1.Quorum{Fraction: half, ByWeight: true})
	alone := open(voter("u1", heavy), voter("u2", away), voter("p1", away))
	without := open(voter("u1", heavy, away), voter("u2"), voter("p1"))

	given(t, byWeight, alone, ballot("u1", yes)).When(closeVoting).Then(closedWith(adopted, 0, 5))
	given(t, byWeight, without, ballot("u2", yes), ballot("p1", yes)).When(closeVoting).Then(closedWith(undecided, noQuorum, 2))
	given(t, rule(&eventv1.Quorum{Fraction: half}), without, ballot("u2", yes), ballot("p1", yes)).
		When(closeVoting).Then(closedWith(adopted, 0, 2))

	given(t, rule(&eventv1.Quorum{Count: 8, ByWeight: true})).
		When(openWith(voter("u1", heavy), voter("u2"), voter("p1"))).Refused("decision/quorum-out-of-reach")
}
