package gateway

import (
	"bufio"
	"cmp"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strings"
	"time"

	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// This file counts every request, and logs those that fail. A request is known only by the pattern of its route, because
// its address has ids and secrets.

const (
	// secretRoute stands for all requests with secret ballots and anonymous answers, which are only counted, and together.
	secretRoute = "secret"
	// statusAbandoned is nginx's status for a request whose sender has left, as browsers do at each change of page.
	statusAbandoned = 499
	// senderPatience is the wait after which a sender who leaves has met a failure.
	senderPatience = time.Second
)

// secretPaths are the routes outside the API's methods that exist for secret ballots and anonymous answers. Any other
// request becomes secret when it reaches a method for which rpc.Method.IsSecret holds.
var secretPaths = []string{
	BallotBoxPath, "/w/{workspace}/d/{decision}/ballot", "/w/{workspace}/d/{decision}/ballot/recorded",
	"/answer", "/rispondi", "/ask/{workspace}/{questionnaire}", "/ask/{workspace}/{questionnaire}/{link}",
	"/w/{workspace}/s/{session}/influence",
}

// routeNames returns the name of each pattern in the log and the metrics.
func (g *Gateway) routeNames(routes *router) map[string]string {
	names := map[string]string{}
	for _, pattern := range routes.patterns {
		names[pattern] = strings.TrimPrefix(pattern, "/"+access.APIPackage+".")
		if _, path, _ := strings.Cut(pattern, " "); slices.Contains(secretPaths, path) {
			names[pattern] = secretRoute
		}
	}

	for _, method := range g.api.Methods {
		if method.IsSecret() {
			names[method.Procedure] = secretRoute
		}
	}
	return names
}

// observed goes around the edge, so that it also sees what the edge refuses before a route runs.
func (g *Gateway) observed(routes *router, next http.Handler) http.Handler {
	names := g.routeNames(routes)
	return http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		_, pattern := routes.Handler(r)
		route := cmp.Or(names[pattern], "/")

		ctx, trace := reply.WithTrace(r.Context())
		if route == secretRoute {
			trace.MarkSecret()
		}

		w, began := &statusWriter{ResponseWriter: rw}, time.Now()
		status := http.StatusInternalServerError // stays if the handler aborts its response with a panic
		defer func() {
			took := time.Since(began)
			if status >= http.StatusInternalServerError && ctx.Err() != nil && took < senderPatience {
				status = statusAbandoned
			}
			g.noteRequest(route, trace, status, w.Header(), took)
		}()

		next.ServeHTTP(w, r.WithContext(ctx))
		status = w.status
	})
}

func (g *Gateway) noteRequest(route string, trace *reply.Trace, status int, response http.Header, took time.Duration) {
	if trace.IsSecret() {
		g.requests.Count(secretRoute, status, took)
		return
	}
	g.requests.Count(route, status, took)

	hasFailed := status >= http.StatusInternalServerError
	if !hasFailed && !g.options.LogRequests {
		return
	}

	facts := []any{
		slog.String("route", route), slog.Int("status", status), slog.Int64("ms", took.Milliseconds()),
		slog.String("correlation", response.Get(reply.HeaderCorrelation)),
	}
	if code := response.Get(reply.HeaderCode); code != "" {
		facts = append(facts, slog.String("code", code))
	}
	if service := trace.FailedService(); service != "" {
		facts = append(facts, slog.String("service", service))
	}

	if hasFailed {
		g.options.Logger.Error("gateway: request failed", facts...)
	} else {
		g.options.Logger.Info("gateway: request", facts...)
	}
}

// statusWriter remembers the status of a response, which the edge always writes.
type statusWriter struct {
	http.ResponseWriter
	status int
}

func (w *statusWriter) WriteHeader(status int) {
	w.status = cmp.Or(w.status, status)
	w.ResponseWriter.WriteHeader(status)
}

// Hijack hands the connection to a socket or a stream.
func (w *statusWriter) Hijack() (net.Conn, *bufio.ReadWriter, error) {
	w.status = http.StatusSwitchingProtocols
	return http.NewResponseController(w.ResponseWriter).Hijack()
}

// Unwrap supports http.ResponseController.
func (w *statusWriter) Unwrap() http.ResponseWriter { return w.ResponseWriter }
