package initiative

import (
	"slices"
	"time"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Classification describes what a group works on: its scope, area and stage. It applies until the group changes it.
type Classification struct {
	Scope eventv1.Scope
	Area  eventv1.Area
	Stage eventv1.Stage // the stage of co-production, such as designing or assessing a service
	// Advises is true if the usual last word of the group belongs to others.
	Advises bool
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
	current := Classification{
		Scope: s.Scope, Area: s.Area, Stage: s.Stage, Advises: s.advises(), Seq: f.Seq, At: f.Event.OccurredAt.AsTime(),
	}
	previous := s.Classifications.At(f.Seq)
	if len(s.Classifications) > 0 && previous.HasLabelsOf(current) && previous.Advises == current.Advises {
		return
	}

	// Clip forces a copy, because clones of the state share the slice.
	s.Classifications = append(slices.Clip(s.Classifications), current)
}

// HasLabelsOf reports whether two classifications have the same scope, area and stage.
func (c Classification) HasLabelsOf(other Classification) bool {
	return c.Scope == other.Scope && c.Area == other.Area && c.Stage == other.Stage
}

func (s *State) advises() bool {
	if len(s.StandingRules) == 0 {
		return false
	}
	lastWord := s.StandingRules[len(s.StandingRules)-1].LastWord
	return lastWord == eventv1.LastWord_LAST_WORD_MANAGEMENT || lastWord == eventv1.LastWord_LAST_WORD_ADVICE
}

// MatterOf returns the matter of a decision that the group took under this classification. It is unspecified if it is
// unknown, and for a request to another body (docs/rules/figures.md, "Matters").
func (c Classification) MatterOf(claim decision.MatterClaim) eventv1.Matter {
	switch {
	case claim == decision.ForOtherBody:
		return eventv1.Matter_MATTER_UNSPECIFIED
	case claim.IsStated():
		return eventv1.Matter(claim)
	case claim == decision.UnstatedByGroup && c.Advises:
		return eventv1.Matter_MATTER_GROUP
	case c.Scope == eventv1.Scope_SCOPE_STRATEGIC_PLANNING:
		return eventv1.Matter_MATTER_PLANS
	case c.Scope == eventv1.Scope_SCOPE_AREA:
		return eventv1.Matter_MATTER_SERVICE
	}
	return eventv1.Matter_MATTER_UNSPECIFIED
}
