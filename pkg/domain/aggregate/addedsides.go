package aggregate

import (
	"cmp"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file gives a meeting's agreements and outside decisions the sides that people state afterwards, until the minutes
// are approved (docs/rules/agreements.md).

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

// addedSidesEvents are dated at the decision, so that its roles are the same as of any time.
func addedSidesEvents(vote *decision.State, meeting *session.State, group *initiative.State) []*eventv1.Event {
	roll := func(participant string) (decision.Capacity, bool) {
		return group.LookUpMember(group.CanonicalID(participant))
	}
	added := vote.AddSides(roll, sidelessAttendees(meeting))
	if added == nil {
		return nil
	}
	return decider.Events(timestamppb.New(vote.ClosedAt), added)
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

// correctedSides returns the facts that give the attendance the sides that were changed before an open meeting's first
// outcome. The outcome takes its sides from the group, and the two must agree.
func correctedSides(vote *Aggregate, load Load) (facts []proto.Message, err error) {
	groupKey, _ := vote.InitiativeKey()
	group, groupErr := load(groupKey)
	meeting, meetingErr := load(vote.sessionKey())
	if err := cmp.Or(groupErr, meetingErr); err != nil || meeting.Session.Phase != session.Open || len(meeting.Session.Votes) > 0 {
		return nil, err
	}

	for _, seat := range meeting.Session.Seats {
		side, isMember := group.Initiative.LookUpMember(seat.Participant)
		if isMember && seat.Capacity != (decision.Capacity{}) && seat.Capacity != side && seat.SpeaksFor+side.SpeaksFor == "" {
			facts = append(facts, &eventv1.CapacityNoted{
				Participant: seat.Participant, Constituency: side.Constituency, EmployedByDepartment: side.EmployedByDepartment,
			})
		}
	}
	return facts, nil
}

// sessionsGettingSides returns the ids of the sessions in which a command can add a side.
func sessionsGettingSides(cmd *commandv1.Command) []string {
	if isImport(cmd) {
		return nil
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_DeclareCapacity:
		return c.DeclareCapacity.UnapprovedSessions
	case *commandv1.Command_CorrectAttendance:
		return []string{c.CorrectAttendance.Session}
	case *commandv1.Command_CloseSession:
		return []string{c.CloseSession.Session}
	case *commandv1.Command_ApproveMinutes:
		return []string{c.ApproveMinutes.Session}
	case *commandv1.Command_AdoptMinutes:
		return []string{c.AdoptMinutes.Session}
	}
	return nil
}

// addSides returns the side effects on the outcomes of those sessions. target is the group or the session.
func addSides(
	target *Aggregate, cmd *commandv1.Command, ownEvents []*eventv1.Event, load Load,
) (changes []SideEffect, err error) {
	loadChanged := func(key Key) (*Aggregate, error) {
		if key == target.Key {
			return target.after(ownEvents), nil
		}
		return load(key)
	}

	for _, key := range keysWithin(target.Key, Session, sessionsGettingSides(cmd)) {
		before, err := load(key)
		if err != nil {
			return nil, err
		}
		if before.Session.MinutesApproved() || len(before.Session.Votes) == 0 {
			continue
		}

		meeting, err := loadChanged(key)
		if err != nil {
			return nil, err
		}
		groupKey, _ := key.InitiativeKey()
		group, err := loadChanged(groupKey)
		if err != nil {
			return nil, err
		}

		for _, voteKey := range voteKeys(meeting) {
			vote, err := load(voteKey)
			if err != nil {
				return nil, err
			}
			if events := addedSidesEvents(vote.Decision, meeting.Session, group.Initiative); events != nil {
				changes = append(changes, SideEffect{Key: voteKey, Events: events})
			}
		}
	}

	return changes, nil
}
