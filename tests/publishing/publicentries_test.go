package publishing

import (
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"tavolo/cmd/tavolo/node"
	"tavolo/pkg/bus/call/apipath"
	. "tavolo/tests/systemtest"
)

// publishGuideMinutes records the guide's minutes in the public group g1, and waits for their entry. It returns the
// token of a subscription to everything.
func publishGuideMinutes(t *testing.T, server *NodeServer) string {
	t.Helper()

	server.ImportMinutes(guideMinutes(t))
	setPublication(server, "g1", `"public":true,"withPast":true`)
	token := server.Subscribe(`{}`).Token
	server.AwaitEntries(token, 1)
	awaitPublicEntries(t, server, "/public/entries.json?after=0", 1)
	return token
}

func setPublication(server *NodeServer, group, fields string) {
	server.CallJSON(apipath.InitiativeServiceSetPublication,
		`{"workspace":"`+DSM+`","initiative":"`+group+`",`+fields+`}`, &struct{}{})
}

// awaitPublicEntries reads a page until it has count entries. The gateway's cache learns of an entry a moment after
// the feeds service has it.
func awaitPublicEntries(t *testing.T, server *NodeServer, address string, count int) (page EntriesPage) {
	t.Helper()

	Until(t, address+" has its entries", func() bool {
		response, data := server.Get("", strings.TrimPrefix(address, server.URL))
		page = EntriesPage{}
		return response.StatusCode == http.StatusOK && json.Unmarshal(data, &page) == nil && len(page.Entries) == count
	})
	return page
}

func TestPublicEntries(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	token := publishGuideMinutes(t, server)
	server.ImportMinutes(guideMinutes(t, "g1", "g2"))
	server.ImportMinutes(guideMinutes(t, "g1", "closed"))
	setPublication(server, "g2", `"public":true,"withPast":true`)
	server.ImportMinutes(guideMinutes(t, march, april))
	subscribed := server.AwaitEntries(token, 3)

	t.Run("next leads through the entries of a subscription", func(t *testing.T) {
		var got []string
		next := "/public/entries.json?limit=1"
		for range subscribed {
			page := awaitPublicEntries(t, server, next, 1)
			got = append(got, string(page.Entries[0]))
			next = page.Next
		}
		if diff := cmp.Diff(subscribed, got); diff != "" {
			t.Errorf("entries (-subscribed +public):\n%s", diff)
		}
	})

	t.Run("next keeps the group", func(t *testing.T) {
		for _, base := range []string{"/public/", "/public/" + DSM + "/"} {
			first := awaitPublicEntries(t, server, base+"entries.json?group=g1&limit=1", 1)
			second := awaitPublicEntries(t, server, first.Next, 1)
			ExpectTexts(t, first.Next, string(second.Entries[0]), "g1:"+april)
		}
	})

	t.Run("a cursor beyond the end stays", func(t *testing.T) {
		page := awaitPublicEntries(t, server, "/public/entries.json?after=9223372036854775807", 0)
		if page.More || page.CompleteTo != "9223372036854775807" {
			t.Errorf("page = %+v, want the same cursor and no more", page)
		}
	})

	t.Run("refusals", func(t *testing.T) {
		for path, want := range map[string]int{
			"/public/entries.json?group=closed": http.StatusNotFound,
			"/public/entries.json?group=none":   http.StatusNotFound,
			"/public/nowhere/entries.json":      http.StatusNotFound,
			"/public/entries.json?after=-1":     http.StatusBadRequest,
			"/public/entries.json?label=done":   http.StatusBadRequest,
			"/public/entries.json?before=2":     http.StatusBadRequest,
		} {
			if response, data := server.Get("", path); response.StatusCode != want {
				t.Errorf("%s = %s, %s; want %d", path, response.Status, data, want)
			}
		}
	})

	t.Run("a cached page loses a group that becomes private", func(t *testing.T) {
		const path = "/public/entries.json?after=0"
		awaitPublicEntries(t, server, path, 3)
		before, _ := server.Get("", path)
		etag := before.Header.Get("ETag")
		if response, _ := server.Get("", path, "If-None-Match", etag); response.StatusCode != http.StatusNotModified {
			t.Errorf("an unchanged page = %s, want 304", response.Status)
		}

		setPublication(server, "g1", `"public":false`)
		server.AwaitViews()
		_, data := server.Get("", path, "If-None-Match", etag)
		ExpectTexts(t, "the page", string(data), "g2:"+march, "!g1:")
	})
}

func TestPublicEntries_TellOfASendingInImportedMinutes(t *testing.T) {
	t.Parallel()

	server := StartServer(t, node.Options{Limits: WithoutRateLimits()})
	publishGuideMinutes(t, server)
	server.ImportMinutes(guideMinutes(t, march, april, "ratification: none, matter: group}",
		"ratification: merit, matter: service}\n      acts: [{kind: sent, at: "+april+"}]"))

	page := awaitPublicEntries(t, server, "/public/entries.json?after=1", 2)
	ExpectTexts(t, "the request", string(page.Entries[0]), "ENTRY_KIND_RECORDED", `"label":"unsent"`)
	ExpectTexts(t, "its sending", string(page.Entries[1]), "ENTRY_KIND_SENT", `"label":"waiting"`, `"correctsStep":false`)
}
