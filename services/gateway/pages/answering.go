package pages

import (
	"net/url"
	"slices"
	"strings"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/questionnaire"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The pages with which people answer a questionnaire.

// QuestionPage builds the page for one question. given are the answers so far, as fields of the form.
func QuestionPage(lang string, q *apiv1.QuestionnaireView, at int, given url.Values) QuestionnairePage {
	l, x := locale(lang), q.Questions[at]
	if given == nil {
		given = url.Values{}
	}

	page := QuestionnairePage{Kind: l.say("page/ask"), Title: q.Title, Says: privacyNotes(l, q, at)}
	page.Question = &QuestionForm{
		At: at, Last: NextQuestion(q, at, given) == len(q.Questions),
		Code: x.Code, Text: x.Text, Typed: given.Get(x.Code), Most: questionnaire.MostCharacters,
		Place:   l.say("page/ask-place", "n", n(at+1), "all", n(len(q.Questions))),
		Words:   x.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT,
		Several: x.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL,
		Number:  x.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER,
		Note:    x.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE,
		// Answers without names cannot be read again, so they cannot be continued.
		Stops: q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED && len(q.Questions) > 1,
	}

	if x.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE {
		page.Question.Limits = l.say("page/ask-limits")
	}

	for _, o := range x.Options {
		page.Question.Options = append(page.Question.Options, FormOption{
			Value: o.Code, Text: l.optionText(x.Kind, o), Chosen: slices.Contains(given[x.Code], o.Code),
		})
	}

	for _, other := range q.Questions {
		for _, value := range given[other.Code] {
			if other != x {
				page.Carried = append(page.Carried, FormOption{Name: other.Code, Value: value})
			}
		}
	}

	return page
}

// privacyNotes tells a respondent who will read their answer to a question, and with what it will be compared.
func privacyNotes(l locale, q *apiv1.QuestionnaireView, index int) (notes []string) {
	switch {
	case q.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED:
		notes = append(notes, l.say("page/ask-with-name"))
	case q.Questions[index].Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT: // readers see more than totals
		notes = append(notes, l.say("page/ask-text-without-name"))
	default:
		notes = append(notes, l.say("page/ask-without-name"))
		if !OfOrganisations(q) { // their counts need no protection
			notes = append(notes, l.say("page/ask-hidden-result", "fewest", n(disclosure.People)))
		}
	}

	if q.Anonymity == eventv1.Anonymity_ANONYMITY_ANONYMOUS {
		notes = append(notes, l.say("page/ask-rows-read"))
	}

	if index == 0 && OfOrganisations(q) && roleQuestion(q) != nil {
		notes = append(notes, l.say("page/ask-compares"))
		if q.EvidencedRoles {
			notes = append(notes, l.say("page/ask-adds-role"))
		}
	}

	return notes
}

// WarnOfRestore tells a respondent not to answer twice after a restore. The device of a respondent without a seat and
// without a code finds its answers again, and needs no warning.
func (p *QuestionnairePage) WarnOfRestore(lang string, q *apiv1.QuestionnaireView) {
	if q.BoxReplacedAt != nil {
		l := locale(lang)
		p.Says = append(p.Says, l.say("page/ask-restored", "when", l.moment(q.BoxReplacedAt)))
	}
}

// FirstMissing returns the index of the first question that the respondent is asked and has not answered, and the
// number of all such questions. Without any, it returns 0, 0.
func FirstMissing(q *apiv1.QuestionnaireView, given url.Values) (at, missing int) {
	for i, x := range q.Questions {
		if x.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE || len(given[x.Code]) > 0 || !IsAsked(x, given) {
			continue
		}
		if missing == 0 {
			at = i
		}
		missing++
	}

	return at, missing
}

// GivenAnswers returns the answers of a respondent as fields of the form.
func GivenAnswers(answers []*commandv1.SecretAnswer) url.Values {
	given := url.Values{}
	for _, a := range answers {
		switch {
		case a.Number != nil:
			given.Set(a.Question, n(*a.Number))
		case a.Words != "":
			given.Set(a.Question, a.Words)
		default:
			given[a.Question] = a.Options
		}
	}

	return given
}

// Continue says for which organisation a respondent answers, and how many questions are missing since they stopped.
func (p *QuestionnairePage) Continue(lang string, q *apiv1.QuestionnaireView, given url.Values, of string) {
	l := locale(lang)
	if of != "" {
		p.Says = append([]string{l.say("page/ask-answer-for", "name", of)}, p.Says...)
	}
	if _, missing := FirstMissing(q, given); len(given) > 0 && missing > 0 {
		p.Says = append(p.Says, l.say("page/ask-continues", "n", n(missing)))
	}
}

// NotHerePage builds the page for a participant whom the questionnaire does not ask, or not yet.
func NotHerePage(lang string, q *apiv1.QuestionnaireView) QuestionnairePage {
	l, key := locale(lang), "page/ask-not-listed"
	if q.Session != "" {
		key = "page/ask-not-here"
	}
	return QuestionnairePage{Kind: l.say("page/ask"), Title: q.Title, Says: []string{l.say(key)}}
}

// IsAsked reports whether a respondent who chose the options in a form is asked a question.
func IsAsked(x *apiv1.QuestionView, given url.Values) bool {
	return x.AskedIf == "" || slices.ContainsFunc(given[x.AskedIf], func(code string) bool {
		return slices.Contains(x.AnyOf, code)
	})
}

// NextQuestion returns the index of the next question that the respondent is asked, or the number of questions.
func NextQuestion(q *apiv1.QuestionnaireView, at int, given url.Values) int {
	for at++; at < len(q.Questions) && !IsAsked(q.Questions[at], given); at++ {
	}
	return at
}

// PreviousQuestion returns the index of the previous question that the respondent is asked, or -1.
func PreviousQuestion(q *apiv1.QuestionnaireView, at int, given url.Values) int {
	for at--; at >= 0 && !IsAsked(q.Questions[at], given); at-- {
	}
	return at
}

// AnswerProblem says what is wrong with the answer to a question, or returns "".
func AnswerProblem(lang string, x *apiv1.QuestionView, given url.Values) string {
	said := strings.TrimSpace(strings.Join(given[x.Code], ""))
	if x.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE {
		return ""
	}
	if said == "" {
		return Say(lang, "page/ask-lacks")
	}
	if _, ok := ParseNumber(said); x.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER && !ok {
		return Say(lang, "page/ask-lacks-number")
	}

	return ""
}

// ThanksPage builds the page after the answers were recorded.
func ThanksPage(lang string, closesAt *timestamppb.Timestamp, title string) QuestionnairePage {
	l := locale(lang)
	return QuestionnairePage{Kind: l.say("page/ask"), Title: title, Thanks: true, Says: []string{
		l.say("page/ask-thanks"), l.say("page/ask-later", "when", l.moment(closesAt)),
	}}
}

// CodeAddress returns the path of the page for codes, which people read aloud.
func CodeAddress(lang string) string {
	if lang == "en" {
		return "/answer"
	}
	return "/rispondi"
}

// CodePage builds the page that asks for a code.
func CodePage(lang, code, problem string) QuestionnairePage {
	l := locale(lang)
	return QuestionnairePage{
		Kind: l.say("page/ask"), Title: l.say("page/ask-with-a-code"), AsksCode: true, Code: code, Problem: problem,
	}
}

// QuestionForm is the question to answer.
type QuestionForm struct {
	// At is its index, from 0; Last reports that the answers are sent after it.
	At                       int
	Last                     bool
	Code, Text, Place, Typed string
	Words, Several           bool
	// Number asks for a whole number, and Note only shows the text.
	Number, Note bool
	Most         int
	// Limits says when a group agrees with a statement.
	Limits  string
	Options []FormOption
	// Stops offers to send the answers so far and to continue later.
	Stops bool
}
