package gateway_test

import (
	"html"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/call/peoplecall"
	"tavolo/internal/call/query"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/services/gateway/internal/gatewaytest"
)

var slip = regexp.MustCompile(`(?s)name="command" value="([^"]*)".*?name="do" value="([^"]*)".*?name="who" value="([^"]*)".*?<button[^>]*>([^<]*)<`)

// Each form about the lead becomes a command with the same rules as in the client.
func TestLeadFormsWithoutJavaScript(t *testing.T) {
	t.Parallel()

	h := Start(t)
	view := &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Title: "Lunedì", Phase: apiv1.SessionPhase_SESSION_PHASE_OPEN},
		Seats: []*apiv1.ParticipantView{{Participant: "giulia", Name: "Giulia", Present: true}, {Participant: "me", Name: "Anna", Namesake: 2, Present: true}, {Participant: "gone", Name: "Elio"}}}
	Respond(h, query.GetSession, func(*apiv1.GetSessionRequest) (*apiv1.SessionView, error) { return view, nil })
	Return(h, peoplecall.ListGrants, &apiv1.ListGrantsResponse{})
	anna, giulia := h.SignIn("anna", Member(TakePart, "me")), h.SignIn("giulia", Member(Facilitate, "giulia"))
	const page = "/w/dsm/s/orari:s/lead"

	// send presses a button on the page and returns the resulting command.
	send := func(button string, who []string) *commandv1.Command {
		t.Helper()

		shown := h.Get(page+"?lang=it", who...)
		for _, f := range slip.FindAllStringSubmatch(shown.Body, -1) {
			if f[4] != button {
				continue
			}
			before := len(h.Commands)
			r := h.Do(http.MethodPost, page, url.Values{"command": {f[1]}, "do": {f[2]}, "who": {f[3]}}.Encode(), append([]string{"Content-Type", "application/x-www-form-urlencoded"}, who...)...)
			if r.Status != http.StatusOK || len(h.Commands) != before+1 { // the client followed the redirect
				t.Fatalf("%s: %d %s, %d commands", button, r.Status, r.Body, len(h.Commands)-before)
			}
			return h.Commands[before].Commands[0]
		}

		t.Fatalf("there is no button %q in %s", button, shown.Body)
		return nil
	}

	if c := send("Passa la guida a Anna (2)", giulia).GetHandOverLead(); c.GetParticipant() != "me" || c.Session != "orari:s" {
		t.Errorf("%v", c)
	}
	if c := send("Chiedi di guidare l&#39;incontro", anna).GetAskToLead(); c.GetParticipant() != "me" {
		t.Errorf("%v", c)
	}

	view.Lead = &apiv1.LeadView{Asks: []*apiv1.LeadAsk{{Participant: "gone", Among: []string{"me", "gone"}, Agreed: []string{"gone"}, Needed: 2}}}
	if c := send("Sono d&#39;accordo", anna).GetAgreeToLead(); c.GetParticipant() != "me" || c.With != "gone" {
		t.Errorf("%v", c)
	}
	if c := send("Sono qui: guido io", giulia).GetHandOverLead(); c == nil || c.Participant != "" {
		t.Errorf("%v", c)
	}
	if strings.Contains(h.Log.String(), "request failed") {
		t.Errorf("what was done is logged as a failure: %s", h.Log)
	}

	// A refusal appears on the page, and an invalid form sends no command.
	h.Ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
		return nil, decider.Refuse("session/closed")
	}

	for body, want := range map[string]int{"command=019aa000-0000-7000-8000-000000000001&do=agree&who=gone": http.StatusConflict, "command=x&do=agree&who=gone": http.StatusUnprocessableEntity, "do=everything": http.StatusUnprocessableEntity} {
		r := h.Do(http.MethodPost, page, body, append([]string{"Content-Type", "application/x-www-form-urlencoded"}, anna...)...)
		if r.Status != want || !strings.Contains(r.Body, `role="alert"`) {
			t.Errorf("%s: %d %s", body, r.Status, r.Body)
		}
	}

	if r := h.Get(page, Anonymous...); r.Status != http.StatusUnauthorized {
		t.Errorf("nobody reads it: %d", r.Status)
	}
}

