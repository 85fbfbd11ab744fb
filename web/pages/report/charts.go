package report

import (
	"slices"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/squaretext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/internal/tabs"
)

type bar struct {
	label string
	parts []*apiv1.RowPart
}

// charts draws the tally's matter by year, and the period by matter, both to one scale.
func (r report) charts(t tally) []doc.Block {
	var byYear, byMatter []bar
	var missing []string
	years := r.yearsWithDecisions(t.departments, t.matter)
	for _, year := range years[max(0, len(years)-latestYears):] {
		total := t.in(year)
		byYear, missing = append(byYear, bar{r.yearName(year), total.parts}), append(missing, r.missingIn(year, total))
	}
	if len(t.parts) > 0 {
		for _, matter := range decision.Matters() {
			byMatter = append(byMatter, bar{tabs.ShortMatter(r.Locale, matter), partsOn(matter, t.departments)})
		}
	}

	// A single year with just the period's decisions would repeat a bar of the other chart.
	if len(byYear) == 1 && decisionsIn(byYear[0].parts) == decisionsIn(t.parts) {
		byYear, missing = nil, nil
	}

	var scale uint32
	var drawn []*apiv1.RowPart
	for _, b := range slices.Concat(byYear, byMatter) {
		scale, drawn = max(scale, decisionsIn(b.parts)), append(drawn, b.parts...)
	}
	if scale == 0 {
		return nil
	}

	charts := slices.Concat(r.chart(r.Say("page/report-chart-years", "on", r.on(t)), byYear, scale),
		r.chart(r.Say("page/report-chart-matters", "period", r.periodInTitle()), byMatter, scale))
	blocks := []doc.Block{{Charts: charts}, {Key: squaretext.RoleKey(string(r.Locale), drawn...)}}
	if note := sentences(missing...); note != "" {
		blocks = append(blocks, doc.Note(note))
	}
	return blocks
}

// chart returns nothing without bars.
func (r report) chart(title string, bars []bar, scale uint32) []doc.Chart {
	if len(bars) == 0 {
		return nil
	}

	chart := doc.Chart{Title: title}
	for _, b := range bars {
		line := r.cell(nil, "")
		if len(b.parts) > 0 {
			line = doc.Line{r.Bar(b.parts, scale).Captioned()}
		}
		chart.Rows = append(chart.Rows, doc.Fact{Name: b.label, Values: []doc.Line{line}})
	}
	return []doc.Chart{chart}
}
