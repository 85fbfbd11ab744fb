package report

import (
	"tavolo/internal/wording/firstpagetext"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

func (r report) addTotals(table *doc.Table, rows []yearRow, years []*apiv1.YearCounts) {
	cells := []doc.Line{r.Plain("page/total")}
	for _, year := range years {
		cells = append(cells, r.totalCell(rows, year))
	}
	table.AddRow(cells...)
	table.Class += " with-totals"
}

// totalCell says what signed files lack, which is not zero. It has no link, because no list has their decisions.
func (r report) totalCell(rows []yearRow, year *apiv1.YearCounts) doc.Line {
	var all, withResults []*apiv1.RowPart
	var missingDepartments, missingResults uint32
	for _, row := range rows {
		counted := row.in(year)
		if counted == nil {
			missingDepartments++
		}
		all = append(all, counted.GetParts()...)
	}
	for _, part := range all {
		if _, isKnown := firstpagetext.Results(part); isKnown {
			withResults = append(withResults, part)
		} else {
			missingResults += part.Decisions
		}
	}

	cell := r.cell(nil, "")
	if len(all) > 0 {
		cell = stacked(r.roleMarks(sumByKind(all), ""), r.results(withResults))
	}
	if missingResults > 0 {
		cell = stacked(cell, quiet(r.Say("page/years-lacks-results", "n", missingResults)))
	}
	if missingDepartments > 0 {
		cell = stacked(cell, quiet(r.Say("page/years-lacks-departments", "n", missingDepartments)))
	}
	return cell
}

func sumByKind(parts []*apiv1.RowPart) (sums []*apiv1.RowPart) {
	for _, kind := range evidence.PartKinds() {
		sum := &apiv1.RowPart{Kind: string(kind)}
		for _, part := range parts {
			if part.Kind == sum.Kind {
				sum.Decisions, sum.Results = sum.Decisions+part.Decisions, append(sum.Results, part.Results...)
			}
		}
		if sum.Decisions > 0 {
			sums = append(sums, sum)
		}
	}
	return sums
}
