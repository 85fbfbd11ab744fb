package gateway_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/call/query"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	api "tavolo/proto/tavolo/api/v1/apiv1connect"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/services/gateway/internal/gatewaytest"
)

const (
	decisionPage = "/w/dsm/d/orari:s:d/page"
	ballotPage   = "/w/dsm/d/orari:s:d/ballot"
)

var commandField = regexp.MustCompile(`name="command" value="([^"]+)"`)

// Objections appear at once and other choices after the close. The slip says so
// before the person votes, if the rule allows objections.
func TestSlipWarnsThatObjectionsAppearAtOnce(t *testing.T) {
	h := StartVoting(t)
	for method, want := range map[eventv1.Method]bool{
		eventv1.Method_METHOD_CONSENT: true, eventv1.Method_METHOD_CONSENSUS: true, eventv1.Method_METHOD_MAJORITY: false,
	} {
		Return(h, query.GetDecision, &apiv1.DecisionView{Id: "orari:s:d", Question: "Aprire il sabato?",
			Phase:   apiv1.DecisionPhase_DECISION_PHASE_OPEN,
			Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: method}}})

		for lang, note := range map[string]string{
			"it":          "Un&#39;obiezione la leggono subito tutti, con nome e motivo.",
			"it-x-facile": "tutti leggono subito il tuo nome e il motivo",
			"en":          "Everyone reads an objection at once, with the name and the reason.",
		} {
			body := h.Get(ballotPage+"?lang="+lang, Ada...).Body
			note, confirm := strings.Index(body, note), strings.Index(body, `type="submit"`)
			if (note >= 0) != want || confirm < 0 || want && note > confirm {
				t.Errorf("%s in %s: the note stands at %d, the button at %d", method, lang, note, confirm)
			}
		}
	}
}

// cast submits a ballot form like a browser.
func cast(h *Server, form url.Values, headers ...string) Response {
	h.T.Helper()
	stay := http.DefaultClient.CheckRedirect
	http.DefaultClient.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	defer func() { http.DefaultClient.CheckRedirect = stay }()
	all := append([]string{"Content-Type", "application/x-www-form-urlencoded", "Origin", h.URL(""), "Sec-Fetch-Site", "same-origin"}, Ada...)
	return h.Do(http.MethodPost, ballotPage, form.Encode(), append(all, headers...)...)
}

// Bruno refused to be named, so others see his short id.
func TestAMemberReadsADecisionWithNames(t *testing.T) {
	t.Parallel()
	h := StartVoting(t)
	r := h.Get(decisionPage, Ada...)
	if r.Status != http.StatusOK || r.Header.Get("Content-Type") != "text/html; charset=utf-8" || !strings.Contains(r.Body, "Ada") || strings.Contains(r.Body, "Bruno") || !strings.Contains(r.Body, ballotPage) {
		t.Errorf("%d %s", r.Status, r.Body)
	}
}

func TestAnonymousReadersSeePublicDecisionsWithoutPersons(t *testing.T) {
	t.Parallel()

	h := StartVoting(t)
	r := h.Get(decisionPage, Anonymous...)
	if r.Status != http.StatusUnauthorized || r.Code() != "account/signed-out" ||
		strings.Contains(r.Body, "Aprire il sabato") || len(Requests(h, query.GetDecision)) != 0 {
		t.Errorf("not public: %d %s %s", r.Status, r.Code(), r.Body)
	}

	h.SetInitiative(true)
	r = h.Get(decisionPage, Anonymous...)
	if r.Status != http.StatusOK || !strings.Contains(r.Body, "Aprire il sabato") {
		t.Fatalf("public: %d %s", r.Status, r.Body)
	}

	for _, person := range []string{"Ada", "Bruno", "p-ada", "p-bruno", "u1", ballotPage} {
		if strings.Contains(r.Body, person) {
			t.Errorf("%s is on a public page", person)
		}
	}

	for _, path := range []string{ballotPage, "/w/dsm/s/orari:s/minutes", "/v1/workspaces/dsm/sessions/orari:s/minutes.md", "/v1/workspaces/dsm/sessions/orari:s/minutes.json", "/v1/workspaces/dsm/sessions/orari:s.ics", "/pages"} {
		if r := h.Get(path, Anonymous...); r.Status != http.StatusUnauthorized {
			t.Errorf("%s of a public initiative: %d", path, r.Status)
		}
	}
}

