package gateway_test

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway"
	. "tavolo/tests/gatewaytest"
	"tavolo/web/client"
)

func TestClientIsServedWithoutThePeopleService(t *testing.T) {
	t.Parallel()

	server := StartWith(t, gateway.Options{Web: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {})})
	giulia := server.SignIn("giulia", Member(Facilitate, "g"))
	server.StopPeople()

	server.Post(apipath.SessionServiceOpenSession, `{"workspace":"dsm","session":"orari:s"}`, giulia...).
		WantRefusal(http.StatusServiceUnavailable, "bus/unavailable")
	for _, path := range []string{"/", "/enter", "/livez", "/docs", "/openapi.json"} {
		server.Get(path, giulia...).WantOK()
	}
}

// startWithEchoingClient starts a server whose client responds with the responses that its page would embed.
func startWithEchoingClient(t *testing.T) *Server {
	return StartWith(t, gateway.Options{Web: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		encoder := json.NewEncoder(w)
		encoder.SetEscapeHTML(false)
		_ = encoder.Encode(client.EmbeddedIn(r).Responses)
	})})
}

// The embedded responses equal those of the API byte for byte. A reader without access gets none.
func TestSessionPage_EmbedsTheAPIResponses(t *testing.T) {
	t.Parallel()

	server := startWithEchoingClient(t)
	Return(server, query.GetSession, &apiv1.SessionView{
		Sequence: 7, Session: &apiv1.SessionSummary{Id: "orari:s", Title: "</script>"},
		Seats: []*apiv1.ParticipantView{
			{Participant: "b", Name: "Bruna", Consents: []*eventv1.ConsentStated{{Consent: "research", Given: true}}},
		},
	})

	const me, session = apipath.AccountServiceGetMe, apipath.SessionServiceGetSession
	requests := map[string]string{me: `{}`, session: `{"workspace":"dsm","session":"orari:s"}`}
	for _, test := range []struct{ browser, procedures []string }{
		{server.SignIn("anna", Member(TakePart, "a")), []string{me, session}},
		{server.SignIn("giulia", Member(Facilitate, "g")), []string{me, session}},
		{server.SignIn("carla", Member(Facilitate, "c", "altro")), []string{me}},
		{Anonymous, nil},
		{[]string{"Cookie", "tavolo-device=unknown"}, nil},
	} {
		want := map[string]json.RawMessage{}
		for _, procedure := range test.procedures {
			want[procedure] = []byte(server.Post(procedure, requests[procedure], test.browser...).Body)
		}

		for _, path := range []string{"/w/dsm/s/orari:s", "/w/dsm/s/orari:s/projector"} {
			var got map[string]json.RawMessage
			if err := json.Unmarshal([]byte(server.Get(path, test.browser...).WantOK().Body), &got); err != nil {
				t.Fatal(err)
			}
			if diff := cmp.Diff(want, got, cmpopts.EquateEmpty()); diff != "" {
				t.Errorf("responses in %s for %v (-want +got):\n%s", path, test.browser, diff)
			}
		}
	}
}

