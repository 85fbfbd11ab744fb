package decision_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestCalculationsNameTheSmallestRivalSide(t *testing.T) {
	t.Parallel()

	user := voter("u1")
	for name, test := range map[string]struct {
		electors []*eventv1.Elector
		want     decision.Calculation
	}{
		"no side has a majority": {voters("u1", "f1", "p1"), decision.Calculation{Votes: 1, Needed: 2, All: 3}},
		"any three of the staff": {
			voters("u1", "p1", "p2", "p3", "p4"), decision.Calculation{Votes: 1, Needed: 3, All: 5, People: 3, Constituency: "professional", Have: 3},
		},
		"the lightest votes count first": {
			[]*eventv1.Elector{user, voter("p1", weighing(5)), voter("p2")},
			decision.Calculation{Votes: 1, Needed: 4, All: 7, People: 2, Constituency: "professional", Have: 6},
		},
		"the absent do not count": {
			[]*eventv1.Elector{user, voter("p1"), voter("p2", away), voter("p3", away)}, decision.Calculation{Votes: 1, Needed: 2, All: 2},
		},
	} {
		got := decision.NewPoll(simple, test.electors).Calculations([]int{0})
		if d := cmp.Diff([]decision.Calculation{test.want}, got); d != "" {
			t.Errorf("%s (-want +got):\n%s", name, d)
		}
	}
}
