package site

import (
	"bytes"
	"cmp"
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Pages that need no JavaScript. Package pages renders them; their queries run with the caller's rights.
//
// /w/{workspace}/d/{decision}/page    a decision; if its initiative is public, for anyone, without persons
// /w/{workspace}/d/{decision}/ballot  the ballot form and the recorded ballot (ballot.go)
// /w/{workspace}/d/{decision}/codes   paper codes for a secret vote; /vote and /voto accept them (paper.go)
// /w/{workspace}/d/{decision}/change  acts on a question, a vote, minutes and disputes (forms.go)
// /w/{workspace}/s/{session}/lead     hand over the lead, ask for it, agree to a request
// /w/{workspace}/s/{session}/change   move a session, call it off, reopen it
// /w/{workspace}/s/{session}/words    correct or withdraw the reader's own contributions
// /w/{workspace}/s/{session}/minutes  the minutes, also as .md, .docx, .odt, .json and .ics (minutes.go)
// /when/{workspace}/{session}/{link}  find a date, for anyone with the link (dates.go)
// /ask/{workspace}/{questionnaire}    a group's questions; its result is at /w/{workspace}/q/ (asking.go)
// /w/{workspace}/t/{jointdocument}    a text that organisations endorse (jointdocument.go)
// /past-meeting.xlsx, .ods, .csv      an empty table for the votes of a past session
// /w/{workspace}/report               a department's report on a period, to print (report.go)
// /w/{workspace}/readers              the evaluators of a department and what they opened (access/accesslog.go)
// /w/{workspace}/data                 retention periods, and accesses by administrators (retention.go)
// /w/{workspace}/coding               judge decisions by hand and compare with Tavolo (coding.go)
// /status                             the state of the server, for the operator (upkeep.go)
// /me/words                           the sessions with contributions of the reader (ownwords.go)
// /pages                              an index of these pages; ?workspace=&initiative= selects an initiative
//
// The language comes from ?lang=, which a cookie then stores, else from that cookie, else from the browser.

// DecisionPage shows a decision with the names that the reader may see. If the reader may not read it but the
// initiative is public, it shows the decision without persons.
func (st *Site) DecisionPage(w http.ResponseWriter, r *http.Request) error {
	c := access.CallerFrom(r.Context())
	in, err := st.decisionFor(r.Context(), c, r.PathValue("workspace"), r.PathValue("decision"))
	if err != nil || r.URL.Query().Has("public") {
		open, failed := st.decisionForAnyone(r.Context(), r.PathValue("workspace"), r.PathValue("decision"))
		switch {
		case failed == nil:
			in, err = open, nil
		case err == nil:
			err = failed
		}
	}

	if err != nil {
		return err
	}

	return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc { return pages.Decision(lang, in) })
}

func (st *Site) decisionFor(
	ctx context.Context, c access.Caller, workspace, decision string,
) (in pages.DecisionInput, err error) {
	initiative, _, _ := strings.Cut(decision, ":")
	h := access.InitiativeRef{Workspace: workspace, Initiative: initiative}
	in = pages.DecisionInput{
		Workspace: workspace, Me: c.ParticipantIn(h), Acts: c.GrantIn(h) >= apiv1.Grant_GRANT_TAKE_PART,
	}
	if in.Decision, err = rpc.GetDecision.Call(ctx, st.API, &apiv1.GetDecisionRequest{
		Workspace: workspace, Decision: decision,
	}); err != nil {
		return in, err
	}

	if in.Initiative, err = rpc.GetInitiative.Call(ctx, st.API, &apiv1.GetInitiativeRequest{
		Workspace: workspace, Initiative: initiative,
	}); err != nil {
		return in, err
	}

	roles, err := rpc.ListRoles.Call(ctx, st.API, &apiv1.ListRolesRequest{
		Workspace: workspace, Decision: decision,
	})
	if err != nil {
		return in, err
	}

	in.Roles = firstRoles(roles)
	if in.Me == "" || in.Decision.Phase != apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		return in, nil
	}

	own, err := rpc.GetOwnBallots.Call(ctx, st.API, &apiv1.GetOwnBallotsRequest{
		Workspace: workspace, Session: decision[:max(0, strings.LastIndex(decision, ":"))], Participant: in.Me,
	})
	if err != nil {
		return in, err
	}

	in.Again, err = st.repeatedVote(ctx, c, workspace, in.Decision, own.Ballots)
	return in, err
}

