package questionnaires

import (
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// The pages with which people answer a questionnaire.

// questionPage builds the page for one question. given are the answers so far, as fields of the form.
func questionPage(l doc.Locale, q *apiv1.QuestionnaireView, at int, given url.Values) Page {
	x := q.Questions[at]
	if given == nil {
		given = url.Values{}
	}

	page := Page{Kind: l.Say("page/ask"), Title: q.Title, Notes: privacyNotes(l, q, at)}
	page.Question = &QuestionForm{
		Index: at, Last: nextQuestion(q, at, given) == len(q.Questions),
		Code: x.Code, Text: x.Text, Typed: given.Get(x.Code), MaxLength: questionnaire.MostCharacters,
		Position: l.Say("page/ask-place", "n", doc.Itoa(at+1), "all", doc.Itoa(len(q.Questions))),
		FreeText: x.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT,
		Several:  x.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL,
		Number:   x.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER,
		Note:     x.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE,
		// Answers without names cannot be read again, so they cannot be continued.
		CanStop: q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED && len(q.Questions) > 1,
	}

	if x.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE {
		page.Question.Limits = l.Say("page/ask-limits")
	}

	for _, o := range x.Options {
		page.Question.Options = append(page.Question.Options, forms.Option{
			Value: o.Code, Text: OptionText(l, x.Kind, o), Chosen: slices.Contains(given[x.Code], o.Code),
		})
	}

	for _, other := range q.Questions {
		for _, value := range given[other.Code] {
			if other != x {
				page.Carried = append(page.Carried, forms.Option{Name: other.Code, Value: value})
			}
		}
	}

	return page
}

// privacyNotes tells a respondent who will read their answer to a question, and with what it will be compared.
func privacyNotes(l doc.Locale, q *apiv1.QuestionnaireView, index int) (notes []string) {
	switch {
	case q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED:
		notes = append(notes, l.Say("page/ask-with-name"))
	case q.Questions[index].Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT: // readers see more than totals
		notes = append(notes, l.Say("page/ask-text-without-name"))
	default:
		notes = append(notes, l.Say("page/ask-without-name"))
		if !asksOrganisations(q) { // their counts need no protection
			notes = append(notes, l.Say("page/ask-hidden-result", "fewest", doc.Itoa(disclosure.People)))
		}
	}

	if q.Anonymity == eventv1.Anonymity_ANONYMITY_ANONYMOUS {
		notes = append(notes, l.Say("page/ask-rows-read"))
	}

	if index == 0 && asksOrganisations(q) && roleQuestion(q) != nil {
		notes = append(notes, l.Say("page/ask-compares"))
		if q.EvidencedRoles {
			notes = append(notes, l.Say("page/ask-adds-role"))
		}
	}

	return notes
}

// WarnOfRestore tells a respondent not to answer twice after a restore. The device of a respondent without a seat and
// without a code finds its answers again, and needs no warning.
func (p *Page) WarnOfRestore(l doc.Locale, q *apiv1.QuestionnaireView) {
	if q.BoxReplacedAt != nil {
		l := l
		p.Notes = append(p.Notes, l.Say("page/ask-restored", "when", l.Moment(q.BoxReplacedAt)))
	}
}

// firstMissing returns the index of the first question that the respondent is asked and has not answered, and the
// number of all such questions. Without any, it returns 0, 0.
func firstMissing(q *apiv1.QuestionnaireView, given url.Values) (at, missing int) {
	for i, x := range q.Questions {
		if x.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE || len(given[x.Code]) > 0 || !isAsked(x, given) {
			continue
		}
		if missing == 0 {
			at = i
		}
		missing++
	}

	return at, missing
}

// answerFields returns the answers of a respondent as fields of the form.
func answerFields(answers []*commandv1.SecretAnswer) url.Values {
	given := url.Values{}
	for _, a := range answers {
		switch {
		case a.Number != nil:
			given.Set(a.Question, doc.Itoa(*a.Number))
		case a.Words != "":
			given.Set(a.Question, a.Words)
		default:
			given[a.Question] = a.Options
		}
	}

	return given
}

// Continue says for which organisation a respondent answers, and how many questions are missing since they stopped.
func (p *Page) Continue(l doc.Locale, q *apiv1.QuestionnaireView, given url.Values, of string) {
	if of != "" {
		p.Notes = append([]string{l.Say("page/ask-answer-for", "name", of)}, p.Notes...)
	}
	if _, missing := firstMissing(q, given); len(given) > 0 && missing > 0 {
		p.Notes = append(p.Notes, l.Say("page/ask-continues", "n", doc.Itoa(missing)))
	}
}

// notAskedPage builds the page for a participant whom the questionnaire does not ask, or not yet.
func notAskedPage(l doc.Locale, q *apiv1.QuestionnaireView) Page {
	key := "page/ask-not-listed"
	if q.Session != "" {
		key = "page/ask-not-here"
	}
	return Page{Kind: l.Say("page/ask"), Title: q.Title, Notes: []string{l.Say(key)}}
}

// isAsked reports whether a respondent who chose the options in a form is asked a question.
func isAsked(x *apiv1.QuestionView, given url.Values) bool {
	return x.AskedIf == "" || slices.ContainsFunc(given[x.AskedIf], func(code string) bool {
		return slices.Contains(x.AnyOf, code)
	})
}

// nextQuestion returns the index of the next question that the respondent is asked, or the number of questions.
func nextQuestion(q *apiv1.QuestionnaireView, at int, given url.Values) int {
	for at++; at < len(q.Questions) && !isAsked(q.Questions[at], given); at++ {
	}
	return at
}

// previousQuestion returns the index of the previous question that the respondent is asked, or -1.
func previousQuestion(q *apiv1.QuestionnaireView, at int, given url.Values) int {
	for at--; at >= 0 && !isAsked(q.Questions[at], given); at-- {
	}
	return at
}

// answerProblem says what is wrong with the answer to a question, or returns "".
func answerProblem(l doc.Locale, x *apiv1.QuestionView, given url.Values) string {
	said := strings.TrimSpace(strings.Join(given[x.Code], ""))
	if x.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE {
		return ""
	}
	if said == "" {
		return l.Say("page/ask-lacks")
	}
	if _, ok := doc.ParseNumber(said); x.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER && !ok {
		return l.Say("page/ask-lacks-number")
	}

	return ""
}

// codePage builds the page that asks for a code.
func codePage(l doc.Locale, code, problem string) Page {
	return Page{
		Kind: l.Say("page/ask"), Title: l.Say("page/ask-with-a-code"), AsksCode: true, Code: code, Problem: problem,
	}
}

// QuestionForm is the question to answer.
type QuestionForm struct {
	// Index is its index, from 0; Last reports that the answers are sent after it.
	Index                       int
	Last                        bool
	Code, Text, Position, Typed string
	FreeText, Several           bool
	// Number asks for a whole number, and Note only shows the text.
	Number, Note bool
	MaxLength    int
	// Limits says when a group agrees with a statement.
	Limits  string
	Options []forms.Option
	// CanStop offers to send the answers so far and to continue later.
	CanStop bool
}