// A member of another group has only public access.
func TestMembersOfOtherGroupsReadOnlyPublicData(t *testing.T) {
	t.Parallel()
	h := StartVoting(t)
	if r := h.Get("/w/dsm/d/altro:s:d/page", Ada...); r.Status != http.StatusForbidden || strings.Contains(r.Body, "Aprire") {
		t.Errorf("%d %s", r.Status, r.Body)
	}
	if r := h.Get("/w/dsm/s/altro:s/minutes", Ada...); r.Status != http.StatusForbidden {
		t.Errorf("%d", r.Status)
	}
}

func TestBallotFormCountsOnce(t *testing.T) {
	h := StartVoting(t)
	page := h.Get(ballotPage, Ada...)
	ids := commandField.FindAllStringSubmatch(page.Body, -1)
	if page.Status != http.StatusOK || len(ids) != 2 || ids[0][1] == ids[1][1] {
		t.Fatalf("%d, %d forms: %s", page.Status, len(ids), page.Body)
	}

	form := url.Values{"command": {ids[0][1]}, "participant": {"p-ada"}, "choice": {"for"}}
	for range 2 {
		if r := cast(h, form); r.Status != http.StatusSeeOther || !strings.HasPrefix(r.Header.Get("Location"), ballotPage+"/recorded?at=") {
			t.Fatalf("%d %s %s", r.Status, r.Header.Get("Location"), r.Body)
		}
	}

	all := h.Recorded()
	if len(all) != 2 || all[0].Id != all[1].Id {
		t.Fatalf("two of one form are not one command: %v", all)
	}

	b := all[0].GetCastBallots().GetBallots()
	if len(b) != 1 || b[0].Participant != "p-ada" || b[0].Choice != eventv1.Choice_CHOICE_FOR || b[0].EnteredBy != "" || all[0].Actor.GetParticipant() != "p-ada" {
		t.Errorf("%v", all[0])
	}

	form.Set("choice", "against")
	cast(h, form)

	if all = h.Recorded(); all[2].Id == all[0].Id {
		t.Error("another choice on the same form is taken for the first one sent twice")
	}

	cast(h, url.Values{"command": {ids[1][1]}, "participant": {"p-bruno"}, "choice": {"abstain"}})
	if all = h.Recorded(); len(all) != 4 || all[3].GetCastBallots().GetBallots()[0].GetParticipant() != "p-bruno" {
		t.Error("the holder of a proxy cannot vote with it")
	}
}

func TestConfirmationShowsTheRecordedBallot(t *testing.T) {
	t.Parallel()
	h := StartVoting(t)

	Return(h, query.GetOwnBallots, &apiv1.GetOwnBallotsResponse{Ballots: []*apiv1.OwnBallot{{Decision: "orari:s:d", Participant: "p-ada", Choice: eventv1.Choice_CHOICE_AGAINST, Open: true}}})

	r := h.Get(ballotPage+"/recorded?at=7&lang=en", Ada...)
	if r.Status != http.StatusOK || !strings.Contains(r.Body, "Recorded: Against.") ||
		LastRequest(h, query.GetOwnBallots).GetAtLeastSequence() != 7 {
		t.Errorf("%d %s", r.Status, r.Body)
	}
}

func TestLateBallotExplainsThatVotingClosed(t *testing.T) {
	h := StartVoting(t)
	id := commandField.FindStringSubmatch(h.Get(ballotPage, Ada...).Body)[1]

	h.Ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
		return nil, decider.Refuse("decision/not-open")
	}

	r := cast(h, url.Values{"command": {id}, "participant": {"p-ada"}, "choice": {"for"}}, "Accept-Language", "en")
	if r.Status != http.StatusConflict || !strings.Contains(r.Body, "Voting has closed already. This choice was not counted.") {
		t.Errorf("%d %s", r.Status, r.Body)
	}
}

