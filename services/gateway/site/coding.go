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
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Coding: evaluators judge decisions by hand, to compare their judgement
// with Tavolo's (package pages renders the pages).
//
// /w/{workspace}/coding draws a sample.
// /w/{workspace}/coding?n=20&seed=…&who=…&knownAt=… shows one decision after another, then the agreement with
// Tavolo.
// /v1/workspaces/{workspace}/coding.csv?… returns the same as a file.
//
// The address defines the sample: size, seed, period, whose role, and the instant at which the record is read. Two
// evaluators who open the same address judge the same decisions, and Tavolo's judgements never change. The people
// service stores what they enter.

// codingFormBytes limits a form with a reason.
const codingFormBytes = 64 << 10

// parseSample parses the sample from an address; nil if it names none.
func parseSample(r *http.Request) (*pages.Sample, int, error) {
	q := r.URL.Query()
	if !q.Has("seed") {
		return nil, 0, nil
	}

	n, err := strconv.Atoi(q.Get("n"))
	if err != nil || n < 1 || n > pages.MaxSampleSize {
		return nil, 0, decider.Refuse("gateway/bad-parameter", "parameter", "n")
	}

	at, err := time.Parse(time.RFC3339, q.Get("knownAt"))
	if err != nil {
		return nil, 0, decider.Refuse("gateway/bad-parameter", "parameter", "knownAt")
	}

	s := &pages.Sample{
		Workspace: r.PathValue("workspace"), Who: q.Get("who"), Seed: q.Get("seed"), From: q.Get("from"), To: q.Get("to"),
		KnownAt: timestamppb.New(at),
	}
	if s.Who != evidence.Strict && s.Who != evidence.Broad {
		return nil, 0, decider.Refuse("gateway/bad-parameter", "parameter", "who")
	}

	for name, day := range map[string]string{"from": s.From, "to": s.To} {
		if _, err := time.Parse(time.DateOnly, day); day != "" && err != nil {
			return nil, 0, decider.Refuse("gateway/bad-parameter", "parameter", name)
		}
	}

	if len(s.Seed) > 40 {
		return nil, 0, decider.Refuse("gateway/bad-parameter", "parameter", "seed")
	}

	s.Query = sampleQuery(s, n)
	return s, n, nil
}

// sampleQuery encodes a sample as its canonical query string.
func sampleQuery(s *pages.Sample, n int) string {
	q := url.Values{"n": {strconv.Itoa(n)}, "seed": {s.Seed}, "who": {s.Who}, "knownAt": {files.FormatTime(s.KnownAt)}}
	for name, day := range map[string]string{"from": s.From, "to": s.To} {
		if day != "" {
			q.Set(name, day)
		}
	}
	return q.Encode()
}

// evaluatorOf returns the caller if they have an account and may read the role ledger of the department. Refusals:
// account/signed-out, gateway/not-permitted.
func (st *Site) evaluatorOf(r *http.Request) (access.Caller, error) {
	c := access.CallerFrom(r.Context())
	if c.Account == "" {
		return c, decider.Refuse("account/signed-out")
	}

	return c, st.API.Permit(r.Context(), &apiv1.ListRoleLedgerRequest{
		Workspace: r.PathValue("workspace"),
	})
}

