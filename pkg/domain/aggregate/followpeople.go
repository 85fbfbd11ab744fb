package aggregate

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A meeting and its outcomes hold copies of people. This file keeps those of the attendance, the agreements and the
// outside decisions true (docs/rules/agreements.md):
//
//	a corrected side          until the meeting closes
//	a first side, or a merge  until the minutes are approved
//
// A merge also reaches a show of hands.
//
// It compares the copies with the group, so a meeting that a change did not reach catches up at its approval.
//
// An open meeting records a hidden side each time that it is stated. Members would otherwise see from the numbers of the
// entries whether an answer repeated the last one.

// sessionsToUpdate returns the ids of the sessions whose people a command brings up to date.
func sessionsToUpdate(cmd *commandv1.Command) []string {
	if isImport(cmd) {
		return nil
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_DeclareCapacity:
		ids := c.DeclareCapacity.UnapprovedSessions
		if current := c.DeclareCapacity.Session; current != "" && !slices.Contains(ids, current) {
			return append(slices.Clip(ids), current)
		}
		return ids
	case *commandv1.Command_MergeSeats:
		return c.MergeSeats.Sessions
	case *commandv1.Command_SplitSeats:
		return c.SplitSeats.Sessions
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

// followPeople returns the side effects on those sessions and their outcomes. earlier has the command's own events,
// and then its other side effects.
func followPeople(cmd *commandv1.Command, earlier []SideEffect, load Load, now time.Time) (changes []SideEffect, err error) {
	loadChanged := func(key Key) (*Aggregate, error) {
		state, err := load(key)
		for _, effect := range earlier {
			if err == nil && effect.Key == key {
				state = state.after(effect.Events)
			}
		}
		return state, err
	}

	for _, key := range keysWithin(earlier[0].Key, Session, sessionsToUpdate(cmd)) {
		before, err := load(key)
		if err != nil {
			return nil, err
		}
		if before.Session.MinutesApproved() {
			continue
		}

		ofMeeting, err := followPeopleIn(key, cmd.GetDeclareCapacity().GetParticipant(), loadChanged, now)
		if err != nil {
			return nil, err
		}
		changes = append(changes, ofMeeting...)
	}

	return changes, nil
}

// followPeopleIn takes in answered the person who states her side with this command, or "".
func followPeopleIn(meetingKey Key, answered string, load Load, now time.Time) (changes []SideEffect, err error) {
	group, groupErr := load(meetingKey.groupKey())
	meeting, meetingErr := load(meetingKey)
	if err := cmp.Or(groupErr, meetingErr); err != nil {
		return nil, err
	}

	if group.Initiative.ShowsSide(answered) {
		answered = ""
	}

	room, isOpen := VoteContext(group, meeting), meeting.Session.PhaseAt(now) == session.Open
	var facts []proto.Message
	if isOpen || meeting.Session.HeldLive() { // past minutes stay as their file has them
		facts = meeting.Session.FollowMerges(group.Initiative.CanonicalID, room.Roll)
	}
	if isOpen {
		facts = append(facts, meeting.Session.FollowSides(room.Roll, answered)...)
	}
	if len(facts) > 0 {
		events := decider.Events(timeInMeeting(meeting.Session, now), facts...)
		changes, meeting = append(changes, SideEffect{meetingKey, events}), meeting.after(events)
	}

	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return nil, err
		}

		var events []*eventv1.Event
		record := func(more []*eventv1.Event) {
			if len(more) > 0 {
				events, vote = append(events, more...), vote.after(more)
			}
		}
		record(vote.Decision.FollowMerges(room))
		if wasReleased := vote.Decision.FirstSeq < meeting.conduct.releasedSeq; isOpen && !wasReleased {
			record(datedAtDecision(vote.Decision, vote.Decision.CorrectSides(room.Roll, answered)))
		}
		record(addedSidesEvents(vote.Decision, meeting.Session, group.Initiative))

		if len(events) > 0 {
			changes = append(changes, SideEffect{key, events})
		}
	}

	return changes, nil
}

// sidesBeforeFirstOutcome returns the facts that give the attendance the sides which changed before the meeting opened.
// The outcome takes its sides from the group, and the two must agree.
func sidesBeforeFirstOutcome(vote *Aggregate, load Load) ([]proto.Message, error) {
	group, groupErr := load(vote.groupKey())
	meeting, meetingErr := load(vote.sessionKey())
	if err := cmp.Or(groupErr, meetingErr); err != nil || len(meeting.Session.Votes) > 0 {
		return nil, err
	}
	return meeting.Session.FollowSides(group.Initiative.LookUpMember, ""), nil
}

// timeInMeeting returns now, or the last instant of a meeting that is over, so that figures as of its day have the change.
func timeInMeeting(meeting *session.State, now time.Time) *timestamppb.Timestamp {
	switch {
	case meeting.Phase == session.Closed:
		return timestamppb.New(meeting.ClosedAt)
	case meeting.WrittenLater:
		return timestamppb.New(meeting.OpenedAt)
	}
	return timestamppb.New(now)
}
