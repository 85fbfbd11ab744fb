package overhttp

import (
	"net/http"
	"strings"
	"testing"

	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway"
	. "tavolo/tests/gatewaytest"
)

// Behind a trusted proxy each client has its own rate limit, which a forged X-Forwarded-For cannot escape.
func TestTrustedProxyProvidesTheClientAddress(t *testing.T) {
	t.Parallel()

	const sameClient, otherClient = http.StatusTooManyRequests, http.StatusOK
	for _, test := range []struct {
		name, trusted string
		first, second string // X-Forwarded-For of two requests
		secondStatus  int
	}{
		{"no trusted proxy", "", "192.0.2.1", "192.0.2.2", sameClient},
		{"another machine is trusted", "10.0.0.0/8", "192.0.2.1", "192.0.2.2", sameClient},
		{"two clients", "127.0.0.1", "192.0.2.1", "192.0.2.2", otherClient},
		{"two ports of one client", "127.0.0.1", "192.0.2.1:1234", "192.0.2.1", sameClient},
		{"forged addresses", "127.0.0.0/8", "192.0.2.7, 192.0.2.1", "192.0.2.8, 192.0.2.1", sameClient},
		{"two proxies", "127.0.0.1 10.0.0.0/8", "192.0.2.1, 10.0.0.9", "192.0.2.2, 10.0.0.9", otherClient},
		{"two clients with IPv6", "127.0.0.1", "2001:db8::1", "[2001:db8::2]:443", otherClient},
		{"unreadable header", "127.0.0.1", "192.0.2.1, unknown", "192.0.2.2, unknown", sameClient},
		{"empty header", "127.0.0.1", "", "", sameClient},
	} {
		t.Run(test.name, func(t *testing.T) {
			server := StartWith(t, gateway.Options{TrustedProxies: strings.Fields(test.trusted)}, addressBurst(1))
			server.Get("/livez", "X-Forwarded-For", test.first).WantOK()
			server.Get("/livez", "X-Forwarded-For", test.second).WantStatus(test.secondStatus)
		})
	}

	server := Start(t)
	for _, invalid := range []string{"", "proxy.example.it", "10.0.0.0/33", "10.0.0"} {
		_, err := server.StartGateway(gateway.Options{Listen: "127.0.0.1:0", TrustedProxies: []string{invalid}})
		if decider.CodeOf(err) != "gateway/trusted-proxy" {
			t.Errorf("start with the proxy %q: error %v, want gateway/trusted-proxy", invalid, err)
		}
	}
}

// Proxies change Host, and browsers send no Sec-Fetch-Site over plain HTTP.
func TestEdge_TrustsPublicOriginBehindProxies(t *testing.T) {
	t.Parallel()

	const name, public, refused = "tavolo.example.it", "http://tavolo.example.it:8443", "gateway/cross-origin"
	for _, test := range []struct{ publicURL, host, origin, code string }{
		{public, name + ":8443", public, ""},
		{public, name, public, ""},             // nginx: Host $host
		{public, "127.0.0.1:8420", public, ""}, // nginx's default
		{"https://" + name + ":443", name + ":443", "https://" + name, ""},
		{"https://" + name, name, "https://" + name, ""},
		{"http://" + name, name, public, refused},
		{public, name + ":8443", "http://altrove.example", refused},
		{public, name + ":8443", "http://" + name + ":9999", refused},
		{public, name + ":8443", "null", refused},
	} {
		server := StartWith(t, gateway.Options{PublicURL: test.publicURL})
		server.Post(openSession, sessionBody, "Host", test.host, "Origin", test.origin).
			For(test.publicURL).WantCode(test.code)
		server.Handshake("Host", test.host, "Origin", test.origin).
			For(test.publicURL).WantCode(test.code)
	}
}

func TestLog_ExplainsProxyFaultsOncePerMinute(t *testing.T) {
	t.Parallel()

	command := func(server *Server, headers ...string) Response {
		return server.Post(openSession, sessionBody, headers...)
	}
	socket := (*Server).Handshake
	withoutUpgrade := func(server *Server, headers ...string) Response {
		return server.Get("/v1/live", append(headers, "Sec-Websocket-Version", "13", "Sec-Websocket-Key", "a2V5")...)
	}

	const name, stranger = "tavolo.example.it", "mario-rossi.example"
	for _, test := range []struct {
		publicURL           string
		send                func(*Server, ...string) Response
		host, origin, cause string
	}{
		{"http://" + name, socket, name, "http://" + name + ":8080", "Host has another port"},
		{"http://" + name, command, name, "http://" + name + ":8080", "Host has another port"},
		{"", command, stranger, "", "another machine"},
		{"https://" + name, command, stranger, "", "another host than that of --public-url"},
		{"", socket, "", "http://" + stranger, "names this machine"},
		{"https://" + name, command, name, "https://" + stranger, "a page of another address"},
		{"http://" + name, withoutUpgrade, name, "http://" + name, "without the header Upgrade"},
	} {
		server := StartWith(t, gateway.Options{PublicURL: test.publicURL})
		atStart := server.Log.String()
		for range 3 {
			test.send(server, "Host", test.host, "Origin", test.origin)
		}

		got := strings.TrimPrefix(server.Log.String(), atStart)
		if strings.Count(got, "\n") != 1 || !strings.Contains(got, test.cause) || !strings.Contains(got, "remedy=") {
			t.Errorf("log = %q, want one line with %q and a remedy", got, test.cause)
		}
		if strings.Contains(got, "mario") {
			t.Errorf("log = %q, want it without the other site's name", got)
		}
	}
}
