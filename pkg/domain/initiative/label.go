package initiative

import (
	"slices"
	"time"

	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Label is a group's classification (its scope, area and stage) from the commit with log sequence Seq onwards.
type Label struct {
	Scope eventv1.Scope
	Area  eventv1.Area
	Stage eventv1.Stage
	// Seq is the log sequence of the commit from which the classification applies.
	Seq uint64
	// At is when the group was given this classification.
	At time.Time
}

// Labels is the history of a group's scope, area and stage, in the order of the event log. Lookups use that order and
// not the events' times, because imported minutes can be dated far in the past.
type Labels []Label

// At returns the group's classification (label) that applied at the log sequence seq. For a sequence before the first
// label, it returns the first label.
func (l Labels) At(seq uint64) (label Label) {
	for i, candidate := range l {
		if i == 0 || candidate.Seq <= seq {
			label = candidate
		}
	}
	return label
}

// appendLabelIfChanged appends the current scope, area and stage to s.Labels if they have changed.
func (s *State) appendLabelIfChanged(f decider.Fact) {
	last := s.Labels.At(f.Seq)
	isUnchanged := last.Scope == s.Scope && last.Area == s.Area && last.Stage == s.Stage
	if len(s.Labels) > 0 && isUnchanged {
		return
	}

	label := Label{Scope: s.Scope, Area: s.Area, Stage: s.Stage, Seq: f.Seq, At: f.Event.OccurredAt.AsTime()}
	s.Labels = append(slices.Clip(s.Labels), label) // Clip forces a copy, because clones of the state share the slice
}
