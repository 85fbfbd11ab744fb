package report

import (
	"net/http"
	"slices"
	"strings"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/internal/tabs"
)

func showTerritoryOverview(s *tabs.Selection) error {
	matter := s.Matters()[0]
	r, err := loadTerritoryTab(s, &apiv1.GetFactsRequest{Years: &apiv1.YearsWanted{Matter: matter, Latest: latestYears}})
	if err != nil {
		return err
	}

	var blocks []doc.Block
	departments, answer := r.departments(), s.URL.Query().Get("answer")
	if answer != "" {
		var notice doc.Line
		if departments, notice, err = r.answering(s, departments, answer); err != nil {
			return err
		}
		blocks = []doc.Block{{Para: &doc.Para{Line: notice, Class: "notice"}}}
	}

	blocks = append(blocks, r.overview(departments, matter)...)
	if len(departments) > 0 && len(r.regions(departments)) == 1 && matter == eventv1.Matter_MATTER_PLANS {
		// Otherwise the page of each region has the plans.
		listing, err := r.loadOpeningPlans(s, departments)
		if err != nil {
			return err
		}
		blocks = append(blocks, listing.plansSection())
	}
	if len(departments) > 0 && answer == "" && !s.Links.Query.Has("ws") && !strings.HasPrefix(s.Links.Place, "region/") {
		blocks = append(blocks, r.places(s.Territory, departments))
	}
	blocks = append(blocks, doc.Block{Link: new(r.Link("page/table3", table3Address(s.Links)))})
	blocks = append(blocks, r.dateLines()...)

	page := s.Page(tabs.Overview, sheetTemplate, newSheet(blocks...), "answer", answer)
	if years := r.yearsWithDecisions(departments, matter); len(years) > 0 {
		if year := r.openingYear(years).Year; r.hasEnded(doc.Itoa(year)) {
			page.Report = s.ReportOn(int(year))
		}
	}
	return s.Show(http.StatusOK, page)
}

// answering keeps the departments that Table 3 counts under an answer, such as "role/none".
func (r report) answering(
	s *tabs.Selection, departments []overviewtext.Department, answer string,
) ([]overviewtext.Department, doc.Line, error) {
	table, err := loadTable3(s)
	if err != nil {
		return nil, nil, err
	}
	i := slices.IndexFunc(table.Rows, func(row *apiv1.Table3Row) bool { return row.Item+"/"+row.Option == answer })
	if i < 0 {
		return nil, nil, decider.Refuse("gateway/bad-parameter", "parameter", "answer")
	}

	row := table.Rows[i]
	notice := r.Labelled("page/t3-answer-of", doc.Piece{
		Text: r.Say(questionKeys[row.Item]) + " " + r.optionName(row), Href: table3Address(s.Links),
	})
	return slices.DeleteFunc(departments, func(d overviewtext.Department) bool { return !slices.Contains(row.Departments, d.ID) }),
		notice, nil
}
