package questionnaires

import (
	"cmp"
	"net/http"
	"net/url"
	"strconv"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/site"
)

// Every button in the form for a new questionnaire saves the form as the facilitator's draft, and redirects to the
// draft's URL. So the input survives the back button, a reload, a lost connection and a change of device.

// formFeedback is the response to a submitted form for a new questionnaire: an HTTP status and the messages to show.
type formFeedback struct {
	status                    int
	problems, warnings, notes []string
	// anchor is the HTML id of the element to scroll to, or "".
	anchor string
}

// These are the names under which a formFeedback is stored in a draft, next to the form's own fields.
const fieldStatus, fieldProblem, fieldWarning, fieldNote = "status", "problem", "warning", "note"

// callDrafts fills in the caller's account and the group from the URL. A caller without an account, such as a program,
// has no drafts.
func callDrafts(r *site.Request, request *peoplev1.QuestionnaireDraftsRequest) ([]*peoplev1.QuestionnaireDraft, error) {
	request.Account, request.Workspace, request.Initiative =
		r.AccessContext().Account, r.Workspace(), r.PathValue("initiative")
	if request.Account == "" {
		return nil, nil
	}

	response, err := r.API.CallPeople(r.Context(), peoplecall.QuestionnaireDrafts, request)
	return response.GetDrafts(), err
}

// saveAndShow saves the questionnaire form and its feedback as a draft, and redirects to that draft. If the draft
// cannot be saved, it renders the form directly instead.
func saveAndShow(r *site.Request, group *apiv1.InitiativeView, form url.Values, feedback formFeedback) error {
	form.Set("draft", cmp.Or(form.Get("draft"), site.NewFormID()))
	form.Set(fieldStatus, strconv.Itoa(cmp.Or(feedback.status, http.StatusOK)))
	form[fieldProblem], form[fieldWarning], form[fieldNote] = feedback.problems, feedback.warnings, feedback.notes
	if r.AccessContext().Account == "" { // drafts are stored per account
		return showForm(r, group, form)
	}

	firstQuestion := form.Get("text")
	title := usertext.Line(cmp.Or(form.Get("title"), firstQuestion, r.Say("page/ask-new")))
	draft := &peoplev1.QuestionnaireDraft{Id: form.Get("draft"), Title: title, Form: form.Encode()}
	_, err := callDrafts(r, &peoplev1.QuestionnaireDraftsRequest{
		Action: &peoplev1.QuestionnaireDraftsRequest_Save{Save: draft},
	})
	if err != nil {
		form.Add(fieldNote, r.Say("page/ask-draft-unsaved"))
		return showForm(r, group, form)
	}

	draftURL := draftAddress(r, draft.Id)
	if form.Get("do") == "language" { // also if the account could not store it
		draftURL += "&lang=" + string(r.Locale())
	}
	if feedback.anchor != "" {
		draftURL += "#" + feedback.anchor
	}

	return r.Redirect(draftURL)
}

func showForm(r *site.Request, group *apiv1.InitiativeView, form url.Values) error {
	page := newQuestionnairePage(r.Locale(), group, form)
	page.Problems, page.Notes, page.New.Warnings = form[fieldProblem], form[fieldNote], form[fieldWarning]
	page.SavedDraft = form.Get("draft")
	page.New.Draft = cmp.Or(page.SavedDraft, site.NewFormID())
	if form.Get("do") == "preview" {
		page.New.Preview = previewQuestions(r.Locale(), group, form)
	}
	if !form.Has("draft") {
		page.Drafts = loadDraftLinks(r)
	}
	page.LinkToGroup(r)

	status, _ := strconv.Atoi(form.Get(fieldStatus))
	return show(r, cmp.Or(status, http.StatusOK), page)
}

// If the draft no longer exists, loadDraft returns an empty form with a note that says so.
func loadDraft(r *site.Request, id string) (url.Values, error) {
	drafts, err := callDrafts(r, &peoplev1.QuestionnaireDraftsRequest{
		Action: &peoplev1.QuestionnaireDraftsRequest_Read{Read: id},
	})
	if err != nil || len(drafts) == 0 {
		return url.Values{fieldNote: {r.Say("page/ask-draft-gone")}}, err
	}
	return url.ParseQuery(drafts[0].Form)
}

func deleteDraft(r *site.Request, id string) error {
	_, err := callDrafts(r, &peoplev1.QuestionnaireDraftsRequest{
		Action: &peoplev1.QuestionnaireDraftsRequest_Delete{Delete: id},
	})
	return err
}

// loadDraftLinks returns links to the caller's drafts. The pages work without them, so errors are ignored.
func loadDraftLinks(r *site.Request) (links []doc.Link) {
	drafts, _ := callDrafts(r, &peoplev1.QuestionnaireDraftsRequest{})
	for _, draft := range drafts {
		text := r.Say("page/ask-draft-link", "title", usertext.Isolate(draft.Title), "when", r.Locale().Moment(draft.SavedAt))
		links = append(links, doc.Link{Text: text, Href: draftAddress(r, draft.Id)})
	}
	return links
}

func draftAddress(r *site.Request, id string) string {
	return doc.InitiativeAddress(r.Workspace(), r.PathValue("initiative"), "/questions/new") + "?draft=" + url.QueryEscape(id)
}
