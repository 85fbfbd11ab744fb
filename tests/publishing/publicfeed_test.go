package publishing

import (
	"encoding/xml"
	"net/http"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/testkit/testclock"
	commandv1 "tavolo/proto/tavolo/command/v1"
	. "tavolo/tests/systemtest"
)

// meetingNextWeek keeps the calendar from being empty, because the example meetings leave it when they are a year old.
func meetingNextWeek(workspace string) *commandv1.PrepareSession {
	return &commandv1.PrepareSession{
		Workspace: workspace, Session: "csm-orari:prossimo", StartsAt: timestamppb.New(testclock.Now().AddDate(0, 0, 7)),
	}
}

// A public feed needs only its address: no access code and no header. A department without public groups has no such
// address.
func TestPublicFeedsNeedNoToken(t *testing.T) {
	t.Parallel()

	server := StartWithRoom(t)
	server.Record(meetingNextWeek(server.Room.Workspace))
	departmentPath := "/public/" + server.Room.Workspace + "/"
	for _, file := range []string{"feed.atom", "feed.json", "entries.json", "calendar.ics"} {
		if r, data := server.Get("", departmentPath+file); r.StatusCode != http.StatusNotFound {
			t.Errorf("%s of a department with nothing public = %d, %s; want 404", file, r.StatusCode, data)
		}
	}

	server.Publish(true)
	server.Decide()
	token := server.Subscribe(`{}`).Token
	server.AwaitEntries(token, 3) // two of the example minutes and this one; more may follow

	for path, want := range map[string]string{
		"/public/feed.json": "*", departmentPath + "feed.atom": "*", departmentPath + "calendar.ics": "*",
		"/public/nowhere/feed.json": "*", "/public/entries.json": "*", "/public": "", "/v1/feeds/atom": "",
	} {
		r, _ := server.Get("", path, "Origin", "https://association.example", "Sec-Fetch-Site", "cross-site")
		if got := r.Header.Get("Access-Control-Allow-Origin"); got != want {
			t.Errorf("%s allows the origin %q, want %q", path, got, want)
		}
	}

	for _, path := range []string{departmentPath, "/public/"} {
		r, data := server.Get("", path+"feed.atom", "Accept-Language", "en")
		var atom struct {
			Title string   `xml:"title"`
			Entry []string `xml:"entry>id"`
		}
		if err := xml.Unmarshal(data, &atom); err != nil || r.StatusCode != http.StatusOK || len(atom.Entry) == 0 {
			t.Fatalf("%s = %d, %v, %d entries; want 200 with entries:\n%s", path, r.StatusCode, err, len(atom.Entry), data)
		}

		_, subscribed := server.Get(token, "/v1/feeds/atom")
		for _, id := range atom.Entry {
			if !strings.Contains(string(subscribed), id) {
				t.Errorf("%s: the entry %s is missing from the subscribed feed", path, id)
			}
		}

		if !strings.HasPrefix(atom.Title, "Decisions") || path == departmentPath &&
			!strings.HasPrefix(atom.Title, "Decisions of ") {
			t.Errorf("%s is called %q, want Decisions, or Decisions of a department", path, atom.Title)
		}
		server.Browser().ExpectPage(path+"calendar.ics", nil, http.StatusOK, "X-WR-CALNAME:Public meetings", "BEGIN:VEVENT")
	}

	feedLink := `<link rel="alternate" type="application/atom+xml" href="` + departmentPath + `feed.atom?lang=en">`
	page := server.Browser().ExpectPage(strings.TrimSuffix(departmentPath, "/"), nil, http.StatusOK, feedLink)
	if strings.Contains(page, `<b class="text">csm-orari:`) || !strings.Contains(page, `<b class="text">`) {
		t.Errorf("the department's page does not name its decisions by their wording:\n%s", page)
	}
	if n := strings.Count(page, `href="webcal`+strings.TrimPrefix(server.URL, "http")+departmentPath+"calendar.ics"); n != 1 {
		t.Errorf("the department's page links its calendar %d times, want once", n)
	}

	server.Publish(false)
	for status := 0; status != http.StatusNotFound; time.Sleep(PollPause) { // the views learn of it a moment later
		if t.Context().Err() != nil {
			t.Fatal("the feed of a department without public groups still exists")
		}
		r, _ := server.Get("", departmentPath+"feed.atom")
		status = r.StatusCode
	}

	// With another limit, because the previous pages may be cached.
	for _, path := range []string{"/public/feed.atom?limit=49", "/public/feed.json?limit=49"} {
		if r, data := server.Get("", path); r.StatusCode != http.StatusOK ||
			strings.Contains(string(data), server.Room.Workspace+":") {
			t.Errorf("%s after the group closed itself = %d, %s; want 200 without it", path, r.StatusCode, data)
		}
	}
}
