package questionnaires

import (
	"errors"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/catalogue"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file parses the answers in a form and validates them with the domain's rules. If a changed answer makes a
// follow-up question irrelevant, the form keeps the answer to that question, in case the respondent changes their mind
// again. Such an answer enables no further questions and is never submitted.

func askedQuestions(view *apiv1.QuestionnaireView, answers url.Values) (indexes []int) {
	chosenByQuestion := map[string][]string{}
	for i, question := range toDomainQuestions(view) {
		if question.IsAsked(chosenByQuestion) {
			indexes = append(indexes, i)
			chosenByQuestion[question.Code] = answers[question.Code]
		}
	}
	return indexes
}

// nextQuestion returns len(view.Questions) if no question follows.
func nextQuestion(view *apiv1.QuestionnaireView, index int, answers url.Values) int {
	for _, candidate := range askedQuestions(view, answers) {
		if candidate > index {
			return candidate
		}
	}
	return len(view.Questions)
}

func previousQuestion(view *apiv1.QuestionnaireView, index int, answers url.Values) int {
	for _, candidate := range slices.Backward(askedQuestions(view, answers)) {
		if candidate < index {
			return candidate
		}
	}
	return 0
}

// firstUnanswered ignores questions whose condition is not met. It returns 0, 0 if all questions are answered.
func firstUnanswered(view *apiv1.QuestionnaireView, answers url.Values) (index, count int) {
	for _, i := range askedQuestions(view, answers) {
		if !lacksAnswer(view.Questions[i], answers) {
			continue
		}
		if count == 0 {
			index = i
		}
		count++
	}

	return index, count
}

// lacksAnswer reports whether a question still needs an answer. It is false for a note, which is only a text to read.
func lacksAnswer(question *apiv1.QuestionView, answers url.Values) bool {
	return question.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE && isBlank(answers[question.Code])
}

func isBlank(values []string) bool { return usertext.Line(strings.Join(values, "")) == "" }

// answerProblem describes an invalid answer to a question.
type answerProblem struct {
	index   int
	message string
}

// validateAnswers skips blank answers and questions that do not apply. It stops at the first invalid answer and returns
// the problem.
func validateAnswers(
	loc doc.Locale, view *apiv1.QuestionnaireView, fields url.Values, lastIndex int,
) (answers []*commandv1.SecretAnswer, problem *answerProblem) {
	questions := toDomainQuestions(view)
	for _, i := range askedQuestions(view, fields) {
		values := fields[questions[i].Code]
		if i > lastIndex || isBlank(values) {
			continue
		}

		answer := parseAnswer(loc, &questions[i], values)
		if !questions[i].Accepts(answer.Options, answer.Words != "", answer.Number) {
			return nil, &answerProblem{index: i, message: invalidAnswerMessage(loc, questions[i].Kind, values)}
		}

		answers = append(answers, answer)
		lengthCheckedAnswers := answers
		// The length limit applies to all anonymous answers together, but to each named answer separately.
		if view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED {
			lengthCheckedAnswers = answers[len(answers)-1:]
		}

		if refusal, ok := errors.AsType[*decider.Refusal](questionnaire.CheckTexts(lengthCheckedAnswers)); ok {
			return nil, &answerProblem{index: i, message: catalogue.Sentence(refusal.Code, string(loc), refusal.Args)}
		}
	}

	return answers, nil
}

// If a number cannot be parsed, the answer is left empty.
func parseAnswer(loc doc.Locale, question *questionnaire.Question, values []string) *commandv1.SecretAnswer {
	answer := &commandv1.SecretAnswer{Question: question.Code}
	switch question.Kind {
	case eventv1.QuestionKind_QUESTION_KIND_NUMBER:
		if number, ok := loc.ParseNumber(values[0]); ok {
			answer.Number = &number
		}
	case eventv1.QuestionKind_QUESTION_KIND_TEXT:
		// Browsers count a line break as one character for maxlength, but submit it as two.
		answer.Words = strings.TrimSpace(usertext.Text(strings.ReplaceAll(values[0], "\r\n", "\n")))
	default:
		answer.Options = values
	}

	return answer
}

func invalidAnswerMessage(loc doc.Locale, kind eventv1.QuestionKind, values []string) string {
	switch {
	case kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER:
		return loc.Say("page/ask-lacks-number")
	case slices.Contains(values, questionnaire.NoneOfThese):
		return loc.Say("page/ask-none-alone")
	}
	return loc.Say("page/ask-lacks")
}
