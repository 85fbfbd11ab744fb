package gateway_test

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"tavolo/services/gateway"
)

// A link that a mail program changed must redirect to the client's address, with the secret after the #.
func TestLinksChangedByMailProgramsAreRedirected(t *testing.T) {
	t.Parallel()

	served := ""
	web := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { served = r.URL.Path })
	h := openWith(t, gateway.Options{Web: web})
	for asked, want := range map[string]string{
		"/enter%23aB3-_x":              "/enter#aB3-_x", // Outlook's Safe Links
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
		"/w/dsm/i/a%23b":               "",
		"/":                            "",
	} {
		served = ""
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, h.url(asked), nil)
		r.RequestURI = ""

		answer, err := http.DefaultTransport.RoundTrip(r)
		if err != nil {
			t.Fatal(err)
		}

		_ = answer.Body.Close()
		got := answer.Header.Get("Location")
		if got != want || (want == "") != (served != "") {
			t.Errorf("%s leads to %q, want %q; the client was served for %q", asked, got, want, served)
		}

		head := answer.Header
		quiet := head.Get("Cache-Control") == "no-store" && head.Get("Referrer-Policy") == "no-referrer"
		if want != "" && (answer.StatusCode != http.StatusFound || !quiet) {
			t.Errorf("%s: %s %v", asked, answer.Status, answer.Header)
		}
	}

	if strings.Contains(h.logged.String(), "aB3") {
		t.Errorf("the log has a secret: %s", h.logged)
	}
}
