package gateway_test

import (
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// ada is the browser of Ada, who has a seat in the initiative orari of dsm.
var ada = []string{"Cookie", "tavolo-device=of-ada"}

// openPages starts a test server where Ada takes part and may vote for herself and for Bruno.
func openPages(t *testing.T) *testServer {
	t.Helper()

	h := open(t)
	h.devices["of-ada"] = &peoplev1.IdentifyResponse{Device: "d1", Account: "a1", Memberships: []*apiv1.Membership{
		{Workspace: "dsm", Initiative: "orari", Participant: "p-ada", Grant: apiv1.Grant_GRANT_TAKE_PART},
	}}
	h.showInitiative(false)

	h.respond("get_decision", func(proto.Message) (proto.Message, error) {
		return &apiv1.DecisionView{Id: "orari:s:d", Question: "Aprire il sabato?", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN,
			Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_MAJORITY}, Implementer: "p-bruno"},
			Electors: []*eventv1.Elector{
				{Participant: "p-ada", Constituency: "user", Standing: eventv1.Standing_STANDING_BINDING_VOTE},
				{Participant: "p-bruno", Constituency: "user", Standing: eventv1.Standing_STANDING_BINDING_VOTE, Proxy: &eventv1.Proxy{To: "p-ada"}},
			}}, nil
	})

	h.respond("get_own_ballots", func(proto.Message) (proto.Message, error) {
		return &apiv1.GetOwnBallotsResponse{Ballots: []*apiv1.OwnBallot{{Decision: "orari:s:d", Participant: "p-ada", Open: true}, {Decision: "orari:s:d", Participant: "p-bruno", Open: true}}}, nil
	})

	return h
}

// showInitiative sets whether the initiative is public.
func (h *testServer) showInitiative(public bool) {
	h.respond("get_initiative", func(proto.Message) (proto.Message, error) {
		return &apiv1.InitiativeView{Public: public, Initiative: &apiv1.InitiativeSummary{Id: "orari", Title: "Orari"}, Participants: []*apiv1.ParticipantView{
			{Participant: "p-ada", Ref: "u1", Name: "Ada"},
			{Participant: "p-bruno", Ref: "u2", Name: "Bruno", Consents: []*eventv1.ConsentStated{{Participant: "p-bruno", Consent: "name_in_minutes"}, {Participant: "p-bruno", Consent: "words_in_minutes"}}},
		}}, nil
	})
}

const (
	decisionPage = "/w/dsm/d/orari:s:d/page"
	ballotPage   = "/w/dsm/d/orari:s:d/ballot"
)

var commandField = regexp.MustCompile(`name="command" value="([^"]+)"`)

// Objections appear at once and other choices after the close. The slip says so
// before the person votes, if the rule allows objections.
func TestSlipWarnsThatObjectionsAppearAtOnce(t *testing.T) {
	h := openPages(t)
	for method, want := range map[eventv1.Method]bool{
		eventv1.Method_METHOD_CONSENT: true, eventv1.Method_METHOD_CONSENSUS: true, eventv1.Method_METHOD_MAJORITY: false,
	} {
		h.respond("get_decision", func(proto.Message) (proto.Message, error) {
			return &apiv1.DecisionView{Id: "orari:s:d", Question: "Aprire il sabato?",
				Phase:   apiv1.DecisionPhase_DECISION_PHASE_OPEN,
				Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: method}}}, nil
		})

		for lang, note := range map[string]string{
			"it":          "Un&#39;obiezione la leggono subito tutti, con nome e motivo.",
			"it-x-facile": "tutti leggono subito il tuo nome e il motivo",
			"en":          "Everyone reads an objection at once, with the name and the reason.",
		} {
			body := h.do(http.MethodGet, ballotPage+"?lang="+lang, "", ada...).body
			note, confirm := strings.Index(body, note), strings.Index(body, `type="submit"`)
			if (note >= 0) != want || confirm < 0 || want && note > confirm {
				t.Errorf("%s in %s: the note stands at %d, the button at %d", method, lang, note, confirm)
			}
		}
	}
}

// cast submits a ballot form like a browser.
func (h *testServer) cast(form url.Values, headers ...string) reply {
	h.t.Helper()
	stay := http.DefaultClient.CheckRedirect
	http.DefaultClient.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	defer func() { http.DefaultClient.CheckRedirect = stay }()
	all := append([]string{"Content-Type", "application/x-www-form-urlencoded", "Origin", "http://" + h.gateway.Addr(), "Sec-Fetch-Site", "same-origin"}, ada...)
	return h.do(http.MethodPost, ballotPage, form.Encode(), append(all, headers...)...)
}

