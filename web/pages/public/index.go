package public

import (
	"net/http"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

func indexPage(loc doc.Locale, departments []*apiv1.WorkspaceView) doc.Document {
	document := doc.Document{Title: loc.Plain("page/index")}
	for _, department := range departments {
		var groupLinks []doc.Line
		for _, group := range department.Initiatives {
			meetings := doc.InitiativeAddress(department.Id, group.Id, "/meetings") // the start page needs JavaScript
			groupLinks = append(groupLinks, doc.Line{{Text: group.Title, Href: meetings}})
		}

		name := doc.UserText(export.DepartmentName(department))
		document.Add(doc.NewSection(department.Id, name, loc.BulletsOr(groupLinks, "page/index-empty")))
	}

	if len(document.Blocks) == 0 {
		document.Add(loc.Empty("page/index-empty"))
	}

	return document
}

func showIndex(r *site.Request) error {
	list, err := rpc.ListWorkspaces.Call(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return err
	}

	if query := r.URL.Query(); query.Get("workspace") != "" && query.Get("initiative") != "" {
		return r.Redirect(doc.InitiativeAddress(query.Get("workspace"), query.Get("initiative"), "/meetings"))
	}

	return r.Show(http.StatusOK, indexPage(r.Locale(), list.Workspaces))
}
