package publishing

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"tavolo/pkg/bus/call/apipath"
	. "tavolo/tests/systemtest"
)

// A public group publishes decisions and is then closed. A new reader gets none of them in any form. A reader who
// already follows the feed continues from its cursor.
func TestFeedsOmitDecisionsOfClosedGroups(t *testing.T) {
	const question = "Tenere aperta la porta?"
	server := StartWithRoom(t)
	server.Record(meetingNextWeek(server.Room.Workspace))
	follower := server.Subscribe(`{}`)
	public := []string{"/public/feed.atom", "/public/feed.json", "/public/entries.json", "/public/calendar.ics"}
	server.Publish(true)
	server.Decide()

	Until(t, "the decision goes out", func() bool {
		return strings.Contains(strings.Join(server.AllEntries(follower.Token, 500), ""), question)
	})

	earlier := server.AllEntries(follower.Token, 500)

	read := func(token, path string) (*http.Response, []byte) {
		if strings.HasPrefix(path, "/public/") { // needs no token
			token = ""
		}
		return server.Get(token, path)
	}

	for _, path := range append(public, "/v1/feeds/atom") { // the server may cache these responses
		if r, body := read(follower.Token, path); r.StatusCode != http.StatusOK ||
			!strings.Contains(string(body), "csm-orari") {
			t.Fatalf("%s while the group is public = %s, want 200 with its decisions", path, r.Status)
		}
	}

	server.Publish(false)

	Until(t, "the group is closed", func() bool {
		var group struct{ Public bool }
		server.CallJSON(apipath.InitiativeServiceGetInitiative,
			`{"workspace":"`+server.Room.Workspace+`","initiative":"csm-orari"}`, &group)
		return !group.Public
	})

	newcomer := server.Subscribe(`{}`)
	for _, s := range []Subscription{follower, newcomer} {
		var p EntriesPage
		_, data := server.Get(s.Token, "/v1/feeds/entries?after=0&limit=500")
		if err := json.Unmarshal(data, &p); err != nil || len(p.Entries) != 0 || p.More {
			t.Errorf("the closed group has %d entries, %v; want none", len(p.Entries), err)
		}

		for _, path := range append(public, "/v1/feeds/atom", "/v1/feeds/json", "/v1/feeds/calendar.ics") {
			if r, body := read(s.Token, path); r.StatusCode != http.StatusOK || strings.Contains(string(body), "csm-orari") ||
				strings.Contains(string(body), question) {
				t.Errorf("%s = %s, want 200 without the closed group", path, r.Status)
			}
		}
	}

	for _, path := range []string{"/public/dsm/feed.atom", "/public/dsm/entries.json", "/open-data/dsm/download", "/public/dsm"} {
		if r, _ := server.Get("", strings.Replace(path, "dsm", server.Room.Workspace,
			1)); r.StatusCode != http.StatusNotFound {
			t.Errorf("%s = %s, want 404", path, r.Status)
		}
	}

	var listed struct{ Entries []json.RawMessage }
	server.CallJSON(apipath.FeedServiceListEntries, `{}`, &listed)

	if len(listed.Entries) != 0 {
		t.Errorf("ListEntries returned %d entries, want none", len(listed.Entries))
	}

	var sent atomic.Int32
	hook := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { sent.Add(1) }))
	defer hook.Close()

	server.CallJSON(apipath.FeedServiceAddWebhook,
		`{"subscription":"`+newcomer.Subscription.ID+`","url":"`+hook.URL+`"}`, &struct{}{})

	Until(t, "the webhook is past the closed entries", func() bool {
		var list struct {
			Subscriptions []struct {
				ID       string
				Webhooks []struct{ Cursor json.Number }
			}
		}

		server.CallJSON(apipath.FeedServiceListSubscriptions, `{}`, &list)
		for _, s := range list.Subscriptions {
			if s.ID == newcomer.Subscription.ID {
				return s.Webhooks[0].Cursor != "" && s.Webhooks[0].Cursor != "0"
			}
		}

		return false
	})

	if n := sent.Load(); n != 0 {
		t.Errorf("the webhook got %d entries, want none", n)
	}

	server.Publish(true)
	server.Decide()
	Until(t, "the next decision", func() bool { return len(server.AllEntries(follower.Token, 500)) > len(earlier) })

	for i, e := range server.AllEntries(follower.Token, 500)[:len(earlier)] {
		if e != earlier[i] {
			t.Errorf("entry %d was\n%s\nand is\n%s", i, earlier[i], e)
		}
	}
}
