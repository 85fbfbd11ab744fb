package questionnaires

import (
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// actCorrect is the form action that corrects the text of a question or an option. The form's subject is "QUESTION" or
// "QUESTION OPTION", where both parts are codes.
var actCorrect = forms.DeclareAct("wording-correct", forms.TextKeys{
	Title: "page/ask-correct", TextLabel: "page/ask-correct-text", Button: "page/ask-correct-send",
	IfEmpty: "page/lacks-text",
})

func loadCorrectionFormPage(r *site.Request, _ forms.Viewer) (site.FormPage, error) {
	view, _, err := loadFacilitatorSurvey(r, r.MinSequence(), &commandv1.CorrectWording{})
	if err != nil {
		return site.FormPage{}, err
	}

	return site.FormPage{
		Next: doc.QuestionnaireAddress(r.Workspace(), view.Id),
		Page: func(reader forms.Viewer) forms.Page {
			return correctionPage(r.Locale(), reader, view, r.URL.Query().Get("of"))
		},
		Check: func(form forms.Submission) string {
			if form.Text == currentWording(view, form.Subject) {
				return r.Say("page/text-as-before")
			}
			return ""
		},
		Command: func(form forms.Submission) proto.Message {
			if form.Act != actCorrect {
				return nil
			}

			question, option, _ := strings.Cut(form.Subject, " ")
			if option != "" { // an option's text must be a single line
				form.Text = usertext.Line(form.Text)
			}
			return &commandv1.CorrectWording{
				Workspace: r.Workspace(), Questionnaire: view.Id, Question: question, Option: option,
				Text: rpc.ClearText(form.Text),
			}
		},
	}, nil
}

func correctionPage(loc doc.Locale, reader forms.Viewer, view *apiv1.QuestionnaireView, subject string) forms.Page {
	questionnairePath := doc.QuestionnaireAddress(reader.Workspace, view.Id)
	initiative, _, _ := strings.Cut(view.Id, ":")
	page := forms.Page{
		Kind: loc.Say("page/ask-correct"), Title: view.Title, Problem: reader.Problem,
		Links: doc.Line{loc.Link("page/ask-back-to", questionnairePath)},
		Notes: []string{loc.Say("page/ask-correct-means")},
	}
	backLink := loc.Link("page/ask-to-group", doc.InitiativeAddress(reader.Workspace, initiative, ""))
	page.After = []doc.Block{{Link: &backLink}}

	if wording := currentWording(view, subject); wording != "" {
		page.AddForm(loc, reader, actCorrect, subject, "", wording)
		return page
	}

	page.Notes = append(page.Notes, loc.Say("page/ask-correct-which"))
	for i, question := range view.Questions {
		correctionURL := questionnairePath + "/correct?of=" + question.Code
		lines := []doc.Line{{{Text: question.Text, Href: correctionURL}}}
		for _, option := range question.Options {
			if option.Title != "" { // built-in options have no text to correct
				lines = append(lines, doc.Line{{Text: option.Title, Href: correctionURL + "+" + option.Code}})
			}
		}
		title := doc.Plain(loc.Say("page/ask-number", "n", i+1))
		page.Blocks = append(page.Blocks, doc.NewSection(question.Code, title, doc.Bullets(lines)))
	}
	doc.SetLevels(page.Blocks, 2) // heading level 1 is the page's title

	return page
}

// currentWording returns the current text of a question or an option, or "" if it does not exist. subject is the
// question's code, optionally followed by a space and the option's code.
func currentWording(view *apiv1.QuestionnaireView, subject string) string {
	questionCode, optionCode, _ := strings.Cut(subject, " ")
	i := slices.IndexFunc(view.Questions, func(question *apiv1.QuestionView) bool { return question.Code == questionCode })
	if i < 0 {
		return ""
	}
	if optionCode == "" {
		return view.Questions[i].Text
	}

	for _, option := range view.Questions[i].Options {
		if option.Code == optionCode {
			return option.Title
		}
	}

	return ""
}
