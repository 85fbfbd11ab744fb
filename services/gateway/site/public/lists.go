package public

import (
	"cmp"
	"net/http"
	"slices"

	"tavolo/pkg/decider"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// Lists of public data, which contain nothing about persons. They link to the
// decisions, their data, and the ways to follow them.

// departmentsPage lists the departments with public decisions. The given initiatives must be public.
func departmentsPage(l doc.Locale, departments []*apiv1.WorkspaceView) doc.Document {
	document := doc.Document{
		Kind: "Tavolo", Title: l.Plain("page/open-public"), Actions: doc.Line{l.Link("page/feeds", "/feeds")},
	}
	document.Feed = "/public/feed.atom"
	document.Blocks = []doc.Block{l.Paragraph("page/open-public-what")}

	var lines []doc.Line
	for _, d := range departments {
		name := doc.Line{{Text: departmentName(d), Verbatim: d.Name != "", Href: "/public/" + d.Id}}
		lines = append(lines, name.Add(" – "+l.Say("page/open-public-groups", "n", doc.Itoa(len(d.Initiatives)))))
	}

	document.Blocks = append(document.Blocks, l.BulletsOr(lines, "page/open-public-nothing"))

	return document
}

// decisionsPage lists the decisions of a department's public initiatives, the latest first, and the ways to follow
// them. base is the address of this server.
func decisionsPage(
	l doc.Locale, base string, d *apiv1.WorkspaceView, initiatives []*apiv1.InitiativeView,
) doc.Document {
	document := doc.Document{Kind: l.Say("page/open-public"), Title: doc.OwnWords(departmentName(d)), Actions: doc.Line{
		{Text: l.Say("page/open-public-all"), Href: "/public"}, l.Link("page/feeds", "#follow"),
		{Text: l.Say("page/feeds-program"), Href: "/feeds"},
	}}
	data := "/open-data/" + d.Id + "/download"

	for _, i := range initiatives {
		var lines []doc.Line
		closed := slices.DeleteFunc(slices.Clone(i.Decisions), func(x *apiv1.DecisionSummary) bool {
			return x.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED
		})
		slices.SortStableFunc(closed, func(a, b *apiv1.DecisionSummary) int {
			return b.ClosedAt.AsTime().Compare(a.ClosedAt.AsTime())
		})

		for _, x := range closed {
			text := cmp.Or(typed.Own(x.Question), x.Id)
			line := append(
				doc.Line{{Text: text, Href: "/w/" + d.Id + "/d/" + x.Id + "/page"}, {Text: " – "}}, l.ListedOutcome(x)...,
			)
			lines = append(lines, line.Add(", "+l.Date(x.ClosedAt)))
		}

		list := l.BulletsOr(lines, "page/report-no-decisions")
		document.Blocks = append(
			document.Blocks, doc.NewSection(i.GetInitiative().GetId(), doc.OwnWords(i.GetInitiative().GetTitle()), list),
		)
	}

	document.Feed = "/public/" + d.Id + "/feed.atom"
	downloads := []doc.Line{{l.Link("page/open-public-data-zip", data)}, {l.Link(
		"page/open-public-data-votes", data+"?format=popolo",
	)}}
	document.Blocks = append(document.Blocks,
		l.Section("follow", "page/feeds", publicFeedLinks(l, base, "/public/"+d.Id)...),
		l.Section("data", "page/open-public-data", l.Paragraph("page/open-public-data-what"), doc.Bullets(downloads)))
	doc.SetLevels(document.Blocks, 2)

	return document
}

func departmentName(d *apiv1.WorkspaceView) string { return cmp.Or(d.Name, d.Id) }

// showPublicDecisions lists what anyone may read: the departments with public decisions, or the decisions of the
// department in the path.
func showPublicDecisions(r *site.Request) error {
	list, err := rpc.ListWorkspaces.Unredacted(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return err
	}

	isPublic := func(_ string, initiative *apiv1.InitiativeSummary) bool { return initiative.Public }
	list.Workspaces = filterInitiatives(list.Workspaces, isPublic)
	if r.Workspace() == "" {
		return r.Show(http.StatusOK, departmentsPage(r.Locale(), list.Workspaces))
	}

	department := site.FindDepartment(list, r.Workspace())
	if len(department.Initiatives) == 0 {
		return decider.Refuse("gateway/not-found")
	}

	var views []*apiv1.InitiativeView
	for _, initiative := range department.Initiatives {
		view, err := rpc.GetInitiative.Unredacted(r.Context(), r.API, site.InitiativeRequest(department.Id, initiative.Id))
		if err != nil {
			return err
		}
		if view.Public { // it may have stopped being public in the meantime
			views = append(views, view)
		}
	}

	return r.Show(http.StatusOK, decisionsPage(r.Locale(), r.Visit().Base, department, views))
}
