package site

import (
	"bytes"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/google/uuid"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Perceived influence:
//
//	/w/{workspace}/s/{session}/influence   three questions to the participants of a meeting
//	/w/{workspace}/influence               the results of the department, for those who read all of it

func (st *Site) showInfluence(w http.ResponseWriter, r *http.Request, status int, page pages.Influence) error {
	page.Command = uuid.Must(uuid.NewV7()).String()
	return st.showPage(w, r, status, func(b *bytes.Buffer, f pages.Frame) error { return f.Influence(b, page) })
}

// meetingInfluence returns what the record proves about a meeting, and its title.
func (st *Site) meetingInfluence(r *http.Request) (title string, of *apiv1.MeetingInfluence, err error) {
	workspace, session := r.PathValue("workspace"), r.PathValue("session")
	req := &apiv1.GetMeetingInfluenceRequest{Workspace: workspace, Session: session}
	of, err = rpc.GetMeetingInfluence.Call(r.Context(), st.API, req)
	if err != nil {
		return "", nil, err
	}

	initiative, _, _ := strings.Cut(session, ":")
	group, err := rpc.GetInitiative.Call(r.Context(), st.API, &apiv1.GetInitiativeRequest{
		Workspace: workspace, Initiative: initiative, WithoutLists: true,
	})
	if err != nil {
		return "", nil, err
	}

	for _, s := range group.Sessions {
		if s.Id == session {
			title = s.Title
		}
	}

	return typed.Own(title), of, nil
}

// InfluencePage asks the first question.
func (st *Site) InfluencePage(w http.ResponseWriter, r *http.Request) error {
	title, of, err := st.meetingInfluence(r)
	if err != nil {
		return err
	}

	if of.AsksUntil == nil {
		return decider.Refuse("influence/not-asked-now")
	}

	page, _ := pages.InfluenceQuestion(access.PageLanguage(w, r), title, nil)
	return st.showInfluence(w, r, http.StatusOK, page)
}

// TakeInfluence asks the next question, or sends the answers after the third one.
func (st *Site) TakeInfluence(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, formBytes)
	if err != nil {
		return err
	}

	title, of, err := st.meetingInfluence(r)
	if err != nil {
		return err
	}

	lang, workspace, session := access.PageLanguage(w, r), r.PathValue("workspace"), r.PathValue("session")
	page, done := pages.InfluenceQuestion(lang, title, form)
	if !done {
		return st.showInfluence(w, r, http.StatusOK, page)
	}

	c, answers := access.CallerFrom(r.Context()), pages.InfluenceAnswers(form)
	initiative, _, _ := strings.Cut(session, ":")
	answers.Workspace, answers.Session = workspace, session
	answers.Participant = c.ParticipantIn(access.InitiativeRef{Workspace: workspace, Initiative: initiative})

	id, whole := pages.CommandID(form.Get("command"), session, answers.String())
	if !whole {
		page, _ := pages.InfluenceQuestion(lang, title, nil)
		page.Problem = pages.Say(lang, "page/stale")
		return st.showInfluence(w, r, http.StatusUnprocessableEntity, page)
	}

	if _, err := st.API.Command(r.Context(), answers, id); err != nil {
		return err
	}

	return st.showInfluence(w, r, http.StatusOK, pages.InfluenceThanks(lang, workspace, title, of))
}

// InfluenceResultsPage shows the results of a department.
func (st *Site) InfluenceResultsPage(w http.ResponseWriter, r *http.Request) error {
	return st.showInfluenceResults(w, r, http.StatusOK, "")
}

func (st *Site) showInfluenceResults(w http.ResponseWriter, r *http.Request, status int, problem string) error {
	c, workspace := access.CallerFrom(r.Context()), r.PathValue("workspace")
	req := &apiv1.ListInfluenceRequest{Workspace: workspace, AtLeastSequence: minimumSequence(r)}
	all, err := rpc.ListInfluence.Call(r.Context(), st.API, req)
	if err != nil {
		return err
	}

	departments, err := rpc.ListWorkspaces.Call(r.Context(), st.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return err
	}

	name := workspace
	for _, d := range departments.Workspaces {
		if d.Id == workspace && d.Name != "" {
			name = typed.Own(d.Name)
		}
	}

	begins := c.GrantIn(access.InitiativeRef{Workspace: workspace}) >= apiv1.Grant_GRANT_ADMINISTER
	lang := access.PageLanguage(w, r)
	page := pages.InfluenceResults(lang, name, all.Periods, begins)
	page.Problem = problem
	page.Links = []pages.PageLink{{
		Text: pages.Say(lang, "page/influence-evidence"), Href: "/w/" + url.PathEscape(workspace) + "/audit",
	}}

	return st.showInfluence(w, r, status, page)
}

// BeginInfluence begins to ask the participants of all meetings of a department.
func (st *Site) BeginInfluence(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, formBytes)
	if err != nil {
		return err
	}

	lang, months := access.PageLanguage(w, r), form.Get("months")
	length, _ := strconv.Atoi(months)

	id, whole := pages.CommandID(form.Get("command"), "influence", months)
	if !whole || !slices.Contains(pages.InfluencePeriods, length) {
		return st.showInfluenceResults(w, r, http.StatusUnprocessableEntity, pages.Say(lang, "page/stale"))
	}

	req := &commandv1.OpenInfluencePeriod{
		Workspace: r.PathValue("workspace"), ClosesAt: timestamppb.New(time.Now().AddDate(0, length, 0)),
	}

	receipt, err := st.API.Command(r.Context(), req, id)
	if err != nil {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		if reply.IsTemporary(refusal.Code) {
			return refusal
		}
		w.Header().Set(reply.HeaderCode, refusal.Code)
		return st.showInfluenceResults(w, r, http.StatusConflict, st.Replies.SentenceFor(refusal, lang))
	}

	http.Redirect(w, r, pageAtSequence(r.URL.Path, receipt.GetSequence()), http.StatusSeeOther)
	return nil
}
