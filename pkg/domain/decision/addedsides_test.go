package decision_test

import (
	"strings"
	"testing"

	"tavolo/pkg/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestLateSidesNeverChangeRolesForOnePerson(t *testing.T) {
	t.Parallel()

	type late = decision.LateSides
	sideless := func(e *eventv1.Elector) { e.Constituency = "" }
	recorded := func(by *eventv1.Actor, rule *eventv1.Rule, others ...*eventv1.Elector) decidertest.Scenario[decision.State] {
		people := append(others, voter("p1"), voter("u1", sideless), voter("x9", sideless))
		return decidertest.For(t, rules).Given(decidertest.By(by, posed, charter(rule), open(people...), closed))
	}
	one, two := recorded(noteTaker, byAgreement), recorded(noteTaker, byAgreement, voter("u2", sideless))
	gotU3 := &eventv1.SidesAdded{Sides: []*eventv1.AddedSide{{Participant: "u3", Constituency: "user"}}}
	awaited := &eventv1.SidesAdded{MoreAwaited: true}

	const noEvent = "no event"
	for name, test := range map[string]struct {
		outcome decidertest.Scenario[decision.State]
		late    late
		want    string
	}{
		"one side, after members saw the roles": {one, late{}, noEvent},
		"the same person, also as an attendee":  {one, late{Sideless: []string{"u1"}}, noEvent},
		"two sides":                             {two, late{}, "u2 u1"},
		"a voter and an attendee":               {one, late{Sideless: []string{"u3"}}, "u1 u3"},
		"two sides, while a third is missing":   {two, late{MoreAwaited: true}, noEvent},
		"a second change":                       {two.Given(gotU3), late{}, noEvent},
		"one side, before the roles are shown":  {one, late{RolesHidden: true}, "u1"},
		"the side that they waited for":         {one.Given(awaited), late{}, "u1"},
		"an attendee gets hers only once":       {one.Given(gotU3), late{RolesHidden: true, Sideless: []string{"u3"}}, "u1"},
		"a vote":                                {recorded(noteTaker, simple), late{RolesHidden: true}, noEvent},
		"past minutes":                          {recorded(importer, byAgreement), late{RolesHidden: true}, noEvent},
	} {
		test.late.Roll = roll
		got := noEvent
		if added := test.outcome.State().AddSides(test.late); added != nil {
			var people []string
			for _, side := range added.Sides {
				people = append(people, side.Participant)
			}
			got = strings.Join(people, " ")
		}
		if got != test.want {
			t.Errorf("%s: sides for %q, want %q", name, got, test.want)
		}
	}
}

func TestRolesWaitUntilNoSideIsMissing(t *testing.T) {
	t.Parallel()

	unasked := voter("u1", func(e *eventv1.Elector) { e.Constituency = "" })
	outcome := decidertest.For(t, rules).Given(decidertest.By(noteTaker, posed, charter(byAgreement), open(unasked, voter("p1")), closed))
	noAnswer := func(string) (decision.Capacity, bool) { return decision.Capacity{}, true }

	missing := decision.LateSides{Roll: noAnswer, MoreAwaited: true, RolesHidden: true}
	waiting := outcome.Given(outcome.State().AddSides(missing))
	if s := waiting.State(); !s.AwaitsSides || s.AddSides(missing) != nil {
		t.Errorf("waits: %t, further event: %v; want it to wait without one", s.AwaitsSides, s.AddSides(missing))
	}

	s := waiting.Given(waiting.State().AddSides(decision.LateSides{Roll: roll})).State()
	if side := s.ElectorOf("u1").Constituency; s.AwaitsSides || side != "user" {
		t.Errorf("after her answer: waits: %t, side %q; want false and user", s.AwaitsSides, side)
	}
}