var actForm = regexp.MustCompile(
	`(?s)<form method="post".*?name="command" value="([^"]*)".*?name="do" value="([^"]*)".*?name="who" value="([^"]*)".*?</form>`,
)

// acts returns the act and subject of each form on a page, and the form ids.
func acts(page string) (all []string, ids map[string]string) {
	ids = map[string]string{}
	for _, f := range actForm.FindAllStringSubmatch(page, -1) {
		what := strings.TrimSpace(f[2] + " " + f[3])
		all, ids[what] = append(all, what), f[1]
	}
	return all, ids
}

// sendAct submits a form like a browser.
func sendAct(h *Server, page string, form url.Values, who ...string) Response {
	return h.Do(http.MethodPost, page, form.Encode(), append([]string{"Content-Type", "application/x-www-form-urlencoded", "Origin", h.URL("")}, who...)...)
}

// Each form is offered only to people who may use it, and becomes one command.
func TestActsWithoutJavaScript(t *testing.T) {
	t.Parallel()

	const open, closed, posed = apiv1.DecisionPhase_DECISION_PHASE_OPEN, apiv1.DecisionPhase_DECISION_PHASE_CLOSED, apiv1.DecisionPhase_DECISION_PHASE_POSED
	prepared, over, off := apiv1.SessionPhase_SESSION_PHASE_PREPARED, apiv1.SessionPhase_SESSION_PHASE_CLOSED, apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF

	dispute := func(by string, proposed bool) []*apiv1.OpenDisputeView {
		d := &apiv1.OpenDisputeView{By: by, Text: "Ero assente"}
		if proposed {
			d.ProposedAt, d.Proposal = timestamppb.New(time.Unix(1, 0)), "Si corregge"
		}
		return []*apiv1.OpenDisputeView{d}
	}

	said := []*apiv1.ContributionView{{Number: 1, By: "me", Text: "Mie"}, {Number: 2, By: "other", Text: "Altrui"}, {Number: 3, By: "other", Text: "Battute da me", EnteredBy: "me"}, {Number: 4, By: "me", WordsGone: apiv1.WordsGone_WORDS_GONE_WITHDRAWN}}
	const change, meeting, mine = "/w/dsm/d/orari:s:d/change", "/w/dsm/s/orari:s/change", "/w/dsm/s/orari:s/words"
	for name, c := range map[string]struct {
		page     string
		decision *apiv1.DecisionView
		session  *apiv1.SessionView
		// Anna takes part, Giulia facilitates, and Elio takes part and leads this session.
		anna, elio, giulia []string
		as, send, text     string
		want               string
	}{
		"a question that was begun": {page: change, decision: &apiv1.DecisionView{Phase: posed, Question: "Q", Item: "orari:i"}, elio: []string{"reword", "throw-away"}, giulia: []string{"reword", "throw-away"},
			as: "elio", send: "reword", text: "Aprire il sabato?", want: `pose_decision:{workspace:"dsm" decision:"orari:s:d" item:"orari:i" question:{sealed} reword:true}`},
		"thrown away":  {page: change, decision: &apiv1.DecisionView{Phase: posed}, elio: []string{"reword", "throw-away"}, giulia: []string{"reword", "throw-away"}, as: "elio", send: "throw-away", want: `strike_decision:{workspace:"dsm" decision:"orari:s:d"}`},
		"an open vote": {page: change, decision: &apiv1.DecisionView{Phase: open}, elio: []string{"cancel"}, giulia: []string{"cancel"}, as: "elio", send: "cancel", text: "Per errore", want: `cancel_voting:{workspace:"dsm" decision:"orari:s:d" reason:{sealed}}`},
		"a closed one": {page: change, decision: &apiv1.DecisionView{Phase: closed}, anna: []string{"contest"}, elio: []string{"contest"}, giulia: []string{"contest"},
			as: "anna", send: "contest", text: "Non ho votato", want: `contest_minutes:{workspace:"dsm" decision:"orari:s:d" by:"me" text:{sealed}}`},
		"a dispute": {page: change, decision: &apiv1.DecisionView{Phase: closed, OpenDisputes: dispute("me", false)}, anna: []string{"take-back"}, elio: []string{"contest"}, giulia: []string{"settle me", "contest"},
			as: "giulia", send: "settle me", text: "Si corregge", want: `settle_dispute:{workspace:"dsm" decision:"orari:s:d" by:"giulia" text:{sealed} contested_by:"me"}`},
		"a proposal": {page: change, decision: &apiv1.DecisionView{Phase: closed, OpenDisputes: dispute("me", true)}, anna: []string{"agree", "decline", "take-back"}, elio: []string{"contest"}, giulia: []string{"settle me", "contest"},
			as: "anna", send: "agree", want: `answer_settlement:{workspace:"dsm" decision:"orari:s:d" by:"me" agreed:true}`},
		"a proposal that is not enough": {page: change, decision: &apiv1.DecisionView{Phase: closed, OpenDisputes: dispute("me", true)}, anna: []string{"agree", "decline", "take-back"}, elio: []string{"contest"}, giulia: []string{"settle me", "contest"},
			as: "anna", send: "decline", text: "Manca il mio voto", want: `answer_settlement:{workspace:"dsm" decision:"orari:s:d" by:"me" text:{sealed}}`},
		"a dispute taken back": {page: change, decision: &apiv1.DecisionView{Phase: closed, OpenDisputes: dispute("me", false)}, anna: []string{"take-back"}, elio: []string{"contest"}, giulia: []string{"settle me", "contest"},
			as: "anna", send: "take-back", want: `withdraw_dispute:{workspace:"dsm" decision:"orari:s:d" by:"me"}`},
		"a meeting to come": {page: meeting, session: &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Phase: prepared, Title: "Lunedì", Minutes: 90}}, giulia: []string{"move", "call-off"},
			as: "giulia", send: "move", want: `describe_session:{workspace:"dsm" session:"orari:s" title:{sealed} starts_at:{seconds:1772730000} minutes:90}`},
		"one that is called off": {page: meeting, session: &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Phase: prepared}}, giulia: []string{"move", "call-off"}, as: "giulia", send: "call-off", want: `call_off_session:{workspace:"dsm" session:"orari:s"}`},
		"announced again":        {page: meeting, session: &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Phase: off}}, giulia: []string{"announce"}, as: "giulia", send: "announce", want: `reopen_session:{workspace:"dsm" session:"orari:s"}`},
		"closed by mistake":      {page: meeting, session: &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Phase: over}}, giulia: []string{"reopen"}, as: "giulia", send: "reopen", want: `reopen_session:{workspace:"dsm" session:"orari:s"}`},
		"begun by mistake": {page: meeting, session: &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Phase: apiv1.SessionPhase_SESSION_PHASE_OPEN}}, elio: []string{"not-begun"}, giulia: []string{"not-begun"},
			as: "elio", send: "not-begun", want: `take_back_opening:{workspace:"dsm" session:"orari:s"}`},
		"own words": {page: mine, session: &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s"}, Items: []*apiv1.ItemView{{Id: "orari:i", Title: "Sabato", Contributions: said}}}, anna: []string{"correct orari:i 1", "withdraw orari:i 1", "correct orari:i 3"},
			as: "anna", send: "correct orari:i 1", text: "Meglio", want: `word_contribution:{workspace:"dsm" item:"orari:i" session:"orari:s" number:1 by:"me" text:{sealed}}`},
		"words taken back": {page: mine, session: &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s"}, ApprovedBy: []string{"giulia"}, Items: []*apiv1.ItemView{{Id: "orari:i", Title: "Sabato", Contributions: said}}}, anna: []string{"correct orari:i 1", "withdraw orari:i 1"},
			as: "anna", send: "withdraw orari:i 1", want: `withdraw_contribution:{workspace:"dsm" item:"orari:i" session:"orari:s" number:1 by:"me"}`},
	} {
		t.Run(name, func(t *testing.T) {
			h := StartVoting(t)
			Respond(h, query.LedSessions, func(q *apiv1.LeadsRequest) (*apiv1.LeadsResponse, error) {
				if q.Participant == "elio" {
					return &apiv1.LeadsResponse{Sessions: []string{"orari:s"}}, nil
				}
				return &apiv1.LeadsResponse{}, nil
			})

			if c.decision != nil {
				c.decision.Id = "orari:s:d"
				Respond(h, query.GetDecision, func(*apiv1.GetDecisionRequest) (*apiv1.DecisionView, error) { return c.decision, nil })
			} else {
				Respond(h, query.GetSession, func(*apiv1.GetSessionRequest) (*apiv1.SessionView, error) { return c.session, nil })
			}

			people := map[string][]string{"anna": h.SignIn("anna", Member(TakePart, "me")), "elio": h.SignIn("elio", Member(TakePart, "elio")), "giulia": h.SignIn("giulia", Member(Facilitate, "giulia"))}
			id := ""
			for who, want := range map[string][]string{"anna": c.anna, "elio": c.elio, "giulia": c.giulia} {
				r := h.Get(c.page, people[who]...)
				got, ids := acts(r.Body)
				if r.Status != http.StatusOK || !slices.Equal(got, want) {
					t.Errorf("%s is offered %q, want %q: %d %s", who, got, want, r.Status, r.Body)
				}
				if who == c.as {
					id = ids[c.send]
				}
			}

			do, about, _ := strings.Cut(c.send, " ")
			form := url.Values{"command": {id}, "do": {do}, "who": {about}, "text": {c.text}}
			if do == "move" {
				form.Set("when", "2026-03-05T18:00") // in Italian time
			}
			if r := sendAct(h, c.page, form, people[c.as]...); r.Status != http.StatusOK { // the client followed the redirect
				t.Fatalf("%d %s", r.Status, r.Body)
			}

			sendAct(h, c.page, form, people[c.as]...)
			all := h.Recorded()
			if len(all) != 2 || all[0].Id != all[1].Id {
				t.Fatalf("a form that is sent twice is not one command: %v", all)
			}
			if got := formatCommand(all[0]); got != c.want {
				t.Errorf("it became\n%s, want\n%s", got, c.want)
			}
		})
	}
}

