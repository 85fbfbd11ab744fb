package report

import (
	"slices"

	"tavolo/internal/alphabet"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/overview"
	"tavolo/services/gateway/site/internal/tabs"
)

// groupsPerPage is small, because each group takes a query.
const groupsPerPage = 12

// showGroups shows the counts of the overview for each year and for each group.
func showGroups(s *tabs.Selection) error {
	r := newReport(s)
	years := r.mattersTable("page/report-period", s.Matters())
	groups := r.mattersTable("page/first-group", s.Matters())

	var pages []*apiv1.FirstPage
	add := func(table *doc.Table, name string, links tabs.Links) error {
		page, err := loadFirstPage(s, links)
		pages = append(pages, page)
		table.AddRow(append([]doc.Line{{{Text: name, Href: links.Page(tabs.Overview)}}}, r.countCells(page, s.Matters())...)...)
		return err
	}

	listed, pager := onPage(s.URL, selectedGroups(s), groupsPerPage)
	for _, group := range listed {
		if err := add(groups, r.groupTitle(group.Id), s.Links.With("initiative", group.Id)); err != nil {
			return err
		}
		if s.Caller().Evaluates(s.InitiativeOf(group.Id)) {
			name := &groups.Rows[len(groups.Rows)-1][0]
			*name = name.Add(" ", r.Link("page/first-visit-column", addresses{s.Links}.visit(group.Id)))
		}
	}
	for _, year := range comparedYears(s.Years, r.input.From, r.input.To) {
		if err := add(years, doc.Itoa(year), s.Links.InYear(year)); err != nil {
			return err
		}
	}

	byYear := []doc.Block{r.tableOrEmpty(years)}
	if len(years.Rows) < len(s.Years) {
		allYears := s.Links.With("from", "", "to", "", "period", tabs.WholeRecord).Page(tabs.Groups) + "#years"
		byYear = append(byYear, doc.Block{Link: new(r.Link("page/group-all-years", allYears))})
	}
	key := doc.Block{Key: overview.Key(r.Locale, pages...)}
	content := newSheet(key, r.Section("groups", "page/first-by-group", r.tableOrEmpty(groups)))
	content.Pager, content.After = pager, newSheet(r.Section("years", "page/first-by-year", byYear...)).Blocks
	return s.ShowTab(tabs.Groups, sheetTemplate, content)
}

func selectedGroups(s *tabs.Selection) []*apiv1.InitiativeSummary {
	groups := slices.DeleteFunc(slices.Clone(s.Department.Initiatives), func(group *apiv1.InitiativeSummary) bool {
		return s.Filter.Initiative != "" && group.Id != s.Filter.Initiative
	})
	slices.SortFunc(groups, func(a, b *apiv1.InitiativeSummary) int { return alphabet.Compare(a.Title, b.Title) })
	return groups
}

// comparedYears keeps the years of the period, and the one before it. Days and years compare as texts.
func comparedYears(years []int, from, to string) []int {
	return slices.DeleteFunc(slices.Clone(years), func(year int) bool {
		return doc.Itoa(year+2) < from || to != "" && doc.Itoa(year) > to
	})
}

func loadFirstPage(s *tabs.Selection, links tabs.Links) (*apiv1.FirstPage, error) {
	narrowed := *s
	narrowed.Links = links
	filter, err := files.ParseExportRequest(narrowed.FileRequest())
	if err != nil {
		return nil, err
	}

	filter.Period.CaughtUp = false // the frame has waited
	list, err := rpc.ListHeadlines.Call(s.Context(), s.API, headlinesRequest(filter))
	if err != nil || len(list.Headlines) == 0 {
		return nil, err
	}
	return list.Headlines[0].FirstPage, nil
}
