package session

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file covers an open meeting, with its current item and
// its pauses, and the approval of the minutes after the close.

// decideOpen returns the event that a command causes in an open meeting, or nil if nothing changes.
func (s *State) decideOpen(cmd *commandv1.Command) (proto.Message, error) {
	switch s.Phase {
	case Prepared:
		return nil, decider.Refuse("session/not-open")
	case Closed, CalledOff:
		return nil, s.refuseOver()
	}

	switch c := cmd.Of.(type) {
	case *commandv1.Command_SetCurrentItem:
		item := c.SetCurrentItem.Item
		if item != "" && !slices.Contains(s.Items, item) {
			return nil, decider.Refuse("session/not-on-the-agenda", "item", item)
		}
		if item != s.CurrentItem {
			return &eventv1.CurrentItemSet{Item: item}, nil
		}
	case *commandv1.Command_PauseSession:
		if !s.Paused {
			return &eventv1.SessionPaused{}, nil
		}
	case *commandv1.Command_ResumeSession:
		if s.Paused {
			return &eventv1.SessionResumed{}, nil
		}
	default:
		return s.facilitate(cmd)
	}

	return nil, nil
}

// restoreCurrent restores the current item and the pause after a change, if session and agenda still allow them.
func (s *State) restoreCurrent(item string, paused bool) {
	s.CurrentItem, s.Paused = "", paused && s.Phase == Open
	if s.Phase == Open && slices.Contains(s.Items, item) {
		s.CurrentItem = item
	}
}

// Reached is an item that was discussed, with the time when it first became the current one.
type Reached struct {
	Item string
	At   time.Time
}

// recordReached records the time when an item first becomes the current one.
func (s *State) recordReached(item string, at time.Time) {
	if _, was := s.ReachedAt(item); item != "" && !was {
		s.Reached = append(s.Reached, Reached{item, at})
	}
}

// ReachedAt returns when an item first became the current one.
func (s *State) ReachedAt(item string) (at time.Time, ok bool) {
	i := slices.IndexFunc(s.Reached, func(r Reached) bool { return r.Item == item })
	if i < 0 {
		return time.Time{}, false
	}
	return s.Reached[i].At, true
}

// decideApproval decides ApproveMinutes. A repeated approval is recorded too: items and decisions can change the minutes,
// and the session does not know whether the first approval still applies.
func (s *State) decideApproval(c *commandv1.ApproveMinutes) (proto.Message, error) {
	if s.Phase != Closed {
		return nil, decider.Refuse("session/not-closed")
	}
	if i := s.seat(c.Participant); i < 0 || s.Seats[i].Absent { // an absent person only has a placeholder seat
		return nil, decider.Refuse("session/had-no-seat", "participant", c.Participant)
	}
	return &eventv1.MinutesApproved{Participant: c.Participant}, nil
}

// approve stores the latest approval of each participant.
func (s *State) approve(participant string, seq uint64) {
	if i := slices.IndexFunc(s.Approvals, func(a Approval) bool { return a.Participant == participant }); i >= 0 {
		s.Approvals[i].Seq = seq
		return
	}
	s.Approvals = append(s.Approvals, Approval{participant, seq})
}
