package questionnaire

import (
	"slices"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Correction is a change to the wording of a question or an option after the questionnaire opened. Readers see both
// wordings, because Tavolo cannot tell whether the meaning changed.
type Correction struct {
	At time.Time
	// Before and After are the old and the new wording.
	Before, After decider.Words
}

func (s *State) correct(c *commandv1.CorrectWording, now time.Time) (proto.Message, error) {
	if !s.isOpen(now) {
		return nil, decider.Refuse("questionnaire/not-open")
	}

	i := s.questionIndex(c.Question)
	if i < 0 || s.Questions[i].wording(c.Option) == nil || c.Text.GetSealed() == nil {
		return nil, decider.Refuse("command/malformed")
	}

	return &eventv1.WordingCorrected{Question: c.Question, Option: c.Option, Text: c.Text.GetSealed()}, nil
}

func (s *State) questionIndex(code string) int {
	return slices.IndexFunc(s.Questions, func(q Question) bool { return q.Code == code })
}

// wording returns a pointer to an option's title, or to the question's text if optionCode is "". It returns nil if the
// option is unknown, or if it is built in and so has no title.
func (q *Question) wording(optionCode string) *decider.Words {
	if optionCode == "" {
		return &q.Text
	}

	for i, o := range q.Options {
		if o.Code == optionCode && o.Title.Sealed != nil {
			return &q.Options[i].Title
		}
	}

	return nil
}

func (s *State) foldCorrection(e *eventv1.WordingCorrected, f decider.Fact) {
	s.Questions = slices.Clone(s.Questions) // clones of the state share the questions
	question := &s.Questions[s.questionIndex(e.Question)]
	question.Options = slices.Clone(question.Options)

	wording := question.wording(e.Option)
	correction := Correction{At: f.Event.OccurredAt.AsTime(), Before: *wording, After: f.SealedText("text", e.Text)}
	question.Corrections = append(slices.Clip(question.Corrections), correction)
	*wording = correction.After
}
