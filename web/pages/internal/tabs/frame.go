package tabs

import (
	"embed"
	"html/template"
	"io"
	"io/fs"
	"net/http"
	"sync"

	"tavolo/pkg/domain/territory"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
)

//go:embed frame.html
var templates embed.FS

// NewTemplate is like doc.NewTemplate, and adds the templates of frame.html. The files define either "tab", which gets
// the content of a Page, or their own "main".
func NewTemplate(files fs.FS, names ...string) doc.Template {
	byLanguage := doc.NewTemplate(templates, "frame.html")
	for language, base := range byLanguage {
		byLanguage[language] = sync.OnceValue(func() *template.Template {
			return template.Must(base().ParseFS(files, names...))
		})
	}
	return byLanguage
}

// Page is the content of a tab in its frame.
type Page struct {
	Title         string
	Filters, More Form
	Tabs          []tabLink
	TabsLabel     string
	Report        doc.Link
	// Notices say what the folded filters have chosen.
	Notices []doc.Line
	Content any
	// Access tells an evaluator what the groups see of her, and when her right ends.
	Access string

	// Name says in the browser's title what the page is.
	Name string

	crumbs   []doc.Link
	query    string
	template doc.Template
}

type tabLink struct {
	doc.TabLink
	// Short replaces the text on a phone.
	Short string
}

var tabKeys = map[string]struct{ long, short string }{
	Overview: {long: "page/tab-overview"}, People: {long: "page/tab-people"}, Decisions: {long: "page/tab-decisions"},
	Groups: {"page/tab-groups-years", "page/tab-groups"}, Data: {"page/tab-data-method", "page/tab-data"},
}

// ShowTab responds with a tab in its frame.
func (s *Selection) ShowTab(tab string, template doc.Template, content any) error {
	return s.ShowPage(http.StatusOK, s.Page(tab, template, content))
}

// ShowPage responds with a page, below the visits that contradict its record. An overview has these by itself.
func (s *Selection) ShowPage(status int, page Page) error {
	contradictions, err := s.LoadContradictions(s.Filter.Initiative)
	if err != nil {
		return err
	}

	page.Notices = append(page.Notices, contradictions.Warnings...)
	return s.Show(status, page)
}

// Page puts content into the frame. own are the names and values of parameters that only this page has, and that a
// change of the filters keeps.
func (s *Selection) Page(tab string, template doc.Template, content any, own ...string) Page {
	kept := s.Links.With(own...)
	page := Page{
		Title: s.Name(), Filters: s.form(kept, s.mainFields(tab)...),
		More:   s.form(kept, append(s.recordFields(), s.labelFields()...)...),
		Report: s.ReportOn(0), Notices: s.notices(kept), Content: content, Access: s.accessNote(),
		TabsLabel: s.Say("page/first-pages"), Name: s.Say(tabKeys[tab].long), crumbs: s.territoryCrumbs(), template: template,
		query: s.URL.RawQuery,
	}

	all := []string{Overview, People, Decisions, Groups, Data}
	if s.Territory != nil {
		all, page.TabsLabel = []string{Overview, Decisions, Data}, s.Say("page/region-pages")
		page.Report = s.ReportOn(s.latestFullYear())
	}
	for _, t := range all {
		link := tabLink{Link: s.tabLink(t), Current: t == tab}
		if key := tabKeys[t].short; key != "" {
			link.Short = s.Say(key)
		}
		page.Tabs = append(page.Tabs, link)
	}
	return page
}

// WholeDepartmentsPage is like Page, for figures that only the period and the view of service users can narrow.
func (s *Selection) WholeDepartmentsPage(tab string, template doc.Template, content any, own ...string) Page {
	page, kept := s.Page(tab, template, content, own...), s.Links.With(own...)
	page.Filters, page.More = s.form(kept, s.periodField()), s.form(kept, s.recordFields()...)
	return page
}

// Render implements doc.Page.
func (p Page) Render(w io.Writer, frame doc.Frame) error {
	head := doc.Titled(p.Name, p.Title)
	head.Crumb, head.Script, frame.Trail.Crumbs = usertext.Isolate(p.Title), true, p.crumbs
	if frame.Here.RawQuery == "" { // after a POST, the other languages need the filters too
		frame.Here.RawQuery = p.query
	}
	return frame.Write(w, p.template, head, p)
}

func (s *Selection) tabLink(tab string) doc.Link {
	return doc.Link{Text: s.Say(tabKeys[tab].long), Href: s.Links.Page(tab)}
}

// CrumbsTo returns the breadcrumbs of a page below a tab.
func (s *Selection) CrumbsTo(tab string) []doc.Link {
	return append(s.territoryCrumbs(), doc.Link{Text: usertext.Isolate(s.Name()), Href: s.Links.Page(Overview)}, s.tabLink(tab))
}

func (s *Selection) territoryCrumbs() (crumbs []doc.Link) {
	add := func(name, place string) {
		crumbs = append(crumbs, doc.Link{Text: usertext.Isolate(name), Href: s.Links.InTerritory(place).Page(Overview)})
	}

	switch {
	case s.Territory == nil && s.ReadsDepartment():
		add(s.Say("page/first-nation"), "")
		if region, isKnown := territory.Find(s.Department.Region); isKnown {
			add(s.Locale().InLanguage(region.It, region.En), "region/"+region.Code)
		}
	case s.Links.Place != "":
		add(s.Say("page/first-nation"), "")
		if area := s.Territory.Area; area != nil {
			add(s.Locale().InLanguage(area.It, area.En), area.Code)
		}
	}
	return crumbs
}

func (s *Selection) accessNote() string {
	department := s.InitiativeOf("")
	if s.Territory != nil || !s.ReadsDepartment() || s.Caller().Facilitates(department) {
		return ""
	}

	note := s.Say("page/readers-you")
	for _, right := range s.Caller().Memberships {
		if right.Workspace == department.Workspace && right.Initiative == "" && right.EndsAt != nil {
			return note + " " + s.Say("page/readers-until", "when", s.Locale().Date(right.EndsAt))
		}
	}
	return note
}
