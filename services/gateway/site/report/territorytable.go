package report

import (
	"slices"
	"strings"

	"tavolo/internal/wording/firstpagetext"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/overview"
)

// This file builds the overview of a territory: its years, and then each department with the numbers of its own report.

type medium int

const (
	onPaper medium = iota
	onScreen
	inTerminal
)

// overview has one matter in its table of years, and all matters in the second table, which a screen folds.
func (r territoryReport) overview(departments []firstpagetext.Department, matter eventv1.Matter, medium medium) (blocks []doc.Block) {
	if len(departments) == 0 {
		return []doc.Block{r.Empty("page/region-no-departments")}
	}

	var pages []*apiv1.FirstPage
	var headlines []*apiv1.Headline
	for _, d := range departments {
		if d.Headline != nil {
			pages, headlines = append(pages, d.Page()), append(headlines, d.Headline)
		}
	}
	if warning := overview.TerritoryWarning(r.Locale, headlines, r.input.Departments); warning != nil {
		blocks = []doc.Block{{Para: &doc.Para{Line: warning, Class: "notice"}}}
	}

	regions, years := r.regions(departments), r.yearsWithDecisions(departments, matter)
	key, hasYears := r.cellKey(firstpagetext.Parts(pages...)...), len(years) > 0
	var tables []doc.Block
	for _, region := range regions {
		tables = append(tables, r.inRegion(region, doc.Block{Table: r.departmentsTable(region.departments, !hasYears)}, medium))
	}
	tables = append(tables, r.tableNotes(departments, pages))

	switch {
	case !hasYears:
		tables = slices.Insert(tables, 0, key)
	case medium == inTerminal:
		blocks = append(blocks, r.yearsInTerminal(regions, matter, years, key))
	default:
		blocks = append(blocks, r.yearsOverview(regions, matter, years, key)...)
	}
	if medium == onScreen {
		tables = r.tablesOnScreen(tables, matter, hasYears)
	}
	blocks = append(blocks, doc.NewSection("departments", r.Plain("page/region-n-departments", "n", len(departments)), tables...))

	if len(regions) == 1 && matter == eventv1.Matter_MATTER_PLANS { // otherwise the page of each region has the plans
		blocks = append(blocks, r.plansSection(departments))
	}
	return blocks
}

// tablesOnScreen leaves the tables open if the page has no other.
func (r territoryReport) tablesOnScreen(tables []doc.Block, matter eventv1.Matter, hasYears bool) []doc.Block {
	file := r.Link("page/departments-as-csv", r.input.links.With("lang", string(r.Locale)).Page(departmentsFile))
	if hasYears {
		return []doc.Block{{Fold: &doc.Collapsible{Title: r.Say("page/region-table"), Blocks: tables}}, {Link: &file}}
	}

	note := doc.Note(r.Say("page/years-none", "on", r.words().On(matter)))
	return slices.Concat([]doc.Block{note}, tables, []doc.Block{{Link: &file}})
}

func (r territoryReport) tableNotes(departments []firstpagetext.Department, pages []*apiv1.FirstPage) doc.Block {
	notes := []string{r.words().Uncounted(pages...), r.Say("page/overview-source"), r.Say("page/region-who-came")}
	if slices.ContainsFunc(departments, func(d firstpagetext.Department) bool { return !d.SignedAt.IsZero() }) {
		notes = append(notes, r.Say("page/overview-withheld"))
	}
	if slices.ContainsFunc(departments, func(d firstpagetext.Department) bool { return d.Gap == firstpagetext.NotInFile }) {
		notes = append(notes, r.Say("page/region-files-have-years"))
	}
	return doc.Note(strings.TrimSpace(strings.Join(notes, " ")))
}

func (r territoryReport) inRegion(region region, table doc.Block, medium medium) doc.Block {
	switch {
	case region.code == "":
		return table
	case medium == onScreen:
		return doc.Block{Fold: &doc.Collapsible{Title: r.regionTitle(region), Blocks: []doc.Block{table}}}
	}
	return doc.NewSection("region-"+region.code, doc.Plain(r.regionTitle(region)), table)
}

