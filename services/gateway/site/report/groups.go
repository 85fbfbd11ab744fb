package report

import (
	"slices"

	"tavolo/internal/locale/alphabet"
	"tavolo/internal/wording/firstpagetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/files"
	"tavolo/services/gateway/rpc"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

// groupsPerPage is small, because each group takes a query.
const groupsPerPage = 12

// showGroups shows the counts of the overview for each year and for each group.
func showGroups(s *tabs.Selection) error {
	r, request := newReport(s), headlinesRequest(s.Filter)
	shownYears := max(latestYears, len(comparedYears(s.Years, r.input.From, r.input.To)))
	request.Years = &apiv1.YearsWanted{Matter: s.Matter, Latest: uint32(shownYears)}
	if err := r.input.loadHeadlines(s.Request, request); err != nil {
		return err
	}

	groups := selectedGroups(s)
	listed, pager := doc.OnPage(s.URL, groups, groupsPerPage)
	byGroup, drawn, err := r.groupsOfTab(s, listed, len(groups))
	if err != nil {
		return err
	}

	key := r.keyOf(drawn)
	if len(r.input.MainResults.Years) > 1 {
		key = r.cellKey(drawn...)
	}

	content := newSheet(r.Section("groups", "page/first-by-group", byGroup...), key)
	content.Pager, content.After = pager, newSheet(r.yearsOfTab(s)).Blocks
	return s.ShowTab(tabs.Groups, sheetTemplate, content)
}

// groupsOfTab has no table for a single group, because that would repeat the overview.
func (r report) groupsOfTab(
	s *tabs.Selection, listed []*apiv1.InitiativeSummary, total int,
) (blocks []doc.Block, drawn []*apiv1.RowPart, err error) {
	if total == 1 {
		return []doc.Block{doc.Paragraph(r.Plain("page/first-one-group").Add(" ", r.groupLinks(s, listed[0].Id, " · ")...))}, nil, nil
	}

	table := r.mattersTable("page/first-group", s.Matters())
	for _, group := range listed {
		links := s.Links.With("initiative", group.Id)
		page, err := loadFirstPage(s, links)
		if err != nil {
			return nil, nil, err
		}

		for _, matter := range s.Matters() {
			drawn = append(drawn, firstpagetext.PartsOn(matter, page)...)
		}
		table.AddRow(append([]doc.Line{r.groupLinks(s, group.Id, " ")}, r.countCells(page, s.Matters(), &links)...)...)
	}
	return []doc.Block{r.tableOrEmpty(table)}, drawn, nil
}

func (r report) groupLinks(s *tabs.Selection, group, separator string) doc.Line {
	name := doc.Line{{Text: r.groupTitle(group), Href: s.Links.With("initiative", group).Page(tabs.Overview)}}
	if s.Caller().Evaluates(s.InitiativeOf(group)) {
		return name.Add(separator, r.Link("page/first-visit-column", addresses{s.Links}.visit(group)))
	}
	return name
}

// yearsOfTab has no table for a single year, because that would repeat the overview.
func (r report) yearsOfTab(s *tabs.Selection) doc.Block {
	var blocks []doc.Block
	switch years := r.input.MainResults.Years; len(years) {
	case 0:
		blocks = []doc.Block{r.Empty("page/first-list-empty")}
	case 1:
		year := doc.Piece{Text: r.yearName(years[0]), Href: s.Links.InYear(int(years[0].Year)).Page(tabs.Overview)}
		blocks = []doc.Block{doc.Paragraph(r.Plain("page/first-one-year").Add(" ", year))}
	default:
		blocks = r.yearByYear(s.Workspace(), s.Matters(), &s.Links)
	}

	if hasPeriod := r.input.From != "" || r.input.To != ""; hasPeriod && len(r.input.MainResults.Years) < len(s.Years) {
		allYears := s.Links.With("from", "", "to", "", "period", tabs.WholeRecord).Page(tabs.Groups) + "#years"
		blocks = append(blocks, doc.Block{Link: new(r.Link("page/group-all-years", allYears))})
	}
	return r.Section("years", "page/first-by-year", blocks...)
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
