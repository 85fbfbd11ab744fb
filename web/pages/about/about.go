// Package about serves the pages that every page's header and footer link to: help, privacy and accessibility. It also
// handles switching the active user on a shared device.
package about

import (
	"embed"
	"net/http"

	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// Routes lists the URL paths that this package serves, with their handlers.
var Routes = []site.Route{
	{Path: "/help", Get: func(r *site.Request) error { return r.Show(http.StatusOK, helpPage(r.Locale())) }},
	{Path: "/privacy", Get: showNotice},
	{Path: "/w/{workspace}/privacy", Get: showNotice},
	{Path: "/accessibility", Get: showAccessibility},
	{Path: "/w/{workspace}/accessibility", Get: showAccessibility},
	{Path: "/me/switch", Post: switchPerson},
}

//go:embed *.html
var templates embed.FS

func newPage(loc doc.Locale, titleKey, leadKey string, blocks ...doc.Block) doc.Document {
	lead := doc.Block{Para: &doc.Para{Line: loc.Plain(leadKey), Class: "lead"}}
	return doc.Document{Title: loc.Plain(titleKey), Blocks: append([]doc.Block{lead}, blocks...)}
}

func helpPage(loc doc.Locale) doc.Document {
	return newPage(loc, "page/frame-help", "page/help-lead",
		loc.Section("find", "page/help-find", doc.Bullets(loc.Lines(
			"page/help-find-home", "page/help-find-group", "page/help-find-search"))),
		loc.Section("roles", "page/help-roles", loc.RoleMeanings()...),
		loc.Section("trouble", "page/help-trouble", doc.Bullets(loc.Lines(
			"page/help-trouble-phone", "page/help-trouble-error", "page/help-trouble-ask"))),
		loc.Section("more", "page/help-more", doc.Bullets([]doc.Line{
			{loc.Link("page/help-without-script", "/pages")}, {loc.Link("page/open-public", "/public")},
			{loc.Link("page/help-programs", "/docs")},
		})))
}

func accessibilityPage(loc doc.Locale, contacts []doc.Block) doc.Document {
	return newPage(loc, "page/frame-accessibility", "page/access-lead",
		loc.Section("works", "page/access-works", doc.Bullets(loc.Lines(
			"page/access-keyboard", "page/access-text", "page/access-easy", "page/access-script"))),
		loc.Section("limits", "page/access-limits", doc.Bullets(loc.Lines(
			"page/access-limit-files", "page/access-limit-script", "page/access-limit-tested",
			"page/access-limit-tried", "page/access-limit-blind"))),
		loc.Section("report", "page/access-report",
			append([]doc.Block{loc.Paragraph("page/access-report-how")}, contacts...)...))
}

// switchPerson redirects to the start page, because the current page belonged to the previous user.
func switchPerson(r *site.Request) error {
	form, err := r.ReadForm(site.SmallForm)
	if err != nil {
		return err
	}

	request := &apiv1.SwitchPersonRequest{Account: form.Get("account")}
	if _, err := rpc.SwitchPerson.Call(r.Context(), r.API, request); err != nil {
		return err
	}

	return r.Redirect("/")
}
