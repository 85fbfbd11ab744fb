package report

import (
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/rpc"
	"tavolo/web/pages/internal/overview"
	"tavolo/web/pages/internal/tabs"
)

// This file quotes each department's decisions on plans below the table of a territory. The first row of a first page
// is that of plans.

// loadOpeningPlans returns the report on the plans of some departments in a page's opening year. A chosen period within
// one year stays.
func (r report) loadOpeningPlans(s *tabs.Selection, departments []overviewtext.Department) (report, error) {
	years := r.yearsWithDecisions(departments, eventv1.Matter_MATTER_PLANS)
	listing := report{r.Locale, r.input}
	listing.input.Filter = proto.CloneOf(r.input.Filter)
	period := listing.input.Filter.Period

	// It names the departments, because one may have been in another region in that year.
	period.Only, period.Regions = nil, nil
	for _, d := range departments {
		period.Only = append(period.Only, d.ID)
	}

	if len(years) > 0 && !r.input.isWithinOneYear() {
		year := r.openingYear(years).Year
		start := time.Date(int(year), time.January, 1, 0, 0, 0, 0, italy.Zone)
		period.From, period.To = timestamppb.New(start), timestamppb.New(start.AddDate(1, 0, 0))
		listing.input.From, listing.input.To = daysOf(&apiv1.YearSpan{First: year, Last: year})
	}

	request := &apiv1.GetFactsRequest{Quoted: apiv1.QuotedDecisions_QUOTED_DECISIONS_LATEST_PLANS}
	err := listing.input.load(s.Context(), rpc.Queries{API: s.API}, request)
	return listing, err
}

// plansSection lists the plans, and links to those of the other years.
func (r report) plansSection() doc.Block {
	rest := r.Link("page/region-plans-all", addresses{r.input.links}.matter(eventv1.Matter_MATTER_PLANS))
	return doc.NewSection("plans", r.Plain("page/region-plans-in", "period", r.shortPeriod()),
		append(r.plansByDepartment(r.departments()), doc.Block{Link: &rest})...)
}

func (r report) plansByDepartment(departments []overviewtext.Department) (sections []doc.Block) {
	for i, d := range departments {
		if d.Headline != nil {
			sections = append(sections, doc.NewSection("plans-"+doc.Itoa(i), doc.UserText(usertext.Line(d.Name)), r.plans(d)...))
		}
	}
	if len(sections) == 0 {
		sections = []doc.Block{r.Empty("page/region-no-plans")}
	}
	return sections
}

// plans falls back on the public wordings, which are all that a signed file has.
func (r report) plans(d overviewtext.Department) (blocks []doc.Block) {
	row := d.Page().Rows[0]
	if row.Decisions == 0 {
		return []doc.Block{r.Note("page/region-no-plans")}
	}

	figures := overview.Figures{Words: r.words(), Decisions: r.input.factsOf(d.ID).GetDecisions(), Links: overview.Links{Decision: r.rowAddress}}
	rows := figures.Rows(row)
	var notes []string
	if len(figures.Decisions) == 0 {
		notes = []string{r.Say("page/region-plans-public")}
		for _, plan := range d.Headline.PublicPlans {
			quote := figures.Words.Quote(plan)
			rows = append(rows, doc.OverviewRow{Wording: doc.Link{Text: quote.Text}, Outcome: quote.Outcome, Day: quote.Day})
		}
	}

	if len(rows) < int(row.Decisions) {
		notes = slices.Insert(notes, 0, r.Say("page/region-plans-listed", "n", len(rows), "all", row.Decisions))
	}
	if len(rows) > 0 {
		blocks = append(blocks, doc.RowsAsList(rows))
	}
	if len(notes) > 0 {
		blocks = append(blocks, doc.Note(strings.Join(notes, " ")))
	}
	return append(blocks, r.withheldRolesNote(figures.Decisions)...)
}
