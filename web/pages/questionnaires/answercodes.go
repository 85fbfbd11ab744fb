package questionnaires

import (
	"html/template"
	"io"

	"tavolo/pkg/domain/questionnaire"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// CodeSheetPage prints access codes for a questionnaire. Each respondent gets one
// sheet with their code and the questions, which they can also answer on paper.
type CodeSheetPage struct {
	Layout
	// People has a checkbox for each respondent who can be given a printed access code.
	People []forms.Option
	// OffersEveryone adds a checkbox for all of People. TakesBothWays explains how signed-in answers count beside codes.
	OffersEveryone, TakesBothWays bool
	// Printouts contains one printable sheet for each newly issued code.
	Printouts []Printout
	// Address is the URL at which respondents enter their code, and QR is its QR code as a data URL.
	Address string
	QR      template.URL
}

var codeSheetTemplate = newTemplate("codesheet.html")

func (p CodeSheetPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, codeSheetTemplate, p.head(), p)
}

// Printout is one respondent's printed sheet, with their name, their access code and the questions.
type Printout struct {
	Name, Code string
	Questions  []PrintedQuestion
}

// PrintedQuestion is a question as it is printed on a respondent's sheet.
type PrintedQuestion struct {
	Text    string
	Options []string
	// BlankLines has one element for each blank line to print. Only its length matters.
	BlankLines []int
}

// Codes are not needed if anyone with the link may answer. If the answers carry names, group members must sign in, so
// only recipients outside the group can use a code.
func canIssueAccessCodes(view *apiv1.QuestionnaireView) bool {
	if view.Respondents == eventv1.Respondents_RESPONDENTS_LINK || view.Way == eventv1.AnswerWay_ANSWER_WAY_SIGNED_IN {
		return false
	}
	if view.Anonymity != eventv1.Anonymity_ANONYMITY_NAMED {
		return true
	}
	last := len(view.Recipients) - 1 // recipients outside the group are listed last
	return last >= 0 && questionnaire.IsOutside(view.Recipients[last].Respondent)
}

func answerCodesPage(
	loc doc.Locale, workspace string, view *apiv1.QuestionnaireView, participants []*apiv1.ParticipantView,
	codes map[string]string,
) CodeSheetPage {
	page := CodeSheetPage{
		Kind: loc.Say("page/ask-paper"), Title: view.Title,
		Links: []doc.Link{{Text: loc.Say("page/ask-back-to"), Href: doc.QuestionnaireAddress(workspace, view.Id)}},
	}
	people := doc.NewGroupPeople(loc, participants)

	hasNewCodes := len(codes) > 0
	addRespondent := func(respondent, name string, preselected bool) {
		option := forms.Option{Value: respondent, Text: name, Chosen: preselected && !hasNewCodes}
		page.People = append(page.People, option)
		if code := codes[respondent]; code != "" {
			page.Printouts = append(page.Printouts, Printout{
				Name: name, Code: doc.GroupByFour(code), Questions: printedQuestions(loc.Easy(), view),
			})
		}
	}

	isNamed := view.Anonymity == eventv1.Anonymity_ANONYMITY_NAMED
	page.OffersEveryone, page.TakesBothWays = !isNamed && !asksOrganisations(view), takesBothWays(view)
	if len(view.Recipients) == 0 {
		for _, member := range doc.Members(participants) {
			addRespondent(member.Participant, people.Name(member.Participant), false)
		}
	}

	for _, recipient := range view.Recipients {
		switch {
		case recipient.Organisation != "":
			addRespondent(recipient.Respondent, recipient.Organisation, !recipient.HasCode)
		case questionnaire.IsOutside(recipient.Respondent):
			addRespondent(recipient.Respondent, loc.Say("page/ask-person", "n", recipient.Respondent[1:]), !recipient.HasCode)
		case !isNamed: // a group member, who would have to sign in if the answers carried names
			addRespondent(recipient.Respondent, people.Name(recipient.Respondent), takesOnlyCodes(view) && !recipient.HasCode)
		}
	}

	return page
}

// writingLines is the number of blank lines that are printed for a free-text answer.
const writingLines = 4

func printedQuestions(loc doc.Locale, view *apiv1.QuestionnaireView) (questions []PrintedQuestion) {
	for _, question := range view.Questions {
		printed := PrintedQuestion{Text: question.Text}
		for _, o := range question.Options {
			printed.Options = append(printed.Options, OptionText(loc, question.Kind, o))
		}

		switch question.Kind {
		case eventv1.QuestionKind_QUESTION_KIND_TEXT:
			printed.BlankLines = make([]int, writingLines)
		case eventv1.QuestionKind_QUESTION_KIND_NUMBER:
			printed.BlankLines = make([]int, 1)
		}

		questions = append(questions, printed)
	}

	return questions
}