// draw adds the decisions of a sample and Tavolo's judgements.
func (st *Site) draw(ctx context.Context, c access.Caller, s *pages.Sample, n int) error {
	q := &apiv1.ListRolesRequest{Workspace: s.Workspace, Who: s.Who, AsOf: s.KnownAt, KnownAt: s.KnownAt}
	if day, err := time.Parse(time.DateOnly, s.From); err == nil {
		q.From = timestamppb.New(day)
	}
	if day, err := time.Parse(time.DateOnly, s.To); err == nil {
		q.To = timestamppb.New(day.AddDate(0, 0, 1))
	}

	all, err := rpc.ListRoles.Call(ctx, st.API, q)
	if err != nil {
		return err
	}

	of, ids := map[string]pages.SampledDecision{}, []string(nil)
	for _, d := range all.Decisions {
		at := slices.IndexFunc(d.Roles, func(j *apiv1.Judgement) bool { return j.Who == s.Who })
		if id := d.Initiative + ":" + d.Session + ":" + d.Id; at >= 0 {
			of[id], ids = pages.SampledDecision{ID: id, Question: d.Question, Tavolo: d.Roles[at]}, append(ids, id)
		}
	}

	s.Of = len(ids)
	for _, id := range evidence.Draw(ids, s.Seed, n) {
		s.Decisions = append(s.Decisions, of[id])
	}

	return nil
}

// addJudgements adds the evaluators' judgements to each decision, and removes
// Tavolo's unless the evaluator has finished the sample.
func addJudgements(s *pages.Sample, all *peoplev1.CodingResponse) (finished bool) {
	finished = all.GetOwn().GetFinishedAt() != nil
	hands := append([]*peoplev1.Coding{all.GetOwn()}, all.GetOthers()...)
	for i := range s.Decisions {
		d := &s.Decisions[i]
		for _, h := range hands {
			var said pages.ManualJudgement
			if at := slices.IndexFunc(h.GetCoded(), func(c *peoplev1.Coded) bool { return c.Decision == d.ID }); at >= 0 {
				said = pages.ManualJudgement{Role: h.Coded[at].Role, Reason: h.Coded[at].Reason}
			}
			d.Judgements = append(d.Judgements, said)
		}

		if !finished {
			d.Tavolo = nil
		}
	}

	return finished
}

// sampled is a sample with the evaluator who judges it.
type sampled struct {
	access.Caller
	*pages.Sample
	finished bool
	// name is the department's name, for headings.
	name string
}

// sampled loads the sample of a request; Sample is nil if the address names none.
func (st *Site) sampled(r *http.Request) (x sampled, err error) {
	if x.Caller, err = st.evaluatorOf(r); err != nil {
		return x, err
	}

	workspace, n := r.PathValue("workspace"), 0
	if x.Sample, n, err = parseSample(r); err != nil {
		return x, err
	}

	all, err := rpc.ListWorkspaces.Call(r.Context(), st.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return x, err
	}

	x.name = workspace
	if at := slices.IndexFunc(all.Workspaces, func(w *apiv1.WorkspaceView) bool {
		return w.Id == workspace && w.Name != ""
	}); at >= 0 {
		x.name = pages.DepartmentName(all.Workspaces[at])
	}

	if x.Sample == nil {
		return x, nil
	}
	if err := st.draw(r.Context(), x.Caller, x.Sample, n); err != nil {
		return x, err
	}

	coding, err := rpc.CallPeople(r.Context(), st.API, peoplecall.Coding, &peoplev1.CodingRequest{
		Account: x.Account, Workspace: workspace, Sample: x.Query,
	})
	x.finished = addJudgements(x.Sample, coding)

	return x, err
}

// CodingPage shows the current step of a sample.
func (st *Site) CodingPage(w http.ResponseWriter, r *http.Request) error {
	x, err := st.sampled(r)
	if err != nil {
		return err
	}
	return st.showCoding(w, r, x, r.URL.Query().Get("decision"), "", pages.ManualJudgement{})
}

