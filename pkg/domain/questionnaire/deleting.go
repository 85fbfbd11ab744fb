package questionnaire

import (
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file deletes the texts that respondents wrote. The counts stay.

// deleteText applies only to anonymous answers; other answers can be withdrawn only by their author.
func (s *State) deleteText(c *commandv1.DeleteAnswerText) (proto.Message, error) {
	texts := s.Texts[c.Question]
	if c.Number == 0 || int(c.Number) > len(texts) {
		return nil, decider.Refuse("questionnaire/no-such-text")
	}

	ciphertext := texts[c.Number-1].Sealed
	if ciphertext == nil {
		return nil, nil
	}

	return &eventv1.AnswerTextDeleted{Question: c.Question, Number: c.Number, DestroyedKeys: decider.Keys(ciphertext)}, nil
}

// forget destroys the keys of the free texts and of the individual responses. The questionnaire must no longer be
// collecting answers.
func (s *State) forget(now time.Time) (proto.Message, error) {
	if s.Phase == Open && !s.HasEnded(now) {
		return nil, decider.Refuse("questionnaire/still-open")
	}
	if keys := s.PersonalKeys(); len(keys) > 0 {
		return &eventv1.AnswersForgotten{DestroyedKeys: keys}, nil
	}
	return nil, nil
}

// PersonalKeys returns the ids of the keys that encrypt the free-text answers and the table of individual responses. It
// returns nil for a survey of organisations, whose answers are not personal data.
func (s *State) PersonalKeys() [][]byte {
	if s.OfOrganisations() {
		return nil
	}

	encryptedTexts := []*eventv1.Sealed{s.Rows.Sealed}
	for _, question := range slices.Sorted(maps.Keys(s.Texts)) {
		for _, text := range s.Texts[question] {
			encryptedTexts = append(encryptedTexts, text.Sealed)
		}
	}

	for _, respondent := range s.Respondents {
		for _, a := range s.Answers[respondent] {
			encryptedTexts = append(encryptedTexts, a.Text.Sealed)
		}
	}

	return decider.Keys(encryptedTexts...)
}

func (s *State) foldDeletedText(e *eventv1.AnswerTextDeleted) {
	texts := slices.Clone(s.Texts[e.Question])
	if e.Number > 0 && int(e.Number) <= len(texts) {
		texts[e.Number-1] = decider.Words{} // leave a gap, so that the other texts keep their numbers
		s.Texts[e.Question] = texts
	}
}

func (s *State) clearPersonalAnswers() {
	s.Rows, s.Texts = decider.Words{}, nil
	for respondent, answers := range s.Answers {
		answers = slices.Clone(answers)
		for i := range answers {
			answers[i].Text = decider.Words{}
		}
		s.Answers[respondent] = answers
	}
}
