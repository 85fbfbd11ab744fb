package questionnaires

import (
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file converts a questionnaire's view back into the questions and rows that the domain counts.

func toDomainQuestions(view *apiv1.QuestionnaireView) (questions []questionnaire.Question) {
	for _, question := range view.Questions {
		converted := questionnaire.Question{
			Code: question.Code, Kind: question.Kind, AskedIf: question.AskedIf, AnyOf: question.AnyOf,
		}
		for _, option := range question.Options {
			converted.Options = append(converted.Options, questionnaire.Option{Code: option.Code})
		}
		questions = append(questions, converted)
	}

	return questions
}

func responsesByPerson(view *apiv1.QuestionnaireView) (rows []questionnaire.Row, respondents []string) {
	byRespondent := map[string]questionnaire.Row{}
	// answersOf returns a respondent's answers by question code. It adds a row for a new respondent.
	answersOf := func(respondent string) map[string]questionnaire.Given {
		if _, found := byRespondent[respondent]; !found {
			byRespondent[respondent] = questionnaire.Row{Answers: map[string]questionnaire.Given{}}
			respondents = append(respondents, respondent)
		}
		return byRespondent[respondent].Answers
	}

	for _, question := range view.Questions {
		for _, option := range question.Options {
			for _, respondent := range option.ChosenBy {
				answers := answersOf(respondent)
				answer := answers[question.Code]
				answer.Options = append(answer.Options, option.Code)
				answers[question.Code] = answer
			}
		}

		for i := range question.Numbers {
			answersOf(question.Authors[i])[question.Code] = questionnaire.Given{Number: &question.Numbers[i]}
		}
		for i := range min(len(question.Texts), len(question.Authors)) { // anonymous texts have no authors
			// Get the answers of this text's author. Add an empty entry to mark the question as answered; the text
			// itself is not copied.
			answers := answersOf(question.Authors[i])
			if _, found := answers[question.Code]; !found {
				answers[question.Code] = questionnaire.Given{}
			}
		}
	}

	for _, respondent := range respondents {
		rows = append(rows, byRespondent[respondent])
	}

	return rows, respondents
}
