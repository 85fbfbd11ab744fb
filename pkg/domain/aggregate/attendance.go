package aggregate

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// withLateArrivals gives a time to those who come after an outcome, because the minutes would otherwise list them for it.
// The operator and imports record a meeting in any order.
func withLateArrivals(meeting *Aggregate, cmd *commandv1.Command, load Load, now time.Time) (*commandv1.Command, error) {
	capacity := cmd.Actor.GetCapacity()
	isFromScreen := capacity == eventv1.Capacity_CAPACITY_PARTICIPANT || capacity == eventv1.Capacity_CAPACITY_FACILITATOR
	if !isFromScreen || meeting.Session.WrittenLater {
		return cmd, nil
	}

	at := cmp.Or(cmd.OccurredAt, timestamppb.New(now)).AsTime()
	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return nil, err
		}
		if vote.Decision.Phase == decision.Closed && !vote.Decision.ClosedAt.After(at) {
			timed := proto.CloneOf(cmd)
			meeting.Session.AddArrivalTimes(timed.GetSeatParticipants(), at)
			return timed, nil
		}
	}
	return cmd, nil
}

func correctAttendance(
	meeting *Aggregate, cmd *commandv1.Command, group *initiative.State, load Load, now time.Time,
) ([]*eventv1.Event, error) {
	correction := cmd.GetCorrectAttendance()
	for _, participant := range correction.Present {
		isDuplicate := group.CanonicalID(participant) != participant
		if isDuplicate || (meeting.Session.Phase == session.Open && group.IsFormer(participant)) {
			return nil, decider.Refuse("initiative/former-member")
		}
	}

	active, err := activeInRoom(meeting, group, correction.ByOutcome.GetParticipant(), load)
	if err != nil {
		return nil, err
	}

	tookPart := func(participant string) bool { return active[participant] }
	events, err := sessionAsWritten(meeting, cmd).CorrectAttendance(
		correction, group.LookUpPerson, tookPart, cmp.Or(cmd.OccurredAt, timestamppb.New(now)))
	if err != nil || correction.ByOutcome == nil {
		return events, err
	}

	changes, err := correctOutcomes(meeting, cmd, events, load, now)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(events, func(e *eventv1.Event) bool {
		return len(changes) == 0 && e.GetAttendanceCorrected() != nil && len(e.GetAttendanceCorrected().Seats) == 0
	}), nil
}

// activeInRoom returns the people whose ballot, advice or words show that they were at the meeting. The ballots that
// the note-taker entered for doubted in shows of hands show nothing, because they follow from the attendance.
func activeInRoom(meeting *Aggregate, group *initiative.State, doubted string, load Load) (map[string]bool, error) {
	active := map[string]bool{}
	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return nil, err
		}
		for _, elector := range vote.Decision.Electors {
			person := group.CanonicalID(elector.Participant)
			isAssumed := person == doubted && vote.Decision.ShowOfHands && !vote.Decision.Ballots[elector.Participant].SignedIn()
			if elector.Proxy == nil && !isAssumed && hasVotedOrAdvised(vote.Decision, elector.Participant) {
				active[person] = true
			}
		}
	}

	for _, key := range keysWithin(meeting.Key, Item, meeting.Session.Items) {
		agendaItem, err := load(key)
		if err != nil {
			return nil, err
		}
		for _, contribution := range agendaItem.Item.ContributionsIn(meeting.ID) {
			if !contribution.Beforehand {
				active[group.CanonicalID(contribution.By)] = true
			}
		}
	}

	return active, nil
}

// correctOutcomes returns what a corrected attendance does to the outcomes, which took their people from it. Each
// correction is dated at its outcome, so that no earlier "as of" gives a role to a person who was never there.
func correctOutcomes(
	meeting *Aggregate, cmd *commandv1.Command, ownEvents []*eventv1.Event, load Load, now time.Time,
) (changes []SideEffect, err error) {
	c, err := newPresenceCorrection(meeting, cmd, ownEvents, load, now)
	if err != nil {
		return nil, err
	}

	for _, key := range voteKeys(meeting) {
		vote, err := load(key)
		if err != nil {
			return nil, err
		}

		events, err := c.eventsOf(vote)
		if err != nil {
			return nil, err
		}
		if len(events) == 0 {
			continue
		}

		ofTasks, err := updateTasksOfOutcome(vote, events, load, cmp.Or(cmd.OccurredAt, timestamppb.New(now)))
		if err != nil {
			return nil, err
		}
		changes = append(append(changes, SideEffect{key, events}), ofTasks...)
	}

	return changes, nil
}

