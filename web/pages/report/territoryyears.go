package report

import (
	"regexp"
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/text/usertext"
	"tavolo/pkg/wording/overviewtext"
	"tavolo/pkg/wording/squaretext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/web/pages/internal/tabs"
)

// yearsOverview opens a territory with one matter of its departments: a sentence, the totals, and a table for each region.
func (r report) yearsOverview(regions []region, matter eventv1.Matter, years []*apiv1.YearCounts, key doc.Block) []doc.Block {
	var all []yearRow
	var departments []overviewtext.Department
	var blocks []doc.Block
	for _, region := range regions {
		rows := r.yearRows(region.departments, matter)
		picture := r.pictureTable(region.departments, rows, years)
		picture.Table.Caption = r.Say("page/years-caption-on", "on", r.words().OnOf(matter, len(rows)))
		if table := picture.Table; len(rows) > 1 {
			table.Rows = slices.Insert(table.Rows, 0, append(r.totalsRow(rows, years, r.totalBar), nil, nil))
			table.Class += " with-totals"
		}
		departments = append(departments, region.departments...)
		all, blocks = append(all, rows...), append(blocks, r.regionYears(region, picture))
	}
	if len(regions) > 1 {
		totals := r.yearsTable("page/territory-departments", nil, years)
		totals.Table.Caption = r.Say("page/years-on", "on", r.words().OnOf(matter, len(all)))
		totals.Table.AddRow(r.totalsRow(all, years, r.totalBar)...)
		blocks = slices.Insert(blocks, 0, totals)
	}

	opening := r.openingSentence(tally{departments, matter, partsOn(matter, departments)}, years)
	return slices.Concat([]doc.Block{opening, blocks[0], key}, blocks[1:])
}

// openingSentence counts the roles in the chosen period as its report does or, without one, in the opening year.
func (r report) openingSentence(t tally, years []*apiv1.YearCounts) doc.Block {
	when, total := r.when(), t.inPeriod()
	if r.input.From == "" && r.input.To == "" {
		year := r.openingYear(years)
		when, total = r.Say("page/report-in-year", "year", r.yearName(year)), t.in(year)
	}

	sentence := doc.Emphasized(r.words().RolesInPeriod(when, t.matter, total.decidingDepartments, len(t.departments), total.parts))
	switch missing := r.missingFrom(total); {
	case int(total.missingDepartments) == len(t.departments): // unknown is not "no decision"
		sentence = r.Plain("page/report-without-figures", "n", total.missingDepartments)
	case missing != "":
		sentence = sentence.Add(" " + missing)
	}
	return doc.Block{Para: &doc.Para{Line: sentence, Class: "lead"}}
}

func (r report) yearRows(departments []overviewtext.Department, matter eventv1.Matter) (rows []yearRow) {
	for _, d := range departments {
		rows = append(rows, yearRow{heading: r.nameCell(d), department: d.ID, matter: matter, links: r.linksOf(d.ID)})
	}
	return rows
}

func (r report) regionYears(region region, table doc.Block) doc.Block {
	if region.code == "" {
		return table
	}
	return doc.NewSection("years-"+region.code, doc.Plain(r.regionName(region.code)), table)
}

// pictureTable takes a row for each department, in the same order. A report also has the period's roles in words.
func (r report) pictureTable(departments []overviewtext.Department, rows []yearRow, years []*apiv1.YearCounts) doc.Block {
	block, period := r.yearsTable("page/territory-department", rows, years), r.shortPeriod()
	table := block.Table
	table.Class += " with-facts"
	if r.input.isReport() {
		table.Columns = append(table.Columns, r.Say("page/years-column-roles", "period", period))
	}
	table.Columns = append(table.Columns, r.Say("page/years-column-proposed", "period", period), r.Say("page/years-column-notes"))

	for i, d := range departments {
		if r.input.isReport() {
			if len(years) > 0 {
				dropRepeatedCaption(table.Rows[i][len(years)], overviewtext.PartsOn(rows[i].matter, d.Page()))
			}
			table.Rows[i] = append(table.Rows[i], r.rolesCell(d, rows[i].matter))
		}
		notes := stacked(r.cautionsCell(d.ID), quiet(r.openWaits(d)), r.gapInYears(d))
		table.Rows[i] = append(table.Rows[i], r.proposalsCell(d), notes)
	}
	return block
}

// dropRepeatedCaption takes the words from below the last bar of a row, if the next column has the same roles.
func dropRepeatedCaption(lastYear doc.Line, ofPeriod []*apiv1.RowPart) {
	if bar := lastYear[0].Tally; bar != nil && slices.Equal(bar.Runs, squaretext.Runs(ofPeriod...)) {
		bar.Caption = ""
	}
}

var spaceBeforeNumber = regexp.MustCompile(` (\d)`)

func (r report) rolesCell(d overviewtext.Department, matter eventv1.Matter) doc.Line {
	switch parts := overviewtext.PartsOn(matter, d.Page()); {
	case d.Headline == nil:
		return quiet(r.Say("page/region-figure-not-in-file"))
	case len(parts) == 0:
		return r.cell(nil, "")
	default:
		return doc.Plain(spaceBeforeNumber.ReplaceAllString(doc.CountsInOneLine(r.Locale, parts), "\u00a0$1"))
	}
}

// linksOf returns nil for a department on another server, which has no tabs here.
func (r report) linksOf(id string) *tabs.Links {
	if r.isRemote(id) {
		return nil
	}
	return new(r.input.links.InDepartment(id))
}

func (r report) nameCell(d overviewtext.Department) doc.Line {
	name := stacked(doc.Line{{Text: usertext.Line(d.Name), Href: r.departmentAddress(d.ID)}}, quiet(r.words().Signed(d)))
	if slices.ContainsFunc(d.Page().GetVisits(), overviewtext.Contradicts) {
		return stacked(name, doc.Strong(r.Say("page/region-contradicted")))
	}
	return name
}

func (r report) openWaits(d overviewtext.Department) string {
	return r.words().AsOf(d).OpenWaits(d.Page())
}

// gapInYears is empty for a file that lacks only the chosen period, because it can still have the years.
func (r report) gapInYears(d overviewtext.Department) doc.Line {
	if d.Gap == overviewtext.NotInFile {
		return nil
	}
	return quiet(r.words().Gap(d))
}

func (r report) withholdsProposals(d overviewtext.Department) bool {
	items := d.Page().GetProposals()
	return (r.input.isReport() || r.input.isPrinted) && overviewtext.ProposalsInTerritoryReport(items) != items
}

// proposalsCell counts only the items with a known proposer, so that one item without cannot hide a share of zero.
func (r report) proposalsCell(d overviewtext.Department) doc.Line {
	if r.withholdsProposals(d) {
		return r.Plain("page/region-figure-withheld")
	}

	proposed, known := d.KnownProposals()
	if known.IsZero() {
		return quiet(r.Say("page/region-no-items"))
	}
	return doc.Plain(r.words().FigureOf(proposed, known))
}
