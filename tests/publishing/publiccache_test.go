package publishing

import (
	"net/http"
	"strings"
	"testing"

	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// Each step begins with a filled cache. The first request after the views have applied a command must show its effect.
func TestPublicCacheShowsNothingOutdated(t *testing.T) {
	t.Parallel()

	const question, group = "Tenere aperta la porta?", "csm-orari"
	server := StartWithRoom(t)
	server.Record(meetingNextWeek(server.Room.Workspace))
	workspace := server.Room.Workspace
	page := "/public/" + workspace
	feed, calendar := page+"/feed.atom", page+"/calendar.ics"
	decision := "/w/" + workspace + "/d/" + server.Room.Session + ":d1/page"

	etagsByPath := map[string]string{}
	get := func(path string) (status int, body string) {
		response, data := server.Get("", path, "Accept-Language", "en")
		etagsByPath[path] = response.Header.Get("ETag")
		return response.StatusCode, string(data)
	}
	fillCacheAndRecord := func(command *commandv1.Command) {
		for _, path := range []string{"/public", page, decision, feed, calendar} {
			get(path)
		}
		if _, err := server.Room.Send(t.Context(), command); err != nil {
			t.Fatal(err)
		}
		server.AwaitViews()
	}
	wantText := func(step, path, text string, want bool) {
		t.Helper()
		if status, body := get(path); status != http.StatusOK || strings.Contains(body, text) != want {
			t.Errorf("%s, %s: status %d, contains %q = %t; want 200 and %t", step, path, status, text, !want, want)
		}
	}

	server.Decide()
	fillCacheAndRecord(commandv1.NewCommand(&commandv1.SetPublication{Workspace: workspace, Initiative: group, Public: true, WithPast: true}))
	wantText("after publishing", "/public", page, true)
	wantText("after publishing", page, question, true)
	Until(t, "the feed has the decision", func() bool {
		_, body := get(feed)
		return strings.Contains(body, question)
	})
	wantText("after publishing", decision, question, true)

	for _, path := range []string{page, decision} {
		response, _ := server.Get("", path, "Accept-Language", "en", "If-None-Match", etagsByPath[path])
		if response.StatusCode != http.StatusNotModified {
			t.Errorf("unchanged %s with its ETag: status %d, want 304", path, response.StatusCode)
		}
	}

	fillCacheAndRecord(commandv1.NewCommand(&commandv1.StrikeDecision{
		Workspace: workspace, Decision: server.Room.Session + ":d1", Reason: ClearText("Per errore"),
	}))
	wantText("after striking the decision", page, question, false)

	// Public content names no person. The calendar contains the log position, which shows that it was built again.
	fillCacheAndRecord(commandv1.NewCommand(&commandv1.ForgetParticipant{
		Workspace: workspace, Initiative: group, Participant: server.Room.People[0],
	}))
	etagBeforeErasure := etagsByPath[calendar]
	if get(calendar); etagsByPath[calendar] == etagBeforeErasure {
		t.Errorf("after an erasure the calendar still has the ETag %s, want a new calendar", etagBeforeErasure)
	}

	fillCacheAndRecord(commandv1.NewCommand(&commandv1.SetPublication{Workspace: workspace, Initiative: group}))
	wantText("after unpublishing", "/public", page, false)
	if status, _ := get(decision); status != http.StatusUnauthorized {
		t.Errorf("after unpublishing, %s: status %d, want 401", decision, status)
	}
	for _, path := range []string{page, feed, calendar} {
		if response, _ := server.Get("", path, "If-None-Match", etagsByPath[path]); response.StatusCode != http.StatusNotFound {
			t.Errorf("after unpublishing, %s: status %d, want 404", path, response.StatusCode)
		}
	}
}
