package decision_test

import (
	"testing"
	"time"

	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestStandInCorrectsNoCountOfHiddenSides(t *testing.T) {
	t.Parallel()

	double := &eventv1.Rule{Method: constituencies, Constituencies: []*eventv1.ConstituencyRule{{Of: []string{"user"}}, {Of: []string{"professional"}}}}
	for name, test := range map[string]struct {
		rule           *eventv1.Rule
		standIn, actor string
		isAllowed      bool
	}{
		"a stand-in, by majority":      {simple, "p1", "p1", true},
		"a stand-in, by sides":         {double, "p1", "p1", false},
		"a facilitator without a seat": {double, "", "", true},
	} {
		n := newNotebook(t)
		n.room.StandingRule = func(time.Time) *decision.StandingRule { return &decision.StandingRule{Rule: test.rule} }
		n.agree(&commandv1.RecordAgreement{LastWord: byGroup, Hands: &commandv1.ShowOfHands{}})

		n.room.StandIn = test.standIn
		actor := &eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR, Participant: test.actor}
		if _, err := n.CorrectPresence("u2", &commandv1.PresenceInOutcome{}, actor, n.room, n.now); (err == nil) != test.isAllowed {
			t.Errorf("%s takes a person out: got %v, want it allowed: %t", name, err, test.isAllowed)
		}
	}
}
