package questionnaires

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/domain/survey2025"
	"tavolo/pkg/limesurvey"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// Questions from LimeSurvey, and those of the survey of 2025.

// limeKinds maps the kinds of package limesurvey.
var limeKinds = map[limesurvey.Kind]eventv1.QuestionKind{
	limesurvey.One: eventv1.QuestionKind_QUESTION_KIND_ONE, limesurvey.Several: eventv1.QuestionKind_QUESTION_KIND_SEVERAL,
	limesurvey.Number: eventv1.QuestionKind_QUESTION_KIND_NUMBER, limesurvey.Text: eventv1.QuestionKind_QUESTION_KIND_TEXT,
	limesurvey.Shown: eventv1.QuestionKind_QUESTION_KIND_NOTE,
}

// importedForm returns the form for a new questionnaire with the questions of a survey.
func importedForm(survey *limesurvey.Survey) url.Values {
	form := url.Values{"title": {survey.Title}}
	for _, question := range survey.Questions {
		var options []string
		for _, o := range question.Options {
			options = append(options, cmp.Or(o.Text, o.Code))
		}

		condition, same := "", ""
		if published, ok := survey2025.Match(question.Text); ok {
			same = published.Code
		}

		index := slices.IndexFunc(survey.Questions, func(other limesurvey.Question) bool {
			return other.Code == question.AskedIf
		})
		if index >= 0 && question.AskedIf != "" {
			var numbers []int
			for _, code := range question.AnyOf {
				numbers = append(numbers, 1+slices.IndexFunc(survey.Questions[index].Options, func(o limesurvey.Option) bool {
					return o.Code == code
				}))
			}
			condition = formatCondition(index+1, numbers)
		}

		addQuestion(form, cmp.Or(question.Text, question.Code), limeKinds[question.Kind], options, condition)
		form.Add("same", same)
	}

	return form
}

// importNotes says what a person must check after an import.
func importNotes(loc doc.Locale, survey *limesurvey.Survey) (notes []string) {
	if len(survey.Rows) > 0 {
		notes = append(notes, loc.Say("page/ask-import-answers", "n", len(survey.Rows)))
	}

	for _, note := range survey.Notes {
		key := "page/ask-import-type"
		if note.Reason == limesurvey.UnknownCondition {
			key = "page/ask-import-condition"
		}
		notes = append(notes, loc.Say(key, "n", note.At, "question", note.Question, "what", note.Detail))
	}

	return notes
}

// publishedForm returns the form for a new survey with the published questions of 2025.
func publishedForm(loc doc.Locale) url.Values {
	questions := survey2025.Questions()
	form := url.Values{"title": {loc.Say("page/ask-2025")}, "names": {"yes"}, "who": {"listed"}, "days": {"45"}}
	for _, question := range questions {
		var options []string
		for _, o := range question.Options {
			options = append(options, loc.InLanguage(o.It, o.En))
		}

		kind, condition := eventv1.QuestionKind_QUESTION_KIND_ONE, ""
		if question.Kind == "several" {
			kind = eventv1.QuestionKind_QUESTION_KIND_SEVERAL
		}

		isParent := func(other survey2025.Question) bool { return other.Code == question.AskedIf.Question }
		if parent := slices.IndexFunc(questions, isParent); parent >= 0 {
			var numbers []int
			for _, code := range question.AskedIf.AnyOf {
				numbers = append(numbers, 1+slices.IndexFunc(questions[parent].Options, func(o survey2025.Option) bool {
					return o.Code == code
				}))
			}
			condition = formatCondition(parent+1, numbers)
		}

		addQuestion(form, loc.InLanguage(question.It, question.En), kind, options, condition)
	}

	return form
}

// matchPublished says which question of 2025 a new question repeats: the one that the form names, or the one with the
// same wording.
func matchPublished(question *commandv1.NewQuestion, named []string) {
	same, ok := survey2025.Match(question.Text.GetClear())
	if len(named) > 0 {
		same, ok = survey2025.Find(named[0])
	}
	if !ok || len(question.Options) == 0 {
		return
	}

	var texts []string
	for _, o := range question.Options {
		texts = append(texts, o.Title.GetClear())
	}

	codes := same.MatchOptions(texts)
	if strings.Join(codes, "") == "" { // other options: another question
		return
	}

	question.SameAs = same.Code
	for i, code := range codes {
		question.Options[i].SameAs = code
	}
}