func TestForeignOrIncompleteFormsCastNoBallot(t *testing.T) {
	h := StartVoting(t)
	id := commandField.FindStringSubmatch(h.Get(ballotPage, Ada...).Body)[1]

	good := func(changes ...string) url.Values {
		v := url.Values{"command": {id}, "participant": {"p-ada"}, "choice": {"for"}}
		for i := 0; i+1 < len(changes); i += 2 {
			v.Set(changes[i], changes[i+1])
		}
		return v
	}

	for name, c := range map[string]struct {
		got    Response
		status int
	}{
		"from another site":     {h.Do(http.MethodPost, ballotPage, good().Encode(), append([]string{"Content-Type", "application/x-www-form-urlencoded", "Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site"}, Ada...)...), http.StatusForbidden},
		"that says no origin":   {h.Do(http.MethodPost, ballotPage, good().Encode(), append([]string{"Content-Type", "application/x-www-form-urlencoded"}, Ada...)...), http.StatusForbidden},
		"as JSON":               {h.Do(http.MethodPost, ballotPage, `{}`, append([]string{"Content-Type", "application/json", "Origin", h.URL("")}, Ada...)...), http.StatusUnsupportedMediaType},
		"too large":             {cast(h, good("more", strings.Repeat("x", 5000))), http.StatusRequestEntityTooLarge},
		"without a choice":      {cast(h, good("choice", "")), http.StatusUnprocessableEntity},
		"with another choice":   {cast(h, good("choice", "perhaps")), http.StatusUnprocessableEntity},
		"with an id of its own": {cast(h, good("command", "1")), http.StatusUnprocessableEntity},
		"for somebody else":     {cast(h, good("participant", "p-carla")), http.StatusUnprocessableEntity},
		"of nobody": {
			h.Do(http.MethodPost, ballotPage, good().Encode(), append([]string{
				"Content-Type", "application/x-www-form-urlencoded",
			}, Anonymous...)...),
			http.StatusUnauthorized,
		},
	} {
		if c.got.Status != c.status {
			t.Errorf("a form %s: %d, want %d: %s", name, c.got.Status, c.status, c.got.Body)
		}
	}

	if n := len(h.Recorded()); n != 0 {
		t.Errorf("%d commands", n)
	}
	if r := h.Do(http.MethodPost, api.DecisionServiceCastBallotsProcedure, good().Encode(), "Content-Type", "application/x-www-form-urlencoded"); r.Status != http.StatusUnsupportedMediaType {
		t.Errorf("a form to an RPC: %d", r.Status)
	}
}

func TestPageLanguage_PrefersQueryThenCookieThenBrowser(t *testing.T) {
	t.Parallel()

	h := StartVoting(t)
	read := func(path string, headers ...string) (string, Response) {
		r := h.Get(path, append(headers, "Authorization", "Bearer "+OperatorToken)...)
		return r.Header.Get("Content-Language"), r
	}

	if lang, _ := read(decisionPage); lang != "it" {
		t.Errorf("without a wish %s", lang)
	}
	if lang, _ := read(decisionPage, "Accept-Language", "en"); lang != "en" {
		t.Errorf("the browser's: %s", lang)
	}
	if lang, _ := read(decisionPage, "Accept-Language", "en", "Cookie", "tavolo-language=it-x-facile"); lang != "it-x-facile" {
		t.Errorf("kept: %s", lang)
	}

	lang, r := read(decisionPage+"?lang=en", "Cookie", "tavolo-language=it")
	if lang != "en" || !strings.HasPrefix(r.Header.Get("Set-Cookie"), "tavolo-language=en; Path=/; Max-Age=") || !strings.Contains(r.Body, `<html lang="en">`) {
		t.Errorf("chosen: %s, %s", lang, r.Header.Get("Set-Cookie"))
	}
	if lang, r := read(decisionPage + "?lang=xx"); lang != "it" || r.Header.Get("Set-Cookie") != "" {
		t.Errorf("one that we do not speak: %s", lang)
	}
}

