package questionnaires

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/domain/survey2025"
	"tavolo/pkg/formats/doc"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/questionnaires/limesurvey"
)

// This file prefills the form for a new questionnaire from a LimeSurvey file, or with the questions of the published
// national survey of 2025.

// kindByLimeKind maps LimeSurvey's question kinds to Tavolo's.
var kindByLimeKind = map[limesurvey.Kind]eventv1.QuestionKind{
	limesurvey.One: eventv1.QuestionKind_QUESTION_KIND_ONE, limesurvey.Several: eventv1.QuestionKind_QUESTION_KIND_SEVERAL,
	limesurvey.Number: eventv1.QuestionKind_QUESTION_KIND_NUMBER, limesurvey.Text: eventv1.QuestionKind_QUESTION_KIND_TEXT,
	limesurvey.Shown: eventv1.QuestionKind_QUESTION_KIND_NOTE,
}

func importedForm(survey *limesurvey.Survey) url.Values {
	form := url.Values{"title": {survey.Title}}
	for _, question := range survey.Questions {
		var options []string
		for _, option := range question.Options {
			options = append(options, cmp.Or(option.Text, option.Code))
		}

		publishedCode := ""
		if published, ok := survey2025.Match(question.Text); ok {
			publishedCode = published.Code
		}

		var condition displayCondition
		for i, parent := range survey.Questions {
			if question.AskedIf == "" || parent.Code != question.AskedIf {
				continue
			}
			for _, option := range parent.Options {
				if slices.Contains(question.AnyOf, option.Code) {
					condition.question = i + 1
					condition.options = append(condition.options, cmp.Or(option.Text, option.Code))
				}
			}
		}

		addQuestion(form, cmp.Or(question.Text, question.Code), kindByLimeKind[question.Kind], options, condition)
		form.Add("same", publishedCode) // "same" names the equivalent question in the 2025 national survey, if any
	}

	return form
}

func importNotes(loc doc.Locale, survey *limesurvey.Survey) (notes []string) {
	if responseCount := len(survey.Rows) + len(survey.Unsubmitted); responseCount > 0 {
		notes = append(notes, loc.Say("page/ask-import-answers", "n", responseCount))
	}

	for _, note := range survey.Notes {
		// Refer to the question by its number in the new form or, if it was dropped, by its position in the file.
		questionNumber := note.At
		isSubjectOfNote := func(q limesurvey.Question) bool { return note.Question != "" && q.Source == note.Question }
		if index := slices.IndexFunc(survey.Questions, isSubjectOfNote); index >= 0 {
			questionNumber = index + 1
		}
		notes = append(notes, loc.Say(lossMessageKeys[note.Reason],
			"n", questionNumber, "question", note.Question, "what", note.Detail))
	}

	return notes
}

// lossMessageKeys maps each LimeSurvey feature that an import can lose to the translation key of its explanation.
var lossMessageKeys = map[limesurvey.Reason]string{
	limesurvey.UnknownType:          "page/ask-import-type",
	limesurvey.UnknownCondition:     "page/ask-import-condition",
	limesurvey.DroppedFilter:        "page/ask-import-filter",
	limesurvey.DroppedValidation:    "page/ask-import-limit",
	limesurvey.DroppedOrdering:      "page/ask-import-order",
	limesurvey.DroppedExpression:    "page/ask-import-expression",
	limesurvey.DroppedContent:       "page/ask-import-content",
	limesurvey.DroppedDecimals:      "page/ask-import-whole",
	limesurvey.DroppedSurveySetting: "page/ask-import-survey",
}

func nationalSurveyForm(loc doc.Locale) url.Values {
	questions := survey2025.Questions()
	form := url.Values{"title": {loc.Say("page/ask-2025")}, "names": {"yes"}, "who": {"listed"}, "days": {"45"}}
	for _, question := range questions {
		var options []string
		for _, option := range question.Options {
			options = append(options, loc.InLanguage(option.It, option.En))
		}

		kind := eventv1.QuestionKind_QUESTION_KIND_ONE
		if question.Kind == "several" {
			kind = eventv1.QuestionKind_QUESTION_KIND_SEVERAL
		}

		var condition displayCondition
		for i, parent := range questions {
			for _, option := range parent.Options {
				if parent.Code == question.AskedIf.Question && slices.Contains(question.AskedIf.AnyOf, option.Code) {
					condition.question = i + 1
					condition.options = append(condition.options, loc.InLanguage(option.It, option.En))
				}
			}
		}

		addQuestion(form, loc.InLanguage(question.It, question.En), kind, options, condition)
	}

	return form
}

// matchNationalQuestion stores the national survey's codes in the SameAs fields of a question and its options.
// chosenCodes has at most one element: the national question that the facilitator selected. Without it, the question is
// matched by its text.
func matchNationalQuestion(question *commandv1.NewQuestion, chosenCodes []string) {
	published, ok := survey2025.Match(question.Text.GetClear())
	if len(chosenCodes) > 0 {
		published, ok = survey2025.Find(chosenCodes[0])
	}
	if !ok || len(question.Options) == 0 {
		return
	}

	var optionTexts []string
	for _, o := range question.Options {
		optionTexts = append(optionTexts, o.Title.GetClear())
	}

	publishedOptionCodes := published.MatchOptions(optionTexts)
	if strings.Join(publishedOptionCodes, "") == "" {
		return
	}

	question.SameAs = published.Code
	for i, code := range publishedOptionCodes {
		question.Options[i].SameAs = code
	}
}
