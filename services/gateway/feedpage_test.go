package gateway_test

import (
	"crypto/sha256"
	"encoding/xml"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/call/feedcall"
	"tavolo/internal/call/query"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway"
	. "tavolo/services/gateway/internal/gatewaytest"
)

var inAttribute = regexp.MustCompile(`data-copy="([a-z]+)"`)

// The page is public, exists in every language, loads only local styles
// and scripts, and has a text for each copy button.
func TestFeedsPageIsPublic(t *testing.T) {
	t.Parallel()

	h := Start(t)
	for lang, title := range map[string]string{"it": "Seguire le decisioni", "en": "Follow the decisions", "it-x-facile": "Segui le decisioni"} {
		r := h.Get("/feeds?lang="+lang, Anonymous...)
		if r.Status != http.StatusOK || !strings.Contains(r.Body, title) || !strings.Contains(r.Body, `<html lang="`+lang+`">`) {
			t.Fatalf("%s: %d %s", lang, r.Status, r.Body)
		}
		if strings.Contains(r.Body, "{{") || strings.Contains(r.Body, "…") || strings.Contains(r.Body, "page/") {
			t.Errorf("%s: a word is missing", lang)
		}

		for _, at := range regexp.MustCompile(`<(script|link)[^>]*(src|href)="([^"]*)"`).FindAllStringSubmatch(r.Body, -1) {
			if !strings.HasPrefix(at[3], "/") {
				t.Errorf("%s is loaded from elsewhere", at[3])
			}
		}

		if strings.Contains(r.Body, "onclick") || strings.Contains(r.Body, "<script>") || strings.Contains(r.Body, "style=") {
			t.Error("something in the page runs or is styled, which its policy forbids")
		}

		buttons := inAttribute.FindAllStringSubmatch(r.Body, -1)
		for _, b := range buttons {
			if strings.Count(r.Body, `id="`+b[1]+`"`) != 1 {
				t.Errorf("the button for %s has nothing of its own to copy", b[1])
			}
		}

		if len(buttons) < 7 || !strings.Contains(r.Body, "curl -N -H") || !strings.Contains(r.Body, h.URL("/v1/feeds/atom")) {
			t.Errorf("%d buttons", len(buttons))
		}

		ids := map[string]bool{}
		for _, at := range regexp.MustCompile(` id="([^"]*)"`).FindAllStringSubmatch(r.Body, -1) {
			if ids[at[1]] {
				t.Errorf("%s is there twice", at[1])
			}
			ids[at[1]] = true
		}
	}

	script := h.Get("/pages.js", Anonymous...)
	if script.Status != http.StatusOK || !strings.HasPrefix(script.Header.Get("Content-Type"), "text/javascript") || strings.Contains(script.Body, "innerHTML") {
		t.Errorf("the script: %d %v", script.Status, script.Header)
	}

	atom := h.Get("/feeds/sample.atom", Anonymous...)
	if err := xml.Unmarshal([]byte(atom.Body), &struct{ XMLName xml.Name }{}); err != nil || atom.Header.Get("Content-Type") != "application/atom+xml; charset=utf-8" {
		t.Errorf("the sample in Atom: %v %v", err, atom.Header)
	}

	if feed := h.Get("/feeds/sample.json", Anonymous...); feed.JSON()["version"] != "https://jsonfeed.org/version/1.1" || feed.Header.Get(
		"Content-Type",
	) != "application/feed+json; charset=utf-8" {
		t.Errorf("the sample in JSON Feed: %s", feed.Body)
	}
}

