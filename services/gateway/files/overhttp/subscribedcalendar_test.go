package overhttp

import (
	"crypto/sha256"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/testkit/testclock"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	. "tavolo/tests/gatewaytest"
)

func TestSessionCalendarFile(t *testing.T) {
	t.Parallel()

	server := StartVoting(t)
	starts := timestamppb.New(time.Date(2026, 3, 5, 15, 0, 0, 0, time.UTC))
	phase := apiv1.SessionPhase_SESSION_PHASE_PREPARED

	Respond(server, query.GetSession, func(req *apiv1.GetSessionRequest) (*apiv1.SessionView, error) {
		session := &apiv1.SessionSummary{Id: req.Session, Title: "Terzo", StartsAt: starts, Minutes: 90, Phase: phase}
		return &apiv1.SessionView{Session: session, Sequence: 3}, nil
	})

	const path = "/v1/workspaces/dsm/sessions/orari:s"
	file := server.Get(path+".ics", Ada...).WantOK().WantHeader("Content-Type", "text/calendar; charset=utf-8")
	file.WantBody("UID:orari:s@dsm.tavolo\r\n", "DTEND:20260305T163000Z\r\n", server.Gateway.Addr())
	server.Get(path, Ada...).WantHeader("Content-Type", "application/json")

	phase = apiv1.SessionPhase_SESSION_PHASE_CALLED_OFF
	// Outlook ignores the status.
	for lang, title := range map[string]string{"it": "Annullato: Terzo", "en": "Cancelled: Terzo"} {
		server.Get(path+".ics?lang="+lang, Ada...).WantBody("SUMMARY:" + title + "\r\n")
	}

	starts = nil
	server.Get(path+".ics", Ada...).WantRefusal(http.StatusNotFound, "gateway/no-day")
}

// Each initiative is queried once for all calendars. Each token gets only its own public sessions.
func TestCalendarsShareOneQueryPerDepartment(t *testing.T) {
	t.Parallel()

	server := Start(t)
	scopes := map[string]*feedv1.FeedScope{
		"all":   nil,
		"altro": {Places: []*feedv1.FeedPlace{{Workspace: "dsm", Initiative: "altro"}}},
	}

	Respond(server, feedcall.Pull, func(req *feedv1.PullRequest) (*feedv1.PullResponse, error) {
		for token, scope := range scopes {
			if sum := sha256.Sum256([]byte(token)); string(sum[:]) == string(req.Token) {
				return &feedv1.PullResponse{Scope: scope}, nil
			}
		}
		return nil, decider.Refuse("feeds/token-unknown")
	})

	Return(server, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{{
		Id: "dsm",
		Initiatives: []*apiv1.InitiativeSummary{
			{Id: "orari", Public: true}, {Id: "altro", Public: true}, {Id: "privato"},
		},
	}}})

	starts := timestamppb.New(time.Date(2026, 12, 1, 9, 0, 0, 0, time.UTC))
	Return(server, query.PublicMeetings, &apiv1.PublicMeetingsResponse{Meetings: []*apiv1.PublicMeeting{
		{Session: "orari:s", StartsAt: starts}, {Session: "altro:s", StartsAt: starts},
		{Session: "privato:s", StartsAt: starts},
	}})

	firstMinute := testclock.Now().Truncate(time.Minute)
	for range 3 {
		for token, want := range map[string]string{"all": "altro orari", "altro": "altro"} {
			calendar := server.Get("/v1/feeds/calendar.ics", "Authorization", "Bearer "+token).WantOK()
			var got []string
			for _, uid := range regexp.MustCompile(`UID:(\w+):s@dsm`).FindAllStringSubmatch(calendar.Body, -1) {
				got = append(got, uid[1])
			}
			slices.Sort(got)
			if strings.Join(got, " ") != want {
				t.Errorf("token %s: got the sessions of %v, want those of %s", token, got, want)
			}
		}
	}

	minutes := 1 + int(testclock.Now().Sub(firstMinute)/time.Minute) // the cache is emptied at each full minute
	if n := len(Requests(server, query.PublicMeetings)); n > minutes {
		t.Errorf("got %d queries for one department, want at most %d", n, minutes)
	}
}

// Without the feeds service, readers get an error and not an empty feed.
func TestFeedReadersGetUnavailableWithoutTheService(t *testing.T) {
	t.Parallel()
	server := Start(t)
	server.StopFeeds()

	for _, path := range []string{"entries", "atom", "json", "events", "live", "calendar.ics", "keys"} {
		server.Get("/v1/feeds/"+path, "Authorization", "Bearer some-token").
			WantRefusal(http.StatusServiceUnavailable, "bus/unavailable")
	}
}
