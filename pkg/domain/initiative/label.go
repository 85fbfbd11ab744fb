package initiative

import (
	"slices"
	"time"

	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Classification describes what a group works on: its scope, area and stage. It applies until the group changes it.
type Classification struct {
	Scope eventv1.Scope
	Area  eventv1.Area
	Stage eventv1.Stage // the stage of co-production, such as designing or assessing a service
	// Seq is the log sequence of the commit from which the classification applies.
	Seq uint64
	// At is when the group was given this classification.
	At time.Time
}

// ClassificationHistory lists a group's scope, area and stage over time, in the order of the event log. Lookups use
// that order and not the events' times, because imported minutes can be dated far in the past.
type ClassificationHistory []Classification

// At returns the group's classification that applied at the log sequence seq. For a sequence before the first
// classification, it returns the first classification.
func (history ClassificationHistory) At(seq uint64) (current Classification) {
	for i, candidate := range history {
		if i == 0 || candidate.Seq <= seq {
			current = candidate
		}
	}
	return current
}

func (s *State) recordClassification(f decider.Fact) {
	previous := s.Classifications.At(f.Seq)
	isUnchanged := previous.Scope == s.Scope && previous.Area == s.Area && previous.Stage == s.Stage
	if len(s.Classifications) > 0 && isUnchanged {
		return
	}

	current := Classification{Scope: s.Scope, Area: s.Area, Stage: s.Stage, Seq: f.Seq, At: f.Event.OccurredAt.AsTime()}
	// Clip forces a copy, because clones of the state share the slice.
	s.Classifications = append(slices.Clip(s.Classifications), current)
}
