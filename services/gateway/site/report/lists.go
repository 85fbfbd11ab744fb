package report

import (
	"cmp"
	"io"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"tavolo/internal/alphabet"
	"tavolo/internal/firstpagetext"
	"tavolo/pkg/catalogue"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/export"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site"
	"tavolo/services/gateway/site/doc"
)

// listParameter selects one of the lists behind a department's first page: those below, or the decisions on the matter
// with that code. Without it, the list has all decisions.
const listParameter = "of"

const requestsList, proposalsList, groupsList, yearsList = "requests", "proposals", "groups", "years"

// A page has fewer groups or years than decisions, because each takes a query.
const entriesPerPage, summariesPerPage = 50, 12

var listTemplate = doc.NewTemplate(templates, "list.html")

// list is one page of a list.
type list struct {
	Kind, Title string
	Key         []firstpagetext.KeyEntry
	Blocks      []doc.Block
	Pager       *doc.Pager
	department  doc.Link
}

// Render implements doc.Page.
func (l list) Render(w io.Writer, frame doc.Frame) error {
	frame.Trail.Crumbs = []doc.Link{l.department}
	return frame.Write(w, listTemplate, doc.Head{Title: l.Title}, l)
}

// listLoader loads a list for the period and the filters of a request.
type listLoader struct {
	report
	request *site.Request
	links   addresses
	page    list
}

func showList(r *site.Request) error {
	builder, links, err := loadSelection(r)
	if err != nil {
		return err
	}

	l := listLoader{report: builder, request: r, links: links}
	name := r.URL.Query().Get(listParameter)
	isNamed := func(matter eventv1.Matter) bool { _, code := catalogue.EnumCode(matter); return code == name }
	switch matter := slices.IndexFunc(decision.Matters(), isNamed); {
	case name == "":
		err = l.loadDecisions(eventv1.Matter_MATTER_UNSPECIFIED)
	case matter >= 0:
		err = l.loadDecisions(decision.Matters()[matter])
	case name == requestsList:
		err = l.loadRequests()
	case name == proposalsList:
		err = l.loadProposals()
	case name == groupsList:
		err = l.loadGroups()
	case name == yearsList:
		err = l.loadYears()
	default:
		err = decider.Refuse("gateway/bad-parameter", "parameter", listParameter)
	}
	if err != nil {
		return err
	}

	l.page.department = doc.Link{Text: typed.Isolate(export.DepartmentName(l.input.Workspace)), Href: links.Page("")}
	l.page.Kind = l.selection()
	return r.Show(http.StatusOK, l.page)
}

// onPage returns the entries of the requested page, and sets the list's pager.
func onPage[T any](l *listLoader, entries []T, perPage int) []T {
	pages := max(1, (len(entries)+perPage-1)/perPage)
	number, _ := strconv.Atoi(l.request.URL.Query().Get("page"))
	number = min(max(number, 1), pages)
	l.page.Pager = doc.NewPager(l.request.URL, &apiv1.ListExtent{Number: uint32(number), Pages: uint32(pages)})
	return entries[(number-1)*perPage : min(number*perPage, len(entries))]
}

func (l *listLoader) show(title string, table *doc.Table, notes ...doc.Block) {
	l.page.Title, l.page.Blocks = title, append([]doc.Block{{Table: table}}, notes...)
	if len(table.Rows) == 0 {
		l.page.Blocks = []doc.Block{l.Empty("page/first-list-empty")}
	}
}

// loadRows returns the headline with the rows that it counts. Members do not get those rows.
func (l *listLoader) loadRows() (*apiv1.Headline, error) {
	request := headlinesRequest(l.request, l.input.Filter)
	request.WithRows = true
	var err error
	l.input.MainResults, err = rpc.ListHeadlines.Call(l.request.Context(), l.request.API, request)
	return l.headline(), err
}

func (l *listLoader) latestDecisions(matter eventv1.Matter) ([]*apiv1.DecisionRoles, error) {
	request := rolesRequest(l.request.Workspace(), l.input.Filter)
	request.Matter, request.CaughtUp = matter, true
	roles, err := rpc.ListRoles.Call(l.request.Context(), l.request.API, request)
	if err != nil {
		return nil, err
	}

	l.input.AsOf = roles.AsOf
	slices.Reverse(roles.Decisions)
	return roles.Decisions, nil
}

func (l *listLoader) loadDecisions(matter eventv1.Matter) error {
	decisions, err := l.latestDecisions(matter)
	if err != nil {
		return err
	}

	title := l.Say("page/territory-all")
	if matter != eventv1.Matter_MATTER_UNSPECIFIED {
		headline, err := l.loadRows()
		if err != nil {
			return err
		}
		title, decisions = l.firstPageWriter().Title(matter), onlyCounted(decisions, headline.GetVotes(), matter)
	}

	table := l.decisionsTable(onPage(l, decisions, entriesPerPage), matter == eventv1.Matter_MATTER_UNSPECIFIED)
	table.Caption = l.Say("page/basis-decisions", "n", len(decisions))
	l.show(title, table, doc.Paragraph(doc.Line{l.Link("page/first-to-proofs", l.links.Page("/ledger"))}))
	return nil
}

