package site_test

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

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway"
	. "tavolo/tests/gatewaytest"
	_ "tavolo/tests/gatewaytest/withpages"
)

var actForm = regexp.MustCompile(
	`(?s)<form method="post".*?name="command" value="([^"]*)".*?name="do" value="([^"]*)".*?name="who" value="([^"]*)".*?</form>`,
)

// offeredActs returns the act and subject of each form on a page, and the form ids.
func offeredActs(page string) (acts []string, ids map[string]string) {
	ids = map[string]string{}
	for _, match := range actForm.FindAllStringSubmatch(page, -1) {
		act := strings.TrimSpace(match[2] + " " + match[3])
		acts = append(acts, act)
		ids[act] = match[1]
	}
	return acts, ids
}

// Each form is offered only to people who may use it, and becomes one command.
func TestActsWithoutJavaScript(t *testing.T) {
	t.Parallel()

	const (
		open   = apiv1.DecisionPhase_DECISION_PHASE_OPEN
		closed = apiv1.DecisionPhase_DECISION_PHASE_CLOSED
		posed  = apiv1.DecisionPhase_DECISION_PHASE_POSED
	)
	inPhase := func(phase apiv1.SessionPhase) *apiv1.SessionView {
		mayReopen := phase == apiv1.SessionPhase_SESSION_PHASE_CLOSED
		session := &apiv1.SessionSummary{Id: "orari:s", Phase: phase, MayReopen: mayReopen}
		if mayReopen {
			session.ClosedAt = timestamppb.New(testclock.Now())
		}
		return &apiv1.SessionView{Session: session}
	}

	dispute := func(by string, proposed bool) []*apiv1.OpenDisputeView {
		d := &apiv1.OpenDisputeView{By: by, Text: "Ero assente"}
		if proposed {
			d.ProposedAt, d.Proposal = timestamppb.New(time.Unix(1, 0)), "Si corregge"
		}
		return []*apiv1.OpenDisputeView{d}
	}

	contributions := []*apiv1.ContributionView{
		{Number: 1, By: "me", Text: "Mie"}, {Number: 2, By: "other", Text: "Altrui"},
		{Number: 3, By: "other", Text: "Battute da me", EnteredBy: "me"},
		{Number: 4, By: "me", WordsGone: apiv1.WordsGone_WORDS_GONE_WITHDRAWN},
	}
	const change, meeting, mine = "/w/dsm/d/orari:s:d/change", "/w/dsm/s/orari:s/change", "/w/dsm/s/orari:s/words"
	withWords := func(approvedBy ...string) *apiv1.SessionView {
		items := []*apiv1.ItemView{{Id: "orari:i", Title: "Sabato", Contributions: contributions}}
		return &apiv1.SessionView{Session: &apiv1.SessionSummary{Id: "orari:s"}, Items: items, ApprovedBy: approvedBy}
	}
	planned := inPhase(apiv1.SessionPhase_SESSION_PHASE_PREPARED)
	planned.Session.Title, planned.Session.Minutes = "Lunedì", 90

	for name, c := range map[string]struct {
		page     string
		decision *apiv1.DecisionView
		session  *apiv1.SessionView
		// Anna takes part, Giulia facilitates, and Elio takes part and leads this session.
		anna, elio, giulia []string
		as, send, text     string
		want               string
		// wantScreen is set if the form leads into the web client.
		wantScreen string
	}{
		"a question that was begun": {
			page: change, decision: &apiv1.DecisionView{Phase: posed, Question: "Q", Item: "orari:i"},
			elio: []string{"reword", "throw-away"}, giulia: []string{"reword", "throw-away"},
			as: "elio", send: "reword", text: "Aprire il sabato?",
			want: `pose_decision:{workspace:"dsm" decision:"orari:s:d" item:"orari:i" question:{sealed} reword:true}`,
		},
		"thrown away": {
			page: change, decision: &apiv1.DecisionView{Phase: posed}, elio: []string{"reword", "throw-away"},
			giulia: []string{"reword", "throw-away"}, as: "elio", send: "throw-away",
			want: `strike_decision:{workspace:"dsm" decision:"orari:s:d"}`,
		},
		"an open vote": {
			page: change, decision: &apiv1.DecisionView{Phase: open}, elio: []string{"cancel"}, giulia: []string{"cancel"},
			as: "elio", send: "cancel", text: "Per errore",
			want: `cancel_voting:{workspace:"dsm" decision:"orari:s:d" reason:{sealed}}`,
		},
		"a closed one": {
			page: change, decision: &apiv1.DecisionView{Phase: closed}, anna: []string{"contest"}, elio: []string{"contest"},
			giulia: []string{"contest"},
			as:     "anna", send: "contest", text: "Non ho votato",
			want: `contest_minutes:{workspace:"dsm" decision:"orari:s:d" by:"me" text:{sealed}}`,
		},
		"a dispute": {
			page: change, decision: &apiv1.DecisionView{Phase: closed, OpenDisputes: dispute("me", false)},
			anna: []string{"take-back"}, elio: []string{"contest"}, giulia: []string{"settle me", "contest"},
			as: "giulia", send: "settle me", text: "Si corregge",
			want: `settle_dispute:{workspace:"dsm" decision:"orari:s:d" by:"giulia" text:{sealed} contested_by:"me"}`,
		},
		"a proposal": {
			page: change, decision: &apiv1.DecisionView{Phase: closed, OpenDisputes: dispute("me", true)},
			anna: []string{"agree", "decline", "take-back"}, elio: []string{"contest"}, giulia: []string{"settle me", "contest"},
			as: "anna", send: "agree", want: `answer_settlement:{workspace:"dsm" decision:"orari:s:d" by:"me" agreed:true}`,
		},
		"a proposal that is not enough": {
			page: change, decision: &apiv1.DecisionView{Phase: closed, OpenDisputes: dispute("me", true)},
			anna: []string{"agree", "decline", "take-back"}, elio: []string{"contest"}, giulia: []string{"settle me", "contest"},
			as: "anna", send: "decline", text: "Manca il mio voto",
			want: `answer_settlement:{workspace:"dsm" decision:"orari:s:d" by:"me" text:{sealed}}`,
		},
		"a dispute taken back": {
			page: change, decision: &apiv1.DecisionView{Phase: closed, OpenDisputes: dispute("me", false)},
			anna: []string{"take-back"}, elio: []string{"contest"}, giulia: []string{"settle me", "contest"},
			as: "anna", send: "take-back", want: `withdraw_dispute:{workspace:"dsm" decision:"orari:s:d" by:"me"}`,
		},
		"a meeting to come": {
			page: meeting, session: planned, giulia: []string{"move", "call-off"}, as: "giulia", send: "move",
			want: `describe_session:{workspace:"dsm" session:"orari:s" title:{sealed} starts_at:{seconds:1772730000} minutes:90}`,
		},
		"one that is called off": {
			page: meeting, session: inPhase(apiv1.SessionPhase_SESSION_PHASE_PREPARED), giulia: []string{"move", "call-off"},
			as: "giulia", send: "call-off", want: `call_off_session:{workspace:"dsm" session:"orari:s"}`,
		},
		"announced again": {
			page: meeting, session: inPhase(apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF), giulia: []string{"announce"},
			as: "giulia", send: "announce", want: `reopen_session:{workspace:"dsm" session:"orari:s"}`,
		},
		"closed by mistake": {
			page: meeting, session: inPhase(apiv1.SessionPhase_SESSION_PHASE_CLOSED), giulia: []string{"reopen"}, as: "giulia",
			send: "reopen", want: `reopen_session:{workspace:"dsm" session:"orari:s"}`, wantScreen: "/w/dsm/s/orari:s",
		},
		"begun by mistake": {
			page: meeting, session: inPhase(apiv1.SessionPhase_SESSION_PHASE_OPEN), elio: []string{"not-begun"},
			giulia: []string{"not-begun"},
			as:     "elio", send: "not-begun", want: `take_back_opening:{workspace:"dsm" session:"orari:s"}`,
		},
		"own words": {
			page: mine, session: withWords(), anna: []string{"correct orari:i 1", "withdraw orari:i 1", "correct orari:i 3"},
			as: "anna", send: "correct orari:i 1", text: "Meglio",
			want: `word_contribution:{workspace:"dsm" item:"orari:i" session:"orari:s" number:1 by:"me" text:{sealed}}`,
		},
		"words taken back": {
			page: mine, session: withWords("giulia"), anna: []string{"correct orari:i 1", "withdraw orari:i 1"},
			as: "anna", send: "withdraw orari:i 1",
			want: `withdraw_contribution:{workspace:"dsm" item:"orari:i" session:"orari:s" number:1 by:"me"}`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			server := StartWith(t, gateway.Options{Web: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Client-Path", r.URL.Path)
			})})
			server.SetInitiative(false)
			Respond(server, query.LedSessions, func(q *apiv1.LeadsRequest) (*apiv1.LeadsResponse, error) {
				if q.Participant == "elio" {
					return &apiv1.LeadsResponse{Sessions: []string{"orari:s"}}, nil
				}
				return &apiv1.LeadsResponse{}, nil
			})

			if c.decision != nil {
				c.decision.Id = "orari:s:d"
				Return(server, query.GetDecision, c.decision)
			} else {
				Return(server, query.GetSession, c.session)
			}

			people := map[string][]string{
				"anna": server.SignIn("anna", Member(TakePart, "me")), "elio": server.SignIn("elio", Member(TakePart, "elio")),
				"giulia": server.SignIn("giulia", Member(Facilitate, "giulia")),
			}
			id := ""
			for who, want := range map[string][]string{"anna": c.anna, "elio": c.elio, "giulia": c.giulia} {
				got, ids := offeredActs(server.Get(c.page, people[who]...).WantOK().Body)
				if !slices.Equal(got, want) {
					t.Errorf("%s is offered %q, want %q", who, got, want)
				}
				if who == c.as {
					id = ids[c.send]
				}
			}

			act, subject, _ := strings.Cut(c.send, " ")
			form := url.Values{"command": {id}, "do": {act}, "who": {subject}, "text": {c.text}}
			if act == "move" {
				form.Set("when", "2026-03-05T18:00") // in Italian time
			}

			server.Submit(c.page, form, people[c.as]...).WantOK().WantHeader("Client-Path", c.wantScreen)
			server.Submit(c.page, form, people[c.as]...)
			commands := server.WantCommands(2)
			if commands[0].Id != commands[1].Id {
				t.Errorf("a form sent twice has the ids %s and %s, want one", commands[0].Id, commands[1].Id)
			}
			if got := formatCommand(commands[0]); got != c.want {
				t.Errorf("the form became\n%s, want\n%s", got, c.want)
			}
		})
	}
}

