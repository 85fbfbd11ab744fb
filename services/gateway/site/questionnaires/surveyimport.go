package questionnaires

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"tavolo/pkg/domain/survey2025"
	"tavolo/pkg/limesurvey"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// Questions from LimeSurvey, and those of the survey of 2025.

// limeKinds maps the kinds of package limesurvey.
var limeKinds = map[limesurvey.Kind]eventv1.QuestionKind{
	limesurvey.One: eventv1.QuestionKind_QUESTION_KIND_ONE, limesurvey.Several: eventv1.QuestionKind_QUESTION_KIND_SEVERAL,
	limesurvey.Number: eventv1.QuestionKind_QUESTION_KIND_NUMBER, limesurvey.Text: eventv1.QuestionKind_QUESTION_KIND_TEXT,
	limesurvey.Shown: eventv1.QuestionKind_QUESTION_KIND_NOTE,
}

// importedForm returns the form for a new questionnaire with the questions of a survey.
func importedForm(s *limesurvey.Survey) url.Values {
	form := url.Values{"title": {s.Title}}
	for _, q := range s.Questions {
		var options []string
		for _, o := range q.Options {
			options = append(options, cmp.Or(o.Text, o.Code))
		}

		condition, same := "", ""
		if published, ok := survey2025.Match(q.Text); ok {
			same = published.Code
		}

		at := slices.IndexFunc(s.Questions, func(other limesurvey.Question) bool { return other.Code == q.AskedIf })
		if at >= 0 && q.AskedIf != "" {
			var numbers []int
			for _, code := range q.AnyOf {
				numbers = append(numbers, 1+slices.IndexFunc(s.Questions[at].Options, func(o limesurvey.Option) bool {
					return o.Code == code
				}))
			}
			condition = formatCondition(at+1, numbers)
		}

		form.Add("text", cmp.Or(q.Text, q.Code))
		form.Add("kind", doc.Itoa(int(limeKinds[q.Kind])))
		form.Add("options", strings.Join(options, "\n"))
		form.Add("condition", condition)
		form.Add("same", same)
	}

	return form
}

// importNotes says what a person must check after an import.
func importNotes(l doc.Locale, s *limesurvey.Survey) (says []string) {
	if len(s.Rows) > 0 {
		says = append(says, l.Say("page/ask-import-answers", "n", doc.Itoa(len(s.Rows))))
	}

	for _, note := range s.Notes {
		key := "page/ask-import-type"
		if note.Reason == limesurvey.UnknownCondition {
			key = "page/ask-import-condition"
		}
		says = append(says, l.Say(key, "n", doc.Itoa(note.At), "question", note.Question, "what", note.Detail))
	}

	return says
}

// formatCondition writes on which options of which question another one depends, both counted from 1: "2:1,3".
func formatCondition(question int, options []int) string {
	var all []string
	for _, o := range options {
		all = append(all, doc.Itoa(o))
	}
	return doc.Itoa(question) + ":" + strings.Join(all, ",")
}

// parseCondition reads what Condition wrote. It returns 0 for anything else.
func parseCondition(text string) (question uint32, options []uint32) {
	of, list, _ := strings.Cut(text, ":")
	number, err := strconv.ParseUint(of, 10, 32)
	if err != nil {
		return 0, nil
	}

	for option := range strings.SplitSeq(list, ",") {
		o, err := strconv.ParseUint(option, 10, 32)
		if err != nil {
			return 0, nil
		}
		options = append(options, uint32(o))
	}

	return uint32(number), options
}

// publishedForm returns the form for a new survey with the published questions of 2025.
func publishedForm(l doc.Locale) url.Values {
	all := survey2025.Questions()
	form := url.Values{"title": {l.Say("page/ask-2025")}, "names": {"yes"}, "who": {"listed"}, "days": {"45"}}
	for _, q := range all {
		var options []string
		for _, o := range q.Options {
			options = append(options, l.InLanguage(o.It, o.En))
		}

		kind, condition := eventv1.QuestionKind_QUESTION_KIND_ONE, ""
		if q.Kind == "several" {
			kind = eventv1.QuestionKind_QUESTION_KIND_SEVERAL
		}

		if of := slices.IndexFunc(all, func(x survey2025.Question) bool { return x.Code == q.AskedIf.Question }); of >= 0 {
			var numbers []int
			for _, code := range q.AskedIf.AnyOf {
				numbers = append(numbers, 1+slices.IndexFunc(all[of].Options, func(o survey2025.Option) bool {
					return o.Code == code
				}))
			}
			condition = formatCondition(of+1, numbers)
		}

		form.Add("text", l.InLanguage(q.It, q.En))
		form.Add("kind", doc.Itoa(int(kind)))
		form.Add("options", strings.Join(options, "\n"))
		form.Add("condition", condition)
	}

	return form
}

// sameOptions are the questions of 2025 to choose from, because an imported question can have another wording.
func sameOptions(l doc.Locale, chosen string) []forms.Option {
	all := []forms.Option{{Text: l.Say("page/ask-same-none")}}
	for _, q := range survey2025.Questions() {
		all = append(all, forms.Option{Value: q.Code, Text: l.InLanguage(q.It, q.En), Chosen: q.Code == chosen})
	}
	return all
}

// matchPublished says which question of 2025 a new question repeats: the one that the form names, or the one with the same
// wording.
func matchPublished(q *commandv1.NewQuestion, named []string) {
	same, ok := survey2025.Match(q.Text.GetClear())
	if len(named) > 0 {
		same, ok = survey2025.Find(named[0])
	}
	if !ok || len(q.Options) == 0 {
		return
	}

	var texts []string
	for _, o := range q.Options {
		texts = append(texts, o.Title.GetClear())
	}

	codes := same.MatchOptions(texts)
	if strings.Join(codes, "") == "" { // other options: another question
		return
	}

	q.SameAs = same.Code
	for i, code := range codes {
		q.Options[i].SameAs = code
	}
}
