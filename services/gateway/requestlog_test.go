package gateway_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/ops/health"
	"tavolo/services/gateway"
	. "tavolo/tests/gatewaytest"
)

func startObserved(t *testing.T, logsRequests bool) *Server {
	health := func() health.State { return health.State{} }
	return StartWith(t, gateway.Options{LogRequests: logsRequests, MetricsToken: "metrics", Health: health})
}

// A request is counted and logged after its response has left.
func awaitMetric(server *Server, line string) (metrics Response) {
	Eventually(server.T, "the metrics have "+line, func() bool {
		metrics = server.Get("/metrics", "Authorization", "Bearer metrics")
		return strings.Contains(metrics.Body, line+"\n")
	})
	return metrics
}

func awaitLine(server *Server, response Response) (line string) {
	pattern := regexp.MustCompile(`msg="gateway: request.*` + response.Header.Get("Tavolo-Correlation") + ".*")
	Eventually(server.T, "the request is logged", func() bool {
		line = pattern.FindString(server.Log.String())
		return line != ""
	})
	return regexp.MustCompile(` ms=\d+ correlation=\S+`).ReplaceAllString(line, "")
}

func TestFailuresAreLoggedAndCounted(t *testing.T) {
	t.Parallel()

	server := startObserved(t, false)
	Refuse(server, query.GetSession, "bus/unavailable", "service", "views")

	const route = `"GET /v1/workspaces/{workspace}/sessions/{session}"`
	want := `msg="gateway: request failed" route=` + route + " status=503 code=bus/unavailable service=views"
	if got := awaitLine(server, server.Get("/v1/workspaces/dsm/sessions/orari:s")); got != want {
		t.Errorf("logged %s, want %s", got, want)
	}

	awaitMetric(server, "tavolo_requests_total{method="+route+"} 1").WantBody(
		"tavolo_request_errors_total{method="+route+`,status="503"} 1`, "tavolo_request_duration_seconds_count{method="+route+"} 1")
}

func TestEveryRouteIsLoggedWithoutIDsUnlessSecret(t *testing.T) {
	t.Parallel()

	server := startObserved(t, true)
	isSecret := regexp.MustCompile(`Secret|BallotPaper|OwnBallots|/Submit|/AnswerAgreement|/DoubtOutcome|/AskClarity|/WriteNote$|` +
		`/PauseSession|/ballot| /vot[eo]$| /ask/| /answer$| /rispondi$|\{session\}/influence`)

	var unlogged []string
	for _, pattern := range server.Gateway.Patterns() {
		method, path, hasMethod := strings.Cut(pattern, " ")
		if !hasMethod {
			method, path = http.MethodPost, pattern
		}

		path = regexp.MustCompile(`\{\w.*?\}`).ReplaceAllString(strings.TrimSuffix(path, "{$}"), "rossi")
		response := server.Do(method, path+"?q=rossi", "", "Authorization", "Bearer rossi")
		if isSecret.MatchString(pattern) {
			unlogged = append(unlogged, response.Header.Get("Tavolo-Correlation"))
		} else {
			awaitLine(server, response)
		}
	}

	server.StopPeople()
	failed := server.Post(apipath.DecisionServiceCastSecretBallot, "{}", server.SignIn("ada")...).
		WantStatus(http.StatusServiceUnavailable)

	awaitMetric(server, fmt.Sprint(`tavolo_requests_total{method="secret"} `, len(unlogged)+1)).WantBodyWithout("rossi", "Secret")
	for _, text := range append(unlogged, "rossi", failed.Header.Get("Tavolo-Correlation")) {
		if strings.Contains(server.Log.String(), text) {
			t.Errorf("the log has %s, want no id and no secret request", text)
		}
	}
}
