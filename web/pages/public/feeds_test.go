package public_test

import (
	"encoding/xml"
	"regexp"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"tavolo/pkg/formats/doc/doctest"
	"tavolo/services/gateway"
	. "tavolo/tests/gatewaytest"
	_ "tavolo/tests/gatewaytest/withpages"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	copyButton = regexp.MustCompile(`data-copy="([a-z]+)"`)
	resource   = regexp.MustCompile(`<(?:script|link)[^>]*(?:src|href)="([^"]*)"`)
)

// The page is public, exists in every language, loads only local styles
// and scripts, and has a text for each copy button.
func TestFeedsPageIsPublic(t *testing.T) {
	t.Parallel()

	server := Start(t)
	for lang, title := range map[string]string{
		"it": "Seguire le decisioni", "en": "Follow the decisions", "it-x-facile": "Segui le decisioni",
	} {
		page := server.Get("/feeds?lang="+lang, Anonymous...).WantOK()
		page.WantBody(title, `<html lang="`+lang+`">`, "curl -N -H", server.URL("/v1/feeds/atom"))
		page.WantBody(server.URL("/public/calendar.ics?decisions=true"), "application/cloudevents&#43;json")
		page.WantBodyWithout("{{", "…", "page/", "onclick", "<script>", "style=")
		doctest.WantUniqueIDs(t, page.Body)

		for _, match := range resource.FindAllStringSubmatch(page.Body, -1) {
			if !strings.HasPrefix(match[1], "/") {
				t.Errorf("%s: the page loads %s, want only paths of this server", lang, match[1])
			}
		}

		buttons := copyButton.FindAllStringSubmatch(page.Body, -1)
		if len(buttons) < 7 {
			t.Errorf("%s: got %d copy buttons, want at least 7", lang, len(buttons))
		}
		for _, button := range buttons {
			page.WantBody(` id="` + button[1] + `"`)
		}
	}

	script := server.Get("/pages.js", Anonymous...).WantOK()
	script.WantHeader("Content-Type", "text/javascript; charset=utf-8").WantBodyWithout("innerHTML")

	atom := server.Get("/feeds/sample.atom", Anonymous...).WantHeader(
		"Content-Type", "application/atom+xml; charset=utf-8",
	)
	if err := xml.Unmarshal([]byte(atom.Body), &struct{ XMLName xml.Name }{}); err != nil {
		t.Errorf("parse the Atom sample: got %v, want valid XML", err)
	}

	feed := server.Get("/feeds/sample.json", Anonymous...).WantHeader(
		"Content-Type", "application/feed+json; charset=utf-8",
	)
	if got, want := feed.JSON()["version"], "https://jsonfeed.org/version/1.1"; got != want {
		t.Errorf("version of the JSON sample = %v, want %s", got, want)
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
		server := StartWith(t, gateway.Options{ReadersURL: c.readers, PublicURL: c.public})
		host := []string{}
		if c.public != "" {
			host = []string{"Host", "tavolo.example.it"}
		}

		for lang, closed := range map[string]string{
			"it": "Qui NATS non è aperto.", "en": "NATS is not available here.", "it-x-facile": "Qui NATS non c&#39;è.",
		} {
			page := server.Get("/feeds?lang="+lang, append(host, Anonymous...)...).For(c.readers).WantOK()
			if c.want == "" {
				page.WantBody(closed).WantBodyWithout("nats --server")
				continue
			}

			command := "nats --server " + c.want + " --user association --password="
			if got := strings.Count(page.WantBodyWithout(closed).Body, command); got != 1 {
				t.Errorf("%s: the page has %q %d times, want once", lang, command, got)
			}
		}
	}
}
