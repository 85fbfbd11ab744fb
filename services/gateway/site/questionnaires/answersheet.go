package questionnaires

import (
	"errors"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/catalogue"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// The answers in the fields of a form, read and checked with the rules of the domain. The form also carries answers to
// questions that a changed answer has hidden, in case the respondent changes it back. They trigger nothing and are not
// sent.

// askedQuestions returns the indexes of the questions that a respondent with these answers is asked.
func askedQuestions(view *apiv1.QuestionnaireView, given url.Values) (indexes []int) {
	chosen := map[string][]string{}
	for i, question := range domainQuestions(view) {
		if question.IsAsked(chosen) {
			indexes, chosen[question.Code] = append(indexes, i), given[question.Code]
		}
	}
	return indexes
}

// nextQuestion returns the index of the next question that the respondent is asked, or the number of questions.
func nextQuestion(view *apiv1.QuestionnaireView, index int, given url.Values) int {
	for _, asked := range askedQuestions(view, given) {
		if asked > index {
			return asked
		}
	}
	return len(view.Questions)
}

// previousQuestion returns the index of the previous question that the respondent is asked, or 0.
func previousQuestion(view *apiv1.QuestionnaireView, index int, given url.Values) int {
	for _, asked := range slices.Backward(askedQuestions(view, given)) {
		if asked < index {
			return asked
		}
	}
	return 0
}

// firstMissing returns the index of the first question that the respondent is asked and has not answered, and the
// number of all such questions. Without any, it returns 0, 0.
func firstMissing(view *apiv1.QuestionnaireView, given url.Values) (index, missing int) {
	for _, i := range askedQuestions(view, given) {
		if !lacksAnswer(view.Questions[i], given) {
			continue
		}
		if missing == 0 {
			index = i
		}
		missing++
	}

	return index, missing
}

// lacksAnswer reports whether a question asks for an answer and has none.
func lacksAnswer(question *apiv1.QuestionView, given url.Values) bool {
	return question.Kind != eventv1.QuestionKind_QUESTION_KIND_NOTE && isBlank(given[question.Code])
}

func isBlank(values []string) bool { return typed.Line(strings.Join(values, "")) == "" }

// answerProblem is why the rules would refuse the answer to the question with an index.
type answerProblem struct {
	index    int
	sentence string
}

// readAnswers returns the answers to the questions up to the index last, without skipped and hidden ones, or the first
// problem among them.
func readAnswers(
	loc doc.Locale, view *apiv1.QuestionnaireView, given url.Values, last int,
) (answers []*commandv1.SecretAnswer, problem *answerProblem) {
	questions := domainQuestions(view)
	for _, i := range askedQuestions(view, given) {
		values := given[questions[i].Code]
		if i > last || isBlank(values) {
			continue
		}

		answer := parseAnswer(loc, &questions[i], values)
		if !questions[i].Accepts(answer.Options, answer.Words != "", answer.Number) {
			return nil, &answerProblem{i, malformedSentence(loc, questions[i].Kind, values)}
		}

		answers = append(answers, answer)
		limited := answers
		if view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED { // only the box limits all texts together
			limited = answers[len(answers)-1:]
		}

		var refusal *decider.Refusal
		if errors.As(questionnaire.CheckTexts(limited), &refusal) {
			return nil, &answerProblem{i, catalogue.Sentence(refusal.Code, string(loc), refusal.Args)}
		}
	}

	return answers, nil
}

// parseAnswer converts the values of a question's field. A number that cannot be read leaves the answer empty.
func parseAnswer(loc doc.Locale, question *questionnaire.Question, values []string) *commandv1.SecretAnswer {
	answer := &commandv1.SecretAnswer{Question: question.Code}
	switch question.Kind {
	case eventv1.QuestionKind_QUESTION_KIND_NUMBER:
		if number, ok := loc.ParseNumber(values[0]); ok {
			answer.Number = &number
		}
	case eventv1.QuestionKind_QUESTION_KIND_TEXT:
		// Browsers count a line break as one character, and send two.
		answer.Words = strings.TrimSpace(typed.Text(strings.ReplaceAll(values[0], "\r\n", "\n")))
	default:
		answer.Options = values
	}

	return answer
}

// malformedSentence says why a question does not accept the values of its field.
func malformedSentence(loc doc.Locale, kind eventv1.QuestionKind, values []string) string {
	switch {
	case kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER:
		return loc.Say("page/ask-lacks-number")
	case slices.Contains(values, questionnaire.NoneOfThese):
		return loc.Say("page/ask-none-alone")
	}
	return loc.Say("page/ask-lacks")
}
