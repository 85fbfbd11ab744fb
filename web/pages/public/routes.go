// Package public serves the pages that belong to no group: the index of all pages, the lists of public decisions, the
// ways to follow them, the links in notices, and the static files of the pages.
package public

import (
	"embed"
	"fmt"
	"net/http"

	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/site"
	"tavolo/web/client"
)

// Routes lists the public pages, the list of groups, and the static assets.
var Routes = []site.Route{
	{Path: "/pages", Get: showIndex},
	{Path: "/public", Get: showPublicDecisions},
	{Path: "/public/{workspace}", Get: showPublicDecisions},
	{Path: "/public/{workspace}/figures", Get: showFigures},
	{Path: "/summaries", Get: showSummaryForm, Post: requestSummaries},
	{Path: "/summaries/{token}", Get: visitSummaryLink, Post: visitSummaryLink},
	{Path: "/feeds", Kind: site.NoAuthPageRoute, Get: showFeeds},
	{Path: "/news/{token}", Get: handleSubscriptionLink, Post: handleSubscriptionLink},
	{Path: "/app.webmanifest", Kind: site.FileRoute, Get: serveManifest},
	{Path: "/pages.css", Kind: site.AssetRoute, Get: func(r *site.Request) error { return r.Redirect(client.FrameStyle()) }},
	assetRoute("pages.js", "text/javascript; charset=utf-8"),
	assetRoute("worker.js", "text/javascript; charset=utf-8"), // shows push messages, and meetings without a connection
	assetRoute("icon.png", "image/png"),                       // for the home screen; without one, iOS uses a screenshot
}

//go:embed pages.js worker.js icon.png
var assets embed.FS

func assetRoute(name, contentType string) site.Route {
	return site.Route{Path: "/" + name, Kind: site.AssetRoute, Get: func(r *site.Request) error {
		content, err := assets.ReadFile(name)
		if err != nil {
			return fmt.Errorf("read embedded asset %s: %w", name, err)
		}

		r.Writer.Header().Set("Cache-Control", "no-cache")
		reply.WriteBytes(r.Writer, http.StatusOK, contentType, content)
		return nil
	}}
}