func TestPagesLoadOnlyLocalStylesAndNoScript(t *testing.T) {
	t.Parallel()
	h := StartVoting(t)
	r := h.Get(decisionPage, Ada...)
	for _, sign := range []string{"<script", "style=", "onclick", "http://", "https://"} {
		if strings.Contains(r.Body, sign) {
			t.Errorf("%s is on the page", sign)
		}
	}

	if css := h.Get("/pages.css", Anonymous...); css.Status != http.StatusOK ||
		!strings.Contains(css.Body, "@page") || css.Header.Get("Content-Type") != "text/css; charset=utf-8" {
		t.Errorf("%d %s", css.Status, css.Header.Get("Content-Type"))
	}
}

func TestSessionCalendarFile(t *testing.T) {
	t.Parallel()

	h := StartVoting(t)
	starts := timestamppb.New(time.Date(2026, 3, 5, 15, 0, 0, 0, time.UTC))
	phase := apiv1.SessionPhase_SESSION_PHASE_PREPARED

	Respond(h, query.GetSession, func(q *apiv1.GetSessionRequest) (*apiv1.SessionView, error) {
		return &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: q.Session, Title: "Terzo",
			StartsAt: starts,
			Minutes:  90, Phase: phase}, Sequence: 3}, nil
	})

	r := h.Get("/v1/workspaces/dsm/sessions/orari:s.ics", Ada...)
	if r.Status != http.StatusOK || r.Header.Get("Content-Type") != "text/calendar; charset=utf-8" || !strings.Contains(r.Body, "UID:orari:s@dsm.tavolo\r\n") || !strings.Contains(r.Body, "DTEND:20260305T163000Z\r\n") || !strings.Contains(r.Body, h.Gateway.Addr()) {
		t.Errorf("%d %s", r.Status, r.Body)
	}
	if r := h.Get("/v1/workspaces/dsm/sessions/orari:s", Ada...); r.Header.Get("Content-Type") != "application/json" {
		t.Error("the session itself is no longer there")
	}

	phase = apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF
	// Outlook ignores the status.
	for lang, title := range map[string]string{"it": "Annullato: Terzo", "en": "Cancelled: Terzo"} {
		r := h.Get("/v1/workspaces/dsm/sessions/orari:s.ics?lang="+lang, Ada...)
		if !strings.Contains(r.Body, "SUMMARY:"+title+"\r\n") {
			t.Errorf("%s: %s", lang, r.Body)
		}
	}

	starts = nil
	if r := h.Get("/v1/workspaces/dsm/sessions/orari:s.ics", Ada...); r.Status != http.StatusNotFound || r.Code() != "gateway/no-day" {
		t.Errorf("without a day: %d", r.Status)
	}
}

// The minutes respect consents that the reader may not see.
func TestMinutesRespectConsentsHiddenFromTheReader(t *testing.T) {
	t.Parallel()

	h := StartVoting(t)
	Return(h, query.GetSession, &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Title: "Terzo", Phase: apiv1.SessionPhase_SESSION_PHASE_OPEN}, Items: []*apiv1.ItemView{
		{Id: "orari:i", Title: "Sabato", Contributions: []*apiv1.ContributionView{{Number: 1, By: "p-bruno", Text: "Parole di troppo"}}},
	}})

	for _, path := range []string{"/w/dsm/s/orari:s/minutes", "/v1/workspaces/dsm/sessions/orari:s/minutes.md"} {
		r := h.Get(path, Ada...)
		if r.Status != http.StatusOK || strings.Contains(r.Body, "Bruno") || strings.Contains(r.Body, "Parole di troppo") || !strings.Contains(r.Body, "Parole non riportate.") {
			t.Errorf("%s: %d %s", path, r.Status, r.Body)
		}
	}

	if r := h.Get("/v1/workspaces/dsm/sessions/orari:s/minutes.md", Ada...); r.Header.Get("Content-Type") != "text/markdown; charset=utf-8" || r.Header.Get("Content-Disposition") != `attachment; filename="orari-s.md"` {
		t.Errorf("%v", r.Header)
	}
}

