package report

import (
	"slices"
	"strings"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/internal/overview"
)

// This file builds the overview of a territory. A page has its years or, without any, each department with the numbers
// of its own report. The terminal has both.

type medium int

const (
	onScreen medium = iota
	inTerminal
)

func (r report) overview(departments []overviewtext.Department, matter eventv1.Matter) []doc.Block {
	if len(departments) == 0 {
		return []doc.Block{r.Empty("page/region-no-departments")}
	}

	blocks, regions := r.visitsWarning(departments), r.regions(departments)
	years := r.yearsWithDecisions(departments, matter)
	if len(years) > 0 {
		blocks = append(blocks, r.yearsOverview(regions, matter, years, r.cellKey())...)
		blocks = append(blocks, doc.Note(sentences(r.Say("page/years-under-name"), r.fileNotes(departments))))
	} else {
		note := doc.Note(r.Say("page/years-none", "on", r.words().OnOf(matter, len(departments))))
		blocks = append(blocks, r.numbersSection(departments, onScreen, note, r.keyOfPeriod(departments)))
	}
	return append(blocks, r.tableFiles(years))
}

// tableFiles offers a file for each year that the table has, and one for the chosen period. Each link names its period.
func (r report) tableFiles(years []*apiv1.YearCounts) doc.Block {
	links := r.input.links.With("lang", string(r.Locale))
	var files []doc.Piece
	for _, year := range years {
		if doc.Itoa(year.Year) != r.input.calendarYear() {
			files = append(files, doc.Piece{Text: r.yearName(year), Href: links.InYear(int(year.Year)).Page(departmentsFile)})
		}
	}
	files = append(files, doc.Piece{Text: r.shortPeriod(), Href: links.Page(departmentsFile)})
	return doc.Paragraph(append(doc.Plain(r.Say("page/departments-as-csv")+":"), joinLinks(files)...))
}

func (r report) overviewInTerminal(departments []overviewtext.Department) []doc.Block {
	if len(departments) == 0 {
		return []doc.Block{r.Empty("page/region-no-departments")}
	}

	const plans = eventv1.Matter_MATTER_PLANS
	blocks, regions, key := r.visitsWarning(departments), r.regions(departments), r.keyOfPeriod(departments)
	if years := r.yearsWithDecisions(departments, plans); len(years) > 0 {
		blocks = append(blocks, r.yearsInTerminal(regions, plans, years, key), r.numbersSection(departments, inTerminal))
	} else {
		blocks = append(blocks, r.numbersSection(departments, inTerminal, key))
	}

	if len(regions) == 1 {
		blocks = append(blocks, r.Section("plans", "page/region-plans", r.plansByDepartment(departments)...))
	}
	return blocks
}

func pagesOf(departments []overviewtext.Department) (pages []*apiv1.FirstPage) {
	for _, d := range departments {
		pages = append(pages, d.Page())
	}
	return pages
}

func (r report) keyOfPeriod(departments []overviewtext.Department) doc.Block {
	return r.cellKey(overviewtext.Parts(pagesOf(departments)...)...)
}

func (r report) visitsWarning(departments []overviewtext.Department) []doc.Block {
	var headlines []*apiv1.Headline
	for _, d := range departments {
		if d.Headline != nil {
			headlines = append(headlines, d.Headline)
		}
	}
	if warning := overview.TerritoryWarning(r.Locale, headlines, r.input.Departments); warning != nil {
		return []doc.Block{{Para: &doc.Para{Line: warning, Class: "notice"}}}
	}
	return nil
}

