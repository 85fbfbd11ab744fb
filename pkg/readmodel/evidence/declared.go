package evidence

import (
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/domain/survey2025"
)

// minSurveyRespondents is the number of organisations that must answer a survey question before their answers are shown
// (docs/rules/figures.md, "The survey's Table 3").
const minSurveyRespondents = 3

// DeclaredKey is the map key for survey results. Item is a question code in the 2025 national survey, and Option an
// answer code. The results are called "declared" because organisations report them about themselves.
type DeclaredKey struct{ Item, Option string }

// Declared returns the results of a survey in which organisations report on ("declare") their own practice. It covers
// only the questions that the national survey of 2025 also asked, so that the two can be compared. An option's share is
// relative to the organisations that answered the question.
//
// If include is not nil, only the organisations that it accepts are counted. An anonymous survey cannot be filtered, so
// the result is then nil.
func Declared(survey *questionnaire.State, include func(questionnaire.Recipient) bool) map[DeclaredKey]Share {
	if !survey.OfOrganisations() {
		return nil
	}
	if isAnonymous := !survey.RecordsNames(); isAnonymous && include != nil {
		return nil
	}

	sharesByAnswer := map[DeclaredKey]Share{}
	for i := range survey.Questions {
		question := &survey.Questions[i]
		if _, isFrom2025 := survey2025.Find(question.SameAs); !isFrom2025 {
			continue
		}

		answered, countByOption := countSurveyAnswers(survey, question.Code, include)
		if answered < minSurveyRespondents {
			continue
		}

		for _, option := range question.Options {
			if option.SameAs != "" {
				nationalAnswerKey := DeclaredKey{Item: question.SameAs, Option: option.SameAs}
				sharesByAnswer[nationalAnswerKey] = Share{countByOption[option.Code], answered}
			}
		}
	}

	return sharesByAnswer
}

// countSurveyAnswers returns the number of organisations that answered a survey question, and the number that chose
// each option. include filters the organisations of a non-anonymous survey, and may be nil.
func countSurveyAnswers(
	survey *questionnaire.State, questionCode string, include func(questionnaire.Recipient) bool,
) (answered int, countByOption map[string]int) {
	countByOption = map[string]int{}
	if isAnonymous := !survey.RecordsNames(); isAnonymous { // an anonymous survey keeps only its final totals
		for _, result := range survey.Closing.GetResults() {
			if result.Question == questionCode {
				answered = int(result.Answered)
				for _, count := range result.Counts {
					countByOption[count.Option] = int(count.People)
				}
			}
		}
		return answered, countByOption
	}

	for i, organisation := range survey.Outside {
		if include != nil && !include(organisation) {
			continue
		}

		for _, answer := range survey.Answers[questionnaire.OutsideID(i)] {
			if answer.Question == questionCode && len(answer.Options) > 0 {
				answered++
				for _, code := range answer.Options {
					countByOption[code]++
				}
			}
		}
	}

	return answered, countByOption
}

// Declare adds the results of a survey of organisations to the table. Each share goes into the Declared field of its
// row, which holds what organisations said about themselves.
func (t *Table) Declare(shares map[DeclaredKey]Share) {
	for i := range t.Rows {
		row := &t.Rows[i]
		if share, ok := shares[DeclaredKey{row.Item, row.Option}]; ok {
			row.Declared = &share
		}
	}
}