func (h *testServer) recorded() []*commandv1.Command {
	h.mu.Lock()
	defer h.mu.Unlock()
	var all []*commandv1.Command
	for _, b := range h.commands {
		all = append(all, b.Commands...)
	}
	return all
}

// Bruno refused to be named, so others see his short id.
func TestAMemberReadsADecisionWithNames(t *testing.T) {
	t.Parallel()
	h := openPages(t)
	r := h.do(http.MethodGet, decisionPage, "", ada...)
	if r.status != http.StatusOK || r.header.Get("Content-Type") != "text/html; charset=utf-8" || !strings.Contains(r.body, "Ada") || strings.Contains(r.body, "Bruno") || !strings.Contains(r.body, ballotPage) {
		t.Errorf("%d %s", r.status, r.body)
	}
}

func TestAnonymousReadersSeePublicDecisionsWithoutPersons(t *testing.T) {
	t.Parallel()

	h := openPages(t)
	r := h.do(http.MethodGet, decisionPage, "", anonymous...)
	if r.status != http.StatusUnauthorized || r.header.Get("Tavolo-Code") != "account/signed-out" ||
		strings.Contains(r.body, "Aprire il sabato") || h.queryCount("get_decision") != 0 {
		t.Errorf("not public: %d %s %s", r.status, r.header.Get("Tavolo-Code"), r.body)
	}

	h.showInitiative(true)
	r = h.do(http.MethodGet, decisionPage, "", anonymous...)
	if r.status != http.StatusOK || !strings.Contains(r.body, "Aprire il sabato") {
		t.Fatalf("public: %d %s", r.status, r.body)
	}

	for _, person := range []string{"Ada", "Bruno", "p-ada", "p-bruno", "u1", ballotPage} {
		if strings.Contains(r.body, person) {
			t.Errorf("%s is on a public page", person)
		}
	}

	for _, path := range []string{ballotPage, "/w/dsm/s/orari:s/minutes", "/v1/workspaces/dsm/sessions/orari:s/minutes.md", "/v1/workspaces/dsm/sessions/orari:s/minutes.json", "/v1/workspaces/dsm/sessions/orari:s.ics", "/pages"} {
		if r := h.do(http.MethodGet, path, "", anonymous...); r.status != http.StatusUnauthorized {
			t.Errorf("%s of a public initiative: %d", path, r.status)
		}
	}
}

// A member of another group has only public access.
func TestMembersOfOtherGroupsReadOnlyPublicData(t *testing.T) {
	t.Parallel()
	h := openPages(t)
	if r := h.do(http.MethodGet, "/w/dsm/d/altro:s:d/page", "", ada...); r.status != http.StatusForbidden || strings.Contains(r.body, "Aprire") {
		t.Errorf("%d %s", r.status, r.body)
	}
	if r := h.do(http.MethodGet, "/w/dsm/s/altro:s/minutes", "", ada...); r.status != http.StatusForbidden {
		t.Errorf("%d", r.status)
	}
}

func TestBallotFormCountsOnce(t *testing.T) {
	h := openPages(t)
	page := h.do(http.MethodGet, ballotPage, "", ada...)
	ids := commandField.FindAllStringSubmatch(page.body, -1)
	if page.status != http.StatusOK || len(ids) != 2 || ids[0][1] == ids[1][1] {
		t.Fatalf("%d, %d forms: %s", page.status, len(ids), page.body)
	}

	form := url.Values{"command": {ids[0][1]}, "participant": {"p-ada"}, "choice": {"for"}}
	for range 2 {
		if r := h.cast(form); r.status != http.StatusSeeOther || !strings.HasPrefix(r.header.Get("Location"), ballotPage+"/recorded?at=") {
			t.Fatalf("%d %s %s", r.status, r.header.Get("Location"), r.body)
		}
	}

	all := h.recorded()
	if len(all) != 2 || all[0].Id != all[1].Id {
		t.Fatalf("two of one form are not one command: %v", all)
	}

	b := all[0].GetCastBallots().GetBallots()
	if len(b) != 1 || b[0].Participant != "p-ada" || b[0].Choice != eventv1.Choice_CHOICE_FOR || b[0].EnteredBy != "" || all[0].Actor.GetParticipant() != "p-ada" {
		t.Errorf("%v", all[0])
	}

	form.Set("choice", "against")
	h.cast(form)

	if all = h.recorded(); all[2].Id == all[0].Id {
		t.Error("another choice on the same form is taken for the first one sent twice")
	}

	h.cast(url.Values{"command": {ids[1][1]}, "participant": {"p-bruno"}, "choice": {"abstain"}})
	if all = h.recorded(); len(all) != 4 || all[3].GetCastBallots().GetBallots()[0].GetParticipant() != "p-bruno" {
		t.Error("the holder of a proxy cannot vote with it")
	}
}

