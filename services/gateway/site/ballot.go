package site

import (
	"bytes"
	"mime"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/google/uuid"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Voting without JavaScript. GET renders a form that contains a new command id. POST sends that command and
// redirects to a page that shows the recorded ballot, so reloading casts nothing and a form sent twice is one
// command. The edge refuses forms from other sites.

// formBytes limits a form that contains two ids and a choice.
const formBytes = 4 << 10

// ballotsFor queries everything that the page of a ballot shows.
func (st *Site) ballotsFor(r *http.Request) (in pages.BallotInput, err error) {
	ctx, c := r.Context(), access.CallerFrom(r.Context())
	workspace, id := r.PathValue("workspace"), r.PathValue("decision")
	initiative, _, _ := strings.Cut(id, ":")

	in = pages.BallotInput{Workspace: workspace,
		Me: c.ParticipantIn(access.InitiativeRef{Workspace: workspace, Initiative: initiative}), Command: func() string {
			return uuid.Must(uuid.NewV7()).String()
		}}

	if in.Decision, err = rpc.GetDecision.Call(ctx, st.API, &apiv1.GetDecisionRequest{
		Workspace: workspace, Decision: id, AtLeastSequence: minimumSequence(r),
	}); err != nil {
		return in, err
	}

	if in.Initiative, err = rpc.GetInitiative.Call(ctx, st.API, &apiv1.GetInitiativeRequest{
		Workspace: workspace, Initiative: initiative,
	}); err != nil {
		return in, err
	}

	if in.Me == "" {
		return in, nil // without a seat there is no ballot
	}

	own, err := rpc.GetOwnBallots.Call(ctx, st.API, &apiv1.GetOwnBallotsRequest{
		Workspace: workspace, Session: id[:max(0, strings.LastIndex(id, ":"))], Participant: in.Me,
		AtLeastSequence: minimumSequence(r),
	})
	if in.Own = own.GetBallots(); err != nil {
		return in, err
	}

	in.Again, err = st.repeatedVote(ctx, c, workspace, in.Decision, in.Own)
	return in, err
}

// BallotPage shows the form for a ballot.
func (st *Site) BallotPage(w http.ResponseWriter, r *http.Request) error {
	in, err := st.ballotsFor(r)
	if err != nil {
		return err
	}
	return st.showBallot(w, r, http.StatusOK, in)
}

func (st *Site) showBallot(w http.ResponseWriter, r *http.Request, status int, in pages.BallotInput) error {
	return st.showPage(w, r, status, func(b *bytes.Buffer, f pages.Frame) error {
		return f.Ballot(b, pages.BallotPage(f.Lang, in))
	})
}

// RecordedPage shows a recorded ballot.
func (st *Site) RecordedPage(w http.ResponseWriter, r *http.Request) error {
	in, err := st.ballotsFor(r)
	if err != nil {
		return err
	}
	in.Now = timestamppb.Now()
	return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc { return pages.Recorded(lang, in) })
}

// CastFromPage casts the ballot of a submitted form.
func (st *Site) CastFromPage(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, formBytes)
	if err != nil {
		return err
	}

	r.PostForm = form // RefuseBallot reads it
	in, err := st.ballotsFor(r)
	if err != nil {
		return err
	}

	again := func(status int, problem string) error {
		in.Problem = problem
		return st.showBallot(w, r, status, in)
	}

	lang := access.PageLanguage(w, r)
	ballot, word := &eventv1.BallotCast{Participant: form.Get("participant")}, form.Get("choice")
	chosen := false
	if len(in.Decision.Options) > 0 {
		ballot.Selection, word = pages.ParseSelection(in.Decision, form)
		chosen = ballot.Selection != nil
	} else {
		ballot.Choice, chosen = pages.ParseChoice(word)
	}

	id, whole := pages.CommandID(form.Get("command"), form.Get("participant"), word)

	mine := slices.ContainsFunc(in.Own, func(o *apiv1.OwnBallot) bool {
		return o.Decision == in.Decision.Id && o.Participant == form.Get("participant")
	})

	switch {
	case !chosen:
		return again(http.StatusUnprocessableEntity, pages.Say(lang, "page/choose"))
	case !whole || !mine:
		return again(http.StatusUnprocessableEntity, pages.Say(lang, "page/stale"))
	}

	req := proto.Message(&commandv1.CastBallots{
		Workspace: in.Workspace, Decision: in.Decision.Id, Ballots: []*eventv1.BallotCast{ballot},
		ConsentRound: pages.ConsentRound(form.Get("consent")),
	})

	if in.Decision.Charter.GetBoxed() {
		req = &commandv1.CastSecretBallot{
			Workspace: in.Workspace, Decision: in.Decision.Id, Participant: ballot.Participant, Choice: ballot.Choice,
			Selection: ballot.Selection,
		}
	}

	receipt, err := st.API.Command(r.Context(), req, id)
	if err != nil {
		return st.showRefusedBallot(w, r, in, err)
	}

	http.Redirect(w, r, pageAtSequence(r.URL.Path+"/recorded", receipt.Sequence), http.StatusSeeOther)
	return nil
}

