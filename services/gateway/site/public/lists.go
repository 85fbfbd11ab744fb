package public

import (
	"slices"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// departmentsPage builds the page that lists the departments with public decisions. The caller must already have
// removed each department's private groups (initiatives).
func departmentsPage(loc doc.Locale, departments []*apiv1.WorkspaceView) doc.Document {
	document := doc.Document{
		Kind: "Tavolo", Title: loc.Plain("page/open-public"), Actions: doc.Line{loc.Link("page/feeds", "/feeds")},
	}
	document.Feed = "/public/feed.atom"
	document.Blocks = []doc.Block{loc.Paragraph("page/open-public-what")}

	var lines []doc.Line
	for _, department := range departments {
		hasName := department.Name != "" // without a name, the department's id is shown
		name := doc.Line{{Text: departmentName(department), Verbatim: hasName, Href: "/public/" + department.Id}}
		lines = append(lines, name.Add(" – "+loc.Say("page/open-public-groups", "n", len(department.Initiatives))))
	}

	document.Add(loc.BulletsOr(lines, "page/open-public-nothing"))

	return document
}

// showPublicDecisions shows the public decisions of the department in the path. If the path has no department, it lists
// the departments that have public decisions.
func showPublicDecisions(r *site.Request) error {
	return r.ShowPublic(func() (doc.Page, error) { return loadPublicPage(r) })
}

// loadPublicPage builds the public page of the department in the URL path, or the list of departments if the path has
// none.
func loadPublicPage(r *site.Request) (doc.Page, error) {
	list, err := rpc.ListWorkspaces.Unredacted(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return nil, err
	}

	list.Workspaces = keepPublic(list.Workspaces)
	if r.Workspace() == "" {
		return departmentsPage(r.Locale(), list.Workspaces), nil
	}

	department := site.FindDepartment(list, r.Workspace())
	if len(department.Initiatives) == 0 { // unknown, or without public groups
		return nil, decider.Refuse("gateway/not-found")
	}

	return loadDepartmentPage(r, department)
}

// keepPublic removes the initiatives that are not public, and the departments that then have no initiative left.
func keepPublic(departments []*apiv1.WorkspaceView) []*apiv1.WorkspaceView {
	isPrivate := func(initiative *apiv1.InitiativeSummary) bool { return !initiative.Public }
	return slices.DeleteFunc(departments, func(department *apiv1.WorkspaceView) bool {
		department.Initiatives = slices.DeleteFunc(department.Initiatives, isPrivate)
		return len(department.Initiatives) == 0
	})
}