func TestTheMinutesFileIsAnAttachment(t *testing.T) {
	t.Parallel()
	h := StartVoting(t)

	Return(h, query.ExportMinutes, &apiv1.ExportMinutesResponse{File: []byte(`{"format":"tavolo-minutes/1"}`), Sequence: 9})

	r := h.Get("/v1/workspaces/dsm/sessions/orari:s/minutes.json", Ada...)
	if r.Status != http.StatusOK || r.Header.Get("Content-Type") != "application/json" || r.Header.Get("Content-Disposition") != `attachment; filename="orari-s.json"` || r.Header.Get("Tavolo-Sequence") != "9" || r.Body != `{"format":"tavolo-minutes/1"}` {
		t.Errorf("%d %v %s", r.Status, r.Header, r.Body)
	}
}

var choiceField = regexp.MustCompile(`value="([a-z]+)" required checked`)

// If the ledger or another service is unavailable, the page returns the voter's choice with the same command id.
func TestUnsentBallotReturnsWithItsChoice(t *testing.T) {
	for name, trouble := range map[string]struct {
		begin, end func(*Server)
		status     int
	}{
		"the ledger fails": {func(h *Server) {
			h.Ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
				return nil, decider.Refuse("eventlog/unknown-outcome")
			}
		}, func(h *Server) { h.Ledger = nil }, http.StatusInternalServerError},
		"the disk is full": {func(h *Server) {
			h.Ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
				return nil, decider.Refuse("eventlog/storage", "reason", "full")
			}
		}, func(h *Server) { h.Ledger = nil }, http.StatusServiceUnavailable},
		"the views are away": {func(h *Server) {
			Refuse(h, query.GetDecision, "bus/unavailable", "service", "views")
		}, func(h *Server) {
			Return(h, query.GetDecision, &apiv1.DecisionView{Id: "orari:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN})
		}, http.StatusServiceUnavailable},
	} {
		h := StartVoting(t)
		id := commandField.FindStringSubmatch(h.Get(ballotPage, Ada...).Body)[1]
		form := url.Values{"command": {id}, "participant": {"p-ada"}, "choice": {"against"}}
		cast(h, form) // the sender does not know the result of the first attempt

		h.Mu.Lock()
		first := h.Commands[0].Commands[0].Id
		h.Mu.Unlock()

		trouble.begin(h)
		r := cast(h, form, "Accept-Language", "en")
		kept := choiceField.FindStringSubmatch(r.Body)
		if r.Status != trouble.status || !strings.Contains(r.Body, "Your vote has not been sent yet") || !strings.Contains(r.Body, `value="`+id+`"`) || kept == nil || kept[1] != "against" {
			t.Errorf("%s: %d %s", name, r.Status, r.Body)
		}

		trouble.end(h)
		if r := cast(h, form); r.Status != http.StatusSeeOther {
			t.Errorf("%s: sent again: %d %s", name, r.Status, r.Body)
		}
		if all := h.Recorded(); all[len(all)-1].Id != first {
			t.Errorf("%s: sent again it is another command", name)
		}

		form.Set("command", "<script>")
		trouble.begin(h)

		if r := cast(h, form); strings.Contains(r.Body, "script&gt;") || strings.Contains(r.Body, "<script>") {
			t.Errorf("%s: a form that is none of ours comes back: %s", name, r.Body)
		}
	}
}

func TestBlindVoteShowsAFormOnlyWithoutAPaper(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		unlocked, paper bool
		says            string
	}{
		{false, false, "The box is still locked"},
		{true, true, "Vote on the device that took it"},
		{true, false, "whoever controls the server could look"},
	} {
		h := StartVoting(t)
		Return(h, query.GetDecision, &apiv1.DecisionView{
			Id: "orari:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, Charter: &eventv1.Charter{Boxed: true},
			Box: &apiv1.BoxView{Blind: &apiv1.BlindView{Unlocked: c.unlocked}},
		})

		Return(h, query.GetOwnBallots, &apiv1.GetOwnBallotsResponse{Ballots: []*apiv1.OwnBallot{
			{Decision: "orari:s:d", Participant: "p-ada", Open: true, PaperTaken: c.paper},
		}})

		r := h.Get(ballotPage+"?lang=en", Ada...)
		if !strings.Contains(r.Body, c.says) || commandField.MatchString(r.Body) != (c.unlocked && !c.paper) {
			t.Errorf("%+v: %s", c, r.Body)
		}
	}
}
