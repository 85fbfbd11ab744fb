// Package about serves the pages that every page's header and footer link to: help, privacy and accessibility. It also
// handles switching the active user on a shared device.
package about

import (
	"net/http"

	"tavolo/pkg/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// Routes lists the URL paths that this package serves, with their handlers.
var Routes = []site.Route{
	{Path: "/help", Get: func(r *site.Request) error { return r.Show(http.StatusOK, helpPage(r.Locale())) }},
	{Path: "/privacy", Get: showPrivacy},
	{Path: "/accessibility", Get: func(r *site.Request) error {
		return r.Show(http.StatusOK, accessibilityPage(r.Locale()))
	}},
	{Path: "/me/switch", Post: switchPerson},
}

func newPage(loc doc.Locale, titleKey, leadKey string, blocks ...doc.Block) doc.Document {
	lead := doc.Block{Para: &doc.Para{Line: loc.Plain(leadKey), Class: "lead"}}
	page := doc.Document{Title: loc.Plain(titleKey), Blocks: append([]doc.Block{lead}, blocks...)}
	doc.SetLevels(page.Blocks, 2)

	return page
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

func accessibilityPage(loc doc.Locale) doc.Document {
	return newPage(loc, "page/frame-accessibility", "page/access-lead",
		loc.Section("works", "page/access-works", doc.Bullets(loc.Lines(
			"page/access-keyboard", "page/access-text", "page/access-easy", "page/access-script"))),
		loc.Section("limits", "page/access-limits", doc.Bullets(loc.Lines(
			"page/access-limit-files", "page/access-limit-script", "page/access-limit-tested"))),
		loc.Section("report", "page/access-report", loc.Paragraph("page/access-report-how")))
}

// departmentRetention contains a department's retention periods for personal data.
type departmentRetention struct {
	department *apiv1.WorkspaceView
	rules      []*apiv1.RetentionRule
}

func (r departmentRetention) section(loc doc.Locale) doc.Block {
	var facts []doc.Fact
	for _, rule := range r.rules {
		retentionText := loc.Plain("page/privacy-unlimited")
		if rule.Months > 0 {
			retentionText = loc.Plain("page/privacy-months", "n", rule.Months)
		}
		legalBasis := doc.OptionalLine(doc.UserText(rule.Basis))
		facts = append(facts, doc.Fact{Name: loc.Label(rule.Data), Values: append([]doc.Line{retentionText}, legalBasis...)})
	}

	title := doc.UserText(export.DepartmentName(r.department))
	detailsLink := doc.Line{loc.Link("page/privacy-details", "/w/"+r.department.Id+"/data")}
	return doc.NewSection("department-"+r.department.Id, title, doc.Facts(facts...), doc.Paragraph(detailsLink))
}

func privacyPage(loc doc.Locale, departments []departmentRetention) doc.Document {
	var retentionBlocks []doc.Block
	for _, retention := range departments {
		retentionBlocks = append(retentionBlocks, retention.section(loc))
	}
	if len(retentionBlocks) == 0 {
		retentionBlocks = append(retentionBlocks, loc.Paragraph("page/privacy-signed-out"))
	}
	retentionBlocks = append(retentionBlocks, loc.Paragraph("page/privacy-stays"))

	return newPage(loc, "page/frame-privacy", "page/privacy-lead",
		loc.Section("stored", "page/privacy-stored", doc.Bullets(loc.Lines("page/privacy-stored-name",
			"page/privacy-stored-words", "page/privacy-stored-votes", "page/privacy-stored-devices"))),
		loc.Section("periods", "page/privacy-periods", retentionBlocks...),
		loc.Section("rights", "page/privacy-rights", doc.Bullets([]doc.Line{
			{loc.Link("page/privacy-download", "/me?show=data")},
			{loc.Link("page/privacy-erase", "/me?show=data#forgetting")},
		})))
}

// maxDepartments limits how many departments the privacy page lists, because an evaluator may have access to a hundred.
const maxDepartments = 5

func showPrivacy(r *site.Request) error {
	hasNoDepartment := len(r.Caller().Memberships) == 0 && !r.Caller().Administers
	if r.Caller().Account == "" || hasNoDepartment {
		return r.Show(http.StatusOK, privacyPage(r.Locale(), nil))
	}

	list, err := rpc.ListWorkspaces.Call(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return err
	}

	var departments []departmentRetention
	for _, department := range list.Workspaces[:min(len(list.Workspaces), maxDepartments)] {
		request := &apiv1.GetRetentionRequest{Workspace: department.Id, WithoutCounts: true}
		if len(department.Initiatives) > 0 {
			// To be authorized, a member must name one of their groups (initiatives). Any group will do.
			request.Initiative = department.Initiatives[0].Id
		}

		retention, err := rpc.GetRetention.Call(r.Context(), r.API, request)
		if err != nil {
			return err
		}
		departments = append(departments, departmentRetention{department: department, rules: retention.Rules})
	}

	return r.Show(http.StatusOK, privacyPage(r.Locale(), departments))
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
