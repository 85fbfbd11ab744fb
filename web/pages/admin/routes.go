// Package admin serves a department's administrative pages: who reads its data, how long the data is kept, the
// integrity of its event log, and the access rights of people and programs. It also serves the operator's status page,
// and the pages on which signed figures pass from a department to a region.
package admin

import (
	"embed"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/formats/signedfigures/regioninbox"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/forms"
)

// Routes lists the URL paths that this package serves, with their handlers.
var Routes = []site.Route{
	site.FormPageRoute("/w/{workspace}/i/{initiative}/erase", loadErasingPage),
	site.FormPageRoute("/w/{workspace}/s/{session}/erase", loadErasingPage),
	{Path: "/w/{workspace}/readers", Get: showEvaluators},
	{
		Path: "/w/{workspace}/data", Get: showPersonalDataPage,
		Post: site.FormPageLoader(loadSuggestedRetention).HandlePost,
	},
	site.FormPageRoute("/w/{workspace}/data/{data}/{months}", loadRetentionFormPage),
	site.FormPageRoute("/w/{workspace}/contact", loadContactPage),
	{Path: "/w/{workspace}/privacy/edit", Get: showNoticeForm, Post: submitNoticeForm},
	{Path: "/w/{workspace}/record", Get: showEventLog},
	{Path: "/w/{workspace}/rights", Get: showAccessRights, Post: changeRights},
	{Path: "/w/{workspace}/tokens", Get: showTokens, Post: changeTokens},
	{Path: "/w/{workspace}/figures", Get: showFigures, Post: allowFetch},
	{Path: regioninbox.FilePath("{workspace}"), Kind: site.FileRoute, Get: downloadFigures},
	{Path: receivedPath, Get: showReceived, Post: changeReceived},
	{Path: "/status", Get: showStatus},
	{Path: "/v1/status", Kind: site.FileRoute, Get: serveStatusJSON},
}

//go:embed *.html
var templates embed.FS

func departmentPage(loc doc.Locale, titleKey string, department *apiv1.WorkspaceView, intro doc.Block) doc.Document {
	return doc.Document{Kind: export.DepartmentName(department), Title: loc.Plain(titleKey), Blocks: []doc.Block{intro}}
}

func requireAdministrator(r *site.Request, procedure string) error {
	switch {
	case !r.Caller().Authenticated():
		return decider.Refuse("account/signed-out")
	case !r.Administers():
		return access.NotPermitted(procedure)
	}
	return nil
}

func readSubmitted(r *site.Request) (forms.Submission, error) {
	form, err := r.ReadForm(site.TextForm)
	return forms.Submission{
		Act: form.Get("do"), Subject: form.Get("who"), Time: form.Get("when"), Text: strings.TrimSpace(form.Get("text")),
	}, err
}

func ownGroups(r *site.Request) (groupIDs []string) {
	for _, membership := range r.Caller().Memberships {
		if membership.Workspace == r.Workspace() && membership.Initiative != "" {
			groupIDs = append(groupIDs, membership.Initiative)
		}
	}
	return groupIDs
}
