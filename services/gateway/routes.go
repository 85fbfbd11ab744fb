package gateway

import (
	"net/http"
	"strings"

	"tavolo/pkg/privacy/audience"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/site"
)

// These routes take a body, and are in no table of routes.
const (
	DocumentsPath = "/v1/workspaces/{workspace}/sessions/{session}/documents"
	BallotBoxPath = "/v1/ballot-box"
)

// FileRoutes returns the routes of the downloads and feeds that belong to no page.
func FileRoutes(fl *files.Files) (routes []site.Route) {
	readIn := func(place audience.Place) func(pattern string, serve reply.Handler) {
		return func(pattern string, serve reply.Handler) {
			method, path, _ := strings.Cut(pattern, " ")
			route := site.Route{Path: path, Kind: site.FileRoute, Readers: place}
			handle := func(r *site.Request) error { return serve(r.Writer, r.Request) }
			if method == http.MethodPost {
				route.Post = handle
			} else {
				route.Get = handle
			}
			routes = append(routes, route)
		}
	}
	outside, inMinutes, inOwnData := readIn(audience.Outside), readIn(audience.Minutes), readIn(audience.OwnData)

	fl.PublicFeedRoutes(outside)
	fl.OpenDataRoutes(outside)
	fl.CheckpointRoutes(outside)
	fl.ExportRoutes(inMinutes)
	inMinutes("GET /v1/workspaces/{workspace}/initiatives/{initiative}/tasks.ics", fl.OwnTasks)
	inOwnData("GET /me/data.html", fl.OwnData(true))
	inOwnData("GET /me/data.json", fl.OwnData(false))
	return routes
}

func (g *Gateway) registerFileRoutes(mux *router) {
	routes := FileRoutes(g.files)
	if g.options.Documents != nil {
		routes = append(routes, site.Route{Path: DocumentsPath, Kind: site.FileRoute, Post: g.addDocument})
	}
	g.site.Register(mux.Handle, routes)
}

func (g *Gateway) serveCalendar(r *site.Request) error { return g.files.Calendar(r.Writer, r.Request) }

func (g *Gateway) addDocument(r *site.Request) error {
	receipt, _, err := g.files.AddDocument(r.Writer, r.Request)
	if err != nil {
		return err
	}
	return reply.WriteMessage(r.Writer, receipt)
}
