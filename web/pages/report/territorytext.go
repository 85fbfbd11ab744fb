package report

import (
	"slices"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// yearsInTerminal is yearsOverview in the order in which scripts find it: the facts follow each name, and the totals the
// departments.
func (r report) yearsInTerminal(regions []region, matter eventv1.Matter, years []*apiv1.YearCounts, key doc.Block) doc.Block {
	blocks := []doc.Block{key}
	for _, region := range regions {
		rows := r.yearRows(region.departments, matter)
		for i, d := range region.departments {
			rows[i].heading = stacked(rows[i].heading, r.cautionsCell(d.ID), quiet(r.openWaits(d)), r.cameAndProposed(d))
		}

		table := r.yearsTable("page/territory-department", rows, years)
		if len(rows) > 1 {
			table.Table.AddRow(r.totalsRow(rows, years, r.totalInWords)...)
		}
		blocks = append(blocks, r.regionYears(region, table))
	}

	period := r.Say("page/years-in-terminal", "period", r.forPeriod(r.input.From, r.input.To))
	blocks = append(blocks, doc.Note(period+" "+r.Say("page/years-under-name")))
	return doc.NewSection("years", r.Plain("page/years-on", "on", r.words().On(matter)), blocks...)
}

func (r report) cameAndProposed(d overviewtext.Department) doc.Line {
	if gap := r.gapInYears(d); doc.PlainText(gap) != "" {
		return gap
	}

	unbroken := strings.NewReplacer(" ", "\u00a0").Replace
	items := r.Say("page/years-proposed", "count", unbroken(doc.PlainText(r.proposalsCell(d))))
	if _, known := d.KnownProposals(); known.IsZero() {
		items = r.Say("page/region-no-items") + "."
	}
	return quiet(r.Say("page/years-came", "count", unbroken(doc.PlainText(r.cameCell(d.Counts())))) + " " + items)
}

// addAttendance inserts the second column of the terminal's table, which has a row for each department.
func (r report) addAttendance(table *doc.Table, departments []overviewtext.Department) {
	table.Columns = slices.Insert(table.Columns, 1, r.Say("page/region-came"))
	for i, d := range departments {
		table.Rows[i] = slices.Insert(table.Rows[i], 1, r.cameCell(d.Counts()))
	}
}

func (r report) cameCell(counts overviewtext.Counts) doc.Line {
	if counts.Decisions.IsZero() {
		return quiet(r.Say("page/not-known"))
	}
	return doc.Plain(r.words().FigureOf(counts.Users, counts.People))
}