// numbersSection has the tables of all matters, after some opening blocks. They have the cautions unless a table of
// years does.
func (r report) numbersSection(departments []overviewtext.Department, medium medium, blocks ...doc.Block) doc.Block {
	withCautions := medium == onScreen || len(r.yearsWithDecisions(departments, eventv1.Matter_MATTER_PLANS)) == 0
	for _, region := range r.regions(departments) {
		table := r.departmentsTable(region.departments, withCautions)
		if medium == inTerminal {
			r.addAttendance(table, region.departments)
		}
		blocks = append(blocks, r.inRegion(region, doc.Block{Table: table}, medium))
	}

	notes := sentences(r.words().Uncounted(pagesOf(departments)...), r.Say("page/overview-source"))
	if medium == inTerminal {
		notes = sentences(notes, r.Say("page/region-who-came"))
	}
	blocks = append(blocks, doc.Note(sentences(notes, r.fileNotes(departments))))
	return doc.NewSection("departments", r.Plain("page/region-n-departments", "n", len(departments)), blocks...)
}

func (r report) fileNotes(departments []overviewtext.Department) string {
	var notes []string
	if slices.ContainsFunc(departments, func(d overviewtext.Department) bool { return !d.SignedAt.IsZero() }) {
		notes = append(notes, r.Say("page/overview-withheld"))
	}
	if slices.ContainsFunc(departments, func(d overviewtext.Department) bool { return d.Gap == overviewtext.NotInFile }) {
		notes = append(notes, r.Say("page/region-files-have-years"))
	}
	return sentences(notes...)
}

func (r report) inRegion(region region, table doc.Block, medium medium) doc.Block {
	switch {
	case region.code == "":
		return table
	case medium == onScreen:
		return doc.Block{Fold: &doc.Collapsible{Title: r.regionTitle(region), Blocks: []doc.Block{table}}}
	}
	return doc.NewSection("region-"+region.code, doc.Plain(r.regionTitle(region)), table)
}

func (r report) departmentsTable(departments []overviewtext.Department, withCautions bool) *doc.Table {
	matters := decision.Matters()
	table := r.mattersTable("page/territory-department", matters)
	table.Caption, table.Class = r.Say("page/region-table")+" · "+r.period(), table.Class+" departments"
	table.Columns = append(slices.Insert(table.Columns, 1, r.Say("page/region-proposed")), r.Say("page/region-decisions"))

	words := r.words()
	for _, d := range departments {
		name := stacked(r.nameCell(d), r.furtherFacts(d))
		if withCautions {
			name = stacked(name, r.cautionsCell(d.ID))
		}
		if d.Headline == nil {
			lacking := slices.Repeat([]doc.Line{quiet(words.Figure(overviewtext.Figure{}))}, len(table.Columns)-1)
			table.AddRow(append([]doc.Line{name}, lacking...)...)
			continue
		}

		table.AddRow(slices.Concat([]doc.Line{name, r.proposedCell(d)},
			r.countCells(d.Page(), matters, r.linksOf(d.ID)), []doc.Line{r.recordCell(d.Counts())})...)
	}
	return table
}

func (r report) proposedCell(d overviewtext.Department) doc.Line {
	cell, counts := r.proposalsCell(d), d.Counts()
	if counts.Proposed.IsNumber() && !counts.Proposed.IsZero() && !r.withholdsProposals(d) {
		cell = stacked(cell, r.Plain("page/region-cell-adopted", "count", r.words().Figure(counts.Adopted)))
	}
	return cell
}

func (r report) recordCell(counts overviewtext.Counts) doc.Line {
	if counts.Decisions.IsZero() {
		return quiet(r.Say("page/first-word-nothing"))
	}
	return r.Plain("page/region-cell-later", "count", r.words().FigureOf(counts.WrittenLater, counts.Decisions))
}

// furtherFacts has the lines of a department's overview that the table has no number for.
func (r report) furtherFacts(d overviewtext.Department) doc.Line {
	words := r.words().AsOf(d)
	facts := slices.DeleteFunc([]string{
		words.Gap(d), overview.LostVotes(r.Locale, r.input.factsOf(d.ID).GetCautions()), words.PeersDecided(d.Page()).String(),
		words.WithoutAnswer(d.Page()).String(),
	}, func(fact string) bool { return fact == "" })
	return quiet(strings.Join(facts, " "))
}