func TestConfirmationShowsTheRecordedBallot(t *testing.T) {
	t.Parallel()
	h := openPages(t)

	h.respond("get_own_ballots", func(proto.Message) (proto.Message, error) {
		return &apiv1.GetOwnBallotsResponse{Ballots: []*apiv1.OwnBallot{{Decision: "orari:s:d", Participant: "p-ada", Choice: eventv1.Choice_CHOICE_AGAINST, Open: true}}}, nil
	})

	r := h.do(http.MethodGet, ballotPage+"/recorded?at=7&lang=en", "", ada...)
	if r.status != http.StatusOK || !strings.Contains(r.body, "Recorded: Against.") ||
		h.lastMinimumSequence("get_own_ballots") != 7 {
		t.Errorf("%d %s", r.status, r.body)
	}
}

func TestLateBallotExplainsThatVotingClosed(t *testing.T) {
	h := openPages(t)
	id := commandField.FindStringSubmatch(h.do(http.MethodGet, ballotPage, "", ada...).body)[1]

	h.ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
		return nil, decider.Refuse("decision/not-open")
	}

	r := h.cast(url.Values{"command": {id}, "participant": {"p-ada"}, "choice": {"for"}}, "Accept-Language", "en")
	if r.status != http.StatusConflict || !strings.Contains(r.body, "Voting has closed already. This choice was not counted.") {
		t.Errorf("%d %s", r.status, r.body)
	}
}

func TestForeignOrIncompleteFormsCastNoBallot(t *testing.T) {
	h := openPages(t)
	id := commandField.FindStringSubmatch(h.do(http.MethodGet, ballotPage, "", ada...).body)[1]

	good := func(changes ...string) url.Values {
		v := url.Values{"command": {id}, "participant": {"p-ada"}, "choice": {"for"}}
		for i := 0; i+1 < len(changes); i += 2 {
			v.Set(changes[i], changes[i+1])
		}
		return v
	}

	for name, c := range map[string]struct {
		got    reply
		status int
	}{
		"from another site":     {h.do(http.MethodPost, ballotPage, good().Encode(), append([]string{"Content-Type", "application/x-www-form-urlencoded", "Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site"}, ada...)...), http.StatusForbidden},
		"that says no origin":   {h.do(http.MethodPost, ballotPage, good().Encode(), append([]string{"Content-Type", "application/x-www-form-urlencoded"}, ada...)...), http.StatusForbidden},
		"as JSON":               {h.do(http.MethodPost, ballotPage, `{}`, append([]string{"Content-Type", "application/json", "Origin", "http://" + h.gateway.Addr()}, ada...)...), http.StatusUnsupportedMediaType},
		"too large":             {h.cast(good("more", strings.Repeat("x", 5000))), http.StatusRequestEntityTooLarge},
		"without a choice":      {h.cast(good("choice", "")), http.StatusUnprocessableEntity},
		"with another choice":   {h.cast(good("choice", "perhaps")), http.StatusUnprocessableEntity},
		"with an id of its own": {h.cast(good("command", "1")), http.StatusUnprocessableEntity},
		"for somebody else":     {h.cast(good("participant", "p-carla")), http.StatusUnprocessableEntity},
		"of nobody": {
			h.do(http.MethodPost, ballotPage, good().Encode(), append([]string{
				"Content-Type", "application/x-www-form-urlencoded",
			}, anonymous...)...),
			http.StatusUnauthorized,
		},
	} {
		if c.got.status != c.status {
			t.Errorf("a form %s: %d, want %d: %s", name, c.got.status, c.status, c.got.body)
		}
	}

	if n := len(h.recorded()); n != 0 {
		t.Errorf("%d commands", n)
	}
	if r := h.do(http.MethodPost, "/tavolo.api.v1.DecisionService/CastBallots", good().Encode(), "Content-Type", "application/x-www-form-urlencoded"); r.status != http.StatusUnsupportedMediaType {
		t.Errorf("a form to an RPC: %d", r.status)
	}
}