var sealedText = regexp.MustCompile(`sealed:\{[^{}]*\}`)

// formatCommand formats a command without id, actor and correlation.
func formatCommand(c *commandv1.Command) string {
	c = proto.CloneOf(c)
	c.Id, c.Actor, c.Correlation, c.WrittenByStandIn = "", nil, "", false
	return sealedText.ReplaceAllString(strings.Join(strings.Fields(c.String()), " "), "sealed")
}

// After any refusal the page shows the reason and keeps the input.
func TestRefusedFormKeepsItsInput(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	Return(server, query.LedSessions, &apiv1.LeadsResponse{})

	Return(server, query.GetDecision, &apiv1.DecisionView{
		Id: "orari:s:d", Phase: apiv1.DecisionPhase_DECISION_PHASE_CLOSED,
	})

	const page = "/w/dsm/d/orari:s:d/change"
	_, ids := offeredActs(server.Get(page, Ada...).Body)
	form := url.Values{"command": {ids["contest"]}, "do": {"contest"}, "text": {"Ero <b>assente</b>\r\ne non ho votato"}}
	input := html.EscapeString("Ero <b>assente</b>\ne non ho votato")

	for code, want := range map[string]struct {
		status int
		text   string
	}{
		"decision/already-contested": {http.StatusConflict, "decision/already-contested"},
		"bus/unavailable":            {http.StatusServiceUnavailable, "Invia di nuovo"},
	} {
		server.RefuseCommands(code)
		server.Submit(page, form, Ada...).For(code).WantStatus(want.status).WantBody(
			want.text, input, ids["contest"], `role="alert"`,
		)
	}

	server.LedgerResponse = nil
	before := len(server.ReceivedCommands())

	for name, form := range map[string]url.Values{
		"without a text":        {"command": {ids["contest"]}, "do": {"contest"}, "text": {" \n"}},
		"with an id of its own": {"command": {"1"}, "do": {"contest"}, "text": {"x"}},
		"of another page":       {"command": {ids["contest"]}, "do": {"withdraw"}, "who": {"orari:i 1"}},
	} {
		server.Submit(page, form, Ada...).For(name).WantStatus(http.StatusUnprocessableEntity).WantBody(`role="alert"`)
	}

	server.WantCommands(before)
}
