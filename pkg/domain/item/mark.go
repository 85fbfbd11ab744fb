package item

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Mark is a period during which a participant had marked an agenda item as "important to me". Only that participant may
// see it.
type Mark struct {
	// By is the participant who set the mark.
	By string
	// From is when the mark was set. Until is when it was removed, or zero if it is still set.
	From, Until time.Time
}

// Covers reports whether the "important to me" mark was in place at the given time.
func (m Mark) Covers(instant time.Time) bool {
	hadStarted := !m.From.After(instant)
	return hadStarted && (m.Until.IsZero() || m.Until.After(instant))
}

// MarkedBy reports whether the participant currently has the item marked as "important to me".
func (s *State) MarkedBy(participant string) bool { return s.importanceMarkIndex(participant) >= 0 }

func (s *State) importanceMarkIndex(participant string) int {
	return slices.IndexFunc(s.Marks, func(m Mark) bool { return m.By == participant && m.Until.IsZero() })
}

func (s *State) mark(c *commandv1.MarkItem, roll decision.Roll) (proto.Message, error) {
	if _, enrolled := roll(c.Participant); !enrolled {
		return nil, decider.Refuse("item/not-enrolled", "participant", c.Participant)
	}
	if s.MarkedBy(c.Participant) == c.Important {
		return nil, nil
	}

	return &eventv1.ItemMarked{Participant: c.Participant, Important: c.Important}, nil
}

func (s *State) evolveMark(e *eventv1.ItemMarked, at time.Time) {
	s.Marks = slices.Clone(s.Marks) // clones of the state share the slice
	if e.Important {
		s.Marks = append(s.Marks, Mark{By: e.Participant, From: at})
	} else if i := s.importanceMarkIndex(e.Participant); i >= 0 {
		s.Marks[i].Until = at
	}
}
