package report

import (
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/internal/tabs"
)

const (
	// latestYears is the number of years that a territory and a report show.
	latestYears = 3
	// maxYearColumns is the number of years that fit beside each other on A4.
	maxYearColumns = 4
)

// yearRow is a row of a table with a column for each year.
type yearRow struct {
	heading    doc.Line
	department string
	matter     eventv1.Matter
	// links is nil if this server does not have the decisions.
	links *tabs.Links
	// captionsSquares names the roles below the squares of a report, as below every bar.
	captionsSquares bool
}

// in returns nil if the department's signed file does not have the year.
func (row yearRow) in(year *apiv1.YearCounts) *apiv1.YearRow {
	for _, counted := range year.Rows {
		if counted.Workspace == row.department && counted.Matter == row.matter {
			return counted
		}
	}
	return nil
}

// keepYearsOn leaves the latest years with decisions on one matter, and only that matter's rows.
func (in *Input) keepYearsOn(matter eventv1.Matter) {
	var kept []*apiv1.YearCounts
	for _, year := range in.counts().GetYears() {
		rows := slices.DeleteFunc(slices.Clone(year.Rows), func(row *apiv1.YearRow) bool { return row.Matter != matter })
		if slices.ContainsFunc(rows, func(row *apiv1.YearRow) bool { return len(row.Parts) > 0 }) {
			kept = append(kept, &apiv1.YearCounts{Year: year.Year, Rows: rows})
		}
	}

	in.facts = proto.CloneOf(in.facts)
	in.facts.Counts.Years = kept[max(0, len(kept)-latestYears):]
}

// yearsWithDecisions returns the years in which one of the departments decided on a matter.
func (r report) yearsWithDecisions(departments []overviewtext.Department, matter eventv1.Matter) []*apiv1.YearCounts {
	return slices.DeleteFunc(slices.Clone(r.input.counts().GetYears()), func(year *apiv1.YearCounts) bool {
		return !slices.ContainsFunc(departments, func(d overviewtext.Department) bool {
			return len(yearRow{department: d.ID, matter: matter}.in(year).GetParts()) > 0
		})
	})
}

func (r report) yearsTable(nameKey string, rows []yearRow, years []*apiv1.YearCounts) doc.Block {
	table := r.Table("page/years-caption", nameKey)
	table.Class = "by-matter by-year"
	for _, year := range years {
		table.Columns = append(table.Columns, r.yearName(year))
	}

	for _, row := range rows {
		cells := []doc.Line{row.heading}
		for _, year := range years {
			cells = append(cells, r.yearCell(row, year))
		}
		table.AddRow(cells...)
	}
	return doc.Block{Table: table}
}

func (r report) yearName(year *apiv1.YearCounts) string { return r.nameOfYear(doc.Itoa(year.Year)) }

func (r report) nameOfYear(year string) string {
	if !r.hasEnded(year) {
		return r.Say("page/years-not-ended", "year", year)
	}
	return year
}

func (r report) hasEnded(year string) bool {
	return year < doc.Itoa(r.input.asOf().AsTime().In(italy.Zone).Year())
}

func (r report) yearCell(row yearRow, year *apiv1.YearCounts) doc.Line {
	counted := row.in(year)
	if counted == nil {
		return quiet(r.Say("page/region-figure-not-in-file"))
	}

	var address string
	if row.links != nil {
		address = addresses{row.links.InYear(int(year.Year))}.matter(row.matter)
	}
	cell := r.cell(counted.Parts, address)
	if tally := cell[0].Tally; tally != nil && r.input.isReport() {
		if tally.IsBar || row.captionsSquares {
			cell[0] = cell[0].Captioned()
		}
	}
	return cell
}

// yearByYear returns the tables of one department, with a row for each matter.
func (r report) yearByYear(department string, matters []eventv1.Matter, links *tabs.Links) (tables []doc.Block) {
	var rows []yearRow
	for _, matter := range matters {
		rows = append(rows, yearRow{
			heading: doc.Plain(r.words().Title(matter)), department: department, matter: matter, links: links, captionsSquares: true,
		})
	}
	for years := range slices.Chunk(r.input.counts().GetYears(), maxYearColumns) {
		tables = append(tables, r.yearsTable("page/filter-matter", rows, years))
	}
	return tables
}

// reportedYears is yearByYear as a section of a report. It is empty without decisions.
func (r report) reportedYears(department string, links *tabs.Links) []doc.Block {
	tables := r.yearByYear(department, decision.Matters(), links)
	if len(tables) == 0 {
		return nil
	}
	return []doc.Block{r.Section("years", "page/first-by-year", slices.Insert(tables, 0, r.cellKey())...)}
}