// decisionForAnyone returns what anyone may read. An unknown initiative
// and one that is not public get the same refusal.
func (st *Site) decisionForAnyone(ctx context.Context, workspace, decision string) (in pages.DecisionInput, err error) {
	id, _, _ := strings.Cut(decision, ":")
	in = pages.DecisionInput{Workspace: workspace, Public: true}
	in.Initiative, err = rpc.GetInitiative.Unredacted(ctx, st.API, &apiv1.GetInitiativeRequest{
		Workspace: workspace, Initiative: id,
	})
	if err != nil {
		return in, err
	}

	if !in.Initiative.Public {
		return in, decider.Refuse("gateway/not-found")
	}

	if in.Decision, err = rpc.GetDecision.Unredacted(ctx, st.API, &apiv1.GetDecisionRequest{
		Workspace: workspace, Decision: decision,
	}); err != nil {
		return in, err
	}

	roles, err := rpc.ListRoles.Unredacted(ctx, st.API, &apiv1.ListRolesRequest{
		Workspace: workspace, Decision: decision,
	})
	in.Roles = firstRoles(roles)

	return in, err
}

func firstRoles(all *apiv1.ListRolesResponse) []*apiv1.Judgement {
	if len(all.Decisions) == 0 {
		return nil
	}
	return all.Decisions[0].Roles
}

// maxFullInitiatives is the largest number of initiatives that the index shows in full. Beyond it the index links to a
// page for each, because an evaluator may read a thousand.
const maxFullInitiatives = 3

// IndexPage lists the pages that the caller may read: all, or those of the initiative in the address.
func (st *Site) IndexPage(w http.ResponseWriter, r *http.Request) error {
	workspace, initiative := r.URL.Query().Get("workspace"), r.URL.Query().Get(
		"initiative",
	)

	all, err := rpc.ListWorkspaces.Call(r.Context(), st.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return err
	}

	number := 0
	for _, ws := range all.Workspaces {
		if initiative != "" {
			ws.Initiatives = slices.DeleteFunc(ws.Initiatives, func(i *apiv1.InitiativeSummary) bool {
				return ws.Id != workspace || i.Id != initiative
			})
		}
		number += len(ws.Initiatives)
	}

	if initiative != "" {
		all.Workspaces = slices.DeleteFunc(all.Workspaces, func(ws *apiv1.WorkspaceView) bool {
			return len(ws.Initiatives) == 0
		})
	}

	views := map[string][]*apiv1.InitiativeView{}
	for _, ws := range all.Workspaces {
		for _, i := range ws.Initiatives {
			if number > maxFullInitiatives {
				continue
			}

			view, err := rpc.GetInitiative.Call(r.Context(), st.API, &apiv1.GetInitiativeRequest{
				Workspace: ws.Id, Initiative: i.Id,
			})
			if decider.CodeOf(err) == "gateway/not-permitted" {
				continue // belongs to another group
			}

			if err != nil {
				return err
			}

			views[ws.Id] = append(views[ws.Id], view)
		}
	}

	return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc {
		return pages.Index(lang, all.Workspaces, views, number > maxFullInitiatives)
	})
}

// ShowDoc renders a document as a page in the reader's language.
func (st *Site) ShowDoc(w http.ResponseWriter, r *http.Request, status int, doc func(lang string) pages.Doc) error {
	lang := access.PageLanguage(w, r)
	return st.showPage(w, r, status, func(b *bytes.Buffer, f pages.Frame) error { return f.HTML(b, doc(lang)) })
}