// onlyCounted keeps the decisions that the matter's row counts, so that the list is as long as its link says.
func onlyCounted(decisions []*apiv1.DecisionRoles, votes []*apiv1.VoteRow, matter eventv1.Matter) []*apiv1.DecisionRoles {
	isLeftOut := map[string]bool{}
	for _, vote := range votes {
		isLeftOut[vote.Decision] = vote.Matter != matter
	}
	return slices.DeleteFunc(decisions, func(d *apiv1.DecisionRoles) bool { return isLeftOut[doc.FullID(d)] })
}

func (l *listLoader) loadRequests() error {
	decisions, err := l.latestDecisions(eventv1.Matter_MATTER_UNSPECIFIED)
	if err == nil {
		l.show(l.Say("page/first-answers"), l.requestsTable(onPage(l, requestsAmong(decisions), entriesPerPage)))
	}
	return err
}

var resultKeys = map[string]string{"passed": "page/first-result-passed", "failed": "page/first-result-failed"}

func (l *listLoader) loadProposals() error {
	headline, err := l.loadRows()
	if err != nil {
		return err
	}
	own := slices.DeleteFunc(headline.GetProposals(), func(p *apiv1.ProposalRow) bool { return !p.ByUser })
	own = onPage(l, own, entriesPerPage)

	var items []string
	for _, proposal := range own {
		items = append(items, proposal.Item)
	}
	titles, err := loadItemTitles(l.request, items)
	if err != nil {
		return err
	}

	table := l.Table("page/first-proposals-caption", "page/first-proposal", "page/first-group", "page/outcome")
	for _, proposal := range own {
		group, _, _ := strings.Cut(proposal.Item, ":")
		title := cmp.Or(titles[proposal.Item], l.Say("page/group-text-gone"))
		table.AddRow(doc.Line{{Text: title, Href: l.links.items(proposal.Item)}}, doc.UserText(l.groupTitle(group)),
			l.Plain(cmp.Or(resultKeys[proposal.Result], "page/first-result-open")))
	}
	l.show(l.Say("page/first-proposals"), table)
	if headline.GetSidesWithheld() {
		l.page.Blocks = []doc.Block{l.Empty("page/figure-withheld")}
	}
	return nil
}

func (l *listLoader) loadGroups() error {
	// A reader without the right gets no groups, so no query below would refuse her.
	if err := l.request.API.Permit(l.request.Context(), headlinesRequest(l.request, l.input.Filter)); err != nil {
		return err
	}

	l.input.Filter.Initiative = ""
	var rows []summaryRow
	for _, group := range l.input.Workspace.GetInitiatives() {
		row := summaryRow{name: l.groupTitle(group.Id), links: l.links.with("initiative", group.Id)}
		if l.request.Caller().Evaluates(l.request.InitiativeOf(group.Id)) {
			row.more = doc.Line{{Text: l.Say("page/first-visit-group", "group", row.name), Href: l.links.visit(group.Id)}}
		}
		rows = append(rows, row)
	}
	slices.SortFunc(rows, func(a, b summaryRow) int { return alphabet.Compare(a.name, b.name) })
	return l.loadSummaries("page/first-by-group", "page/first-group", rows)
}

func (l *listLoader) loadYears() error {
	years, err := loadYears(l.request, l.input.Filter)
	if err != nil {
		return err
	}

	l.input.From, l.input.To = "", ""
	var rows []summaryRow
	for _, year := range years {
		rows = append(rows, summaryRow{name: doc.Itoa(year), links: l.links.inYear(year)})
	}
	return l.loadSummaries("page/first-by-year", "page/report-period", rows)
}

// summaryRow is a group or a year, whose links select its figures.
type summaryRow struct {
	name  string
	links addresses
	// more is a further cell. It may be empty.
	more doc.Line
}

func (l *listLoader) loadSummaries(titleKey, nameKey string, rows []summaryRow) error {
	writer, table := l.firstPageWriter(), l.Table("page/first-summary-caption", nameKey)
	for _, matter := range decision.Matters() {
		table.Columns = append(table.Columns, writer.Title(matter))
	}
	hasMore := slices.ContainsFunc(rows, func(row summaryRow) bool { return row.more != nil })
	if hasMore {
		table.Columns = append(table.Columns, l.Say("page/first-visit-column"))
	}

	var drawn []*apiv1.MatterRow
	for _, row := range onPage(l, rows, summariesPerPage) {
		figures, err := l.loadMatterRows(row.links)
		if err != nil {
			return err
		}

		cells := make([]doc.Line, len(table.Columns))
		cells[0] = doc.Line{{Text: row.name, Href: row.links.Page("")}}
		for i, matterRow := range figures {
			cells[i+1] = doc.MatterSummary(writer.Row(matterRow))
		}
		if hasMore {
			cells[len(cells)-1] = row.more
		}
		table.AddRow(cells...)
		drawn = append(drawn, figures...)
	}

	l.page.Key = writer.Key(drawn...)
	l.show(l.Say(titleKey), table)
	return nil
}

func (l *listLoader) loadMatterRows(selected addresses) ([]*apiv1.MatterRow, error) {
	request := l.request.Clone(l.request.Context())
	request.URL.RawQuery = selected.query.Encode()
	filter, err := files.ParseExportRequest(request)
	if err != nil {
		return nil, err
	}

	headlines, err := loadHeadlines(l.request, filter)
	if err != nil || len(headlines.Headlines) == 0 {
		return nil, err
	}
	return headlines.Headlines[0].GetFirstPage().GetRows(), nil
}