func TestPageLanguage_PrefersQueryThenCookieThenBrowser(t *testing.T) {
	t.Parallel()

	h := openPages(t)
	read := func(path string, headers ...string) (string, reply) {
		r := h.do(http.MethodGet, path, "", append(headers, "Authorization", "Bearer "+operator)...)
		return r.header.Get("Content-Language"), r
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
	if lang != "en" || !strings.HasPrefix(r.header.Get("Set-Cookie"), "tavolo-language=en; Path=/; Max-Age=") || !strings.Contains(r.body, `<html lang="en">`) {
		t.Errorf("chosen: %s, %s", lang, r.header.Get("Set-Cookie"))
	}
	if lang, r := read(decisionPage + "?lang=xx"); lang != "it" || r.header.Get("Set-Cookie") != "" {
		t.Errorf("one that we do not speak: %s", lang)
	}
}

func TestPagesLoadOnlyLocalStylesAndNoScript(t *testing.T) {
	t.Parallel()
	h := openPages(t)
	r := h.do(http.MethodGet, decisionPage, "", ada...)
	for _, sign := range []string{"<script", "style=", "onclick", "http://", "https://"} {
		if strings.Contains(r.body, sign) {
			t.Errorf("%s is on the page", sign)
		}
	}

	if css := h.do(http.MethodGet, "/pages.css", "", anonymous...); css.status != http.StatusOK ||
		!strings.Contains(css.body, "@page") || css.header.Get("Content-Type") != "text/css; charset=utf-8" {
		t.Errorf("%d %s", css.status, css.header.Get("Content-Type"))
	}
}

func TestSessionCalendarFile(t *testing.T) {
	t.Parallel()

	h := openPages(t)
	starts := timestamppb.New(time.Date(2026, 3, 5, 15, 0, 0, 0, time.UTC))
	phase := apiv1.SessionPhase_SESSION_PHASE_PREPARED

	h.respond("get_session", func(q proto.Message) (proto.Message, error) {
		return &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: q.(*apiv1.GetSessionRequest).Session, Title: "Terzo",
			StartsAt: starts,
			Minutes:  90, Phase: phase}, Sequence: 3}, nil
	})

	r := h.do(http.MethodGet, "/v1/workspaces/dsm/sessions/orari:s.ics", "", ada...)
	if r.status != http.StatusOK || r.header.Get("Content-Type") != "text/calendar; charset=utf-8" || !strings.Contains(r.body, "UID:orari:s@dsm.tavolo\r\n") || !strings.Contains(r.body, "DTEND:20260305T163000Z\r\n") || !strings.Contains(r.body, h.gateway.Addr()) {
		t.Errorf("%d %s", r.status, r.body)
	}
	if r := h.do(http.MethodGet, "/v1/workspaces/dsm/sessions/orari:s", "", ada...); r.header.Get("Content-Type") != "application/json" {
		t.Error("the session itself is no longer there")
	}

	phase = apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF
	// Outlook ignores the status.
	for lang, title := range map[string]string{"it": "Annullato: Terzo", "en": "Cancelled: Terzo"} {
		r := h.do(http.MethodGet, "/v1/workspaces/dsm/sessions/orari:s.ics?lang="+lang, "", ada...)
		if !strings.Contains(r.body, "SUMMARY:"+title+"\r\n") {
			t.Errorf("%s: %s", lang, r.body)
		}
	}

	starts = nil
	if r := h.do(http.MethodGet, "/v1/workspaces/dsm/sessions/orari:s.ics", "", ada...); r.status != http.StatusNotFound || code(t, r) != "gateway/no-day" {
		t.Errorf("without a day: %d", r.status)
	}
}

// The minutes respect consents that the reader may not see.
func TestMinutesRespectConsentsHiddenFromTheReader(t *testing.T) {
	t.Parallel()

	h := openPages(t)
	h.respond("get_session", func(proto.Message) (proto.Message, error) {
		return &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s", Title: "Terzo", Phase: apiv1.SessionPhase_SESSION_PHASE_OPEN}, Items: []*apiv1.ItemView{
			{Id: "orari:i", Title: "Sabato", Contributions: []*apiv1.ContributionView{{Number: 1, By: "p-bruno", Text: "Parole di troppo"}}},
		}}, nil
	})

	for _, path := range []string{"/w/dsm/s/orari:s/minutes", "/v1/workspaces/dsm/sessions/orari:s/minutes.md"} {
		r := h.do(http.MethodGet, path, "", ada...)
		if r.status != http.StatusOK || strings.Contains(r.body, "Bruno") || strings.Contains(r.body, "Parole di troppo") || !strings.Contains(r.body, "Parole non riportate.") {
			t.Errorf("%s: %d %s", path, r.status, r.body)
		}
	}

	if r := h.do(http.MethodGet, "/v1/workspaces/dsm/sessions/orari:s/minutes.md", "", ada...); r.header.Get("Content-Type") != "text/markdown; charset=utf-8" || r.header.Get("Content-Disposition") != `attachment; filename="orari-s.md"` {
		t.Errorf("%v", r.header)
	}
}

