package public_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/formats/publiclist"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/gatewaytest"
)

// Without an account, visitors find the public decisions and nothing else.
func TestPublicPage_ListsOnlyPublicDecisions(t *testing.T) {
	t.Parallel()

	server := Start(t)
	Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
		{
			Id: "dsm", Name: "DSM Nord",
			Initiatives: []*apiv1.InitiativeSummary{
				{Id: "orari", Title: "Orari", Public: true}, {Id: "chiuso", Title: "Riservato"},
			},
		},
		{Id: "muto", Name: "DSM Muto", Initiatives: []*apiv1.InitiativeSummary{{Id: "altro"}}}}})

	Return(server, query.PublicDecisions, &apiv1.ListGroupDecisionsResponse{
		Extent: &apiv1.ListExtent{Number: 1, Pages: 31},
		Decisions: []*apiv1.GroupDecision{{Workspace: "dsm", GroupRole: "consultative", At: timestamppb.New(testclock.Now()), Decision: &apiv1.DecisionSummary{
			Id: "orari:s:d1", Summary: &feedv1.Summary{Wording: "Aprire il sabato?", Kind: "request", Label: "waiting"},
		}}},
	})
	Return(server, query.PublicMeetings, &apiv1.PublicMeetingsResponse{Meetings: []*apiv1.PublicMeeting{
		{Session: "orari:s2", StartsAt: timestamppb.New(testclock.Now().Add(time.Hour)), Place: "Biblioteca"},
	}})

	for path, want := range map[string][]string{
		"/public": {
			"DSM Nord", `href="/public/dsm"`, `href="/feeds"`, "<code>" + server.URL("/public/calendar.ics?decisions=true"),
			`href="/public/feed.atom?lang=it"`,
			`href="webcal` + strings.TrimPrefix(server.URL("/public/calendar.ics?decisions=true"), "http"),
		},
		"/public/dsm": {
			"Aprire il sabato?", `href="/w/dsm/d/orari:s:d1/page"`, `href="/open-data/dsm/download"`, `href="/feeds"`,
			"role-name consultative", "ha fatto una richiesta", "i-wait", "Biblioteca", "/public/dsm?page=31", `class="brand" href="/public"`,
		},
		"/feeds": {`href="/public"`},
	} {
		page := server.Get(path, "Accept-Language", "it").WantOK()
		page.WantBody(want...).WantBodyWithout("Muto", "Riservato")
	}

	// The cache may expire once during the three visits, when a minute ends.
	perVisit := 1 + len(publiclist.Parts())
	server.Get("/public/dsm").WantOK()
	server.Get("/public/dsm").WantOK()
	if got := len(Requests(server, query.PublicDecisions)); got > 1+2*perVisit {
		t.Errorf("three visits caused %d queries for decisions, want fewer", got)
	}

	server.Get("/public/muto").WantStatus(http.StatusNotFound)
}

func TestPublicPage_IsCachedOnlyForAnonymousVisitors(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	Return(server, query.Progress, &apiv1.StandingResponse{Standings: []*apiv1.Standing{{Workspace: "dsm", Sequence: 7}}})
	Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{
		{Id: "dsm", Name: "DSM Nord", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari", Public: true}}},
	}})
	visit := func(path, language string) string {
		headers := append([]string{"Accept-Language", language}, Anonymous...)
		return server.Get(path, headers...).WantOK().Body
	}

	signedIn := server.Get("/public/dsm", Ada...).WantOK().WantHeader("Cache-Control", "no-store").Body
	italian := visit("/public/dsm", "it")
	for variant, page := range map[string]string{
		"a signed-in reader's page": signedIn, "the English page": visit("/public/dsm", "en"),
		"a search":                        visit("/public/dsm?q=porta", "it"),
		"a signed-in reader's later page": server.Get("/public/dsm", Ada...).Body,
	} {
		if page == italian {
			t.Errorf("%s equals the anonymous Italian page, want a page of its own", variant)
		}
	}

	for _, path := range []string{"/public", "/public/dsm", "/public/dsm/calendar.ics", "/public/dsm/feed.atom"} {
		const visits = 5
		before := len(Requests(server, query.ListWorkspaces))
		for range visits {
			visit(path, "it")
		}

		// A calendar needs two queries. The cache may expire once during the visits, when a minute ends.
		if got := len(Requests(server, query.ListWorkspaces)) - before; got >= visits {
			t.Errorf("%d visits to %s caused %d queries, want fewer", visits, path, got)
		}
	}
}
