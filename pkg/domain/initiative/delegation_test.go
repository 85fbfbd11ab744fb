package initiative_test

import (
	"testing"

	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestDelegatesRepresentOneOrganisation(t *testing.T) {
	t.Parallel()

	a1 := &eventv1.ParticipantEnrolled{Participant: "a1", Ref: sealed, Body: "association"}
	a2 := &eventv1.ParticipantEnrolled{Participant: "a2", Ref: sealed, Body: "association"}
	given := scenario(t).Given(opened, u1, u2, a1, a2)

	set := func(organisation string, delegates ...string) *commandv1.SetDelegation {
		return &commandv1.SetDelegation{Organisation: organisation, Seats: 2, Delegates: delegates}
	}

	delegated := &eventv1.DelegationSet{Organisation: "a1", Seats: 2, Delegates: []string{"u1"}}
	given.When(set("a1", "u1")).Then(delegated)
	given.When(set("u2", "u1")).Refused("initiative/not-organisation")
	given.When(set("a1", "u9")).Refused("initiative/not-enrolled")
	given.When(set("a1", "a2")).Refused("initiative/delegate-malformed")
	given.When(set("a1", "u1", "u1")).Refused("initiative/delegate-malformed")
	given = given.Given(delegated)
	given.When(set("a1", "u1")).Then()
	given.When(set("a2", "u1")).Refused("initiative/delegate-of-another")
	s := given.State()

	for _, c := range []struct {
		who, organisation string
		want              bool
	}{{"u1", "a1", true}, {"u1", "a2", false}, {"u2", "a1", false}, {"a1", "a1", true}, {"u1", "u1", false}} {
		if got := s.Represents(c.who, c.organisation); got != c.want {
			t.Errorf("Represents(%s, %s) = %v, want %v", c.who, c.organisation, got, c.want)
		}
	}

	if given.Given(&eventv1.ParticipantForgotten{Participant: "u1"}).State().Represents("u1", "a1") {
		t.Error("Represents = true for an erased person, want false")
	}
}

// The conference of 2021 planned three experts to one professional.
func TestMissingExperts(t *testing.T) {
	t.Parallel()
	for _, c := range [][5]int{{89, 31, 3, 4, 1}, {93, 31, 3, 0, 0}, {100, 31, 3, 0, 0}, {80, 31, 3, 13, 4}} {
		if missing, changes := initiative.MissingExperts(c[0], c[1], c[2]); missing != c[3] || changes != c[4] {
			t.Errorf("MissingExperts%v = %d, %d, want %v", c[:3], missing, changes, c[3:])
		}
	}
}
