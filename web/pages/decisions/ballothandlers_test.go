package decisions_test

import (
	"html"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	. "tavolo/tests/gatewaytest"
	_ "tavolo/tests/gatewaytest/withpages"
)

// Objections appear at once and other choices after the close. The form says so
// before the person votes, if the rule allows objections.
func TestSlipWarnsThatObjectionsAppearAtOnce(t *testing.T) {
	server := StartVoting(t)
	for method, want := range map[eventv1.Method]bool{
		eventv1.Method_METHOD_CONSENT: true, eventv1.Method_METHOD_CONSENSUS: true, eventv1.Method_METHOD_MAJORITY: false,
	} {
		Return(server, query.GetDecision, &apiv1.DecisionView{Id: "orari:s:d", Question: "Aprire il sabato?",
			Phase:   apiv1.DecisionPhase_DECISION_PHASE_OPEN,
			Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: method}}})

		for lang, note := range map[string]string{
			"it":          "Se ti opponi, il gruppo legge subito anche il motivo",
			"it-x-facile": "Se dici no, il gruppo legge subito anche il motivo",
			"en":          "the group reads your reason too, at once",
		} {
			body := server.Get(BallotPage+"?lang="+lang, Ada...).Body
			note, confirm := strings.Index(body, note), strings.Index(body, `type="submit"`)
			if (note >= 0) != want || confirm < 0 || want && note > confirm {
				t.Errorf(
					"%s in %s: the note stands at %d, the button at %d; want a note before the button: %v", method, lang, note,
					confirm, want,
				)
			}
		}
	}
}

// cast submits Ada's ballot form and does not follow the redirect. Tests that call it must not be parallel.
func cast(server *Server, form url.Values, headers ...string) Response {
	server.T.Helper()
	previous := http.DefaultClient.CheckRedirect
	http.DefaultClient.CheckRedirect = func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }
	defer func() { http.DefaultClient.CheckRedirect = previous }()

	return server.Submit(BallotPage, form, slices.Concat([]string{"Sec-Fetch-Site", "same-origin"}, Ada, headers)...)
}

func TestBallotFormCountsOnce(t *testing.T) {
	server := StartVoting(t)
	ids := server.Get(BallotPage, Ada...).WantOK().FormIDs()
	if len(ids) != 2 || ids[0] == ids[1] {
		t.Fatalf("form ids = %q, want two different ones", ids)
	}

	form := url.Values{"command": {ids[0]}, "participant": {"p-ada"}, "choice": {"for"}}
	for range 2 {
		next := cast(server, form).WantStatus(http.StatusSeeOther).Header.Get("Location")
		if want := BallotPage + "/recorded?at="; !strings.HasPrefix(next, want) {
			t.Fatalf("the form leads to %q, want %s…", next, want)
		}
	}

	commands := server.WantCommands(2)
	first := commands[0]
	if first.Id != commands[1].Id {
		t.Fatalf("a form sent twice has the ids %s and %s, want one", first.Id, commands[1].Id)
	}
	ballots := first.GetCastBallots().GetBallots()
	if len(ballots) != 1 || ballots[0].Participant != "p-ada" || ballots[0].Choice != eventv1.Choice_CHOICE_FOR ||
		ballots[0].EnteredBy != "" || first.Actor.GetParticipant() != "p-ada" {
		t.Errorf("command = %v, want Ada's own ballot in favour", first)
	}

	form.Set("choice", "against")
	cast(server, form)
	if server.WantCommands(3)[2].Id == first.Id {
		t.Error("another choice on the same form has the id of the first, want a new one")
	}

	cast(server, url.Values{"command": {ids[1]}, "participant": {"p-bruno"}, "choice": {"abstain"}})
	if got := server.WantCommands(4)[3].GetCastBallots().GetBallots()[0].GetParticipant(); got != "p-bruno" {
		t.Errorf("the proxy holder voted for %q, want p-bruno", got)
	}
}

