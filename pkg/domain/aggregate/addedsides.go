package aggregate

import (
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file finds the sides that a meeting's agreements and outside decisions lack (docs/rules/agreements.md).

// MissingSides counts the members who attended a meeting and have not been asked for their side. It is 0 once no answer
// can count for that meeting any more.
func MissingSides(meeting *session.State, group *initiative.State) (n int) {
	if meeting.MinutesApproved() || !meeting.HeldLive() {
		return 0
	}

	for _, participant := range sidelessAttendees(meeting) {
		if group.LacksSide(participant) {
			n++
		}
	}
	return n
}

func sidelessAttendees(meeting *session.State) (people []string) {
	for _, seat := range meeting.Seats {
		if seat.Attended() && seat.Capacity == (decision.Capacity{}) {
			people = append(people, seat.Participant)
		}
	}
	return people
}

func addedSidesEvents(vote *decision.State, meeting *session.State, group *initiative.State) []*eventv1.Event {
	return datedAtDecision(vote, vote.AddSides(group.LookUpMember, sidelessAttendees(meeting)))
}

// datedAtDecision keeps the decision's roles the same as of any time. sides may be nil.
func datedAtDecision(vote *decision.State, sides *eventv1.SidesAdded) []*eventv1.Event {
	if sides == nil {
		return nil
	}
	return decider.Events(timestamppb.New(vote.ClosedAt), sides)
}

// sidesOfNewOutcome returns the events that give an outcome the sides which its meeting's attendance still lacks.
func sidesOfNewOutcome(
	vote *Aggregate, recording []*eventv1.Event, actor *eventv1.Actor, meeting, group *Aggregate,
) []*eventv1.Event {
	recorded := vote.Decision.Clone()
	for _, event := range recording {
		decision.Evolve(recorded, decider.Fact{Event: event, Actor: actor})
	}
	return addedSidesEvents(recorded, meeting.Session, group.Initiative)
}
