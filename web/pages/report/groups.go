package report

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/alphabet"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/web/pages/internal/tabs"
)

// groupsPerPage is small, because each group takes a query.
const groupsPerPage = 12

// showGroups shows the counts of the overview for each year and for each group.
func showGroups(s *tabs.Selection) error {
	shownYears := max(latestYears, len(comparedYears(s.Years, s.Links.Query.Get("from"), s.Links.Query.Get("to"))))
	r, err := loadReport(s, &apiv1.GetFactsRequest{Years: &apiv1.YearsWanted{Matter: s.Matter, Latest: uint32(shownYears)}})
	if err != nil {
		return err
	}

	groups := selectedGroups(s)
	listed, pager := doc.OnPage(s.URL, groups, groupsPerPage)
	byGroup, drawn, err := r.groupsOfTab(s, listed)
	if err != nil {
		return err
	}

	content := newSheet(r.Section("groups", "page/first-by-group", byGroup), r.cellKey(drawn...))
	content.Pager, content.After = pager, newSheet(r.yearsOfTab(s)).Blocks
	return s.ShowTab(tabs.Groups, sheetTemplate, content)
}

func (r report) groupsOfTab(s *tabs.Selection, listed []*apiv1.InitiativeSummary) (_ doc.Block, drawn []*apiv1.RowPart, err error) {
	table := r.mattersTable("page/first-group", s.Matters())
	for _, group := range listed {
		ofGroup := report{r.Locale, newInput(s.Links.With("initiative", group.Id), proto.CloneOf(s.Filter))}
		ofGroup.input.Filter.Initiative = group.Id
		if err := ofGroup.input.load(s.Context(), rpc.Queries{API: s.API}, &apiv1.GetFactsRequest{}); err != nil {
			return doc.Block{}, nil, err
		}

		page, links := ofGroup.headline().GetFirstPage(), ofGroup.input.links
		for _, matter := range s.Matters() {
			drawn = append(drawn, overviewtext.PartsOn(matter, page)...)
		}
		table.AddRow(append([]doc.Line{r.groupLinks(s, group.Id)}, r.countCells(page, s.Matters(), &links)...)...)
	}
	return r.tableOrEmpty(table), drawn, nil
}

func (r report) groupLinks(s *tabs.Selection, group string) doc.Line {
	name := doc.Line{{Text: r.groupTitle(group), Href: s.Links.With("initiative", group).Page(tabs.Overview)}}
	if s.Caller().Evaluates(s.InitiativeOf(group)) {
		return name.Add(" ", r.Link("page/first-visit-column", addresses{s.Links}.visit(group)))
	}
	return name
}

func (r report) yearsOfTab(s *tabs.Selection) doc.Block {
	blocks := r.yearByYear(s.Workspace(), s.Matters(), &s.Links)
	if len(blocks) == 0 {
		blocks = []doc.Block{r.Empty("page/first-list-empty")}
	}

	if hasPeriod := r.input.From != "" || r.input.To != ""; hasPeriod && len(r.input.counts().Years) < len(s.Years) {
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
