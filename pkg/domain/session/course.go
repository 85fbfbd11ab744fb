package session

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file covers deviations from the plan: a meeting can be
// moved, called off, opened or closed by mistake, or forgotten.
//
//	prepared ──CallOffSession──► called off ──ReopenSession──► prepared
//	closed ──ReopenSession, within a day──► open
//	open, closed ──TakeBackOpening, within a day and before the first vote──► prepared

const (
	// undoWindow is how long opening or closing a session can be undone. Later, people have relied on it.
	undoWindow = 24 * time.Hour
	// forgottenAfter is how long after its planned end an unopened or unclosed meeting counts as forgotten: a long
	// evening and the following night.
	forgottenAfter = 12 * time.Hour
	// defaultMinutes is the assumed duration if none is planned.
	defaultMinutes = 120
)

// decidePlan decides the commands of this file. A command that changes nothing is accepted without an event.
func (s *State) decidePlan(cmd *commandv1.Command, now time.Time) (proto.Message, error) {
	switch c := cmd.Of.(type) {
	case *commandv1.Command_CallOffSession:
		switch s.Phase {
		case CalledOff:
			return nil, nil
		case Open, Closed:
			return nil, decider.Refuse("session/took-place")
		}
		return &eventv1.SessionCalledOff{Reason: c.CallOffSession.Reason.GetSealed()}, nil
	case *commandv1.Command_ReopenSession:
		switch {
		case s.Phase == Prepared, s.Phase == Open:
			return nil, nil
		case s.Phase == Closed && now.Sub(s.ClosedAt) > undoWindow:
			return nil, decider.Refuse("session/closed-long-ago")
		}
		return &eventv1.SessionReopened{}, nil
	case *commandv1.Command_TakeBackOpening:
		switch {
		case s.Phase == Prepared, s.Phase == CalledOff:
			return nil, nil
		case len(s.Votes) > 0:
			return nil, decider.Refuse("session/voted-already")
		case now.Sub(s.OpenedAt) > undoWindow:
			return nil, decider.Refuse("session/opened-long-ago")
		}
		return &eventv1.OpeningTakenBack{}, nil
	}

	return nil, decider.Refuse("session/not-its-command")
}

// refuseOver refuses commands for which the session must still be prepared or open.
func (s *State) refuseOver() error {
	switch s.Phase {
	case Closed:
		return decider.Refuse("session/closed")
	case CalledOff:
		return decider.Refuse("session/called-off")
	}
	return nil
}

// endTime returns the time of the end: the given one if the session ended earlier, or else the time of the command.
func (s *State) endTime(
	c *commandv1.CloseSession, at *timestamppb.Timestamp, now time.Time,
) (*timestamppb.Timestamp, error) {
	if c.EndedAt != nil {
		at = c.EndedAt
		if at.AsTime().After(now) {
			return nil, decider.Refuse("session/ends-later")
		}
	}

	if at.AsTime().Before(s.OpenedAt) {
		return nil, decider.Refuse("session/closed-before-opened")
	}

	return at, nil
}

// Over reports whether the session was closed or called off.
func (s *State) Over() bool { return s.Phase == Closed || s.Phase == CalledOff }

// Meeting returns the facts that the session's decisions need.
func (s *State) Meeting() decision.Meeting { return decision.Meeting{Over: s.Over()} }

// Forgotten reports whether a meeting should be over by now but was never opened, or never closed.
func (s *State) Forgotten(now time.Time) bool {
	began := s.StartsAt
	switch {
	case s.Phase == Open:
		began = s.OpenedAt
	case s.Phase != Prepared:
		return false
	}

	minutes := s.Minutes
	if minutes == 0 {
		minutes = defaultMinutes
	}

	return !began.IsZero() && now.After(began.Add(time.Duration(minutes)*time.Minute+forgottenAfter))
}

// move stores the previous date when a meeting moves to another one.
func (s *State) move(next time.Time) {
	if !s.StartsAt.IsZero() && !next.Equal(s.StartsAt) {
		s.MovedFrom = append(slices.Clone(s.MovedFrom), s.StartsAt)
	}
}

// describe folds a new announcement. The previous date stays in MovedFrom.
func (s *State) describe(d *eventv1.SessionDescribed, f decider.Fact) {
	s.move(toTime(d.StartsAt))
	s.Title, s.Kind, s.StartsAt, s.Minutes, s.Place = f.Words(
		"title", d.Title,
	), d.Kind, toTime(d.StartsAt), d.Minutes, f.Words("place", d.Place)
}

// reopen folds the undoing of a close or of a cancellation.
func (s *State) reopen() {
	if s.Phase == CalledOff {
		s.Phase, s.CalledOffAt, s.CalledOffBecause = Prepared, time.Time{}, decider.Words{}
		return
	}
	s.Phase, s.ClosedAt = Open, time.Time{}
}