// showCoding renders the current step, with the problem and the input of a refused form.
func (st *Site) showCoding(
	w http.ResponseWriter, r *http.Request, x sampled, decision, problem string, sent pages.ManualJudgement,
) error {
	lang, status := access.PageLanguage(w, r), http.StatusOK
	if problem != "" {
		status = http.StatusUnprocessableEntity
	}

	show := func(page pages.Coding) error {
		return st.showPage(w, r, status, func(b *bytes.Buffer, f pages.Frame) error { return f.Coding(b, page) })
	}

	if x.Sample != nil && len(x.Decisions) == 0 {
		problem = cmp.Or(problem, pages.Say(lang, "page/coding-nothing"))
	}

	switch {
	case x.Sample == nil || len(x.Decisions) == 0:
		mine, err := rpc.CallPeople(r.Context(), st.API, peoplecall.ListCodings, &peoplev1.CodingsRequest{
			Account: x.Account, Workspace: r.PathValue("workspace"),
		})
		if err != nil {
			return err
		}

		var own []pages.CodingOwn
		for _, c := range mine.Codings {
			n := 0
			if q, err := url.ParseQuery(c.Sample); err == nil {
				n, _ = strconv.Atoi(q.Get("n")) // the stored query has a valid number
			}
			own = append(own, pages.CodingOwn{
				Query: c.Sample, N: n, Done: int(c.Done), BegunAt: c.BegunAt, FinishedAt: c.FinishedAt,
			})
		}

		return show(pages.CodingStart(lang, r.PathValue("workspace"), x.name, problem, own))
	case x.finished:
		return show(pages.CodingResult(lang, *x.Sample, x.name))
	}

	at := slices.IndexFunc(x.Decisions, func(d pages.SampledDecision) bool { return d.ID == decision })
	if at < 0 { // the first decision without a judgement
		at = max(0, slices.IndexFunc(x.Decisions, func(d pages.SampledDecision) bool { return d.Judgements[0].Role == "" }))
	}

	in, did, err := st.decisionToJudge(r.Context(), *x.Sample, x.Decisions[at].ID)
	if err != nil {
		return err
	}

	st.API.LogRead(r.Context(), &apiv1.GetDecisionRequest{
		Workspace: x.Workspace, Decision: x.Decisions[at].ID,
	})

	if sent == (pages.ManualJudgement{}) {
		sent = x.Decisions[at].Judgements[0]
	}

	return show(pages.CodingDecision(lang, *x.Sample, at, in, did, sent, problem))
}

// decisionToJudge returns a decision as evaluators read it, without its roles, and counts what the judged group did in
// it.
func (st *Site) decisionToJudge(
	ctx context.Context, s pages.Sample, decision string,
) (in pages.DecisionInput, did pages.Participation, err error) {
	initiative, _, _ := strings.Cut(decision, ":")
	in = pages.DecisionInput{Workspace: s.Workspace}
	if in.Decision, err = rpc.GetDecision.Unredacted(ctx, st.API, &apiv1.GetDecisionRequest{
		Workspace: s.Workspace, Decision: decision, KnownAt: s.KnownAt,
	}); err != nil {
		return in, did, err
	}

	if in.Initiative, err = rpc.GetInitiative.Unredacted(ctx, st.API, &apiv1.GetInitiativeRequest{
		Workspace: s.Workspace, Initiative: initiative,
	}); err != nil {
		return in, did, err
	}

	spoke := map[string]bool{}
	for from, more := uint32(0), true; more; more = from > 0 {
		page, err := rpc.ListContributions.Unredacted(ctx, st.API, &apiv1.ListContributionsRequest{
			Workspace: s.Workspace, Item: in.Decision.Item, Session: decision[:max(0, strings.LastIndex(decision, ":"))],
			From: from,
		})
		if err != nil {
			return in, did, err
		}

		for _, c := range page.Contributions {
			if in.Decision.ClosedAt == nil || c.At == nil || !c.At.AsTime().After(in.Decision.ClosedAt.AsTime()) {
				spoke[c.By] = true
			}
		}

		from = page.Next
	}

	did = CountParticipation(in.Decision, in.Initiative.GetParticipants(), spoke, s.Who)
	evaluator := access.Reader{Audience: access.Audience{Evaluates: true}}
	evaluator.RedactDecision(in.Decision)
	evaluator.RedactInitiative(in.Initiative)

	return in, did, nil
}