func (r territoryReport) departmentsTable(departments []firstpagetext.Department, withCautions bool) *doc.Table {
	matters := decision.Matters()
	table := r.mattersTable("page/territory-department", matters)
	table.Caption, table.Class = r.Say("page/region-table")+" · "+r.period(), table.Class+" departments"
	table.Columns = append(slices.Insert(table.Columns, 1, r.Say("page/region-came"), r.Say("page/region-proposed")),
		r.Say("page/region-decisions"))

	words := r.words()
	for _, d := range departments {
		name := stacked(r.nameCell(d), r.furtherFacts(d))
		if withCautions {
			name = stacked(name, r.cautionsOf(yearRow{department: d.ID}, nil))
		}
		if d.Headline == nil {
			lacking := slices.Repeat([]doc.Line{quiet(words.Figure(firstpagetext.Figure{}))}, len(table.Columns)-1)
			table.AddRow(append([]doc.Line{name}, lacking...)...)
			continue
		}

		counts := d.Counts()
		table.AddRow(slices.Concat([]doc.Line{name, r.cameCell(counts), r.proposedCell(d)},
			r.countCells(d.Page(), matters, r.linksOf(d.ID)), []doc.Line{r.recordCell(counts)})...)
	}
	return table
}

func (r territoryReport) proposedCell(d firstpagetext.Department) doc.Line {
	cell, counts := r.proposalsCell(d), d.Counts()
	if counts.Proposed.IsNumber() && !counts.Proposed.IsZero() {
		cell = stacked(cell, r.Plain("page/region-cell-adopted", "count", r.words().Figure(counts.Adopted)))
	}
	return cell
}

func (r territoryReport) recordCell(counts firstpagetext.Counts) doc.Line {
	if counts.Decisions.IsZero() {
		return quiet(r.Say("page/first-word-nothing"))
	}
	return r.Plain("page/region-cell-later", "count", r.words().FigureOf(counts.WrittenLater, counts.Decisions))
}

// furtherFacts has the lines of a department's overview that the table has no number for.
func (r territoryReport) furtherFacts(d firstpagetext.Department) doc.Line {
	words := r.words().AsOf(d)
	facts := slices.DeleteFunc([]string{
		words.Gap(d), overview.LostVotes(r.Locale, d.Headline), words.PeersDecided(d.Page()).String(),
		words.WithoutAnswer(d.Page()).String(),
	}, func(fact string) bool { return fact == "" })
	return quiet(strings.Join(facts, " "))
}

// printedOverview gives a department that was asked for by itself the overview of a department, because one on another
// server has no other.
func (r territoryReport) printedOverview(medium medium) (blocks []doc.Block) {
	departments := r.departments()
	if len(departments) == 0 || !r.input.IsOneDepartment {
		return r.overview(departments, eventv1.Matter_MATTER_PLANS, medium)
	}

	d, figures := departments[0], r.figures()
	if signed := figures.Words.Signed(d); signed != "" {
		blocks = append(blocks, doc.Note(signed))
	}
	years := r.reportedYears(d.ID, r.linksOf(d.ID))
	if d.Headline == nil {
		return slices.Concat(blocks, []doc.Block{doc.Notice(figures.Words.Gap(d))}, years)
	}

	figures.Words = figures.Words.AsOf(d)
	drawn := figures.Overview()
	blocks = append(blocks, doc.Block{Overview: drawn})
	if visits := drawn.Visits; visits != nil { // this report has no annex of visits
		blocks, drawn.Visits = append(blocks, doc.NewSection("visits", doc.Plain(visits.Title), visits.Blocks...)), nil
	}
	return slices.Concat(blocks, years, []doc.Block{r.Section("plans", "page/region-plans", r.plans(d)...)})
}