func (st *Site) showPage(
	w http.ResponseWriter, r *http.Request, status int, write func(*bytes.Buffer, pages.Frame) error,
) error {
	here := &url.URL{Path: r.URL.Path}
	if r.Method == http.MethodGet {
		here.RawQuery = r.URL.RawQuery
	}

	v := access.FromContext(r.Context())
	f := pages.Frame{
		Lang: access.PageLanguage(w, r), Here: here, Style: st.Style, Person: cmp.Or(v.PageAccount, v.Account),
	}

	var b bytes.Buffer
	if err := write(&b, f); err != nil {
		return err
	}

	h := w.Header()
	h.Set("Content-Language", f.Lang)
	h.Set("Vary", "Accept-Language, Cookie")

	// With "no-referrer", browsers send a form with the origin "null", like a form of another site.
	h.Set("Referrer-Policy", "same-origin")
	reply.WriteBytes(w, status, "text/html; charset=utf-8", b.Bytes())
	return nil
}

// RefusePage shows a refusal as a page.
func (st *Site) RefusePage(w http.ResponseWriter, r *http.Request, err error) {
	refusal := st.Replies.RefusalFor(r.Context(), err)
	w.Header().Set(reply.HeaderCode, refusal.Code)

	failed := st.ShowDoc(w, r, reply.Status(refusal.Code), func(lang string) pages.Doc {
		return pages.Problem(lang, st.Replies.SentenceFor(refusal, lang))
	})

	if failed != nil {
		st.Replies.Refuse(w, r, err)
	}
}

// minimumSequence parses ?at=, the sequence that the page must include. It returns 0 if the value is not a number.
func minimumSequence(r *http.Request) uint64 {
	n, err := strconv.ParseUint(r.URL.Query().Get("at"), 10, 64)
	if err != nil {
		return 0
	}
	return n
}

// pageReader returns who reads the page of a session or decision, and what they may do there.
func (st *Site) pageReader(r *http.Request) (in pages.FormReader, err error) {
	c, workspace, id := access.CallerFrom(r.Context()), r.PathValue("workspace"), r.PathValue("session")
	for _, name := range []string{"decision", "jointdocument", "initiative"} {
		id = cmp.Or(id, r.PathValue(name))
	}

	parts := strings.SplitN(id, ":", 3)
	h := access.InitiativeRef{Workspace: workspace, Initiative: parts[0]}

	in = pages.FormReader{Workspace: workspace, Facilitates: c.Facilitates(h),
		AdministersData: c.GrantIn(h) >= apiv1.Grant_GRANT_ADMINISTER, Command: func() string {
			return uuid.Must(uuid.NewV7()).String()
		}}

	if c.GrantIn(h) >= apiv1.Grant_GRANT_TAKE_PART {
		in.Me = c.ParticipantIn(h)
	}

	if in.Leads = in.Facilitates; !in.Leads && in.Me != "" && len(parts) > 1 {
		answer, err := rpc.LedSessions.Unredacted(r.Context(), st.API, &apiv1.LeadsRequest{
			Workspace: h.Workspace, Initiative: h.Initiative, Participant: in.Me,
		})
		if err != nil {
			return in, err
		}
		in.Leads = slices.Contains(answer.Sessions, parts[0]+":"+parts[1])
	}

	return in, nil
}

// repeatedVote returns the open vote that repeats a cancelled one, if the reader has a ballot in it, or "".
func (st *Site) repeatedVote(
	ctx context.Context, c access.Caller, workspace string, d *apiv1.DecisionView, own []*apiv1.OwnBallot,
) (string, error) {
	if d.Phase != apiv1.DecisionPhase_DECISION_PHASE_CANCELLED {
		return "", nil
	}

	s, err := rpc.GetSession.Call(ctx, st.API, &apiv1.GetSessionRequest{
		Workspace: workspace, Session: d.Id[:max(0, strings.LastIndex(d.Id, ":"))],
	})
	if err != nil {
		return "", err
	}

	for _, i := range s.Items {
		for _, x := range i.Decisions {
			if x.Repeats == d.Id && slices.ContainsFunc(own, func(o *apiv1.OwnBallot) bool {
				return o.Decision == x.Id && o.Open
			}) {
				return x.Id, nil
			}
		}
	}

	return "", nil
}
