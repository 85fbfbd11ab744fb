package about

import (
	"net/http"
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/formats/export"
	"tavolo/pkg/formats/publiclist"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
)

// Each workspace has its own controller. A person must be able to read its notice before she has an account, so these
// pages need no permission. They name a workspace only to its own people, unless it has a public group.

// controllers says whose pages a reader is offered.
type controllers struct {
	// chosen is the id of the workspace whose page to show, or "" if the reader must choose.
	chosen string
	// named has the reader's own workspaces, or the public ones if she has none.
	named []*apiv1.WorkspaceView
}

func chooseController(requested string, own, all []*apiv1.WorkspaceView) controllers {
	c := controllers{chosen: requested, named: own}
	switch {
	case requested != "":
	case len(own) == 1:
		c.chosen = own[0].Id
	case len(all) == 1:
		c.chosen = all[0].Id
	}

	if len(own) == 0 {
		c.named = publiclist.Departments(nil, slices.Clone(all))
	}

	return c
}

func loadControllers(r *site.Request) (c controllers, isOwn bool, err error) {
	var own, all *apiv1.ListWorkspacesResponse
	if len(r.Caller().Memberships) > 0 || r.Caller().Administers {
		own, err = rpc.ListWorkspaces.Call(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	}
	if err == nil && len(own.GetWorkspaces()) == 0 {
		all, err = rpc.ListWorkspaces.Unredacted(r.Context(), r.API, &apiv1.ListWorkspacesRequest{})
	}

	c = chooseController(r.Workspace(), own.GetWorkspaces(), all.GetWorkspaces())
	isChosen := func(department *apiv1.WorkspaceView) bool { return department.Id == c.chosen }
	return c, slices.ContainsFunc(own.GetWorkspaces(), isChosen), err
}

func (c controllers) chosenName() string {
	for _, department := range c.named {
		if department.Id == c.chosen {
			return export.DepartmentName(department)
		}
	}
	return ""
}

func departmentLinks(departments []*apiv1.WorkspaceView, page string) (links []doc.Line) {
	for _, department := range departments {
		links = append(links, doc.Line{{Text: export.DepartmentName(department), Href: doc.WorkspaceAddress(department.Id, page)}})
	}
	return links
}

// noticeListPage is for a reader whose controller is unknown. It says only what holds for every controller.
func noticeListPage(loc doc.Locale, departments []*apiv1.WorkspaceView) doc.Document {
	blocks := loc.OptionalList("notices", "page/privacy-choose", departmentLinks(departments, "/privacy"))
	blocks = append(blocks, storedSection(loc), rightsSection(loc))

	page := newPage(loc, "page/frame-privacy", "page/privacy-several", blocks...)
	page.Actions = ownDataLinks(loc)
	return page
}

func showNotice(r *site.Request) error {
	c, isOwn, err := loadControllers(r)
	if err != nil {
		return err
	}
	if c.chosen == "" {
		return r.Show(http.StatusOK, noticeListPage(r.Locale(), c.named))
	}

	settings, err := site.LoadNotice(r, c.chosen)
	if err != nil {
		return err
	}

	loc, address := r.Locale(), doc.NoticeAddress(c.chosen)
	page := newNoticePage(loc, settings, r.AccessContext().Base+address)
	page.Department = c.chosenName()
	if r.Caller().AdministersWorkspace(c.chosen) {
		page.Links = doc.Line{loc.Link("page/notice-form", address+"/edit")}
	}
	if isOwn {
		page.Links = append(page.Links, ownDataLinks(loc)...)
		page.Links = append(page.Links, loc.Link("page/privacy-details", doc.WorkspaceAddress(c.chosen, "/data")))
	}

	return r.Show(http.StatusOK, page)
}

func showAccessibility(r *site.Request) error {
	c, _, err := loadControllers(r)
	if err != nil {
		return err
	}

	loc := r.Locale()
	if c.chosen == "" {
		choices := loc.OptionalList("statements", "page/access-choose", departmentLinks(c.named, "/accessibility"))
		return r.Show(http.StatusOK, accessibilityPage(loc, choices))
	}

	settings, err := site.LoadNotice(r, c.chosen)
	if err != nil {
		return err
	}

	page := accessibilityPage(loc, accessibilityEntries(loc, site.NoticeEntries(settings)))
	page.Kind = c.chosenName()
	return r.Show(http.StatusOK, page)
}

func accessibilityEntries(loc doc.Locale, entries map[eventv1.NoticePart]string) (blocks []doc.Block) {
	if contact := entries[eventv1.NoticePart_NOTICE_PART_ACCESSIBILITY_CONTACT]; contact != "" {
		blocks = append(blocks, labelled(loc, "page/access-contact", doc.UserText(contact)))
	}
	if address := entries[eventv1.NoticePart_NOTICE_PART_ACCESSIBILITY_STATEMENT]; address != "" {
		blocks = append(blocks, doc.Paragraph(doc.Line{{Text: loc.Say("page/access-statement"), Href: address, TypedLink: true}}))
	}
	return blocks
}
