package gateway

import (
	"net/http"
	"slices"
	"strings"

	"tavolo/internal/privacy/audience"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/about"
	"tavolo/services/gateway/site/admin"
	"tavolo/services/gateway/site/citations"
	"tavolo/services/gateway/site/coding"
	"tavolo/services/gateway/site/confirmation"
	"tavolo/services/gateway/site/decisions"
	"tavolo/services/gateway/site/group"
	"tavolo/services/gateway/site/influence"
	"tavolo/services/gateway/site/jointdocument"
	"tavolo/services/gateway/site/letter"
	"tavolo/services/gateway/site/meeting"
	"tavolo/services/gateway/site/membership"
	"tavolo/services/gateway/site/minutes"
	"tavolo/services/gateway/site/people"
	"tavolo/services/gateway/site/public"
	"tavolo/services/gateway/site/questionnaires"
	"tavolo/services/gateway/site/report"
	"tavolo/services/gateway/site/visit"
)

// These routes take a body, and are in none of the tables below.
const (
	DocumentsPath = "/v1/workspaces/{workspace}/sessions/{session}/documents"
	BallotBoxPath = "/v1/ballot-box"
)

// PageRoutes returns the routes of all pages. storesDocuments reports whether the server has a store for documents.
func PageRoutes(storesDocuments bool) []site.Route {
	routes := slices.Concat(
		confirmation.Routes, letter.Routes, membership.Routes,
		admin.Routes, coding.Routes, decisions.Routes, influence.Routes, jointdocument.Routes, meeting.Routes,
		minutes.Routes, public.Routes, questionnaires.Routes, report.Routes,
		about.Routes, group.Routes, visit.Routes, people.Routes, citations.Routes,
	)
	if storesDocuments {
		routes = append(routes, meeting.DocumentRoutes...)
	}
	return routes
}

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

func (g *Gateway) addDocument(r *site.Request) error {
	receipt, _, err := g.files.AddDocument(r.Writer, r.Request)
	if err != nil {
		return err
	}
	return reply.WriteMessage(r.Writer, receipt)
}
