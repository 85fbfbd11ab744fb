package aggregate

import (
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

// This file gives a command that was written without a connection the circumstances in which it was written
// (docs/rules/offline.md).

// maxDelay is how late an outcome can arrive and still count as taken in Tavolo: until a weekly group meets again.
const maxDelay = 7 * 24 * time.Hour

// writing is a command with the aggregates as its rules are to see them.
type writing struct {
	target *Aggregate
	cmd    *commandv1.Command
	load   Load
	// movedEnd extends a meeting that ended by itself to the time of the command. target and load have it already.
	movedEnd SideEffect
}

func asWritten(target *Aggregate, cmd *commandv1.Command, load Load, now time.Time) (writing, error) {
	w := writing{target: target, cmd: withTaskNumber(target, cmd), load: load}
	id, err := writtenUpMeeting(target, w.cmd, load)
	if id != "" {
		cmd = proto.CloneOf(w.cmd)
		cmd.WrittenIn = id
		w.cmd = cmd
	}
	if err != nil || cmd.WrittenIn == "" {
		return w, err
	}

	meeting, err := loadWithin(target.Key, Key{Session, cmd.WrittenIn}, load)
	if err != nil {
		return w, err
	}
	isPreparedNow := meeting.Key == target.Key && cmd.GetPrepareSession() != nil
	if meeting.Session.Phase == session.Unknown && !isPreparedNow {
		return w, decider.Refuse("session/unknown", "session", cmd.WrittenIn)
	}

	at := timeWithin(meeting, target.Key, cmd, now)
	w.cmd = proto.CloneOf(w.cmd)
	w.cmd.OccurredAt = timestamppb.New(at)

	if events := meeting.Session.MoveEndTo(at); events != nil && isEntry(cmd) {
		w.movedEnd = SideEffect{Key: meeting.Key, Events: events}
		w.replace(meeting.after(events))
	}

	group, err := load(meeting.groupKey())
	if err == nil && target.Kind != Initiative && group.Initiative.LostMemberAfter(at) {
		then := group.Clone()
		then.Initiative.KeepMembersOf(at)
		w.replace(then)
	}

	return w, err
}

func (w *writing) replace(changed *Aggregate) {
	if w.target.Key == changed.Key {
		w.target = changed
	}

	load := w.load
	w.load = func(key Key) (*Aggregate, error) {
		if key == changed.Key {
			return changed, nil
		}
		return load(key)
	}
}

// timeWithin keeps the time of a command within its meeting, so that a wrong clock can move no entry out of it.
func timeWithin(meeting *Aggregate, target Key, cmd *commandv1.Command, now time.Time) time.Time {
	s, at := meeting.Session, cmd.OccurredAt.AsTime()
	if at.After(now) {
		at = now
	}

	if s.WrittenLater {
		return s.OpenedAt
	}

	earliest, isOwn := s.OpenedAt, meeting.Key == target
	if earliest.IsZero() || isOwn && cmd.GetOpenSession() != nil {
		earliest = s.EarliestStart()
	}

	switch {
	case at.Before(earliest):
		return earliest
	case !s.TakesEntryAt(at) && !(isOwn && cmd.GetCloseSession() != nil):
		return s.ClosedAt
	}
	return at
}

// isEntry is false for what a facilitator also does at home, days later, when she finds the meeting still open.
func isEntry(cmd *commandv1.Command) bool {
	plansNext := cmd.GetPrepareSession() != nil || cmd.GetSetAgenda() != nil && cmd.GetSetAgenda().Session != cmd.WrittenIn
	return !plansNext && cmd.GetCloseSession() == nil && cmd.GetOpenSession() == nil
}

// ownEvents returns the command's events, after the moved end if that belongs to the same aggregate.
func (w writing) ownEvents(events []*eventv1.Event) []*eventv1.Event {
	if len(events) == 0 || w.movedEnd.Key != w.target.Key {
		return events
	}
	return slices.Concat(w.movedEnd.Events, events)
}

// sideEffects is ownEvents for the other aggregates.
func (w writing) sideEffects(changes []SideEffect) []SideEffect {
	if w.movedEnd.Events == nil || w.movedEnd.Key == w.target.Key {
		return changes
	}
	return slices.Insert(changes, 0, w.movedEnd)
}

// sessionAsWritten returns the state against which a command to a session is decided. An entry that was written before
// the close is decided as in the open meeting. A correction of the attendance with a reason is meant as one.
func sessionAsWritten(meeting *Aggregate, cmd *commandv1.Command) *session.State {
	s := meeting.Session
	isInTime := cmd.WrittenIn == meeting.ID && s.Phase == session.Closed && !s.MinutesApproved()
	if isInTime && isEntry(cmd) && cmd.GetCorrectAttendance().GetReason() == nil {
		return s.AsOpen()
	}
	return s
}

// roomAsWritten marks an outcome that arrives very late or is written up afterwards, and gives the members time to say
// whether it was so.
func roomAsWritten(room decision.Room, meeting *session.State, cmd *commandv1.Command, now time.Time) decision.Room {
	if cmd.WrittenByStandIn { // the close has ended her lead, but not its limits
		room.StandIn = cmd.Actor.GetParticipant()
	}
	if meeting.WrittenLater || cmd.WrittenIn != "" && now.Sub(cmd.OccurredAt.AsTime()) > maxDelay {
		room.WrittenLater, room.AnswersUntil = true, now.AddDate(0, 0, decision.DaysToAnswerLate)
	}
	return room
}

// withTaskNumber gives the task's number to a command that names it by the command that took it. An unknown task gets
// the number 0, which its rules refuse.
func withTaskNumber(target *Aggregate, cmd *commandv1.Command) *commandv1.Command {
	takenIn := cmd.GetChangeTask().GetTakenIn() + cmd.GetEndTask().GetTakenIn() + cmd.GetReviewTask().GetTakenIn()
	if takenIn == "" {
		return cmd
	}

	isNamed := func(task initiative.Task) bool { return task.TakenIn == takenIn }
	number := uint32(1 + slices.IndexFunc(target.Initiative.Tasks, isNamed))

	cmd = proto.CloneOf(cmd)
	switch c := cmd.Of.(type) {
	case *commandv1.Command_ChangeTask:
		c.ChangeTask.Number = number
	case *commandv1.Command_EndTask:
		c.EndTask.Number = number
	case *commandv1.Command_ReviewTask:
		c.ReviewTask.Number = number
	}
	return cmd
}
