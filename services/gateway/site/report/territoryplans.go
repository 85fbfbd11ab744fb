package report

import (
	"context"
	"slices"
	"strings"

	"google.golang.org/protobuf/proto"

	"tavolo/internal/wording/firstpagetext"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/overview"
)

// This file quotes each department's decisions on plans below the table of a territory. The first row of a first page
// is that of plans.

// loadPlans follows the headlines. A territory of several regions quotes nothing.
func (in *TerritoryInput) loadPlans(ctx context.Context, api overview.DecisionLister) (err error) {
	r := in.unworded()
	departments := r.departments()
	if len(r.regions(departments)) > 1 {
		return nil
	}

	in.plans = map[string][]*apiv1.EvaluatedDecision{}
	for _, d := range departments {
		if d.Headline == nil || r.isRemote(d.ID) {
			continue
		}

		request := reportedDecisions(in.Filter, d.ID)
		request.AsOnePage = in.listsAllPlans
		if in.plans[d.ID], err = overview.LoadDecisions(ctx, api, request, d.Page().Rows[:1]); err != nil {
			return err
		}
	}
	return nil
}

// loadOpeningPlans is loadPlans for a page's opening year. A chosen period within one year stays.
func (in *TerritoryInput) loadOpeningPlans(ctx context.Context, api TerritoryQueries) (err error) {
	r := in.unworded()
	departments := r.departments()
	years := r.yearsWithDecisions(departments, eventv1.Matter_MATTER_PLANS)
	if len(years) == 0 || in.isWithinOneYear() || len(r.regions(departments)) > 1 {
		return in.loadPlans(ctx, api)
	}

	var ids []string
	for _, d := range departments {
		ids = append(ids, d.ID)
	}
	year, ofYear := r.openingYear(years).Year, *in
	span := yearSpan{year, year}
	ofYear.From, ofYear.To = span.days()
	ofYear.Filter = proto.CloneOf(in.Filter)
	span.limitTo(ofYear.Filter.Period, ids)
	if ofYear.MainResults, err = api.ListHeadlines(ctx, headlinesRequest(ofYear.Filter)); err != nil {
		return err
	}

	in.ofOpeningYear = &ofYear
	return ofYear.loadPlans(ctx, api)
}

// reportedDecisions asks for the decisions of one department, as its report has them.
func reportedDecisions(filter *apiv1.ListRoleLedgerRequest, workspace string) *apiv1.ListEvaluatedDecisionsRequest {
	request := decisionsRequest(filter)
	request.Workspace = workspace
	asInOwnReport(request.Period)
	return request
}

// openingPlans lists what loadOpeningPlans has loaded of some departments, and links to the other years.
func (r territoryReport) openingPlans(departments []firstpagetext.Department) doc.Block {
	listing := r
	if r.input.ofOpeningYear != nil {
		listing = newTerritoryReport(r.Locale, *r.input.ofOpeningYear)
	}
	listed := slices.DeleteFunc(listing.departments(), func(d firstpagetext.Department) bool {
		return !slices.ContainsFunc(departments, func(shown firstpagetext.Department) bool { return shown.ID == d.ID })
	})

	rest := r.Link("page/region-plans-all", addresses{r.input.links}.matter(eventv1.Matter_MATTER_PLANS))
	return doc.NewSection("plans", r.Plain("page/region-plans-in", "period", listing.shortPeriod()),
		append(listing.plansByDepartment(listed), doc.Block{Link: &rest})...)
}

func (r territoryReport) plansByDepartment(departments []firstpagetext.Department) (sections []doc.Block) {
	for i, d := range departments {
		if d.Headline != nil {
			sections = append(sections, doc.NewSection("plans-"+doc.Itoa(i), doc.UserText(typed.Line(d.Name)), r.plans(d)...))
		}
	}
	if len(sections) == 0 {
		sections = []doc.Block{r.Empty("page/region-no-plans")}
	}
	return sections
}

// plans falls back on the public wordings, which are all that a signed file or a token for figures has.
func (r territoryReport) plans(d firstpagetext.Department) (blocks []doc.Block) {
	row := d.Page().Rows[0]
	if row.Decisions == 0 {
		return []doc.Block{r.Note("page/region-no-plans")}
	}

	figures := overview.Figures{Words: r.words(), Decisions: r.input.plans[d.ID], Links: overview.Links{Decision: r.planAddress}}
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

// planAddress keeps the record of an earlier day only if the reader chose one. A report pins its instant by itself.
func (r territoryReport) planAddress(d *apiv1.DecisionRoles) string {
	if query := r.input.links.Query; !query.Has("asOf") && !query.Has("knownAt") {
		return doc.DecisionAddress(d.Workspace, doc.FullID(d))
	}
	return r.rowAddress(d)
}
