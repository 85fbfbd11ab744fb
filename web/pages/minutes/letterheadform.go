package minutes

import (
	"net/http"
	"net/url"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// letterheadFields share one form and one button, so that saving one text loses no other.
var letterheadFields = []struct {
	part       eventv1.LetterheadPart
	name, hint string
	text       func(*apiv1.Letterhead) string
}{
	{eventv1.LetterheadPart_LETTERHEAD_PART_HEADING, "heading", "page/letterhead-heading-hint", (*apiv1.Letterhead).GetHeading},
	{eventv1.LetterheadPart_LETTERHEAD_PART_CLOSING, "closing", "page/letterhead-closing-hint", (*apiv1.Letterhead).GetClosing},
	{
		eventv1.LetterheadPart_LETTERHEAD_PART_SIGNATURES, "signatures", "page/letterhead-signatures-hint",
		(*apiv1.Letterhead).GetSignatures,
	},
}

func minutesPath(r *site.Request) string {
	return sessionPath(r.Workspace(), &apiv1.SessionSummary{Id: r.PathValue("session")}) + "/minutes"
}

// letterheadPage takes the values of the form's fields. "initial" has the texts that it showed at first.
func letterheadPage(r *site.Request, values url.Values, problem string) forms.Page {
	form := forms.Form{Act: "write-letterhead", Command: values.Get("command"), Button: r.Say("page/letterhead-save")}
	form.Details = namesQuestion(r, values)

	for _, field := range letterheadFields {
		form.Details = append(form.Details, forms.ExtraField{
			Name: field.name, Type: "textarea",
			Label: r.Locale().Label(field.part), Hint: r.Say(field.hint), Value: values.Get(field.name),
		})
	}
	form.Details = append(form.Details, forms.InitialField(values.Get("initial")))

	return forms.Page{
		Title: r.Say("page/letterhead"), Links: doc.Line{r.Locale().Link("page/to-minutes", minutesPath(r))},
		Notes: []string{r.Say("page/letterhead-how")}, Problem: problem, Forms: []forms.Form{form},
	}
}

func showLetterhead(r *site.Request) error {
	group := r.InitiativeOf(r.PathValue("session"))
	view, err := site.LoadInitiative(r, r.PathValue("session"))
	if err != nil {
		return err
	}

	values := url.Values{}
	for _, field := range letterheadFields {
		values.Set(field.name, field.text(view.Letterhead))
	}
	values.Set("initial", values.Encode())
	values.Set("command", site.NewFormID())

	page := letterheadPage(r, values, "")
	if !r.Caller().Facilitates(group) {
		page.Forms = nil
	}
	return r.Show(http.StatusOK, page.NoteIfEmpty(r.Locale()))
}

func saveLetterhead(r *site.Request) error {
	values, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	showProblem := func(status int, problem string) error { return r.Show(status, letterheadPage(r, values, problem)) }
	view, err := site.LoadInitiative(r, r.PathValue("session"))
	if err != nil {
		return err
	}

	texts, found := changedLetterhead(values, recognisedNames(view))
	if askAboutNames(values, found) {
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/letterhead-names-found"))
	}

	group := r.InitiativeOf(r.PathValue("session"))
	return r.Submit(values, site.FormCommand{
		Command: &commandv1.WriteLetterhead{Workspace: group.Workspace, Initiative: group.Initiative, Texts: texts},
		Input:   values.Encode(), Next: minutesPath(r), ShowProblem: showProblem,
	})
}

// changedLetterhead leaves out the texts that the writer did not touch, which a colleague may have changed meanwhile.
// found has each recognised name once.
func changedLetterhead(values url.Values, names *markedtext.Names) (texts []*commandv1.LetterheadText, found []string) {
	initial, _ := url.ParseQuery(values.Get("initial")) // if it is unreadable, every text counts as changed
	for _, field := range letterheadFields {
		text := normalizedText(values.Get(field.name))
		if text == normalizedText(initial.Get(field.name)) {
			continue
		}

		runs := names.Mark(markedtext.Plain(text)).Runs()
		found = dismissNames(runs, values, found)
		texts = append(texts, &commandv1.LetterheadText{Part: field.part, Text: &commandv1.Text{Runs: runs}})
	}

	return texts, found
}