func TestConfirmationShowsTheRecordedBallot(t *testing.T) {
	t.Parallel()
	server := StartVoting(t)

	Return(server, query.GetOwnBallots, &apiv1.GetOwnBallotsResponse{
		Ballots: []*apiv1.OwnBallot{{
			Decision: "orari:s:d", Participant: "p-ada", Choice: eventv1.Choice_CHOICE_AGAINST, Open: true,
		}},
	})

	server.Get(BallotPage+"/recorded?at=7&lang=en", Ada...).WantOK().WantBody("Recorded: Against.")
	if got := LastRequest(server, query.GetOwnBallots).GetAtLeastSequence(); got != 7 {
		t.Errorf("the page waits for sequence %d, want 7", got)
	}
}

func TestLateBallotExplainsThatVotingClosed(t *testing.T) {
	server := StartVoting(t)
	id := server.Get(BallotPage, Ada...).FormIDs()[0]
	server.RefuseCommands("decision/not-open")

	page := cast(server, url.Values{"command": {id}, "participant": {"p-ada"}, "choice": {"for"}}, "Accept-Language", "en")
	page.WantStatus(http.StatusConflict).WantBody("Voting has already closed, so your choice was not counted.")
}

func TestForeignOrIncompleteFormsCastNoBallot(t *testing.T) {
	server := StartVoting(t)
	id := server.Get(BallotPage, Ada...).FormIDs()[0]
	valid := url.Values{"command": {id}, "participant": {"p-ada"}, "choice": {"for"}}
	castWith := func(field, value string) Response {
		form := maps.Clone(valid)
		form.Set(field, value)
		return cast(server, form)
	}
	post := func(body string, browser []string, headers ...string) Response {
		return server.Do(http.MethodPost, BallotPage, body, append(headers, browser...)...)
	}

	post(valid.Encode(), Ada, "Content-Type", FormType, "Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site").
		WantStatus(http.StatusForbidden)
	post(valid.Encode(), Ada, "Content-Type", FormType).For("no origin").WantStatus(http.StatusForbidden)
	post(`{}`, Ada, "Content-Type", "application/json", "Origin", server.URL("")).WantStatus(
		http.StatusUnsupportedMediaType,
	)
	post(valid.Encode(), Anonymous, "Content-Type", FormType).WantStatus(http.StatusUnauthorized)
	castWith("more", strings.Repeat("x", 5000)).WantStatus(http.StatusRequestEntityTooLarge)
	castWith("choice", "").WantStatus(http.StatusUnprocessableEntity)
	castWith("choice", "perhaps").WantStatus(http.StatusUnprocessableEntity)
	castWith("command", "1").WantStatus(http.StatusUnprocessableEntity)
	castWith("participant", "p-carla").WantStatus(http.StatusUnprocessableEntity)
	server.WantCommands(0)

	server.Do(http.MethodPost, apipath.DecisionServiceCastBallots, valid.Encode(), "Content-Type", FormType).
		WantStatus(http.StatusUnsupportedMediaType)
}

// If the ledger or another service is unavailable, the page returns the voter's choice with the same command id.
func TestUnsentBallotReturnsWithItsChoice(t *testing.T) {
	restoreLedger := func(server *Server) { server.LedgerResponse = nil }
	for name, trouble := range map[string]struct {
		begin, end func(*Server)
		status     int
	}{
		"the ledger fails": {
			func(server *Server) { server.RefuseCommands("eventlog/unknown-outcome") }, restoreLedger,
			http.StatusInternalServerError,
		},
		"the disk is full": {
			func(server *Server) { server.RefuseCommands("eventlog/storage", "reason", "full") }, restoreLedger,
			http.StatusServiceUnavailable,
		},
		"the views are away": {func(server *Server) {
			Refuse(server, query.GetDecision, "bus/unavailable", "service", "views")
		}, func(server *Server) {
			Return(server, query.GetDecision, &apiv1.DecisionView{
				Id: "orari:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN,
			})
		}, http.StatusServiceUnavailable},
	} {
		server := StartVoting(t)
		id := server.Get(BallotPage, Ada...).FormIDs()[0]
		form := url.Values{"command": {id}, "participant": {"p-ada"}, "choice": {"against"}}
		cast(server, form) // the sender does not know the result of the first attempt
		firstID := server.ReceivedCommands()[0].Id

		trouble.begin(server)
		page := cast(server, form, "Accept-Language", "en").For(name).WantStatus(trouble.status)
		page.WantBody("Your vote has not been sent yet", `value="`+id+`"`, `value="against" required checked`)
		page.WantBodyWithout(`value="for" required checked`)

		trouble.end(server)
		cast(server, form).For(name).WantStatus(http.StatusSeeOther)
		if commands := server.ReceivedCommands(); commands[len(commands)-1].Id != firstID {
			t.Errorf("%s: the repeated form has the id %s, want %s", name, commands[len(commands)-1].Id, firstID)
		}

		form.Set("command", "<script>")
		trouble.begin(server)
		cast(server, form).For(name).WantBodyWithout("script&gt;", "<script>")
	}
}

