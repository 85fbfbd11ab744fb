package questionnaire

import (
	"slices"

	commandv1 "tavolo/proto/tavolo/command/v1"
)

// A stored questionnaire without a way of answering (way.go) takes both codes and signed-in answers. Answers given with a
// code do not count there towards the five among which an answer hides (docs/compatibility.md).

// exposedQuestions returns the codes of the questions that some people answered with a code, and one to four without.
func exposedQuestions(submissions []SealedAnswers) map[string]bool {
	hasCode, withoutCode := map[string]bool{}, map[string]int{}
	for _, submission := range submissions {
		for _, answer := range submission.Answers {
			if submission.WithCode {
				hasCode[answer.Question] = true
			} else {
				withoutCode[answer.Question]++
			}
		}
	}

	exposed := map[string]bool{}
	for question, n := range withoutCode {
		exposed[question] = hasCode[question] && n < minAnswersToPublish
	}

	return exposed
}

// withoutExposedAnswers leaves out the answers without a code to exposed questions, and counts their respondents.
func withoutExposedAnswers(submissions []SealedAnswers) (kept []SealedAnswers, leftOut uint32) {
	exposed := exposedQuestions(submissions)
	for _, submission := range submissions {
		given := len(submission.Answers)
		if !submission.WithCode {
			submission.Answers = withoutQuestions(submission.Answers, exposed)
		}

		if len(submission.Answers) < given {
			leftOut++
		}
		if len(submission.Answers) > 0 {
			kept = append(kept, submission)
		}
	}

	return kept, leftOut
}

// questionsExposedInASide returns the questions that have no results by side. If one side's result were missing, it
// would be the difference between the total and the others.
func questionsExposedInASide(submissions []SealedAnswers) map[string]bool {
	bySide := map[string][]SealedAnswers{}
	for _, submission := range submissions {
		bySide[submission.Constituency] = append(bySide[submission.Constituency], submission)
	}

	exposed := map[string]bool{}
	for _, side := range bySide {
		for question, isExposed := range exposedQuestions(side) {
			exposed[question] = exposed[question] || isExposed
		}
	}

	return exposed
}

func withoutQuestions(answers []*commandv1.SecretAnswer, questions map[string]bool) []*commandv1.SecretAnswer {
	return slices.DeleteFunc(slices.Clone(answers), func(a *commandv1.SecretAnswer) bool { return questions[a.Question] })
}
