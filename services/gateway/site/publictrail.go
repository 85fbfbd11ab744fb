package site

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func (r *Request) publicTrail() doc.Trail {
	isListPage := r.URL.Path == "/public" || r.URL.Path == "/feeds" || strings.HasPrefix(r.URL.Path, "/summaries")
	isDepartmentPage := strings.HasPrefix(r.URL.Path, "/public/")
	if !isListPage && !isDepartmentPage && r.PathValue("decision") == "" {
		return doc.Trail{}
	}

	var trail doc.Trail
	if r.Caller().Account == "" {
		// The normal home page would ask an anonymous visitor to sign in, so start at the public list.
		trail.Home = doc.Link{Text: r.Locale().Say("page/open-public"), Href: "/public"}
	} else if !isListPage {
		trail.Crumbs = []doc.Link{{Text: r.Locale().Say("page/open-public"), Href: "/public"}}
	}
	if isListPage || isDepartmentPage {
		return trail
	}

	ctx, cancel := context.WithTimeout(r.Context(), headerQueryTimeout)
	defer cancel()
	workspaces, _ := r.API.Workspaces(ctx) // after an error, the page is shown without the department's name

	department := FindDepartment(&apiv1.ListWorkspacesResponse{Workspaces: workspaces}, r.Workspace())
	if slices.ContainsFunc(department.Initiatives, (*apiv1.InitiativeSummary).GetPublic) {
		name := usertext.Isolate(cmp.Or(department.Name, department.Id))
		trail.Group = doc.Link{Text: name, Href: "/public/" + url.PathEscape(department.Id)}
		trail.Crumbs = append(trail.Crumbs, trail.Group)
	}

	return trail
}