func TestSessionPage_EmbedsTheNotebookOnlyForItsWriter(t *testing.T) {
	t.Parallel()

	open := &apiv1.SessionSummary{Id: "orari:s", Phase: apiv1.SessionPhase_SESSION_PHASE_OPEN}
	draft := &apiv1.SessionSummary{Id: "orari:s", Phase: apiv1.SessionPhase_SESSION_PHASE_CLOSED}
	planned := &apiv1.SessionSummary{Id: "orari:s", Phase: apiv1.SessionPhase_SESSION_PHASE_PREPARED}
	for name, test := range map[string]struct {
		session *apiv1.SessionSummary
		grant   apiv1.Grant
		path    string
		want    bool
	}{
		"facilitator":           {open, Facilitate, "/w/dsm/s/orari:s", true},
		"facilitator, a draft":  {draft, Facilitate, "/w/dsm/s/orari:s", true},
		"facilitator, a plan":   {planned, Facilitate, "/w/dsm/s/orari:s", false},
		"facilitator projects":  {open, Facilitate, "/w/dsm/s/orari:s/projector", false},
		"member":                {open, TakePart, "/w/dsm/s/orari:s", false},
		"member, after the end": {draft, TakePart, "/w/dsm/s/orari:s", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()

			server := startWithEchoingClient(t)
			Return(server, query.GetSession, &apiv1.SessionView{Session: test.session})
			Return(server, query.GetNotebook, &apiv1.NotebookView{Sequence: 7})
			Return(server, query.GetInitiative, &apiv1.InitiativeView{Sequence: 7})

			got := server.Get(test.path, server.SignIn("giulia", Member(test.grant, "g"))...).WantOK().JSON()
			for _, procedure := range []string{apipath.SessionServiceGetNotebook, apipath.InitiativeServiceGetInitiative} {
				if _, isEmbedded := got[procedure]; isEmbedded != test.want {
					t.Errorf("%s is embedded: %v, want %v", procedure, isEmbedded, test.want)
				}
			}
		})
	}
}

func TestSessionPage_WorksWithoutEmbeddedResponses(t *testing.T) {
	t.Parallel()

	server := startWithEchoingClient(t)
	anna := server.SignIn("anna", Member(TakePart, "a"))
	server.StopPeople()

	if got := server.Get("/w/dsm/s/orari:s", anna...).WantOK().JSON(); len(got) > 0 {
		t.Errorf("embedded responses = %v, want none", got)
	}
}

// A link that a mail program changed must redirect to the client's address, with the secret after the #.
func TestLinksChangedByMailProgramsAreRedirected(t *testing.T) {
	t.Parallel()

	var served bool
	client := http.HandlerFunc(func(http.ResponseWriter, *http.Request) { served = true })
	server := StartWith(t, gateway.Options{Web: client})
	for path, want := range map[string]string{
		"/enter%23aB3-_x":              "/enter#aB3-_x", // Outlook's Safe Links
		"/rispondi?lang=it%23ABCD2345": "/rispondi?lang=it#ABCD2345",
		"/answer?lang=en%2523ABCD2345": "/answer?lang=en#ABCD2345",
		"/answer%23ABCD2345":           "/answer#ABCD2345",
		"/enter%2523aB3-_x":            "/enter#aB3-_x",
		"/enter/%23aB3-_x/":            "/enter#aB3-_x",
		"/enter%23back-aB3?back=%2Fme": "/enter?back=%2Fme#back-aB3",
		"/enter%23a%0d%0aSet-Cookie:b": "/enter#a%0D%0ASet-Cookie:b",
		"/enter/":                      "/enter", // the browser keeps its own fragment
		"/enter/?back=%2Fme":           "/enter?back=%2Fme",
		"/w/dsm/i/orari/":              "/w/dsm/i/orari",
		"/enter":                       "",
		"/enter%23":                    "/enter",
		"/entering%23a":                "",
		"/w/dsm/i/a%23b/past":          "",
		"/":                            "",
	} {
		served = false
		response := httptest.NewRecorder()
		server.Gateway.Handler().ServeHTTP(response, httptest.NewRequest(http.MethodGet, server.URL(path), nil))

		header := response.Header()
		if got := header.Get("Location"); got != want || served != (want == "") {
			t.Errorf("%s: redirect to %q, client served: %v; want %q, or the client for none", path, got, served, want)
		}

		leavesNoTrace := header.Get("Cache-Control") == "no-store" && header.Get("Referrer-Policy") == "no-referrer"
		if want != "" && (response.Code != http.StatusFound || !leavesNoTrace) {
			t.Errorf("%s: got %d %v, want 302 with no-store and no-referrer", path, response.Code, header)
		}
	}

	if strings.Contains(server.Log.String(), "aB3") {
		t.Errorf("log = %q, want it without the secret", server.Log)
	}
}
