package aggregate

import (
	"cmp"
	"math"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/person"
	"tavolo/pkg/domain/session"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A meeting and its outcomes hold copies of people. Until the minutes are approved, this file keeps them true to the
// group's merges and sides (docs/rules/ownership.md, section 8). It compares the copies with the group, so a meeting that
// a change did not reach catches up at its approval.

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
				state = state.afterBy(cmd.Actor, effect.Events)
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

		ofMeeting, err := followPeopleIn(key, cmd, loadChanged, now)
		if err != nil {
			return nil, err
		}
		changes = append(changes, ofMeeting...)
	}

	return changes, nil
}

// seatsOfCommand returns the seats to which a command may give another side.
func seatsOfCommand(cmd *commandv1.Command) []string {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_DeclareCapacity:
		return []string{c.DeclareCapacity.Participant}
	case *commandv1.Command_MergeSeats:
		return []string{c.MergeSeats.Participant, c.MergeSeats.With}
	case *commandv1.Command_SplitSeats:
		return []string{c.SplitSeats.Participant, c.SplitSeats.From}
	}
	return nil
}

func followPeopleIn(meetingKey Key, cmd *commandv1.Command, load Load, now time.Time) (changes []SideEffect, err error) {
	group, groupErr := load(meetingKey.groupKey())
	meeting, meetingErr := load(meetingKey)
	if err := cmp.Or(groupErr, meetingErr); err != nil {
		return nil, err
	}

	f := following{group: group.Initiative, room: VoteContext(group, meeting), before: meeting, after: meeting, load: load, now: now}
	f.isMergeByAnother = cmd.GetMergeSeats() != nil && cmd.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_PARTICIPANT
	for _, seat := range seatsOfCommand(cmd) {
		if !f.group.ShowsSide(seat) {
			f.restated = append(f.restated, f.group.IDsOf(seat)...)
		}
	}

	if meeting.Session.PhaseAt(now) == session.Open || meeting.Session.HeldLive() { // past minutes stay as their file has them
		at := timeInMeeting(meeting.Session, now)
		merges := decider.Events(at, meeting.Session.FollowMerges(f.group.CanonicalID, f.room.Roll)...)
		f.before = meeting.after(merges)
		sides := decider.Events(at, f.before.Session.FollowSides(f.sideUpdate(math.MaxUint64))...)
		f.after = f.before.after(sides)
		changes = appendIfAny(changes, meetingKey, append(merges, sides...))
	}

	for _, key := range voteKeys(meeting) {
		events, err := f.eventsOfOutcome(key)
		if err != nil {
			return nil, err
		}
		changes = appendIfAny(changes, key, events)
	}
	return changes, nil
}

func appendIfAny(changes []SideEffect, key Key, events []*eventv1.Event) []SideEffect {
	if len(events) == 0 {
		return changes
	}
	return append(changes, SideEffect{key, events})
}

// following brings one meeting up to date.
type following struct {
	group *initiative.State
	room  decision.Room
	// before and after are the meeting without and with today's sides.
	before, after    *Aggregate
	restated         []string
	isMergeByAnother bool
	load             Load
	now              time.Time
}

// sideUpdate takes the log sequence of what holds the copies. A side that began after the close which followed it is a
// change. Until that close every new side is a correction, because no one becomes something else during a meeting.
func (f following) sideUpdate(recordedSeq uint64) decision.SideUpdate {
	meeting := f.before.Session
	closedSeq := max(meeting.ClosedSeq, f.before.conduct.releasedSeq)
	switch {
	case recordedSeq < meeting.ClosedSeq:
		closedSeq = meeting.ClosedSeq
	case meeting.Phase == session.Open, closedSeq == 0:
		closedSeq = math.MaxUint64
	}

	hasChanged := func(participant string) bool { return f.group.PersonOf(participant).Side.SinceSeq > closedSeq }
	return decision.SideUpdate{Roll: f.group.LookUpMember, HasChanged: hasChanged, Restated: f.restated}
}

func (f following) eventsOfOutcome(key Key) ([]*eventv1.Event, error) {
	vote, err := f.load(key)
	if err != nil {
		return nil, err
	}

	events := vote.Decision.FollowMerges(f.room)
	if len(events) > 0 {
		vote = vote.after(events)
	}

	attendees := sidesOfAttendees(f.before.Session)
	sides := vote.Decision.FollowSides(f.sideUpdate(vote.Decision.FirstSeq), attendees)
	if sides == nil {
		return events, nil
	}

	// It is dated at the decision, so that the roles are the same as of any time.
	event := eventv1.NewEvent(timestamppb.New(vote.Decision.ClosedAt), sides)
	recorded := vote.Decision.RecordedSides(attendees)
	isReplacedByAnother := func(side *eventv1.AddedSide) bool {
		by := f.group.PersonOf(side.Participant).Side.Source.Kind
		isByAnother := f.isMergeByAnother || by == person.EnteredAnswer || by == person.ImportedAnswer
		return isByAnother && recorded[side.Participant] != decision.Capacity{}
	}
	if slices.ContainsFunc(sides.Sides, isReplacedByAnother) {
		change := outcomeChange{load: f.load, now: f.now}
		was, wasErr := change.sideRoles(vote.Decision, f.before)
		is, isErr := change.sideRoles(vote.after([]*eventv1.Event{event}).Decision, f.after)
		sides.RaisesRole, err = anyRises(was, is), cmp.Or(wasErr, isErr)
	}
	return append(events, event), err
}

// sidesBeforeFirstOutcome returns the facts that give the attendance the sides which changed before the meeting opened.
// The outcome takes its sides from the group, and the two must agree.
func sidesBeforeFirstOutcome(vote *Aggregate, load Load) ([]proto.Message, error) {
	group, groupErr := load(vote.groupKey())
	meeting, meetingErr := load(vote.sessionKey())
	if err := cmp.Or(groupErr, meetingErr); err != nil || len(meeting.Session.Votes) > 0 {
		return nil, err
	}
	if meeting.Session.Phase != session.Open {
		return nil, nil
	}
	return meeting.Session.FollowSides(following{group: group.Initiative, before: meeting}.sideUpdate(math.MaxUint64)), nil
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