var sealedText = regexp.MustCompile(`sealed:\{[^{}]*\}`)

// formatCommand formats a command without id, actor and correlation.
func formatCommand(c *commandv1.Command) string {
	c = proto.CloneOf(c)
	c.Id, c.Actor, c.Correlation = "", nil, ""
	return sealedText.ReplaceAllString(strings.Join(strings.Fields(c.String()), " "), "sealed")
}

// After any refusal the page shows the reason and keeps the input.
func TestRefusedFormKeepsItsInput(t *testing.T) {
	t.Parallel()

	h := StartVoting(t)
	Return(h, query.LedSessions, &apiv1.LeadsResponse{})

	Return(h, query.GetDecision, &apiv1.DecisionView{Id: "orari:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED})

	const page = "/w/dsm/d/orari:s:d/change"
	_, ids := acts(h.Get(page, Ada...).Body)
	typed := "Ero <b>assente</b>\r\ne non ho votato"
	form := url.Values{"command": {ids["contest"]}, "do": {"contest"}, "text": {typed}}
	kept := html.EscapeString("Ero <b>assente</b>\ne non ho votato")

	for code, want := range map[string]struct {
		status int
		says   string
	}{
		"decision/already-contested": {http.StatusConflict, "decision/already-contested"},
		"bus/unavailable":            {http.StatusServiceUnavailable, "Invia di nuovo"},
	} {
		h.Ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) { return nil, decider.Refuse(code) }
		r := sendAct(h, page, form, Ada...)
		if r.Status != want.status || !strings.Contains(r.Body, want.says) || !strings.Contains(r.Body, kept) || !strings.Contains(r.Body, ids["contest"]) || !strings.Contains(r.Body, `role="alert"`) {
			t.Errorf("%s: %d %s", code, r.Status, r.Body)
		}
	}

	h.Ledger = nil
	before := len(h.Recorded())

	for name, form := range map[string]url.Values{
		"without a text":        {"command": {ids["contest"]}, "do": {"contest"}, "text": {" \n"}},
		"with an id of its own": {"command": {"1"}, "do": {"contest"}, "text": {"x"}},
		"of another page":       {"command": {ids["contest"]}, "do": {"withdraw"}, "who": {"orari:i 1"}},
	} {
		if r := sendAct(h, page, form, Ada...); r.Status != http.StatusUnprocessableEntity || !strings.Contains(r.Body, `role="alert"`) {
			t.Errorf("a form %s: %d %s", name, r.Status, r.Body)
		}
	}

	if n := len(h.Recorded()); n != before {
		t.Errorf("%d commands came of it", n-before)
	}
}