// pageAtSequence returns the address of a page that shows the state at the sequence or later.
func pageAtSequence(path string, sequence uint64) string {
	return (&url.URL{Path: path, RawQuery: "at=" + strconv.FormatUint(sequence, 10)}).String()
}

// showRefusedBallot shows why a ballot was refused, with a plainer sentence if the vote closed in the meantime. It
// reloads the decision, so that the page shows it closed.
func (st *Site) showRefusedBallot(w http.ResponseWriter, r *http.Request, in pages.BallotInput, err error) error {
	refusal, lang := st.Replies.RefusalFor(r.Context(), err), access.PageLanguage(w, r)
	if reply.IsTemporary(refusal.Code) {
		return refusal
	}

	in.Problem = st.Replies.SentenceFor(refusal, lang)
	if refusal.Code == "decision/not-open" {
		in.Problem = pages.Say(lang, "page/late")
	}

	if now, failed := st.ballotsFor(r); failed == nil {
		now.Problem = in.Problem
		in = now
	}

	w.Header().Set(reply.HeaderCode, refusal.Code)
	return st.showBallot(w, r, http.StatusConflict, in)
}

// RefuseBallot answers a form that could not be processed. If a service is unavailable or starting, the page
// returns the voter's choice with the same command id, so that it can be sent again.
func (st *Site) RefuseBallot(w http.ResponseWriter, r *http.Request, err error) {
	refusal := st.Replies.RefusalFor(r.Context(), err)
	if form := r.PostForm; reply.IsTemporary(refusal.Code) {
		if form == nil {
			form, _ = st.form(w, r, formBytes) // an unreadable form is not from this page
		}

		again, ok := pages.UnsentBallot(access.PageLanguage(w, r), r.PathValue("workspace"), r.PathValue("decision"),
			pages.SentBallot{
				Command: form.Get("command"), Participant: form.Get("participant"), Choice: form.Get("choice"),
				Consent: form.Get("consent"),
			})
		if ok {
			w.Header().Set(reply.HeaderCode, refusal.Code)
			w.Header().Set("Retry-After", "5")
			if st.showPage(w, r, reply.Status(refusal.Code), func(b *bytes.Buffer, f pages.Frame) error {
				return f.Ballot(b, again)
			}) == nil {
				return
			}
		}
	}

	st.RefusePage(w, r, err)
}

// form reads a form that one of Tavolo's pages sent. most limits its size in bytes.
func (st *Site) form(w http.ResponseWriter, r *http.Request, most int64) (url.Values, error) {
	kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type"))
	if err != nil || kind != "application/x-www-form-urlencoded" {
		return nil, decider.Refuse("gateway/content-type")
	}

	data, err := st.Edge.Read(w, r, most, st.Limits.BodyTimeout)
	if err != nil {
		w.Header().Set("Connection", "close") // do not wait for the rest of the body
		return nil, err
	}

	form, err := url.ParseQuery(string(data))
	if err != nil {
		return nil, decider.Refuse("gateway/unreadable", "encoding", "form")
	}

	v := access.FromContext(r.Context())
	v.PageAccount = form.Get(access.FieldPerson)
	return form, v.ForPerson(v.PageAccount)
}
