package decision_test

import (
	"slices"
	"testing"

	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Only imported minutes state the sources of a vote. A live vote has those of its item, and keeps them.
func TestOnlyImportsStateTheSourcesOfAVote(t *testing.T) {
	t.Parallel()

	opening := openWith(voter("u1"))
	opening.Sources = &eventv1.SourcesConsulted{Sources: []*eventv1.ConsultedSource{{Questionnaire: "a:q", FromMinutes: true}}}
	for capacity, want := range map[eventv1.Capacity]bool{
		eventv1.Capacity_CAPACITY_IMPORT: true, eventv1.Capacity_CAPACITY_FACILITATOR: false,
	} {
		s := &decision.State{}
		decision.Evolve(s, asFact(decidertest.At(decidertest.Now, posed)))
		events, err := decision.DecideIn(s, decidertest.Asked(&eventv1.Actor{Capacity: capacity}, opening), decision.Room{Roll: roll}, decidertest.Now)
		stated := slices.ContainsFunc(events, func(e *eventv1.Event) bool { return e.GetSourcesConsulted() != nil })
		if err != nil || stated != want {
			t.Errorf("opening by %v = %v, %v, want sources recorded = %v", capacity, events, err, want)
		}
	}

	given(t, decidertest.By(&eventv1.Actor{Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}, open(voters("u1")...))).
		When(&commandv1.CorrectDecision{Steps: []*commandv1.Command{decidertest.Command(pose), decidertest.Command(opening)}}).
		Refused("decision/sources-fixed")
}

func TestAskedIn_TakesTheLargerOfEachCount(t *testing.T) {
	t.Parallel()

	users := func(people, employed uint32) []*eventv1.ConstituencyCount {
		return []*eventv1.ConstituencyCount{{Constituency: "user", People: people, Employed: employed}}
	}
	for isComplete, want := range map[bool][]*eventv1.ConstituencyCount{true: users(5, 3), false: users(4, 3)} {
		got := decision.AskedIn(&eventv1.ConsultedSource{Complete: isComplete, Asked: users(4, 3), AnsweredBy: users(2, 0)})
		if d := decidertest.Differ(want, got); d != "" {
			t.Errorf("complete: %t (-want +got):\n%s", isComplete, d)
		}
	}
}