func TestBlindVoteShowsAFormOnlyWithoutAPaper(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		unlocked, paper bool
		status          string
	}{
		{false, false, "The box is still locked"},
		{true, true, "on the device that took it"},
		{true, false, "technicians could read your vote"},
	} {
		server := StartVoting(t)
		Return(server, query.GetDecision, &apiv1.DecisionView{
			Id: "orari:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, Charter: &eventv1.Charter{Boxed: true},
			Box: &apiv1.BoxView{Blind: &apiv1.BlindView{Unlocked: c.unlocked}},
		})

		Return(server, query.GetOwnBallots, &apiv1.GetOwnBallotsResponse{Ballots: []*apiv1.OwnBallot{
			{Decision: "orari:s:d", Participant: "p-ada", Open: true, PaperTaken: c.paper},
		}})

		page := server.Get(BallotPage+"?lang=en", Ada...).WantBody(c.status)
		if got, want := len(page.FormIDs()) > 0, c.unlocked && !c.paper; got != want {
			t.Errorf("%+v: the page has a form: %v, want %v", c, got, want)
		}
	}
}

func TestFormOfAnotherPerson_IsRefused(t *testing.T) {
	server := StartVoting(t)
	page := server.Get(BallotPage, Ada...).WantBody(`name="person" value="a1"`)

	form := url.Values{"command": {page.FormIDs()[0]}, "participant": {"p-bruno"}, "choice": {"for"}, "person": {"a2"}}
	cast(server, form).WantRefusal(http.StatusUnauthorized, "account/other-person")
	server.WantCommands(0)

	form.Set("person", "a1")
	cast(server, form).WantStatus(http.StatusSeeOther)
}

// The page for sending a ballot again is built from the form alone, also after a second failure.
func TestUnsentSecretBallot_KeepsItsPromiseOrWarning(t *testing.T) {
	const promise, warning = "page/who-reads-secret-ballot", "page/few-may-guess"
	t.Run("many can vote", func(t *testing.T) { expectOnEveryBallot(t, &apiv1.BoxView{}, promise, warning) })
	t.Run("few can vote", func(t *testing.T) { expectOnEveryBallot(t, &apiv1.BoxView{FewCanVote: true}, warning, promise) })
}

func expectOnEveryBallot(t *testing.T, box *apiv1.BoxView, wanted, unwanted string) {
	server := StartVoting(t)
	Return(server, query.GetDecision, &apiv1.DecisionView{
		Id: "orari:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_OPEN, Charter: &eventv1.Charter{Boxed: true}, Box: box,
	})
	afterLead := func(loc doc.Locale, key string) string {
		return html.EscapeString(doc.Private(doc.Readership(nil).Line(loc, key)).Rest)
	}
	page := server.Get(BallotPage, Ada...).WantOK()
	page.WantBody(afterLead("it", wanted))
	Refuse(server, query.GetDecision, "bus/unavailable", "service", "views")

	hiddenField := regexp.MustCompile(`type="hidden" name="(\w+)" value="([^"]*)"`)
	for range 2 {
		form := url.Values{"choice": {"for"}}
		for _, field := range hiddenField.FindAllStringSubmatch(page.Body, -1) {
			form.Add(field[1], field[2])
		}

		page = cast(server, form, "Accept-Language", "en").WantStatus(http.StatusServiceUnavailable)
		page.WantBody(afterLead("en", wanted))
		page.WantBodyWithout(afterLead("en", unwanted))
		page.WantBodyWithout(afterLead("en", "page/who-reads-open-ballot"))
	}
}
