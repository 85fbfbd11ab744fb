package initiative_test

import (
	"testing"

	"tavolo/pkg/domain/initiative"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestDelegatesRepresentOneOrganisation(t *testing.T) {
	t.Parallel()

	u2 := &eventv1.ParticipantEnrolled{Participant: "u2", Ref: sealed, Constituency: "user"}
	a1 := &eventv1.ParticipantEnrolled{Participant: "a1", Ref: sealed, Body: "association"}
	a2 := &eventv1.ParticipantEnrolled{Participant: "a2", Ref: sealed, Body: "association"}
	g := scenario(t).Given(opened, u1, u2, a1, a2)

	set := func(organisation string, delegates ...string) *commandv1.SetDelegation {
		return &commandv1.SetDelegation{Organisation: organisation, Seats: 2, Delegates: delegates}
	}

	sent := &eventv1.DelegationSet{Organisation: "a1", Seats: 2, Delegates: []string{"u1"}}
	g.When(set("a1", "u1")).Then(sent)
	g.When(set("u2", "u1")).Refused("initiative/not-organisation")
	g.When(set("a1", "u9")).Refused("initiative/not-enrolled")
	g.When(set("a1", "a2")).Refused("initiative/delegate-malformed")
	g.When(set("a1", "u1", "u1")).Refused("initiative/delegate-malformed")
	g = g.Given(sent)
	g.When(set("a1", "u1")).Then()
	g.When(set("a2", "u1")).Refused("initiative/delegate-of-another")
	s := g.State()

	for _, c := range []struct {
		who, organisation string
		want              bool
	}{{"u1", "a1", true}, {"u1", "a2", false}, {"u2", "a1", false}, {"a1", "a1", true}, {"u1", "u1", false}} {
		if got := s.Represents(c.who, c.organisation); got != c.want {
			t.Errorf("%s represents %s: %v", c.who, c.organisation, got)
		}
	}

	if g.Given(&eventv1.ParticipantForgotten{Participant: "u1"}).State().Represents("u1", "a1") {
		t.Error("an erased person represents an organisation")
	}
}

// The conference of 2021 planned three experts to one professional.
func TestMissingExperts(t *testing.T) {
	t.Parallel()
	for _, c := range [][5]int{{89, 31, 3, 4, 1}, {93, 31, 3, 0, 0}, {100, 31, 3, 0, 0}, {80, 31, 3, 13, 4}} {
		if missing, changes := initiative.MissingExperts(c[0], c[1], c[2]); missing != c[3] || changes != c[4] {
			t.Errorf("%d experts, %d professionals: %d missing or %d changes", c[0], c[1], missing, changes)
		}
	}
}
