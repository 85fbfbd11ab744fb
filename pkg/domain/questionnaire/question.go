package questionnaire

import (
	"slices"
	"strconv"

	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Question is one question of a questionnaire.
type Question struct {
	// Code identifies the question within its questionnaire.
	Code    string
	Kind    eventv1.QuestionKind
	Text    decider.Words
	Options []Option
	// AskedIf makes this a follow-up question. It is the code of an earlier question, whose answer decides whether this
	// question is shown. It is empty for a question that is always shown.
	AskedIf string
	// AnyOf is the condition of a follow-up question, as a list of option codes. The question is shown only to
	// respondents who chose any of these options in an earlier question. The field AskedIf names that question.
	AnyOf []string
	// SameAs is a question code from the national survey of 2025 (see package survey2025). It is set only if this
	// question repeats that survey's question.
	SameAs string
	// Corrections lists the changes to the wording of the question and its options, oldest first.
	Corrections []Correction
}

// Option is a possible answer to a question. Scale points and "none of these" have no Title; clients word them.
type Option struct {
	Code  string
	Title decider.Words
	// SameAs is the code of the same option in the national survey of 2025, or empty.
	SameAs string
}

// IsAsked reports whether the question is shown to a respondent. optionsByQuestion holds the options that the
// respondent has chosen so far, by question code.
func (q *Question) IsAsked(optionsByQuestion map[string][]string) bool {
	return q.isAskedAfter(optionsByQuestion[q.AskedIf])
}

func (q *Question) isAskedAfter(earlierChoices []string) bool {
	isFollowUp := q.AskedIf != ""
	triggersFollowUp := func(option string) bool { return slices.Contains(q.AnyOf, option) }
	return !isFollowUp || slices.ContainsFunc(earlierChoices, triggersFollowUp)
}

// Accepts reports whether an answer is valid for the question's kind. chosen lists the codes of the answer's options,
// and number is nil unless the answer is numeric.
func (q *Question) Accepts(chosen []string, hasText bool, number *uint32) bool {
	isChosen := map[string]bool{}
	for _, code := range chosen {
		if isChosen[code] || !hasOption(q.Options, code) {
			return false
		}
		isChosen[code] = true
	}

	switch {
	case q.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER:
		hasValidNumber := number != nil && *number <= MostNumber
		return hasValidNumber && !hasText && len(chosen) == 0
	case q.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE, number != nil: // a note is only read, not answered
		return false
	case q.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT:
		return hasText && len(chosen) == 0
	case q.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL:
		isContradictory := isChosen[NoneOfThese] && len(chosen) > 1
		return !hasText && len(chosen) > 0 && !isContradictory
	}

	return !hasText && len(chosen) == 1
}

func hasOption(options []Option, code string) bool {
	return slices.ContainsFunc(options, func(o Option) bool { return o.Code == code })
}

func questionsFromEvent(f decider.Fact, questions []*eventv1.Question) (converted []Question) {
	for _, q := range questions {
		converted = append(converted, Question{
			Code: q.Code, Kind: q.Kind, Text: f.SealedText("text", q.Text), Options: optionsFromEvent(f, q),
			AskedIf: q.AskedIf, AnyOf: q.AnyOf, SameAs: q.SameAs,
		})
	}
	return converted
}

func optionsFromEvent(f decider.Fact, q *eventv1.Question) (options []Option) {
	for _, o := range q.Options {
		options = append(options, Option{Code: o.Code, Title: f.SealedText("title", o.Title), SameAs: o.SameAs})
	}

	switch q.Kind {
	case eventv1.QuestionKind_QUESTION_KIND_SEVERAL:
		options = append(options, Option{Code: NoneOfThese})
	case eventv1.QuestionKind_QUESTION_KIND_SCALE:
		for i := range scalePoints {
			options = append(options, Option{Code: strconv.Itoa(i + 1)})
		}
	}

	return options
}
