package questionnaires

import (
	"net/url"
	"slices"

	"tavolo/pkg/domain/disclosure"
	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// This file builds the pages on which people answer a questionnaire.

// questionPage builds the page for the question at index. answers contains the answers so far, keyed by question code.
// Those for other questions become hidden fields.
func questionPage(loc doc.Locale, view *apiv1.QuestionnaireView, index int, answers url.Values) QuestionPage {
	page := QuestionPage{
		Layout: questionnaireLayout(loc, view), Question: questionForm(loc, view, index, answers),
		Carried:   hiddenAnswers(view, answers, view.Questions[index].Code),
		Anonymous: view.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED,
	}
	if index == 0 {
		page.Notes = introduction(loc, view)
	}

	return page
}

func hiddenAnswers(view *apiv1.QuestionnaireView, answers url.Values, exceptCode string) (fields []forms.Option) {
	for _, question := range view.Questions {
		for _, value := range answers[question.Code] {
			if question.Code != exceptCode {
				fields = append(fields, forms.Option{Name: question.Code, Value: value})
			}
		}
	}
	return fields
}

func questionForm(loc doc.Locale, view *apiv1.QuestionnaireView, index int, answers url.Values) *QuestionForm {
	question := view.Questions[index]
	form := &QuestionForm{
		Index: index, IsLast: nextQuestion(view, index, answers) == len(view.Questions),
		Code: question.Code, Text: question.Text, EnteredText: answers.Get(question.Code),
		HasAnswer:     answers.Get(question.Code) != "",
		MaxLength:     questionnaire.MostCharacters,
		Position:      loc.Say("page/ask-place", "n", index+1, "all", len(view.Questions)),
		Remarks:       correctionNotes(loc, question),
		IsFreeText:    question.Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT,
		AllowsSeveral: question.Kind == eventv1.QuestionKind_QUESTION_KIND_SEVERAL,
		IsNumber:      question.Kind == eventv1.QuestionKind_QUESTION_KIND_NUMBER,
		IsNote:        question.Kind == eventv1.QuestionKind_QUESTION_KIND_NOTE,
		// Only named answers can be saved halfway. Anonymous answers cannot be read back to continue them.
		CanPause: view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED && len(view.Questions) > 1,
	}

	if question.Kind == eventv1.QuestionKind_QUESTION_KIND_SCALE {
		form.AgreementRule = loc.Say("page/ask-limits")
	}
	for _, option := range question.Options {
		form.Options = append(form.Options, forms.Option{
			Value: option.Code, Text: OptionText(loc, question.Kind, option),
			Chosen: slices.Contains(answers[question.Code], option.Code),
		})
	}

	return form
}

// hideAnswers hides the respondent's answers to the questions with the given codes, because another person may be using
// the device. It removes them from the hidden form fields and from the visible input.
func (p *QuestionPage) hideAnswers(loc doc.Locale, codes []string) {
	p.Carried = slices.DeleteFunc(p.Carried, func(field forms.Option) bool {
		return slices.Contains(codes, field.Name)
	})
	if !slices.Contains(codes, p.Question.Code) {
		return
	}

	p.Question.EnteredText = ""
	p.Question.Remarks = append(p.Question.Remarks, loc.Say("page/ask-concealed"))
	for i := range p.Question.Options {
		p.Question.Options[i].Chosen = false
	}
}

func introduction(loc doc.Locale, view *apiv1.QuestionnaireView) (notes []string) {
	if view.Sender != "" {
		notes = append(notes, loc.Say("page/ask-from", "name", usertext.Isolate(view.Sender)))
	}
	if view.Purpose != "" {
		notes = append(notes, view.Purpose)
	}
	if view.ReplyTo != "" {
		notes = append(notes, loc.Say("page/ask-contact", "address", view.ReplyTo))
	}
	return notes
}

func privacyNotes(loc doc.Locale, readers doc.Readership, view *apiv1.QuestionnaireView, index int) (notes []string) {
	switch {
	case view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED:
		notes = append(notes, readers.Line(loc, "page/ask-with-name"))
	case view.Questions[index].Kind == eventv1.QuestionKind_QUESTION_KIND_TEXT:
		notes = append(notes, loc.Say("page/ask-text-without-name"))
	default:
		notes = append(notes, loc.Say("page/ask-without-name"))
		if !asksOrganisations(view) { // results from very few people are hidden; this does not apply to organisations
			notes = append(notes, loc.Say("page/ask-hidden-result", "fewest", disclosure.People))
		}
	}

	if view.AnswersInBackups {
		notes = append(notes, loc.Say("page/ask-in-backups"))
	}

	// Tavolo cannot tell whether several codes, links or accounts are in the hands of one person.
	if view.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED && !asksOrganisations(view) {
		notes = append(notes, loc.Say("page/ask-asker-could"))
	}

	// ANONYMOUS keeps each response, not only the totals. Evaluators can read the responses without names.
	if view.Anonymity == eventv1.Anonymity_ANONYMITY_ANONYMOUS {
		notes = append(notes, loc.Say("page/ask-rows-read"))
	}

	// A department's answer about the role of service users is compared with the role that its records show.
	if index == 0 && asksOrganisations(view) && roleQuestion(view) != nil {
		notes = append(notes, loc.Say("page/ask-compares"))
		if view.EvidencedRoles { // the role computed from the department's decisions is stored with its answers
			notes = append(notes, loc.Say("page/ask-adds-role"))
		}
	}

	return notes
}

// AddRestoredBackupNote adds a note that asks respondents not to answer twice, if the anonymous answers were restored
// from a backup. Only respondents with an account or an access code need the note. A cookie still identifies the
// others.
func (p *Layout) AddRestoredBackupNote(loc doc.Locale, view *apiv1.QuestionnaireView) {
	if restoredAt := view.BoxReplacedAt; restoredAt != nil {
		p.Notes = append(p.Notes, loc.Say("page/ask-restored", "when", loc.Moment(restoredAt)))
	}
}

func answerFields(answers []*commandv1.SecretAnswer) url.Values {
	fields := url.Values{}
	for _, answer := range answers {
		switch {
		case answer.Number != nil:
			fields.Set(answer.Question, doc.Itoa(*answer.Number))
		case answer.Words != "":
			fields.Set(answer.Question, answer.Words)
		default:
			fields[answer.Question] = answer.Options
		}
	}

	return fields
}

func greeting(loc doc.Locale, view *apiv1.QuestionnaireView, answers url.Values, organisation string) (notes []string) {
	if organisation != "" {
		notes = append(notes, loc.Say("page/ask-answer-for", "name", organisation))
	}
	if _, unansweredCount := firstUnanswered(view, answers); len(answers) > 0 && unansweredCount > 0 {
		notes = append(notes, loc.Say("page/ask-continues", "n", unansweredCount))
	}
	return notes
}

func notAskedPage(loc doc.Locale, view *apiv1.QuestionnaireView) Layout {
	key := "page/ask-not-listed"
	if view.Session != "" {
		key = "page/ask-not-here"
	}
	return questionnaireLayout(loc, view, loc.Say(key))
}

func codePage(loc doc.Locale, code, problem string) CodePage {
	page := CodePage{Kind: loc.Say("page/ask"), Title: loc.Say("page/ask-with-a-code"), Code: code}
	page.addProblem(problem)
	return page
}

// QuestionForm is the template data for the input form of one question.
type QuestionForm struct {
	// Index is the question's zero-based position. IsLast is true if no question follows, so that the button submits.
	Index  int
	IsLast bool
	// Code and Text are the question's id and wording. Position is a label such as "2 of 5", and EnteredText is the
	// text or number entered so far.
	Code, Text, Position, EnteredText string
	// IsFreeText is true if the answer is a text. AllowsSeveral is true if more than one option may be chosen.
	IsFreeText, AllowsSeveral bool
	// IsNumber is true if the answer is a whole number. IsNote is true for a text to read, which takes no answer.
	IsNumber, IsNote bool
	MaxLength        int
	// Remarks are notes on the question, for example that its wording was corrected.
	Remarks []string
	// AgreementRule is a sentence under a rating scale, such as "The group agrees if at least 75 in 100 people agree".
	AgreementRule string
	Options       []forms.Option
	// HasAnswer is true if skipping the question would remove an earlier answer.
	HasAnswer bool
	// CanPause offers to send the answers so far and to continue later.
	CanPause bool
}