// CountParticipation counts what users did in a decision, without naming them. It covers every fact that the role rules
// use.
func CountParticipation(
	d *apiv1.DecisionView, roll []*apiv1.ParticipantView, spoke map[string]bool, who string,
) (p pages.Participation) {
	sits := []string{"user"}
	if who == evidence.Broad {
		sits = append(sits, "family", "psw")
	}

	belongs := func(constituency string, speaksFor []string, employed bool) bool {
		if len(speaksFor) == 0 {
			speaksFor = []string{constituency}
		}
		return !slices.ContainsFunc(speaksFor, func(code string) bool { return !slices.Contains(sits, code) }) &&
			(who != evidence.Strict || !employed)
	}

	voted := tookPart(d)
	totals := d.Tally.GetFor()+d.Tally.GetAgainst()+d.Tally.GetAbstain() > 0
	p.VotedUnknown = len(voted) == 0 && totals
	p.ConsensusClaimed = d.StatedOutcome != eventv1.Outcome_OUTCOME_UNSPECIFIED && len(voted) == 0 && !totals

	for code, n := range d.Unnamed {
		p.AllWeight += uint64(n)
		if slices.Contains(sits, code) {
			p.WithVote, p.Weight = p.WithVote+int(n), p.Weight+uint64(n)
		}
	}

	binding, listed := map[string]bool{}, map[string]bool{}
	for _, e := range export.Voters(d) {
		binding[e.Participant] = true
		p.AllWeight += max(e.Weight, 1)
	}

	count := func(n *int, yes bool) {
		if yes {
			*n++
		}
	}

	for _, e := range export.Electors(d) {
		listed[e.Participant] = true
		count(&p.Undeclared, e.Constituency == "" && len(e.SpeaksFor) == 0)

		if !belongs(e.Constituency, e.SpeaksFor, e.EmployedByDepartment) {
			continue
		}

		votes, consulted := binding[e.Participant], e.Standing == eventv1.Standing_STANDING_CONSULTED
		if votes {
			p.Weight += max(e.Weight, 1)
		}

		count(&p.WithVote, votes)
		count(&p.Voted, votes && voted[e.Participant])
		count(&p.Recused, e.Recused)
		count(&p.ByProxy, votes && e.Proxy != nil)
		count(&p.ProxyOutside, votes && e.Proxy != nil && !e.Proxy.Instructed && !slices.Contains(sits, e.Proxy.Constituency))
		count(&p.Asked, consulted)
		advised := func(a *eventv1.AdviceGiven) bool { return a.Participant == e.Participant }
		count(&p.Advised, consulted && slices.ContainsFunc(d.Advice, advised))
		count(&p.Informed, e.Standing == eventv1.Standing_STANDING_INFORMED)
		count(&p.Present, e.Present)
		count(&p.Spoke, spoke[e.Participant])
		count(&p.SpokeWithoutVote, spoke[e.Participant] && !votes)
	}

	for _, m := range roll { // people without any standing in the decision can have spoken, too
		if spoke[m.Participant] && !listed[m.Participant] && belongs(m.Constituency, m.SpeaksFor, m.EmployedByDepartment) {
			p.Spoke, p.SpokeWithoutVote = p.Spoke+1, p.SpokeWithoutVote+1
		}
	}

	return p
}

// tookPart returns everyone who voted, openly or in secret, or objected.
func tookPart(d *apiv1.DecisionView) map[string]bool {
	all := map[string]bool{}
	for _, b := range d.Ballots {
		all[b.Participant] = true
	}

	for _, id := range d.Box.GetTookPart() {
		all[id] = true
	}

	for _, a := range d.Acts {
		if a.Act.GetObjector() != "" {
			all[a.Act.Objector] = true
		}
	}

	return all
}

