package overhttp

import (
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/services/gateway"
	. "tavolo/tests/gatewaytest"
)

// misspeltProcedure has the form of a procedure of the API.
const (
	openSession       = apipath.SessionServiceOpenSession
	sessionBody       = `{"workspace":"dsm","session":"orari:s"}`
	misspeltProcedure = openSession + "Now"
)

// Only Tavolo's own pages and local programs may send requests.
func TestRequestHostsAndOrigins(t *testing.T) {
	t.Parallel()

	server := Start(t)
	origin := server.URL("")
	_, port, _ := net.SplitHostPort(server.Gateway.Addr())

	accepted := [][]string{
		nil,
		{"Origin", origin, "Sec-Fetch-Site", "same-origin"},
		{"Origin", origin},
		{"Host", "localhost:" + port, "Origin", "http://localhost:" + port},
		{"Sec-Fetch-Site", "none"},
	}
	for code, requests := range map[string][][]string{
		"": accepted,
		"gateway/cross-origin": {
			{"Origin", "https://evil.example", "Sec-Fetch-Site", "cross-site"},
			{"Origin", "https://evil.example"},
			{"Sec-Fetch-Site", "cross-site"},
			{"Sec-Fetch-Site", "same-site"},
			{"Origin", "null"},
			{"Origin", origin + ".evil.example"},
			{"Origin", "http://127.0.0.1:1"},
		},
		"gateway/wrong-host": {
			{"Host", "evil.example:" + port, "Origin", "http://evil.example:" + port, "Sec-Fetch-Site", "same-origin"},
			{"Host", "127.0.0.1.evil.example"},
			{"Host", "192.0.2.1:" + port},
		},
	} {
		for _, headers := range requests {
			server.Post(openSession, sessionBody, headers...).WantCode(code)
		}
	}

	server.WantCommands(len(accepted))
}

func TestRequests_WithWrongMethodOrTypeAreRefused(t *testing.T) {
	t.Parallel()

	server := Start(t)
	for _, contentType := range []string{
		"application/x-www-form-urlencoded", "text/plain", "", "application/json; charset=latin1", "application/grpc",
		"application/grpc-web+json",
	} {
		server.Do("POST", openSession, sessionBody, "Content-Type", contentType).WantRefusal(415, "gateway/content-type")
	}

	for _, test := range []struct {
		method, path, code string
		status             int
	}{
		{"GET", openSession, "gateway/method-not-allowed", 405},
		{"PUT", openSession, "gateway/method-not-allowed", 405},
		{"TRACE", openSession, "gateway/method-not-allowed", 405},
		{"DELETE", apipath.RoleServiceWhy, "gateway/method-not-allowed", 405},
		{"POST", misspeltProcedure, "gateway/not-found", 404},
		{"GET", "/v1/nothing", "gateway/not-found", 404},
		{"POST", "/v1/workspaces", "gateway/not-found", 404},
		{"GET", "/", "gateway/not-found", 404},
	} {
		server.Do(test.method, test.path, sessionBody, "Content-Type", "application/json").WantRefusal(test.status, test.code)
	}

	if got := server.Post(openSession, sessionBody, "Content-Encoding", "br"); got.Status < 400 {
		t.Errorf("request with an unknown encoding: got %v, want a refusal", got)
	}
	server.WantCommands(0)

	server.Do("POST", openSession, sessionBody, "Content-Type", "application/json; charset=UTF-8").WantOK()
	server.WantCommands(1)
}

