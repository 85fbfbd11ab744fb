package item

import (
	"slices"
	"time"
)

// AtClose returns a read-only copy with the description that the item had when a session closed, or that the session's
// own notebook has given it since. closedSeq is the log sequence of the close.
func (s *State) AtClose(sessionID string, closedAt time.Time, closedSeq uint64) *State {
	kept := 0
	for i, replaced := range s.Wordings {
		// The sequence covers an end that was stated afterwards. The time covers a file, and an entry that arrives late.
		if replaced.untilSeq <= closedSeq || !replaced.Until.After(closedAt) || replaced.correctedIn == sessionID {
			kept = i + 1
		}
	}
	if kept == len(s.Wordings) {
		return s
	}

	then, was := *s, s.Wordings[kept]
	then.Title, then.Minutes, then.Purpose = was.Title, was.minutes, was.purpose
	then.Wordings = slices.Clip(s.Wordings[:kept])
	if s.ProposedBy != "" { // a proposer may have asked not to be named
		then.ProposedBy = was.ProposedBy
	}
	return &then
}