// TakeCoding draws a sample, stores a judgement, or finishes the sample.
func (st *Site) TakeCoding(w http.ResponseWriter, r *http.Request) error {
	form, err := st.form(w, r, codingFormBytes)
	if err != nil {
		return err
	}

	x, err := st.sampled(r)
	if err != nil {
		return err
	}

	lang, workspace := access.PageLanguage(w, r), r.PathValue("workspace")
	page := "/w/" + url.PathEscape(workspace) + "/coding?"
	if x.Sample == nil {
		n, err := strconv.Atoi(form.Get("n"))
		if err != nil || n < 1 || n > pages.MaxSampleSize || form.Get("do") != "begin" {
			return st.showCoding(w, r, x, "", pages.Say(lang, "page/coding-bad-number"), pages.ManualJudgement{})
		}
		s := &pages.Sample{
			Who: cmp.Or(form.Get("who"), evidence.Strict), Seed: access.NewSecret(seedBytes), From: form.Get("from"),
			To: form.Get("to"), KnownAt: timestamppb.New(time.Now().Add(-sampleDelay).Truncate(time.Second)),
		}
		http.Redirect(w, r, page+sampleQuery(s, n), http.StatusSeeOther)
		return nil
	}

	req := &peoplev1.CodingRequest{Account: x.Account, Workspace: workspace, Sample: x.Query}
	sent := pages.ManualJudgement{Role: form.Get("role"), Reason: strings.ReplaceAll(form.Get("reason"), "\r\n", "\n")}
	decision := form.Get("decision")

	if form.Has("leave") {
		sent.Role = pages.NotJudged
	}

	switch form.Get("do") {
	case "judge":
		if !slices.ContainsFunc(x.Decisions, func(d pages.SampledDecision) bool {
			return d.ID == decision
		}) || sent.Role == "" {
			return st.showCoding(w, r, x, decision, pages.Say(lang, "page/coding-no-role"), sent)
		}
		req.Put = &peoplev1.Coded{Decision: decision, Role: sent.Role, Reason: sent.Reason}
	case "finish":
		if at := slices.IndexFunc(x.Decisions, func(d pages.SampledDecision) bool {
			return d.Judgements[0].Role == ""
		}); at >= 0 {
			return st.showCoding(w, r, x, x.Decisions[at].ID, pages.Say(lang, "page/coding-not-all"), pages.ManualJudgement{})
		}
		req.Finish = true
	default:
		return st.showCoding(w, r, x, "", pages.Say(lang, "page/stale"), pages.ManualJudgement{})
	}

	if _, err := rpc.CallPeople(r.Context(), st.API, peoplecall.Coding, req); err != nil {
		refusal := st.Replies.RefusalFor(r.Context(), err)
		w.Header().Set(reply.HeaderCode, refusal.Code)
		return st.showCoding(w, r, x, decision, st.Replies.SentenceFor(refusal, lang), sent)
	}

	http.Redirect(w, r, page+x.Query, http.StatusSeeOther)
	return nil
}

const (
	// seedBytes gives seeds of eight characters: unpredictable before the draw, and short enough to read out.
	seedBytes = 6
	// sampleDelay is how far in the past a sample reads the record, because
	// a query about the last two seconds would have to wait for the views.
	sampleDelay = 3 * time.Second
)

// CodingFile returns a finished sample as a table with every evaluator's
// judgements and reasons. Refused: coding/not-finished.
func (st *Site) CodingFile(w http.ResponseWriter, r *http.Request) error {
	x, err := st.sampled(r)
	if err != nil {
		return err
	}

	if x.Sample == nil || !x.finished {
		return decider.Refuse("coding/not-finished")
	}

	var b bytes.Buffer
	if err := (export.CSV{}).Write(&b, pages.CodingTable(*x.Sample)); err != nil {
		return err
	}

	reply.SetAttachment(w, x.Workspace+"-coding", "csv")
	reply.WriteBytes(w, http.StatusOK, files.TypeCSV, b.Bytes())
	return nil
}