func TestEveryResponseHasSecurityHeaders(t *testing.T) {
	t.Parallel()

	const cacheForever = "public, max-age=31536000, immutable"
	server := StartWith(t, gateway.Options{Web: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/room.js" {
			w.Header().Set("Cache-Control", cacheForever)
		}
		_, _ = io.WriteString(w, "web "+r.URL.Path)
	})})

	const policy = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self' data:; font-src 'self'; " +
		"connect-src 'self'; manifest-src 'self'; form-action 'self'; base-uri 'none'; object-src 'none'; " +
		"frame-ancestors 'none'; require-trusted-types-for 'script'"
	for _, path := range []string{
		"/", "/docs", "/docs.css", "/openapi.json", "/livez", "/version", "/v1/workspaces", "/v1/nothing", "/v1/live",
		misspeltProcedure,
	} {
		server.Get(path).
			WantHeader("Content-Security-Policy", policy).
			WantHeader("X-Content-Type-Options", "nosniff").
			WantHeader("Referrer-Policy", "no-referrer").
			WantHeader("Cross-Origin-Opener-Policy", "same-origin").
			WantHeader("Cross-Origin-Resource-Policy", "same-origin").
			WantHeader("Cache-Control", "no-store").
			WantHeader("Strict-Transport-Security", "").
			WantHeader("Access-Control-Allow-Origin", "")
	}

	server.Get("/room.js").WantBody("web /room.js").WantHeader("Cache-Control", cacheForever)
	server.Get(misspeltProcedure).WantStatus(http.StatusNotFound).WantBodyWithout("web")
}

func TestStrictTransportSecurityIsSentOnlyOverTLS(t *testing.T) {
	t.Parallel()

	tlsServer := httptest.NewTLSServer(Start(t).Gateway.Handler())
	defer tlsServer.Close()

	response, err := tlsServer.Client().Get(tlsServer.URL + "/livez")
	if err != nil {
		t.Fatal(err)
	}
	_ = response.Body.Close()

	if got, want := response.Header.Get("Strict-Transport-Security"), "max-age=31536000"; got != want {
		t.Errorf("Strict-Transport-Security = %q, want %q without subdomains", got, want)
	}
}

func TestClientHeadersDoNotReachNATS(t *testing.T) {
	t.Parallel()

	server := Start(t)
	observer, requests := server.Connect(bus.Ledger), make(chan *nats.Msg, 1)
	_, err := observer.ChanSubscribe(ledgercall.Service.Wildcard(), requests)
	if err := errors.Join(err, observer.Flush()); err != nil {
		t.Fatal(err)
	}

	correlation := server.Post(openSession, sessionBody,
		"Nats-Msg-Id", "x", "Nats-Expected-Last-Sequence", "1", "Tavolo-Correlation", "mine", "Tavolo-Args", "{}",
		"Tavolo-Audience", "mine", "Tavolo-Caught-Up", "mine",
	).WantOK().Header.Get("Tavolo-Correlation")

	for name, values := range (<-requests).Header {
		isOwnCorrelation := name == "Tavolo-Correlation" && values[0] == correlation && correlation != "mine"
		isOwnSetting := (name == "Tavolo-Audience" || name == "Tavolo-Caught-Up") && values[0] != "mine"
		if !isOwnCorrelation && !isOwnSetting && name != "Tavolo-Timeout" && name != "Nats-Request-Info" {
			t.Errorf("the request on the bus has %s: %v, want only the gateway's own headers", name, values)
		}
	}
}

func TestLog_ListsRefusedAccess(t *testing.T) {
	t.Parallel()

	server := Start(t)
	response := server.Get("/v1/workspaces", "Authorization", "Bearer wrong")

	want := "code=account/token-unknown correlation=" + response.Header.Get("Tavolo-Correlation")
	if got := server.Log.String(); strings.Count(got, "\n") != 1 || !strings.Contains(got, want) {
		t.Errorf("log = %q, want one line with %s", got, want)
	}
}

// Apart from refused access, the log contains only refusals that the operator can fix.
func TestLog_OmitsOrdinaryRefusals(t *testing.T) {
	t.Parallel()

	server := Start(t)
	server.Get("/v1/live")
	server.Get("/v1/nowhere")
	server.Post(openSession, `{"workspace":`)

	if got := server.Log.String(); got != "" {
		t.Errorf("log = %q, want it empty", got)
	}
}
