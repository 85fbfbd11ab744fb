package site

import (
	"net/http"
	"slices"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/rpc"
)

// PublicPage lists what anyone may read: the departments with public
// decisions, or the decisions of the department in the address.
func (st *Site) PublicPage(w http.ResponseWriter, r *http.Request) error {
	all, err := rpc.ListWorkspaces.Unredacted(r.Context(), st.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return err
	}

	for _, ws := range all.Workspaces {
		ws.Initiatives = slices.DeleteFunc(ws.Initiatives, func(i *apiv1.InitiativeSummary) bool { return !i.Public })
	}

	open := slices.DeleteFunc(all.Workspaces, func(ws *apiv1.WorkspaceView) bool { return len(ws.Initiatives) == 0 })
	workspace := r.PathValue("workspace")
	if workspace == "" {
		return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc { return pages.Public(lang, open) })
	}

	n := slices.IndexFunc(open, func(ws *apiv1.WorkspaceView) bool { return ws.Id == workspace })
	if n < 0 {
		return decider.Refuse("gateway/not-found")
	}

	var views []*apiv1.InitiativeView
	for _, i := range open[n].Initiatives {
		view, err := rpc.GetInitiative.Unredacted(r.Context(), st.API, &apiv1.GetInitiativeRequest{
			Workspace: workspace, Initiative: i.Id,
		})
		if err != nil {
			return err
		}
		if view.Public { // it may have stopped being public in the meantime
			views = append(views, view)
		}
	}

	return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc {
		return pages.PublicDecisions(lang, access.FromContext(r.Context()).Base, open[n], views)
	})
}
