package questionnaires

import (
	"io"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/forms"
)

// ListPage lists a group's questionnaires.
type ListPage struct {
	Layout
	List []ListEntry
	// Drafts links to the questionnaires that the reader has saved but not opened yet.
	Drafts     []doc.Link
	SourceForm *SourceForm
}

var listTemplate = newTemplate("list.html")

func (p ListPage) Render(w io.Writer, frame doc.Frame) error {
	return frame.Write(w, listTemplate, p.head(), p)
}

// SourceForm holds the choices of the form that links a focus group (Sessions) to an agenda item (Items).
type SourceForm struct{ Items, Sessions []forms.Option }

func newSourceForm(group *apiv1.InitiativeView) *SourceForm {
	form := &SourceForm{}
	for _, session := range group.GetSessions() {
		isFocusGroup := session.Kind == eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP
		if isFocusGroup && session.Phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED {
			form.Sessions = append(form.Sessions, forms.Option{Value: session.Id, Text: session.Title})
		}
	}

	for _, item := range group.GetItems() {
		if item.Phase == apiv1.ItemPhase_ITEM_PHASE_PROPOSED || item.Phase == apiv1.ItemPhase_ITEM_PHASE_ADMITTED {
			form.Items = append(form.Items, forms.Option{Value: item.Id, Text: item.Title})
		}
	}

	if len(form.Items) == 0 || len(form.Sessions) == 0 {
		return nil
	}

	return form
}

// ListEntry is one entry in the list of a group's questionnaires.
type ListEntry struct {
	Title, Href string
	Notes       []string
	// AnswerURL is the URL for answering the questionnaire, or "" if the reader cannot answer it now.
	AnswerURL string
}

func listPage(
	loc doc.Locale, workspace, initiative, title string, questionnaires []*apiv1.QuestionnaireView, isFacilitator bool,
) ListPage {
	groupPath := doc.InitiativeAddress(workspace, initiative, "")
	page := ListPage{Kind: title, Title: loc.Say("page/ask-list-kind"), Notes: []string{loc.Say("page/ask-or-vote")}}

	if isFacilitator {
		page.Links = append(page.Links, doc.Link{Text: loc.Say("page/ask-new"), Href: groupPath + "/questions/new"})
	}
	if len(questionnaires) == 0 {
		page.Notes = append(page.Notes, loc.Say("page/ask-nothing"))
	}

	for _, view := range questionnaires {
		entry := ListEntry{
			Title: view.Title, Href: doc.QuestionnaireAddress(workspace, view.Id), Notes: StateNotes(loc, view),
		}
		if view.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN && !view.ForEvaluators { // evaluators only read
			entry.AnswerURL = answerAddress(workspace, view)
		}
		page.List = append(page.List, entry)
	}

	return page
}
