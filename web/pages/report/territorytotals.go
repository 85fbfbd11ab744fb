package report

import (
	"slices"
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/wording/overviewtext"
	"tavolo/pkg/wording/squaretext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// yearTotal is the decisions of some departments in one year, or in the chosen period.
type yearTotal struct {
	parts []*apiv1.RowPart
	// decidingDepartments counts those that have a decision.
	decidingDepartments int
	// missingDepartments counts the signed files that lack that time, which is not zero.
	missingDepartments uint32
}

func totalOf(rows []yearRow, year *apiv1.YearCounts) (total yearTotal) {
	for _, row := range rows {
		counted := row.in(year)
		if counted == nil {
			total.missingDepartments++
		}
		if len(counted.GetParts()) > 0 {
			total.decidingDepartments++
		}
		total.parts = append(total.parts, counted.GetParts()...)
	}
	return total
}

func (r report) missingFrom(total yearTotal) string {
	if total.missingDepartments == 0 {
		return ""
	}
	return r.Say("page/years-lacks-departments", "n", total.missingDepartments)
}

// openingYear returns the latest of the years that has ended, so that one decision in January does not replace a whole
// year. If the reader chose a period, or no year has ended, it returns the latest.
func (r report) openingYear(years []*apiv1.YearCounts) *apiv1.YearCounts {
	if r.input.From == "" && r.input.To == "" {
		for _, year := range slices.Backward(years) {
			if r.hasEnded(doc.Itoa(year.Year)) {
				return year
			}
		}
	}
	return years[len(years)-1]
}

func (r report) totalsRow(rows []yearRow, years []*apiv1.YearCounts, draw func([]*apiv1.RowPart) doc.Line) []doc.Line {
	cells := []doc.Line{r.Plain("page/total")}
	for _, year := range years {
		total := totalOf(rows, year)
		cell := r.cell(nil, "")
		if len(total.parts) > 0 {
			cell = draw(total.parts)
		}
		cells = append(cells, stacked(cell, quiet(r.missingFrom(total))))
	}
	return cells
}

// totalBar has no link, because no list has the decisions of signed files.
func (r report) totalBar(parts []*apiv1.RowPart) doc.Line {
	return doc.Line{r.Bar(parts, decisionsIn(parts))}
}

func (r report) totalInWords(parts []*apiv1.RowPart) doc.Line {
	var withResults []*apiv1.RowPart
	var missingResults uint32
	for _, part := range parts {
		if _, isKnown := overviewtext.Results(part); isKnown {
			withResults = append(withResults, part)
		} else {
			missingResults += part.Decisions
		}
	}

	lang := string(r.Locale)
	words := doc.Plain(strings.TrimSpace(squaretext.Roles(lang, squaretext.Runs(parts...)) + "\n" + squaretext.Results(lang, withResults...)))
	return stacked(words, quiet(r.counted("page/years-lacks-results", missingResults)))
}