// presenceCorrection is a CorrectAttendance that its meeting has accepted.
type presenceCorrection struct {
	cmd                  *commandv1.Command
	before, after, group *Aggregate
	room                 decision.Room
	// absent has the people whom it takes off the list.
	absent map[string]bool
	load   Load
	now    time.Time
}

func newPresenceCorrection(
	meeting *Aggregate, cmd *commandv1.Command, ownEvents []*eventv1.Event, load Load, now time.Time,
) (*presenceCorrection, error) {
	group, groupErr := load(meeting.groupKey())
	mark, markErr := afterClose(meeting, cmd, load, now)
	if err := cmp.Or(groupErr, markErr); err != nil {
		return nil, err
	}

	c := &presenceCorrection{
		cmd: cmd, before: meeting, after: meeting.after(ownEvents), group: group, absent: map[string]bool{}, load: load, now: now,
	}
	c.room = roomForCorrection(roomAsWritten(VoteContext(group, c.after), meeting.Session, cmd, now), c.after)
	c.room.AfterClose = mark
	for _, event := range ownEvents {
		for _, seat := range event.GetAttendanceCorrected().GetSeats() {
			c.absent[group.Initiative.CanonicalID(seat.Participant)] = seat.Absent
		}
	}

	for _, presence := range cmd.GetCorrectAttendance().ByOutcome.GetOutcomes() {
		if !slices.Contains(meeting.Session.Votes, presence.Decision) {
			return nil, decider.Refuse("decision/unknown")
		}
		if presence.Present && !c.hasAttended() {
			return nil, decider.Refuse("decision/not-in-the-room", "participant", c.person())
		}
	}
	return c, nil
}

func (c *presenceCorrection) person() string {
	return c.group.Initiative.CanonicalID(c.cmd.GetCorrectAttendance().ByOutcome.GetParticipant())
}

func (c *presenceCorrection) hasAttended() bool {
	return slices.ContainsFunc(c.room.Seats, func(seat decision.Attendance) bool {
		return c.group.Initiative.CanonicalID(seat.Participant) == c.person()
	})
}

func (c *presenceCorrection) eventsOf(vote *Aggregate) ([]*eventv1.Event, error) {
	events, err := c.restatementOf(vote)
	if err != nil {
		return nil, err
	}

	change := outcomeChange{cmd: c.cmd, before: c.before, after: c.after, room: c.room, load: c.load, now: c.now}
	if events, err = change.compare(vote, events); err != nil {
		return nil, err
	}

	wasAbsent := func(participant string) bool { return c.absent[c.group.Initiative.CanonicalID(participant)] }
	facts, err := vote.after(events).Decision.RemoveAbsent(wasAbsent, c.cmd.Actor, c.room)
	return append(events, decider.Events(timestamppb.New(vote.Decision.ClosedAt), facts...)...), err
}

func (c *presenceCorrection) restatementOf(vote *Aggregate) ([]*eventv1.Event, error) {
	stated := c.cmd.GetCorrectAttendance().ByOutcome
	presence := &commandv1.PresenceInOutcome{}
	switch i := slices.IndexFunc(stated.GetOutcomes(), func(p *commandv1.PresenceInOutcome) bool { return p.Decision == vote.ID }); {
	case i >= 0:
		presence = stated.Outcomes[i]
	case stated == nil, c.hasAttended(), len(vote.Decision.Correctable(vote.ID, c.now).GetPeople()) == 0:
		return nil, nil
	}

	return vote.Decision.CorrectPresence(c.person(), presence, c.cmd.Actor, c.room, c.now)
}

func hasVotedOrAdvised(vote *decision.State, participant string) bool {
	_, voted := vote.Ballots[participant]
	_, advised := vote.Advice[participant]
	return voted || advised || vote.HasPaper(participant) ||
		slices.Contains(vote.ReportedTotals().GetTookPart(), participant)
}
