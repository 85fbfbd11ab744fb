// Package pages lists the pages without JavaScript, which the gateway gets as an option. Each folder below it has the
// pages of one feature. They read and record through the gateway's pipeline, in its process.
package pages

import (
	"slices"

	"tavolo/services/gateway/site"
	"tavolo/web/client"
	"tavolo/web/pages/about"
	"tavolo/web/pages/admin"
	"tavolo/web/pages/citations"
	"tavolo/web/pages/decisions"
	"tavolo/web/pages/group"
	"tavolo/web/pages/influence"
	"tavolo/web/pages/jointdocument"
	"tavolo/web/pages/letter"
	"tavolo/web/pages/manualcoding"
	"tavolo/web/pages/meeting"
	"tavolo/web/pages/membership"
	"tavolo/web/pages/minutes"
	"tavolo/web/pages/people"
	"tavolo/web/pages/public"
	"tavolo/web/pages/questionnaires"
	"tavolo/web/pages/report"
	"tavolo/web/pages/requestanswers"
	"tavolo/web/pages/visit"
)

// Routes returns the routes of all pages. storesDocuments reports whether the server has a store for documents.
func Routes(storesDocuments bool) []site.Route {
	routes := slices.Concat(
		requestanswers.Routes, letter.Routes, membership.Routes,
		admin.Routes, manualcoding.Routes, decisions.Routes, influence.Routes, jointdocument.Routes, meeting.Routes,
		minutes.Routes, public.Routes, questionnaires.Routes, report.Routes,
		about.Routes, group.Routes, visit.Routes, people.Routes, citations.Routes,
	)
	if storesDocuments {
		routes = append(routes, meeting.DocumentRoutes...)
	}
	return routes
}

// Assets returns the addresses of the client's files that every page uses.
func Assets() site.Assets {
	return site.Assets{
		Style: client.Style(), FrameStyle: client.FrameStyle(), MinutesStyle: client.MinutesStyle(), DeviceScript: client.DeviceScript(),
	}
}
