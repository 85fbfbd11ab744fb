package session

import (
	"cmp"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file handles meetings that do not go as planned: they are rescheduled, called off, opened or closed by mistake,
// or left open.
//
//	prepared ──CallOffSession──► called off ──ReopenSession──► prepared
//	closed ──ReopenSession, within a day──► open
//	open, closed ──TakeBackOpening, within a day and before the first vote──► prepared

const (
	// undoWindow is how long the opening or closing of a session can be undone. After that time, people may have relied
	// on the record.
	undoWindow = 24 * time.Hour
	// overdueGracePeriod is the time after a meeting's planned end at which the meeting is reported as overdue, if no
	// one has opened or closed it. The period allows for a long evening and the following night.
	overdueGracePeriod = 12 * time.Hour
	// defaultDurationMinutes is the duration, in minutes, that is assumed for a meeting without a planned duration.
	defaultDurationMinutes = 120
)

func (s *State) callOff(c *commandv1.CallOffSession) (proto.Message, error) {
	switch s.Phase {
	case CalledOff:
		return nil, nil
	case Open, Closed:
		return nil, decider.Refuse("session/took-place")
	}
	return &eventv1.SessionCalledOff{Reason: c.Reason.GetSealed()}, nil
}

// checkTookPlace leaves the day of the previous meeting to the gateway, because no aggregate lists a group's meetings.
func (s *State) checkTookPlace(c *commandv1.DescribeSession, now time.Time) error {
	switch {
	case !c.TookPlace:
	case s.Phase != Prepared:
		return decider.Refuse("session/day-fixed")
	case c.StartsAt == nil, c.StartsAt.AsTime().After(now):
		return decider.Refuse("session/planned-day-ahead")
	}
	return nil
}

// MayReopen reports whether the end can still be undone. No one has relied on an end that is not confirmed.
func (s *State) MayReopen(now time.Time) bool {
	return s.HasEnded() && (!s.IsReleased() || now.Sub(cmp.Or(s.closeWrittenAt, s.ClosedAt)) <= undoWindow)
}

func (s *State) reopen(now time.Time) (proto.Message, error) {
	switch {
	case !s.HasEnded():
		return nil, nil
	case !s.MayReopen(now):
		return nil, decider.Refuse("session/closed-long-ago")
	}
	return &eventv1.SessionReopened{}, nil
}

// takeBackOpening is allowed only within undoWindow, and only if no vote was opened. Package aggregate first removes
// the agreements that were taken back.
func (s *State) takeBackOpening(now time.Time) (proto.Message, error) {
	switch {
	case s.Phase == Prepared, s.Phase == CalledOff:
		return nil, nil
	case len(s.Votes) > 0:
		return nil, decider.Refuse("session/voted-already")
	case now.Sub(s.orLastWriting(s.OpenedAt)) > undoWindow:
		return nil, decider.Refuse("session/opened-long-ago")
	}
	return &eventv1.OpeningTakenBack{RestoresAttendance: true}, nil
}

func (s *State) requireNotOver() error {
	switch s.Phase {
	case Closed:
		return decider.Refuse("session/closed")
	case CalledOff:
		return decider.Refuse("session/called-off")
	}
	return nil
}

// HasEnded reports whether the session was closed or called off.
func (s *State) HasEnded() bool { return s.Phase == Closed || s.Phase == CalledOff }

// Meeting returns this session (meeting) in the form that package decision uses. It only says whether it has ended.
func (s *State) Meeting() decision.Meeting { return decision.Meeting{Over: s.HasEnded()} }

// Forgotten reports whether the facilitators seem to have forgotten the meeting. That is the case if its planned end is
// long past, but the meeting was never opened or is still open.
func (s *State) Forgotten(now time.Time) bool {
	var start time.Time
	switch s.PhaseAt(now) {
	case Prepared:
		start = s.StartsAt
	case Open:
		start = s.orLastWriting(s.OpenedAt)
	}

	if start.IsZero() {
		return false
	}

	return now.After(start.Add(s.plannedDuration() + overdueGracePeriod))
}

func (s *State) plannedDuration() time.Duration {
	return time.Duration(cmp.Or(s.Minutes, defaultDurationMinutes)) * time.Minute
}

func (s *State) reschedule(start time.Time) {
	if !s.StartsAt.IsZero() && !start.Equal(s.StartsAt) {
		s.MovedFrom = append(slices.Clone(s.MovedFrom), s.StartsAt)
	}
	s.StartsAt = start
}

func (s *State) evolveReopened() {
	if s.Phase == CalledOff {
		s.Phase = Prepared
		s.CalledOffAt, s.CalledOffBecause = time.Time{}, decider.Words{}
		return
	}

	if s.IsReleased() {
		s.FirstClosedAt = cmp.Or(s.FirstClosedAt, s.ClosedAt)
	}
	if s.FirstClosedAt.IsZero() {
		s.ClosedSeq = 0
	}
	s.earlierEnd = s.ClosedAt
	s.Phase, s.ClosedAt, s.End = Open, time.Time{}, End{}
	s.Adoption = Adoption{} // reopening voids the group's approval of the minutes
}
