package aggregate_test

import (
	"maps"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func (e evening) group() *aggregate.Aggregate {
	return e.aggregates[aggregate.Key{Kind: aggregate.Initiative, ID: "csm"}]
}

func (e evening) vote() *aggregate.Aggregate {
	return e.aggregates[aggregate.Key{Kind: aggregate.Decision, ID: d1}]
}

func (e evening) readBy(member string, whole *aggregate.Aggregate) *aggregate.Aggregate {
	return whole.WithoutSides(member, e.group().Initiative)
}

func TestMemberReadsOnlyOwnAndShownSides(t *testing.T) {
	t.Parallel()

	e := eveningOfSix(t, nil)
	f1 := &eventv1.Actor{Participant: "f1", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT}
	e.must(agreement(groupDecides), decidertest.Asked(f1, &commandv1.StateConsents{
		Workspace: "dsm", Initiative: "csm", Participant: "f1",
		Consents: []*eventv1.ConsentStated{{Consent: initiative.CapacityBesideName, Version: 1, Given: true}},
	}))

	for reader, want := range map[string]map[string]string{
		"u1": {"member u1": "user", "member f1": "family", "seat u1": "user", "seat f1": "family", "voter u1": "user", "voter f1": "family"},
		"":   {"member f1": "family", "seat f1": "family", "voter f1": "family"},
	} {
		got := map[string]string{}
		group := e.readBy(reader, e.group()).Initiative
		for _, member := range group.Members {
			got["member "+member.Participant] = group.CapacityOf(&member).Constituency
		}
		for _, seat := range e.readBy(reader, e.meetingAt(first)).Session.Seats {
			got["seat "+seat.Participant] = seat.Constituency
		}
		for _, elector := range e.readBy(reader, e.vote()).Decision.Electors {
			got["voter "+elector.Participant] = elector.Constituency
		}
		maps.DeleteFunc(got, func(_, side string) bool { return side == "" })

		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("sides that %q reads (-want +got):\n%s", reader, d)
		}
	}
}
