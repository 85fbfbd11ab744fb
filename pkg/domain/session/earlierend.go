package session

import (
	"cmp"
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
)

// This file finds the end of a meeting whose last entry came long after it (docs/rules/offline.md).

// longPause outlasts a meal, or a discussion without notes.
const longPause = 4 * time.Hour

// EarlierEnd returns the end that a reopening undid, or the last entry before a long pause. It returns zero if the
// meeting went on until its last entry. others has the times of the entries in its votes, items and tasks.
func (s *State) EarlierEnd(others []time.Time) time.Time {
	end, isEarlier := cmp.Or(s.earlierEnd, s.LastEntryAt), !s.earlierEnd.IsZero()
	for _, at := range slices.SortedFunc(slices.Values(others), time.Time.Compare) {
		switch {
		case !at.After(end) || !at.After(s.reopenedAt):
		case s.isLongPause(end, at):
			return end
		default:
			end, isEarlier = at, s.isLongPause(at, s.LastEntryAt)
		}
	}

	if !isEarlier {
		return time.Time{}
	}
	return end
}

// isLongPause waits for the planned end, because a facilitator may open a meeting days before it takes place.
func (s *State) isLongPause(from, until time.Time) bool {
	plannedEnd := cmp.Or(s.StartsAt, s.OpenedAt).Add(s.plannedDuration())
	return !from.IsZero() && until.Sub(from) >= longPause && until.After(plannedEnd)
}

// evolveEarlierEnd must run before LastEntryAt takes the entry's time.
func (s *State) evolveEarlierEnd(f decider.Fact, at time.Time) {
	end := cmp.Or(s.earlierEnd, s.LastEntryAt)
	switch {
	case f.Event.GetSessionReopened() != nil:
		s.reopenedAt = at
	case s.isLongPause(end, at):
		s.earlierEnd = end
	case at.After(end) && !at.Before(s.LastEntryAt):
		s.earlierEnd = time.Time{}
	case at.After(end) && s.reopenedAt.IsZero(): // an entry from before the pause arrives late
		s.earlierEnd = at
	}
}
