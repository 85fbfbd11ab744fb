package public

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"tavolo/pkg/decider"
	"tavolo/pkg/export"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// indexPage lists the pages that work without JavaScript, by initiative: the minutes of every session and the page of
// every decision. With titlesOnly set, it lists only the initiatives, each with a link to its own index.
func indexPage(
	loc doc.Locale, workspaces []*apiv1.WorkspaceView, initiatives map[string][]*apiv1.InitiativeView, titlesOnly bool,
) doc.Document {
	document := doc.Document{Kind: "Tavolo", Title: loc.Plain("page/index")}
	for _, department := range workspaces {
		var blocks []doc.Block
		for _, group := range initiatives[department.Id] {
			id := department.Id + "-" + group.GetInitiative().GetId()
			title := doc.OwnWords(group.GetInitiative().GetTitle())
			blocks = append(blocks, doc.NewSection(id, title, groupIndex(loc, department.Id, group)...))
		}

		if titlesOnly && len(department.Initiatives) > 0 {
			var lines []doc.Line
			for _, group := range department.Initiatives {
				query := url.Values{"workspace": {department.Id}, "initiative": {group.Id}}
				lines = append(lines, doc.Line{{Text: group.Title, Verbatim: true, Href: "/pages?" + query.Encode()}})
			}
			blocks = append(blocks, doc.Bullets(lines))
		}

		if len(blocks) == 0 {
			blocks = []doc.Block{loc.Empty("page/index-empty")}
		}

		document.Add(doc.NewSection(department.Id, doc.OwnWords(export.DepartmentName(department)), blocks...))
	}

	if len(document.Blocks) == 0 {
		document.Blocks = []doc.Block{loc.Empty("page/index-empty")}
	}

	doc.SetLevels(document.Blocks, 2)
	return document
}

func groupIndex(loc doc.Locale, workspace string, group *apiv1.InitiativeView) (blocks []doc.Block) {
	var sessions, decisions []doc.Line
	for _, session := range group.Sessions {
		sessions = append(sessions, doc.Line{{
			Text: typed.Own(session.Title) + " – " + loc.Date(doc.SessionStart(session)),
			Href: "/w/" + workspace + "/s/" + session.Id + "/minutes",
		}})
	}

	for _, decision := range group.Decisions {
		line := doc.Line{{
			Text: cmp.Or(typed.Own(feedv1.Wording(decision)), decision.Id), Href: doc.DecisionAddress(workspace, decision.Id),
		}}
		if feedv1.State(decision) != "" {
			line = line.Add(" – ", loc.ListedOutcome(decision)...)
		}
		decisions = append(decisions, line)
	}

	if len(sessions) > 0 {
		blocks = append(blocks, doc.Paragraph(doc.Strong(loc.Say("page/index-sessions"))), doc.Bullets(sessions))
	}
	if len(decisions) > 0 {
		blocks = append(blocks, doc.Paragraph(doc.Strong(loc.Say("page/index-decisions"))), doc.Bullets(decisions))
	}

	return blocks
}

// maxFullInitiatives is the largest number of initiatives that the index shows in full. Beyond it the index links to a
// page for each, because an evaluator may read a thousand.
const maxFullInitiatives = 3

// showIndex lists the pages that the caller may read: all, or those of ?workspace=&initiative=.
func showIndex(r *site.Request) error {
	list, err := rpc.ListWorkspaces.Call(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return err
	}

	departments := list.Workspaces
	if query := r.URL.Query(); query.Get("initiative") != "" {
		departments = filterInitiatives(departments, func(workspace string, initiative *apiv1.InitiativeSummary) bool {
			return workspace == query.Get("workspace") && initiative.Id == query.Get("initiative")
		})
	}

	initiativeCount := 0
	for _, department := range departments {
		initiativeCount += len(department.Initiatives)
	}
	if initiativeCount > maxFullInitiatives {
		return r.Show(http.StatusOK, indexPage(r.Locale(), departments, nil, true))
	}

	views := map[string][]*apiv1.InitiativeView{}
	for _, department := range departments {
		for _, initiative := range department.Initiatives {
			view, err := rpc.GetInitiative.Call(r.Context(), r.API, site.InitiativeRequest(department.Id, initiative.Id))
			if decider.CodeOf(err) == "gateway/not-permitted" {
				continue // belongs to another group
			}
			if err != nil {
				return err
			}
			views[department.Id] = append(views[department.Id], view)
		}
	}

	return r.Show(http.StatusOK, indexPage(r.Locale(), departments, views, false))
}

// filterInitiatives removes the initiatives that keep rejects, and the departments that then have none.
func filterInitiatives(
	departments []*apiv1.WorkspaceView, keep func(string, *apiv1.InitiativeSummary) bool,
) []*apiv1.WorkspaceView {
	return slices.DeleteFunc(departments, func(department *apiv1.WorkspaceView) bool {
		department.Initiatives = slices.DeleteFunc(department.Initiatives, func(initiative *apiv1.InitiativeSummary) bool {
			return !keep(department.Id, initiative)
		})
		return len(department.Initiatives) == 0
	})
}
