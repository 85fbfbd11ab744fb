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

		same := ""
		if published, ok := survey2025.Match(question.Text); ok {
			same = published.Code
		}

		var askedIf condition
		for i, parent := range survey.Questions {
			for _, o := range parent.Options {
				if question.AskedIf != "" && parent.Code == question.AskedIf && slices.Contains(question.AnyOf, o.Code) {
					askedIf = condition{i + 1, append(askedIf.options, cmp.Or(o.Text, o.Code))}
				}
			}
		}

		addQuestion(form, cmp.Or(question.Text, question.Code), limeKinds[question.Kind], options, askedIf)
		form.Add("same", same)
	}

	return form
}

// importNotes says what a person must check after an import.
func importNotes(loc doc.Locale, survey *limesurvey.Survey) (notes []string) {
	if responses := len(survey.Rows) + len(survey.Unsubmitted); responses > 0 {
		notes = append(notes, loc.Say("page/ask-import-answers", "n", responses))
	}

	for _, note := range survey.Notes {
		number := note.At // a missing question has only its position in the file
		isItsQuestion := func(q limesurvey.Question) bool { return note.Question != "" && q.Source == note.Question }
		if index := slices.IndexFunc(survey.Questions, isItsQuestion); index >= 0 {
			number = index + 1
		}
		notes = append(notes, loc.Say(lossTexts[note.Reason], "n", number, "question", note.Question, "what", note.Detail))
	}

	return notes
}

// lossTexts are the sentences for what an import does not keep.
var lossTexts = map[limesurvey.Reason]string{
	limesurvey.UnknownType:      "page/ask-import-type",
	limesurvey.UnknownCondition: "page/ask-import-condition",
	limesurvey.LostFilter:       "page/ask-import-filter",
	limesurvey.LostLimit:        "page/ask-import-limit",
	limesurvey.LostOrder:        "page/ask-import-order",
	limesurvey.LostExpression:   "page/ask-import-expression",
	limesurvey.LostContent:      "page/ask-import-content",
	limesurvey.WholeNumbers:     "page/ask-import-whole",
	limesurvey.LostInSurvey:     "page/ask-import-survey",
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

		kind := eventv1.QuestionKind_QUESTION_KIND_ONE
		if question.Kind == "several" {
			kind = eventv1.QuestionKind_QUESTION_KIND_SEVERAL
		}

		var askedIf condition
		for i, parent := range questions {
			for _, o := range parent.Options {
				if parent.Code == question.AskedIf.Question && slices.Contains(question.AskedIf.AnyOf, o.Code) {
					askedIf = condition{i + 1, append(askedIf.options, loc.InLanguage(o.It, o.En))}
				}
			}
		}

		addQuestion(form, loc.InLanguage(question.It, question.En), kind, options, askedIf)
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
