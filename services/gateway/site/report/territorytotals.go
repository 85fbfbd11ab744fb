package report

import (
	"strings"

	"tavolo/internal/wording/firstpagetext"
	"tavolo/internal/wording/squaretext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// yearTotal is the decisions of some departments in one year.
type yearTotal struct {
	parts []*apiv1.RowPart
	// missingDepartments counts the signed files that lack the year, which is not zero.
	missingDepartments uint32
}

func totalOf(rows []yearRow, year *apiv1.YearCounts) (total yearTotal) {
	for _, row := range rows {
		counted := row.in(year)
		if counted == nil {
			total.missingDepartments++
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

// openingSentence counts the roles in one year. The rows are on the same matter.
func (r report) openingSentence(rows []yearRow, year *apiv1.YearCounts) doc.Block {
	total := totalOf(rows, year)
	sentence := doc.Emphasized(r.words().RolesInYear(r.yearName(year), rows[0].matter, total.parts))
	if missing := r.missingFrom(total); missing != "" {
		sentence = sentence.Add(" " + missing)
	}
	return doc.Block{Para: &doc.Para{Line: sentence, Class: "lead"}}
}

func (r report) totalsRow(rows []yearRow, years []*apiv1.YearCounts) []doc.Line {
	cells := []doc.Line{r.Plain("page/total")}
	for _, year := range years {
		total := totalOf(rows, year)
		cells = append(cells, stacked(r.totalBar(total.parts), quiet(r.missingFrom(total))))
	}
	return cells
}

// totalBar has no link, because no list has the decisions of signed files.
func (r report) totalBar(parts []*apiv1.RowPart) doc.Line {
	if len(parts) == 0 {
		return r.cell(nil, "")
	}

	var withResults []*apiv1.RowPart
	var missingResults uint32
	for _, part := range parts {
		if _, isKnown := firstpagetext.Results(part); isKnown {
			withResults = append(withResults, part)
		} else {
			missingResults += part.Decisions
		}
	}

	lang, runs := string(r.Locale), squaretext.Runs(parts...)
	bar := doc.Line{{
		Text:  strings.TrimSpace(squaretext.Roles(lang, runs) + "\n" + squaretext.Results(lang, withResults...)),
		Tally: &doc.Tally{Runs: runs, IsBar: true},
	}}
	if missingResults > 0 {
		return stacked(bar, quiet(r.Say("page/years-lacks-results", "n", missingResults)))
	}
	return bar
}
