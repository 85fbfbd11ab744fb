// Package citations creates a citation from the button of an evaluation's page, and shows it. The page has only what
// was stored, so no later change of the record, of the rules or of the reader's rights alters a figure on it.
package citations

import (
	"cmp"
	"net/http"
	"net/url"

	"tavolo/pkg/formats/export"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// Routes lists the pages of this package. The address of a POST has the parameters of an export.
var Routes = []site.Route{
	{Path: "/w/{workspace}/citations", Post: create},
	{Path: "/citations", Post: create},
	{Path: "/citations/{citation}", Get: site.SignedIn(show)},
}

func create(r *site.Request) error {
	citation, err := r.Files.Cite(r.Writer, r.Request)
	if err != nil {
		return err
	}
	return r.Redirect(citation.Path())
}

func show(r *site.Request) (err error) {
	p := page{Locale: r.Locale(), base: r.AccessContext().Base, address: r.URL}
	if p.citation, err = r.Files.ReadCitation(r.Context(), r.PathValue("citation")); err != nil {
		return err
	}

	content, err := p.citation.Content()
	if err != nil {
		return err
	}
	if p.file, err = export.ReadCitedFile(p.citation.Table, content); err != nil {
		return err
	}

	p.filters, _ = url.ParseQuery(p.citation.Filters) // url.Values wrote them
	if group := p.filters.Get("initiative"); group != "" {
		p.groupTitle = cmp.Or(loadGroupTitle(r, p.citation.Departments[0].Id, group), group)
	}
	return r.Show(http.StatusOK, p.layout())
}

// loadGroupTitle returns today's title, because a title can be erased and so is not stored. It returns "" if the views
// cannot answer, which must not keep a reader from the table.
func loadGroupTitle(r *site.Request, workspace, id string) string {
	list, _ := rpc.ListWorkspaces.Call(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	for _, group := range site.FindDepartment(list, workspace).Initiatives {
		if group.Id == id {
			return group.Title
		}
	}
	return ""
}
