package minutes

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/markedtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// This file has the form that adds a correction below approved minutes, as a later note (docs/rules/notes.md).

func correctionPage(r *site.Request, values url.Values, problem string) forms.Page {
	form := forms.Form{
		Act: "correct-minutes", Command: values.Get("command"), Button: r.Say("page/correction-save"),
		Text: &forms.Field{
			Label: r.Say("page/correction-text"), Hint: r.Say("page/correction-hint"), Value: values.Get("text"), Required: true,
		},
		Details: namesQuestion(r, values),
	}
	return forms.Page{
		Title: r.Say("page/correction-add"), Links: doc.Line{r.Locale().Link("page/to-minutes", minutesPath(r))},
		Notes: []string{r.Say("page/correction-how")}, Problem: problem, Forms: []forms.Form{form},
	}
}

func showCorrection(r *site.Request) error {
	view, err := site.LoadSession(r)
	if err != nil {
		return err
	}

	page := correctionPage(r, url.Values{"command": {site.NewFormID()}}, "")
	switch {
	case !r.Caller().Facilitates(r.InitiativeOf(r.PathValue("session"))):
		page.Forms, page.Notes = nil, []string{r.Say("page/wrong-other")}
	case view.Session.GetApproval().GetApprovedAt() == nil:
		page.Forms, page.Notes = nil, []string{r.Say("page/correction-draft")}
	}
	return r.Show(http.StatusOK, page)
}

func saveCorrection(r *site.Request) error {
	values, err := r.ReadForm(site.TextForm)
	if err != nil {
		return err
	}

	showProblem := func(status int, problem string) error { return r.Show(status, correctionPage(r, values, problem)) }
	commandID, ok := forms.CommandID(values.Get("command"), "", values.Encode())
	if !ok {
		return decider.Refuse("gateway/unreadable", "encoding", "form")
	}

	retryPage := correctionPage(r, values, r.Say("page/unsent-what"))
	view, sessionErr := site.LoadSession(r)
	group, groupErr := site.LoadInitiative(r, r.PathValue("session"))
	if err := cmp.Or(sessionErr, groupErr); err != nil {
		if r.IsTemporary(err) {
			return r.OfferRetry(r.Refusal(err), retryPage)
		}
		return r.ShowFormError(err, 0, showProblem)
	}

	edits, found := correctionEdits(values, recognisedNames(group), commandID)
	hasNewName := askAboutNames(values, found)
	switch {
	case !r.Caller().Facilitates(r.InitiativeOf(r.PathValue("session"))):
		return showProblem(http.StatusForbidden, r.Say("page/wrong-other"))
	case view.Session.GetApproval().GetApprovedAt() == nil:
		return showProblem(http.StatusConflict, r.Say("page/correction-draft"))
	case len(edits) == 0:
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/correction-empty"))
	case namesUnquoted(edits, group): // the minutes would drop the sentence, and its writer would not know
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/correction-unquoted"))
	case hasNewName:
		return showProblem(http.StatusUnprocessableEntity, r.Say("page/correction-names"))
	}

	note := &commandv1.TakeNotes{Workspace: r.Workspace(), Session: r.PathValue("session"), Item: session.Later, Edits: edits}
	return r.Submit(values, site.FormCommand{
		Command: note, Input: commandID, Next: minutesPath(r) + "#after-approval", ShowProblem: showProblem,
		RetryPage: retryPage,
	})
}

// correctionEdits returns a new paragraph for each line of the form's text, and the names that it recognised.
func correctionEdits(
	values url.Values, names *markedtext.Names, commandID string,
) (edits []*commandv1.ParagraphEdit, found []string) {
	for line := range strings.Lines(values.Get("text")) {
		if line = strings.TrimSpace(line); line == "" {
			continue
		}

		runs := names.WithSurnames(names.Mark(markedtext.Plain(line))).Runs()
		found = dismissNames(runs, values, found)
		edits = append(edits, &commandv1.ParagraphEdit{
			Paragraph: commandID + "-" + doc.Itoa(len(edits)), After: "last", Text: &commandv1.Text{Runs: runs},
		})
	}
	return edits, found
}

// namesUnquoted reports whether a paragraph names a person who refuses to be quoted.
func namesUnquoted(edits []*commandv1.ParagraphEdit, group *apiv1.InitiativeView) bool {
	var named []string
	for _, edit := range edits {
		for _, run := range edit.Text.Runs {
			named = append(named, run.Name.GetParticipants()...)
		}
	}

	for _, person := range doc.MembersAndGuests(group) {
		if person.MergedInto != "" && slices.Contains(named, person.Participant) {
			named = append(named, person.MergedInto) // the first seat has her answers
		}
	}

	isRefusal := func(c *eventv1.ConsentStated) bool {
		return c.Consent == initiative.WordsInMinutes && !c.Given && !c.Unasked
	}
	return slices.ContainsFunc(doc.MembersAndGuests(group), func(person *apiv1.ParticipantView) bool {
		return slices.Contains(named, person.Participant) && slices.ContainsFunc(person.Consents, isRefusal)
	})
}
