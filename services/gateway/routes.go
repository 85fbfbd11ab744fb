package gateway

import (
	"net/http"
	"slices"

	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/about"
	"tavolo/services/gateway/site/admin"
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

// PageRoutes returns the routes of all pages. storesDocuments reports whether the server has a store for documents.
func PageRoutes(storesDocuments bool) []site.Route {
	routes := slices.Concat(
		confirmation.Routes, letter.Routes, membership.Routes,
		admin.Routes, coding.Routes, decisions.Routes, influence.Routes, jointdocument.Routes, meeting.Routes,
		minutes.Routes, public.Routes, questionnaires.Routes, report.Routes,
		about.Routes, group.Routes, visit.Routes, people.Routes,
	)
	if storesDocuments {
		routes = append(routes, meeting.DocumentRoutes...)
	}
	return routes
}

func (g *Gateway) registerFileRoutes(mux *router) {
	handle := func(pattern string, serve reply.Handler) {
		serveFile := func(r *site.Request) error { return serve(r.Writer, r.Request) }
		mux.Handle(pattern, g.site.Handler(site.FileRoute, serveFile, nil))
	}

	g.files.PublicFeedRoutes(handle)
	g.files.ExportRoutes(handle)
	g.files.CheckpointRoutes(handle)
	handle("GET /v1/workspaces/{workspace}/initiatives/{initiative}/tasks.ics", g.files.OwnTasks)
	handle("GET /me/data.html", g.files.OwnData(true))
	handle("GET /me/data.json", g.files.OwnData(false))

	if g.options.Documents != nil {
		handle("POST /v1/workspaces/{workspace}/sessions/{session}/documents", g.addDocument)
	}
}

func (g *Gateway) addDocument(w http.ResponseWriter, r *http.Request) error {
	receipt, _, err := g.files.AddDocument(w, r)
	if err != nil {
		return err
	}
	return reply.WriteMessage(w, receipt)
}
