package site

import (
	"net/http"
	"slices"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/pages"
	"tavolo/services/gateway/rpc"
)

// ReadersPage lists the evaluators of a department and what they opened, for members of its groups and its
// facilitators. For groups that the reader may not read, it lists only accesses to figures.
func (st *Site) ReadersPage(w http.ResponseWriter, r *http.Request) error {
	c, workspace := access.CallerFrom(r.Context()), r.PathValue("workspace")
	if !c.Authenticated() {
		return decider.Refuse("account/signed-out")
	}

	if !c.Facilitates(access.InitiativeRef{Workspace: workspace}) && !slices.ContainsFunc(c.Memberships,
		func(m *apiv1.Membership) bool {
			return m.Workspace == workspace && m.Initiative != ""
		}) {
		return decider.Refuse("gateway/not-permitted", "method", "ListGrants")
	}

	all, err := rpc.ListWorkspaces.Call(r.Context(), st.API, &apiv1.ListWorkspacesRequest{})
	if err != nil {
		return err
	}

	in := pages.ReadersInput{
		Workspace: &apiv1.WorkspaceView{Id: workspace}, Initiatives: map[string]*apiv1.InitiativeView{},
	}
	if at := slices.IndexFunc(all.Workspaces, func(x *apiv1.WorkspaceView) bool { return x.Id == workspace }); at >= 0 {
		in.Workspace = all.Workspaces[at]
	}

	answer, err := rpc.CallPeople(r.Context(), st.API, peoplecall.ListEvaluators, &peoplev1.EvaluatorsRequest{
		Workspace: workspace,
	})
	if err != nil {
		return err
	}

	for _, e := range answer.Evaluators {
		reader := pages.Reader{Name: e.Name, HasAccess: e.Reads}
		for _, o := range e.Opened {
			if h := (access.InitiativeRef{Workspace: workspace, Initiative: o.Initiative}); o.Initiative != "" {
				if c.GrantIn(h) < apiv1.Grant_GRANT_READ || c.Evaluates(h) {
					continue
				}

				if in.Initiatives[o.Initiative] == nil {
					view, err := rpc.GetInitiative.Call(r.Context(), st.API, &apiv1.GetInitiativeRequest{
						Workspace: workspace, Initiative: o.Initiative,
					})
					if err != nil {
						return err
					}
					in.Initiatives[o.Initiative] = view
				}
			}

			reader.Opened = append(reader.Opened, pages.Opened{
				Day: o.Day, Initiative: o.Initiative, Kind: o.Kind, About: o.About,
			})
		}

		in.Readers = append(in.Readers, reader)
	}

	return st.ShowDoc(w, r, http.StatusOK, func(lang string) pages.Doc { return pages.Readers(lang, in) })
}