func TestTheMinutesFileIsAnAttachment(t *testing.T) {
	t.Parallel()
	h := openPages(t)

	h.respond("export_minutes", func(proto.Message) (proto.Message, error) {
		return &apiv1.ExportMinutesResponse{File: []byte(`{"format":"tavolo-minutes/1"}`), Sequence: 9}, nil
	})

	r := h.do(http.MethodGet, "/v1/workspaces/dsm/sessions/orari:s/minutes.json", "", ada...)
	if r.status != http.StatusOK || r.header.Get("Content-Type") != "application/json" || r.header.Get("Content-Disposition") != `attachment; filename="orari-s.json"` || r.header.Get("Tavolo-Sequence") != "9" || r.body != `{"format":"tavolo-minutes/1"}` {
		t.Errorf("%d %v %s", r.status, r.header, r.body)
	}
}

var choiceField = regexp.MustCompile(`value="([a-z]+)" required checked`)

// If the ledger or another service is unavailable, the page returns the voter's choice with the same command id.
func TestUnsentBallotReturnsWithItsChoice(t *testing.T) {
	for name, trouble := range map[string]struct {
		begin, end func(*testServer)
		status     int
	}{
		"the ledger fails": {func(h *testServer) {
			h.ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
				return nil, decider.Refuse("eventlog/unknown-outcome")
			}
		}, func(h *testServer) { h.ledger = nil }, http.StatusInternalServerError},
		"the disk is full": {func(h *testServer) {
			h.ledger = func(*commandv1.CommandBatch) (*commandv1.Receipt, error) {
				return nil, decider.Refuse("eventlog/storage", "reason", "full")
			}
		}, func(h *testServer) { h.ledger = nil }, http.StatusServiceUnavailable},
		"the views are away": {func(h *testServer) {
			h.refuse("get_decision", "bus/unavailable", "service", "views")
		}, func(h *testServer) {
			h.respond("get_decision", func(proto.Message) (proto.Message, error) {
				return &apiv1.DecisionView{Id: "orari:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN}, nil
			})
		}, http.StatusServiceUnavailable},
	} {
		h := openPages(t)
		id := commandField.FindStringSubmatch(h.do(http.MethodGet, ballotPage, "", ada...).body)[1]
		form := url.Values{"command": {id}, "participant": {"p-ada"}, "choice": {"against"}}
		h.cast(form) // the sender does not know the result of the first attempt

		h.mu.Lock()
		first := h.commands[0].Commands[0].Id
		h.mu.Unlock()

		trouble.begin(h)
		r := h.cast(form, "Accept-Language", "en")
		kept := choiceField.FindStringSubmatch(r.body)
		if r.status != trouble.status || !strings.Contains(r.body, "Your vote has not been sent yet") || !strings.Contains(r.body, `value="`+id+`"`) || kept == nil || kept[1] != "against" {
			t.Errorf("%s: %d %s", name, r.status, r.body)
		}

		trouble.end(h)
		if r := h.cast(form); r.status != http.StatusSeeOther {
			t.Errorf("%s: sent again: %d %s", name, r.status, r.body)
		}
		if all := h.recorded(); all[len(all)-1].Id != first {
			t.Errorf("%s: sent again it is another command", name)
		}

		form.Set("command", "<script>")
		trouble.begin(h)

		if r := h.cast(form); strings.Contains(r.body, "script&gt;") || strings.Contains(r.body, "<script>") {
			t.Errorf("%s: a form that is none of ours comes back: %s", name, r.body)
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
		h := openPages(t)
		h.respond("get_decision", func(proto.Message) (proto.Message, error) {
			return &apiv1.DecisionView{
				Id: "orari:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, Charter: &eventv1.Charter{Boxed: true},
				Box: &apiv1.BoxView{Blind: &apiv1.BlindView{Unlocked: c.unlocked}},
			}, nil
		})

		h.respond("get_own_ballots", func(proto.Message) (proto.Message, error) {
			return &apiv1.GetOwnBallotsResponse{Ballots: []*apiv1.OwnBallot{
				{Decision: "orari:s:d", Participant: "p-ada", Open: true, PaperTaken: c.paper},
			}}, nil
		})

		r := h.do(http.MethodGet, ballotPage+"?lang=en", "", ada...)
		if !strings.Contains(r.body, c.says) || commandField.MatchString(r.body) != (c.unlocked && !c.paper) {
			t.Errorf("%+v: %s", c, r.body)
		}
	}
}
