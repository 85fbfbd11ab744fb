package questionnaires

import (
	"strings"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file formats the names of options and respondents, for pages and for data files.

// OptionText returns the label of an answer option. The points of a scale and "none of these" have built-in translated
// labels.
func OptionText(loc doc.Locale, kind eventv1.QuestionKind, option *apiv1.OptionResult) string {
	switch {
	case kind == eventv1.QuestionKind_QUESTION_KIND_SCALE:
		return loc.ScaleDegree(option.Code)
	case option.Code == questionnaire.NoneOfThese:
		return loc.Say("page/ask-none")
	}
	return option.Title
}

// hasQuartiles is false for equal ones, which would say that most people gave the median.
func hasQuartiles(question *apiv1.QuestionView) bool {
	return question.LowerQuartile != question.UpperQuartile
}

func correctionNotes(loc doc.Locale, question *apiv1.QuestionView) (notes []string) {
	for _, correction := range question.Corrections {
		before, after := usertext.Isolate(correction.Before), usertext.Isolate(correction.After)
		notes = append(notes, loc.Say("page/ask-corrected", "when", loc.Moment(correction.At), "before", before, "after", after))
	}
	return notes
}

// respondentNames looks up the names of the people and organisations who can answer a questionnaire.
type respondentNames struct {
	doc.People
	organisations map[string]string // the organisations' names, by respondent id
}

func newRespondentNames(people doc.People, view *apiv1.QuestionnaireView) respondentNames {
	organisations := map[string]string{}
	for _, recipient := range view.Recipients {
		organisations[recipient.Respondent] = recipient.Organisation
	}
	return respondentNames{People: people, organisations: organisations}
}

func (n respondentNames) join(respondents ...string) string {
	names := make([]string, len(respondents))
	for i, respondent := range respondents {
		names[i] = n.organisations[respondent]
		if names[i] == "" {
			names[i] = n.Name(respondent)
		}
	}

	return strings.Join(names, ", ")
}
