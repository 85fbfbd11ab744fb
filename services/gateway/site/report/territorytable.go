package report

import (
	"slices"
	"strings"

	"tavolo/internal/firstpagetext"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/overview"
)

// This file builds the overview of a territory: a row for each department, with the counts of its own overview.

// overview passes the table of each region through enclose, if there are several.
func (r territoryReport) overview(
	departments []firstpagetext.Department, matters []eventv1.Matter, enclose func(region, doc.Block) doc.Block,
) []doc.Block {
	if len(departments) == 0 {
		return []doc.Block{r.Empty("page/region-no-departments")}
	}

	var pages []*apiv1.FirstPage
	for _, d := range departments {
		pages = append(pages, d.Page)
	}
	blocks := []doc.Block{{Key: overview.Key(r.Locale, pages...)}}
	for _, region := range r.regions(departments) {
		table := doc.Block{Table: r.departmentsTable(region.departments, matters)}
		if region.code != "" {
			table = enclose(region, table)
		}
		blocks = append(blocks, table)
	}

	notes := []string{r.words().Uncounted(pages...), r.Say("page/overview-source"), r.Say("page/overview-withheld")}
	if slices.ContainsFunc(departments, func(d firstpagetext.Department) bool { return d.Gap == firstpagetext.NotInFile }) {
		notes = append(notes, r.Say("page/region-files-have-years"))
	}
	blocks = append(blocks, doc.Note(strings.TrimSpace(strings.Join(notes, " "))))
	return []doc.Block{doc.NewSection("departments", r.Plain("page/region-n-departments", "n", len(departments)), blocks...)}
}

func (r territoryReport) foldedRegion(region region, table doc.Block) doc.Block {
	return doc.Block{Fold: &doc.Collapsible{Title: r.regionTitle(region), Blocks: []doc.Block{table}}}
}

func (r territoryReport) printedRegion(region region, table doc.Block) doc.Block {
	return doc.NewSection("region-"+region.code, doc.Plain(r.regionTitle(region)), table)
}

func (r territoryReport) departmentsTable(departments []firstpagetext.Department, matters []eventv1.Matter) *doc.Table {
	table := r.mattersTable("page/territory-department", matters)
	table.Columns, table.Class = append(table.Columns, r.Say("page/overview-facts")), table.Class+" departments"

	for _, d := range departments {
		worded := r.words().Department(d)
		name := stacked(doc.Line{{Text: worded.Name, Href: r.departmentAddress(d.ID)}}, quiet(worded.Signed))
		if d.Page == nil {
			unknown := slices.Repeat([]doc.Line{doc.Plain("–")}, len(matters))
			table.AddRow(slices.Concat([]doc.Line{name}, unknown, []doc.Line{doc.Plain(worded.Gap)})...)
			continue
		}

		cells := r.countCells(d.Page, matters)
		if worded.Plan != nil && matters[0] == eventv1.Matter_MATTER_PLANS {
			cells[0] = stacked(cells[0], quiet(r.Say("page/region-plan")+" "+worded.Plan.WithOutcome()))
		}
		table.AddRow(slices.Concat([]doc.Line{name}, cells, []doc.Line{r.factsOf(d)})...)
	}
	return table
}

func (r territoryReport) factsOf(d firstpagetext.Department) doc.Line {
	words, headline := r.words(), r.headlineOf(d.ID)
	return stacked(
		doc.Strong(words.Contradiction(d.Page)), doc.Emphasized(words.WhoWasAtDecisions(headline.GetBasis())),
		doc.Emphasized(words.WhoProposed(d.Page.Proposals)), doc.Emphasized(words.ManagementOf(d)),
		doc.Plain(overview.LostVotes(r.Locale, headline)), doc.Emphasized(words.PeersDecided(d.Page)), quiet(words.Confirmed(d.Page)),
	)
}

func (r territoryReport) headlineOf(id string) *apiv1.Headline {
	for _, headline := range r.input.MainResults.GetHeadlines() {
		if headline.Workspace == id {
			return headline
		}
	}
	return nil
}

// printedOverview gives a department that was asked for by itself the overview of a department, because one on another
// server has no other.
func (r territoryReport) printedOverview() (blocks []doc.Block) {
	departments := r.departments()
	if len(departments) == 0 || !r.input.IsOneDepartment {
		return r.overview(departments, decision.Matters(), r.printedRegion)
	}

	d, figures := departments[0], r.figures()
	worded := figures.Words.Department(d)
	if worded.Signed != "" {
		blocks = append(blocks, doc.Note(worded.Signed))
	}
	if d.Page == nil {
		return append(blocks, doc.Notice(worded.Gap))
	}

	var plans []doc.Line
	for _, plan := range d.PublicPlans {
		quote := figures.Words.Quote(plan)
		plans = append(plans, doc.Plain(quote.WithOutcome()).Add(" ", quiet(quote.Day)...))
	}
	figures.Words = figures.Words.AsOf(d)
	drawn := figures.Overview()
	blocks = append(blocks, doc.Block{Overview: drawn})
	if visits := drawn.Visits; visits != nil { // this report has no annex of visits
		blocks, drawn.Visits = append(blocks, doc.NewSection("visits", doc.Plain(visits.Title), visits.Blocks...)), nil
	}
	return slices.Concat(blocks, r.OptionalList("plans", "page/region-plans", plans))
}
