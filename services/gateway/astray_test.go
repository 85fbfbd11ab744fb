package gateway_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/gorilla/websocket"

	"tavolo/services/gateway"
)

// Proxies change Host, and browsers send no Sec-Fetch-Site over plain HTTP.
func TestEdge_TrustsPublicOriginBehindProxies(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		public, host, origin string
		ours                 bool
	}{
		{"http://tavolo.example.it:8443", "tavolo.example.it:8443", "http://tavolo.example.it:8443", true},
		{"http://tavolo.example.it:8443", "tavolo.example.it", "http://tavolo.example.it:8443", true}, // nginx: Host $host
		{"http://tavolo.example.it:8443", "127.0.0.1:8420", "http://tavolo.example.it:8443", true},    // nginx default
		{"https://tavolo.example.it:443", "tavolo.example.it:443", "https://tavolo.example.it", true},
		{"https://tavolo.example.it", "tavolo.example.it", "https://tavolo.example.it", true},
		{"http://tavolo.example.it", "tavolo.example.it", "http://tavolo.example.it:8443", false},
		{"http://tavolo.example.it:8443", "tavolo.example.it:8443", "http://altrove.example", false},
		{"http://tavolo.example.it:8443", "tavolo.example.it:8443", "http://tavolo.example.it:9999", false},
		{"http://tavolo.example.it:8443", "tavolo.example.it:8443", "null", false},
	} {
		h := openWith(t, gateway.Options{PublicURL: c.public})
		r := h.post("SessionService/OpenSession", `{"workspace":"dsm","session":"orari:s"}`, "Host", c.host, "Origin", c.origin)
		if (r.status == http.StatusOK) != c.ours {
			t.Errorf("public %s, Host %s, Origin %s: a command is answered %d", c.public, c.host, c.origin, r.status)
		}

		live, _, err := websocket.DefaultDialer.DialContext(t.Context(), "ws://"+h.gateway.Addr()+"/v1/live", http.Header{"Authorization": {"Bearer " + operator}, "Host": {c.host}, "Origin": {c.origin}})
		if (err == nil) != c.ours {
			t.Errorf("public %s, Host %s, Origin %s: a live line: %v", c.public, c.host, c.origin, err)
		}

		if err == nil {
			_ = live.Close()
		}
	}
}

func TestLog_ExplainsProxyFaultsOncePerMinute(t *testing.T) {
	t.Parallel()

	for _, c := range []struct {
		name, public, path string
		headers            []string
		cause              string
	}{
		{"a port dropped", "http://tavolo.example.it", "/v1/live", []string{"Host", "tavolo.example.it", "Origin", "http://tavolo.example.it:8080"}, "Host has another port"},
		{"a port dropped, and a command", "http://tavolo.example.it", "", []string{"Host", "tavolo.example.it", "Origin", "http://tavolo.example.it:8080"}, "Host has another port"},
		{"no public address", "", "", []string{"Host", "mario-rossi.example"}, "another machine"},
		{"another name", "https://tavolo.example.it", "", []string{"Host", "mario-rossi.example"}, "another host than that of --public-url"},
		{"Host replaced", "", "/v1/live", []string{"Origin", "http://mario-rossi.example"}, "names this machine"},
		{"another site", "https://tavolo.example.it", "", []string{"Host", "tavolo.example.it", "Origin", "https://mario-rossi.example"}, "a page of another address"},
		{"no Upgrade", "http://tavolo.example.it", "/v1/live", []string{"Host", "tavolo.example.it", "Origin", "http://tavolo.example.it", "Upgrade", ""}, "without the header Upgrade"},
	} {
		h := openWith(t, gateway.Options{PublicURL: c.public})
		before := strings.Count(h.logged.String(), "\n")

		for range 3 {
			if c.path == "" {
				h.post("SessionService/OpenSession", `{"workspace":"dsm","session":"orari:s"}`, c.headers...)
				continue
			}
			headers := []string{"Sec-Websocket-Version", "13", "Sec-Websocket-Key", "dGhlIHNhbXBsZSBub25jZQ=="}
			if c.name != "no Upgrade" {
				headers = append(headers, "Connection", "Upgrade", "Upgrade", "websocket")
			}
			h.do(http.MethodGet, c.path, "", append(headers, c.headers...)...)
		}

		logged := h.logged.String()
		if n := strings.Count(logged, "\n") - before; n != 1 || !strings.Contains(logged, c.cause) || !strings.Contains(logged, "remedy=") {
			t.Errorf("%s: %d lines: %s", c.name, n, logged)
		}
		if strings.Contains(logged, "mario") {
			t.Errorf("%s: the log tells where somebody came from: %s", c.name, logged)
		}
	}
}

func TestLog_ListsRefusedAccess(t *testing.T) {
	t.Parallel()
	h := open(t)
	r := h.do(http.MethodGet, "/v1/workspaces", "", "Authorization", "Bearer wrong")
	want := "code=account/token-unknown correlation=" + r.header.Get("Tavolo-Correlation")
	if got := h.logged.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, want) {
		t.Errorf("logged %q, want one line with %s", got, want)
	}
}

// Apart from refused access, the log contains only refusals that the operator can fix.
func TestLog_OmitsOrdinaryRefusals(t *testing.T) {
	t.Parallel()
	h := open(t)
	h.do(http.MethodGet, "/v1/live", "")
	h.do(http.MethodGet, "/v1/nowhere", "")
	h.post("SessionService/OpenSession", `{"workspace":`)

	if got := h.logged.String(); got != "" {
		t.Errorf("logged: %s", got)
	}
}
