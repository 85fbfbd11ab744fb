package decision_test

import (
	"strings"
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestFollowSides_GivesEachMissingSideOnce(t *testing.T) {
	t.Parallel()

	sideless := func(e *eventv1.Elector) { e.Constituency = "" }
	recorded := func(by *eventv1.Actor, rule *eventv1.Rule) decidertest.Scenario[decision.State] {
		people := open(voter("p1"), voter("u1", sideless), voter("x9", sideless))
		return decidertest.For(t, rules).Given(decidertest.By(by, posed, charter(rule), people, closed))
	}
	agreed := recorded(noteTaker, byAgreement)
	got := func(participant string) *eventv1.SidesAdded {
		return &eventv1.SidesAdded{Sides: []*eventv1.AddedSide{{Participant: participant, Constituency: "user"}}}
	}

	needsUsers := &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY, Requires: []string{"user"}}
	update := decision.SideUpdate{Roll: roll, HasChanged: func(string) bool { return false }}

	const noEvent = "no event"
	for name, test := range map[string]struct {
		outcome   decidertest.Scenario[decision.State]
		attendees []string
		want      string
	}{
		"one side":                             {agreed, nil, "u1"},
		"the same person, also as an attendee": {agreed, []string{"u1"}, "u1"},
		"a voter and an attendee":              {agreed, []string{"u3"}, "u1 u3"},
		"after an earlier version's wait":      {agreed.Given(&eventv1.SidesAdded{MoreAwaited: true}), nil, "u1"},
		"an attendee gets hers only once":      {agreed.Given(got("u3")), []string{"u3"}, "u1"},
		"a voter gets hers only once":          {agreed.Given(got("u1")), nil, noEvent},
		"a vote":                               {recorded(noteTaker, simple), nil, "u1"},
		"a vote that counts sides":             {recorded(noteTaker, needsUsers), nil, noEvent},
		"past minutes":                         {recorded(importer, byAgreement), nil, noEvent},
	} {
		got, attendees := noEvent, map[string]decision.Capacity{}
		for _, attendee := range test.attendees {
			attendees[attendee] = decision.Capacity{}
		}
		if added := test.outcome.State().FollowSides(update, attendees); added != nil {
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
