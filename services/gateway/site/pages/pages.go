// Package pages lists the pages without JavaScript, which the gateway gets as an option. Each folder below it has the
// pages of one feature. They read and record through the gateway's pipeline, in its process.
package pages

import (
	"slices"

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
	"tavolo/services/gateway/web"
)

// Routes returns the routes of all pages. storesDocuments reports whether the server has a store for documents.
func Routes(storesDocuments bool) []site.Route {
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

// Assets returns the addresses of the client's files that every page uses.
func Assets() site.Assets {
	return site.Assets{
		Style: web.Style(), FrameStyle: web.FrameStyle(), MinutesStyle: web.MinutesStyle(), DeviceScript: web.DeviceScript(),
	}
}
