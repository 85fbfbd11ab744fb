package report

import (
	"slices"
	"strings"

	"tavolo/internal/wording/firstpagetext"
	"tavolo/pkg/typed"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/tabs"
)

// yearsOverview opens a territory with one matter of its departments: a sentence, the totals, and a table for each region.
func (r territoryReport) yearsOverview(regions []region, matter eventv1.Matter, years []*apiv1.YearCounts, key doc.Block) []doc.Block {
	var all []yearRow
	var blocks []doc.Block
	for _, region := range regions {
		rows := r.yearRows(region.departments, matter)
		all, blocks = append(all, rows...), append(blocks, r.regionYears(region, r.pictureTable(region.departments, rows, years)))
	}
	if len(regions) > 1 {
		totals := r.yearsTable("page/territory-departments", nil, years)
		totals.Table.AddRow(r.totalsRow(all, years)...)
		blocks = slices.Insert(blocks, 0, totals)
	}

	blocks = append(slices.Insert(blocks, 1, key), r.Note("page/years-under-name"))
	return []doc.Block{r.openingSentence(all, years[len(years)-1]), r.yearsSection(matter, blocks)}
}

func (r territoryReport) yearsSection(matter eventv1.Matter, blocks []doc.Block) doc.Block {
	return doc.NewSection("years", r.Plain("page/years-on", "on", r.words().On(matter)), blocks...)
}

func (r territoryReport) yearRows(departments []firstpagetext.Department, matter eventv1.Matter) (rows []yearRow) {
	for _, d := range departments {
		rows = append(rows, yearRow{r.nameCell(d), d.ID, matter, r.linksOf(d.ID)})
	}
	return rows
}

func (r territoryReport) regionYears(region region, table doc.Block) doc.Block {
	if region.code == "" {
		return table
	}
	return doc.NewSection("years-"+region.code, doc.Plain(r.regionName(region.code)), table)
}

// pictureTable takes a row for each department, in the same order.
func (r territoryReport) pictureTable(departments []firstpagetext.Department, rows []yearRow, years []*apiv1.YearCounts) doc.Block {
	block, period := r.yearsTable("page/territory-department", rows, years), r.shortPeriod()
	table := block.Table
	table.Class += " with-facts"
	table.Columns = append(table.Columns, r.Say("page/years-column-came", "period", period),
		r.Say("page/years-column-proposed", "period", period), r.Say("page/years-column-notes"))

	for i, d := range departments {
		notes := stacked(r.cautionsOf(rows[i], years), r.longestWait(d), r.gapInYears(d))
		table.Rows[i] = append(table.Rows[i], r.cameCell(d.Counts()), r.proposalsCell(d), notes)
	}
	if len(rows) > 1 {
		table.Rows = slices.Insert(table.Rows, 0, append(r.totalsRow(rows, years), nil, nil, nil))
		table.Class += " with-totals"
	}
	return block
}

func (r territoryReport) shortPeriod() string {
	if year, beginsYear := strings.CutSuffix(r.input.From, "-01-01"); beginsYear && r.input.To == year+"-12-31" {
		return year
	}
	return r.period()
}

// linksOf returns nil for a department on another server, which has no tabs here.
func (r territoryReport) linksOf(id string) *tabs.Links {
	if r.isRemote(id) {
		return nil
	}
	return new(r.input.links.InDepartment(id))
}

func (r territoryReport) nameCell(d firstpagetext.Department) doc.Line {
	name := stacked(doc.Line{{Text: typed.Line(d.Name), Href: r.departmentAddress(d.ID)}}, quiet(r.words().Signed(d)))
	if slices.ContainsFunc(d.Page().GetVisits(), firstpagetext.Contradicts) {
		return stacked(name, doc.Strong(r.Say("page/region-contradicted")))
	}
	return name
}

func (r territoryReport) longestWait(d firstpagetext.Department) doc.Line {
	waits := d.Page().GetLongestWaits()
	if len(waits) == 0 {
		return nil
	}
	return quiet(r.Say("page/years-wait", "wait", r.words().AsOf(d).Waited(waits[0].At)))
}

// gapInYears is empty for a file that lacks only the chosen period, because it can still have the years.
func (r territoryReport) gapInYears(d firstpagetext.Department) doc.Line {
	if d.Gap == firstpagetext.NotInFile {
		return nil
	}
	return quiet(r.words().Gap(d))
}

// proposalsCell counts only the items with a known proposer, so that one item without cannot hide a share of zero.
func (r territoryReport) proposalsCell(d firstpagetext.Department) doc.Line {
	proposed, known, unknown := d.KnownProposals()
	if known.IsZero() {
		return quiet(r.Say("page/region-no-items"))
	}

	cell := doc.Plain(r.words().FigureOf(proposed, known))
	if unknown > 0 {
		cell = stacked(cell, quiet(r.Say("page/years-unattributed", "n", unknown)))
	}
	return cell
}

func (r territoryReport) cameCell(counts firstpagetext.Counts) doc.Line {
	if counts.Decisions.IsZero() {
		return quiet(r.Say("page/region-figure-unknown"))
	}
	return doc.Plain(r.words().FigureOf(counts.Users, counts.People))
}