// Each initiative is queried once for all calendars. Each token gets only its own public sessions.
func TestCalendarsShareOneQueryPerInitiative(t *testing.T) {
	t.Parallel()

	h := Start(t)
	scopes := map[string]*feedv1.FeedScope{"all": nil, "altro": {Places: []*feedv1.FeedPlace{{Workspace: "dsm", Initiative: "altro"}}}}

	Respond(h, feedcall.Pull, func(q *feedv1.PullRequest) (*feedv1.PullResponse, error) {
		for token, scope := range scopes {
			if sum := sha256.Sum256([]byte(token)); string(sum[:]) == string(q.Token) {
				return &feedv1.PullResponse{Scope: scope}, nil
			}
		}
		return nil, decider.Refuse("feeds/token-unknown")
	})

	Return(h, query.ListWorkspaces, &apiv1.ListWorkspacesResponse{Workspaces: []*apiv1.WorkspaceView{{Id: "dsm", Initiatives: []*apiv1.InitiativeSummary{{Id: "orari", Public: true}, {Id: "altro", Public: true}, {Id: "chiuso", Public: true}, {Id: "privato"}}}}})

	Respond(h, query.GetInitiative, func(m *apiv1.GetInitiativeRequest) (*apiv1.InitiativeView, error) {
		id := m.Initiative
		return &apiv1.InitiativeView{Public: id != "chiuso", Sessions: []*apiv1.SessionSummary{{Id: id + ":s", StartsAt: timestamppb.New(time.Date(2026, 12, 1, 9, 0, 0, 0, time.UTC))}}}, nil
	})

	for range 3 {
		for token, want := range map[string]string{"all": "altro orari", "altro": "altro"} {
			r := h.Get("/v1/feeds/calendar.ics", "Authorization", "Bearer "+token)
			var got []string
			for _, uid := range regexp.MustCompile(`UID:(\w+):s@dsm`).FindAllStringSubmatch(r.Body, -1) {
				got = append(got, uid[1])
			}
			slices.Sort(got)
			if r.Status != http.StatusOK || strings.Join(got, " ") != want {
				t.Errorf("%s: %d, the meetings of %v, want %s", token, r.Status, got, want)
			}
		}
	}

	if n := len(Requests(h, query.GetInitiative)); n != 3 {
		t.Errorf("asked %d times for three initiatives", n)
	}
}

// Without the feeds service, readers get an error and not an empty feed.
func TestFeedReadersGetUnavailableWithoutTheService(t *testing.T) {
	t.Parallel()
	h := Start(t)
	h.StopFeeds()

	for _, path := range []string{"/v1/feeds/entries", "/v1/feeds/atom", "/v1/feeds/json", "/v1/feeds/events", "/v1/feeds/live", "/v1/feeds/calendar.ics", "/v1/feeds/keys"} {
		if r := h.Get(path, "Authorization", "Bearer some-token"); r.Status != http.StatusServiceUnavailable || r.Code() != "bus/unavailable" {
			t.Errorf("%s: %d %s", path, r.Status, r.Body)
		}
	}
}

// The page shows a NATS address only to readers who can reach it.
func TestFeedsPage_ShowsOnlyReachableNATSAddresses(t *testing.T) {
	t.Parallel()

	for _, c := range []struct{ readers, public, want string }{
		{"", "", ""},
		{"nats://127.0.0.1:4333", "", "nats://127.0.0.1:4333"},
		{"nats://127.0.0.1:4333", "https://tavolo.example.it", ""},
		{"tls://:4333", "https://tavolo.example.it", "tls://tavolo.example.it:4333"},
		{"tls://nats.example.org", "https://tavolo.example.it", "tls://nats.example.org"},
	} {
		h := StartWith(t, gateway.Options{ReadersURL: c.readers, PublicURL: c.public})
		host := []string{}
		if c.public != "" {
			host = []string{"Host", "tavolo.example.it"}
		}

		for lang, closed := range map[string]string{"it": "Qui NATS non è aperto.", "en": "NATS is not open here.", "it-x-facile": "Qui NATS non c&#39;è."} {
			r := h.Get("/feeds?lang="+lang, append(host, Anonymous...)...)
			if r.Status != http.StatusOK || strings.Contains(r.Body, closed) != (c.want == "") || strings.Contains(r.Body, "nats --server") != (c.want != "") {
				t.Errorf("%+v in %s: %d %s", c, lang, r.Status, r.Body)
			}
			if c.want != "" && strings.Count(r.Body, "nats --server "+c.want+" --user association --password=") != 1 {
				t.Errorf("%+v in %s: another address: %s", c, lang, r.Body)
			}
		}
	}
}
