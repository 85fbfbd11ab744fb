package gateway

import (
	"net/http"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/site"
)

// AskForDate starts a placeholder HTTP server on the gateway's address, for use while the system clock looks wrong.
// Browsers get question, which asks for today's date, and programs get the temporary error clock/unconfirmed. The caller
// must close the returned server before starting the real gateway. Options.Conn is not needed.
func AskForDate(options Options, question site.Handler) (*http.Server, error) {
	g := &Gateway{options: options}
	if err := g.buildAPI(DefaultLimits.Edge); err != nil {
		return nil, err
	}

	listener, err := listen(options, g.guard.PublicURL)
	if err != nil {
		return nil, err
	}

	// This minimal Site renders only the page that asks for the date.
	minimalSite := &site.Site{
		Limits: DefaultLimits.Edge, Replies: g.replies, Guard: g.guard, Edge: g.edge, Assets: options.Assets,
		Now: g.options.Clock,
	}
	questionPage := minimalSite.Handler(site.NoAuthPageRoute, question, nil)

	mux := &g.routes
	mux.HandleFunc("GET /livez", reportAlive)
	mux.Handle("GET /assets/", g.edge.LimitedStatic(http.HandlerFunc(g.serveWebClient)))
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if isBrowser := strings.Contains(r.Header.Get("Accept"), "text/html"); isBrowser {
			w.Header().Set(reply.HeaderCode, "clock/unconfirmed")
			questionPage.ServeHTTP(w, r)
		} else {
			g.replies.Refuse(w, r, decider.Refuse("clock/unconfirmed"))
		}
	})

	server := g.edge.Server(g.observed(mux, g.edge.Wrap(mux)))
	server.Addr = listener.Addr().String()
	go server.Serve(listener) // returns when the server is closed

	return server, nil
}
