package report

import (
	"embed"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/headlinetext"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

//go:embed firstpage.html screen.html printed.html list.html
var templates embed.FS

var screenTemplate = doc.NewTemplate(templates, "firstpage.html", "screen.html")

// screen is a first page in the browser. The client has the pages behind it.
type screen struct {
	Title string
	// First is set for a department, and Blocks for a territory.
	First  *firstPage
	Blocks []doc.Block
	crumbs []doc.Link
	// Period names the selected one of Periods.
	Period  string
	Periods []doc.TabLink
	// Filters is the address of the form for other periods and filters.
	Filters string
	// Notices say what narrows the figures, each with a link.
	Notices  []doc.Line
	Download string
	More     []doc.Link
	// PagesLabel names the links in More.
	PagesLabel string
	Dated      string
	// Access tells an evaluator what the groups see of her, and when her right ends.
	Access string
}

// Render implements doc.Page.
func (s screen) Render(w io.Writer, frame doc.Frame) error {
	frame.Trail.Crumbs = s.crumbs
	return frame.Write(w, screenTemplate, doc.Titled("", s.Title), s)
}

func showScreen(r *site.Request) error {
	builder, links, err := loadSelection(r)
	if err != nil {
		return err
	}
	if err := builder.input.loadFirstPage(r); err != nil {
		return err
	}
	years, err := loadYears(r, builder.input.Filter)
	if err != nil {
		return err
	}

	page := builder.screen(links, years)
	page.Access = accessNote(r)
	return r.Show(http.StatusOK, page)
}

// keepingQuery is like site.SignedIn, but returns to the same figures, whose address may be a citation.
func keepingQuery(handle site.Handler) site.Handler {
	return func(r *site.Request) error {
		if !r.Caller().Authenticated() {
			return r.Redirect("/enter?" + url.Values{"back": {r.URL.RequestURI()}}.Encode())
		}
		return handle(r)
	}
}

// loadSelection reads the period and the filters, and loads the department. Like the client's pages, it ignores
// parameters that it does not know.
func loadSelection(r *site.Request) (report, addresses, error) {
	request := files.WithOnlyFilters(r.Request)
	filter, err := files.ParseExportRequest(request)
	if err != nil {
		return report{}, addresses{}, err
	}

	query := request.URL.Query()
	input := Input{From: query.Get("from"), To: query.Get("to"), Who: filter.Period.Who, Filter: filter}
	input.Workspace, err = site.LoadDepartment(r)
	return report{r.Locale(), input}, addresses{workspace: r.Workspace(), query: query}, err
}

func (in *Input) loadFirstPage(r *site.Request) (err error) {
	if in.MainResults, err = loadHeadlines(r, in.Filter); err != nil {
		return err
	}
	in.AsOf, in.KnownAt = in.MainResults.AsOf, in.MainResults.KnownAt
	in.Filter.Period.AsOf, in.Filter.Period.CaughtUp = in.AsOf, false
	return nil
}

// loadYears returns the years with decisions, whatever the filter's period, the latest first.
func loadYears(r *site.Request, filter *apiv1.ListRoleLedgerRequest) (years []int, err error) {
	always := proto.CloneOf(filter)
	always.Period.From, always.Period.To, always.Level = nil, nil, apiv1.LedgerLevel_LEDGER_LEVEL_QUARTER
	quarters, err := rpc.ListRoleLedger.Call(r.Context(), r.API, always)

	for _, row := range quarters.GetRows() {
		_, quarter, _ := strings.Cut(row.Key, "/")
		yearText, _, _ := strings.Cut(quarter, "-")
		if year, err := strconv.Atoi(yearText); err == nil {
			years = append(years, year)
		}
	}
	slices.Sort(years)
	slices.Reverse(years)
	return slices.Compact(years), err
}

func accessNote(r *site.Request) string {
	department := r.InitiativeOf("")
	if r.Caller().Facilitates(department) {
		return ""
	}

	note := r.Say("page/readers-you")
	for _, right := range r.Caller().Memberships {
		if right.Workspace == department.Workspace && right.Initiative == "" && right.EndsAt != nil {
			return note + " " + r.Say("page/readers-until", "when", r.Locale().Date(right.EndsAt))
		}
	}
	return note
}

// screenAround returns what surrounds the first page of a department and of a territory alike.
func (r report) screenAround(links addresses, years []int) screen {
	page := screen{
		Period: r.period(), Filters: links.Page("/details") + "#filters", Notices: r.selectionNotices(links), Dated: r.dated(),
	}

	addPeriod := func(name string, target addresses) {
		isCurrent := target.Page("") == links.Page("")
		page.Periods = append(page.Periods, doc.TabLink{Link: doc.Link{Text: name, Href: target.Page("")}, Current: isCurrent})
		if isCurrent {
			page.Period = name
		}
	}
	addPeriod(r.Say("page/report-ever"), links.with("from", "", "to", ""))
	for _, year := range years {
		addPeriod(r.Say("page/first-year", "year", year), links.inYear(year))
	}
	return page
}

func (r report) screen(links addresses, years []int) screen {
	page := r.screenAround(links, years)
	page.First, page.crumbs = new(r.firstPage(r.firstPageWriter(), &links)), r.territoryCrumbs(links)
	page.Title, page.PagesLabel = page.First.Department, r.Say("page/first-pages")
	page.Download = links.with("lang", string(r.Locale)).withQuery("/v1/workspaces/" + links.workspace + "/report.docx")

	details := r.Say("page/first-details")
	if cautions := len(headlinetext.Shown(r.headline().GetCautions())); cautions > 0 {
		details = r.Say("page/first-details-counted", "n", cautions)
	}
	page.More = []doc.Link{
		{Text: details, Href: links.Page("/details")},
		{Text: r.Say("page/first-by-group"), Href: links.List(groupsList)},
		{Text: r.Say("page/territory-all"), Href: links.Page("/list")},
		{Text: r.Say("page/first-by-year"), Href: links.List(yearsList)},
		{Text: r.Say("page/report-strength"), Href: links.Page("/strength")},
		{Text: r.Say("page/report-findings"), Href: links.Page("/findings")},
		{Text: r.Say("page/first-method"), Href: links.Page("/data")},
		{Text: r.Say("page/first-print"), Href: links.withQuery("/w/" + links.workspace + "/report")},
	}
	return page
}

func (r report) territoryCrumbs(links addresses) []doc.Link {
	links = links.with("initiative", "")
	crumbs := []doc.Link{{Text: r.Say("page/first-nation"), Href: links.in("").Page("")}}
	if department := r.input.Workspace; department.GetRegionCode() != "" {
		address := links.in("region/" + department.RegionCode).Page("")
		crumbs = append(crumbs, doc.Link{Text: typed.Isolate(department.Region), Href: address})
	}
	return crumbs
}

func (r report) selectionNotices(links addresses) (notices []doc.Line) {
	if only := r.filterText(); only != "" {
		all := links.with("initiative", "", "scope", "", "area", "", "stage", "", "kind", "", "origin", "")
		notices = append(notices, r.Plain("page/first-only", "what", only).Add(" ", r.Link("page/first-unfiltered", all.Page(""))))
	}

	period := r.input.Filter.GetPeriod()
	if period.GetKnownAt() == nil {
		return notices
	}
	line := r.Plain("page/first-known", "when", r.Moment(period.KnownAt))
	if period.BeforeMatters || period.EarlierRoles || period.LatestLabels {
		line = line.Add(" " + r.Say("page/first-cited-before"))
	}
	return append(notices, line.Add(" ", r.Link("page/first-details", links.Page("/details"))))
}
