package questionnaires

import (
	"html/template"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/forms"
)

// CodeSheet is the page that prints codes on paper for a questionnaire: one sheet for each person, with the questions
// to answer with a pen.
type CodeSheet struct {
	People []forms.Option
	Slips  []AnswerSlip
	// Address is the page for typing codes, and QR its picture.
	Address string
	QR      template.URL
}

// AnswerSlip is the sheet of one person.
type AnswerSlip struct {
	Name, Code string
	Questions  []SlipQuestion
}

// SlipQuestion is a question to answer with a pen.
type SlipQuestion struct {
	Text    string
	Options []string
	// Lines is the number of empty lines to write on.
	Lines []int
}

// offersCodes reports whether people can get a code: not if everyone has the link, or participants answer with names.
func offersCodes(view *apiv1.QuestionnaireView) bool {
	outside := len(view.Recipients) > 0 && view.Recipients[len(view.Recipients)-1].Respondent[0] == '#'
	named := view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED
	return view.Respondents != eventv1.Respondents_RESPONDENTS_LINK && (!named || outside)
}

// answerCodesPage builds the page. codes has the new codes by respondent; without them, it asks for whom to print.
func answerCodesPage(
	loc doc.Locale, workspace string, view *apiv1.QuestionnaireView, participants []*apiv1.ParticipantView,
	codes map[string]string,
) Page {
	page := Page{Kind: loc.Say("page/ask-paper"), Title: view.Title, Sheet: &CodeSheet{}}
	page.Links = []doc.Link{{Text: loc.Say("page/ask-back-to"), Href: doc.QuestionnaireAddress(workspace, view.Id)}}
	people := doc.NewGroupPeople(loc, participants)

	add := func(respondent, name string, preselected bool) {
		option := forms.Option{Value: respondent, Text: name, Chosen: preselected && len(codes) == 0}
		page.Sheet.People = append(page.Sheet.People, option)
		if code := codes[respondent]; code != "" {
			page.Sheet.Slips = append(page.Sheet.Slips, AnswerSlip{
				Name: name, Code: doc.GroupByFour(code), Questions: slipQuestions(loc.Easy(), view),
			})
		}
	}

	named := view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED
	if len(view.Recipients) == 0 {
		for _, member := range doc.Members(participants) {
			add(member.Participant, people.Name(member.Participant), false)
		}
	}

	for _, recipient := range view.Recipients {
		switch {
		case recipient.Organisation != "":
			add(recipient.Respondent, recipient.Organisation, !recipient.HasCode)
		case recipient.Respondent[0] == '#':
			add(recipient.Respondent, loc.Say("page/ask-person", "n", recipient.Respondent[1:]), !recipient.HasCode)
		case !named:
			add(recipient.Respondent, people.Name(recipient.Respondent), false)
		}
	}

	return page
}

// writingLines is the number of lines for a text.
const writingLines = 4

func slipQuestions(loc doc.Locale, view *apiv1.QuestionnaireView) (questions []SlipQuestion) {
	for _, question := range view.Questions {
		slipQuestion := SlipQuestion{Text: question.Text}
		for _, o := range question.Options {
			slipQuestion.Options = append(slipQuestion.Options, OptionText(loc, question.Kind, o))
		}

		switch question.Kind {
		case eventv1.QuestionKind_QUESTION_KIND_TEXT:
			slipQuestion.Lines = make([]int, writingLines)
		case eventv1.QuestionKind_QUESTION_KIND_NUMBER:
			slipQuestion.Lines = make([]int, 1)
		}

		questions = append(questions, slipQuestion)
	}

	return questions
}
