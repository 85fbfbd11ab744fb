package main

import (
	"encoding/xml"
	"net/http"
	"strings"
	"testing"
	"time"
)

// A public feed needs only its address: no access code and no header. A department without public groups has no such
// address.
func TestPublicFeedsNeedNoToken(t *testing.T) {
	t.Parallel()

	f := startFeedTestServer(t)
	own := "/public/" + f.room.Workspace + "/"
	for _, file := range []string{"feed.atom", "feed.json", "calendar.ics"} {
		if r, data := f.get("", own+file); r.StatusCode != http.StatusNotFound {
			t.Errorf("%s of a department with nothing public: %d %s", file, r.StatusCode, data)
		}
	}

	f.publish(true)
	f.decide()
	token := f.subscribe(`{}`).Token
	f.await(token, 3) // two of the example minutes and this one; more may follow

	for _, path := range []string{own, "/public/"} {
		r, data := f.get("", path+"feed.atom", "Accept-Language", "en")
		var atom struct {
			Title string   `xml:"title"`
			Entry []string `xml:"entry>id"`
		}
		if err := xml.Unmarshal(data, &atom); err != nil || r.StatusCode != http.StatusOK || len(atom.Entry) == 0 {
			t.Fatalf("%s: %d %v, %d entries\n%s", path, r.StatusCode, err, len(atom.Entry), data)
		}

		_, subscribed := f.get(token, "/v1/feeds/atom")
		for _, id := range atom.Entry {
			if !strings.Contains(string(subscribed), id) {
				t.Errorf("%s: %s is an id of no subscription", path, id)
			}
		}

		if !strings.HasPrefix(atom.Title, "Decisions") || path == own && !strings.HasPrefix(atom.Title, "Decisions of ") {
			t.Errorf("%s is called %q", path, atom.Title)
		}
		if r, data = f.get("", path+"calendar.ics", "Accept-Language", "en"); r.StatusCode != http.StatusOK || !strings.Contains(string(data), "X-WR-CALNAME:Public meetings") || !strings.Contains(string(data), "BEGIN:VEVENT") {
			t.Errorf("%d %s", r.StatusCode, data)
		}
	}

	if r, data := f.get("", strings.TrimSuffix(own, "/")); r.StatusCode != http.StatusOK || !strings.Contains(string(data), `<link rel="alternate" type="application/atom+xml" href="`+own+`feed.atom">`) || strings.Count(string(data), own+"calendar.ics") != 1 {
		t.Errorf("the page of the department: %d %s", r.StatusCode, data)
	}

	f.publish(false)
	for status := 0; status != http.StatusNotFound; time.Sleep(pollPause) { // the views learn of it a moment later
		if t.Context().Err() != nil {
			t.Fatal("of a department that closed itself there is still a feed")
		}
		r, _ := f.get("", own+"feed.atom")
		status = r.StatusCode
	}

	// With another limit, because the previous pages may be cached.
	for _, path := range []string{"/public/feed.atom?limit=49", "/public/feed.json?limit=49"} {
		if r, data := f.get("", path); r.StatusCode != http.StatusOK || strings.Contains(string(data), f.room.Workspace+":") {
			t.Errorf("%s after the group closed itself: %d %s", path, r.StatusCode, data)
		}
	}
}
