package decision

import (
	"bytes"
	"fmt"
	"slices"
	"strconv"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file knows which texts of a decision stand, and what took the place of the others (docs/rules/names.md).

// Wording returns the text that is decided: the last proposal or, without one, the question. Every reader gets this one.
func (s *State) Wording() decider.Words {
	if text := s.TextInPlaceOfQuestion(); text.Sealed != nil {
		return text
	}
	return s.Question
}

// TextInPlaceOfQuestion returns the last proposal, unless an upgrade would publish it against its writer's expectation.
func (s *State) TextInPlaceOfQuestion() decider.Words {
	if s.proposalIsInternal {
		return decider.Words{}
	}
	return s.Proposal
}

// slottedText is a text with its position in a decision. A text that replaces it has the same field and slot.
type slottedText struct {
	decider.Words
	slot string
}

// StandingText reports whether a text of the decision was replaced, corrected or struck. If so, standing is the text
// that has taken its place. It is empty if there is none, or while the decision has no outcome.
func (s *State) StandingText(text decider.Words) (standing decider.Words, isOutdated bool) {
	current := s.slottedTexts()
	if indexOfText(current, text) >= 0 {
		return text, false
	}

	i := indexOfText(s.outdatedTexts, text)
	switch {
	case i < 0 && s.Phase != Struck: // a dispute or an inquiry, which corrections keep
		return text, false
	case i < 0 || !s.hasOutcome():
		return decider.Words{}, true
	case text.Field == "text": // an amendment, which outsiders read only as the wording
		return s.Wording(), true
	}

	for _, successor := range current {
		if successor.Field == text.Field && successor.slot == s.outdatedTexts[i].slot {
			return successor.Words, true
		}
	}
	return decider.Words{}, true
}

// StandingTexts returns the question, the addressee, the options, the amendments and the reasons of the steps.
func (s *State) StandingTexts() (texts []decider.Words) {
	for _, text := range s.slottedTexts() {
		texts = append(texts, text.Words)
	}
	return texts
}

// StruckTexts returns the last version of each text of a struck decision, and nil for any other decision.
func (s *State) StruckTexts() (texts []decider.Words) {
	if s.Phase != Struck {
		return nil
	}

	for i, text := range s.outdatedTexts {
		replacesIt := func(later slottedText) bool { return later.Field == text.Field && later.slot == text.slot }
		if !slices.ContainsFunc(s.outdatedTexts[i+1:], replacesIt) {
			texts = append(texts, text.Words)
		}
	}
	return texts
}

// OutdatedTexts returns the texts that were replaced, corrected or struck.
func (s *State) OutdatedTexts() (texts []decider.Words) {
	for _, text := range s.outdatedTexts {
		texts = append(texts, text.Words)
	}
	return texts
}

// OptionOf returns the id of the option whose title a text is or was, and "" for any other text.
func (s *State) OptionOf(text decider.Words) string {
	if text.Field != "title" {
		return ""
	}

	texts := slices.Concat(s.slottedTexts(), s.outdatedTexts)
	if i := indexOfText(texts, text); i >= 0 {
		return texts[i].slot
	}
	return ""
}

func indexOfText(texts []slottedText, text decider.Words) int {
	return slices.IndexFunc(texts, func(t slottedText) bool { return bytes.Equal(t.Sealed.KeyId, text.Sealed.GetKeyId()) })
}

func (s *State) slottedTexts() []slottedText {
	texts := []slottedText{{Words: s.Question}, {Words: s.Ratifier}}
	for _, option := range s.Options {
		texts = append(texts, slottedText{option.Title, option.ID})
	}
	for i, amendment := range s.Amendments {
		texts = append(texts, slottedText{amendment.Text, strconv.Itoa(i)})
	}
	for _, act := range s.Acts {
		if act.Words.Sealed != nil {
			slot := fmt.Sprint(act.Kind, act.SameAsOutcome, act.InPart, act.At.Unix(), act.Words.Of)
			texts = append(texts, slottedText{act.Words, slot})
		}
		if act.Body.Sealed != nil {
			texts = append(texts, slottedText{act.Body, strconv.FormatUint(act.Seq, 10)})
		}
	}

	return slices.DeleteFunc(texts, func(t slottedText) bool { return t.Sealed == nil })
}

func canOutdateTexts(event *eventv1.Event) bool {
	switch event.Fact.(type) {
	case *eventv1.Event_DecisionPosed, *eventv1.Event_CharterWritten, *eventv1.Event_ActTakenBack,
		*eventv1.Event_DecisionCorrected, *eventv1.Event_DecisionStruck:
		return true
	}
	return false
}

func (s *State) evolveAndNoteOutdatedTexts(f decider.Fact) {
	earlier := slices.Concat(s.outdatedTexts, s.slottedTexts())
	evolve(s, f)

	current := s.slottedTexts()
	stands := func(t slottedText) bool { return indexOfText(current, t.Words) >= 0 }
	s.outdatedTexts = append([]slottedText(nil), slices.DeleteFunc(earlier, stands)...)
}

// KeysTakenBack returns the ids of the keys of the texts that an event takes back without a trace. s is the state
// before the event.
func (s *State) KeysTakenBack(event *eventv1.Event) (keys [][]byte) {
	if event.GetDecisionStruck().GetTakenBack() {
		for _, text := range s.slottedTexts() {
			keys = append(keys, text.Sealed.KeyId)
		}
		for _, act := range s.CorrectedActs {
			keys = append(keys, decider.Keys(act.Words.Sealed, act.Body.Sealed)...)
		}
	}

	if how := event.GetDecisionCorrected().GetRestatement(); how.GetWithoutTrace() && !how.KeepsWording {
		keys = decider.Keys(s.Question.Sealed, s.Ratifier.Sealed)
	}

	if undone := event.GetActTakenBack(); s.TakesBackSlip(event) {
		for _, act := range s.Acts {
			if act.Seq == undone.Sequence && act.Kind == undone.Kind {
				keys = append(keys, decider.Keys(act.Words.Sealed, act.Body.Sealed)...)
			}
		}
	}

	return keys
}
