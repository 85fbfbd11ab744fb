package export

import (
	"slices"

	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/headlinetext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

func stepValues() (values []Value) {
	italian, english := headlinetext.Writer{Language: releasedItalian}, headlinetext.Writer{Language: releasedEnglish}
	for _, step := range evidence.Steps {
		code := string(step)
		values = append(values, Value{code, Labels{italian.StepName(code), english.StepName(code)}})
	}
	return values
}

// pathTable has only counts, because a row for each item would reveal the side of whoever is known to have raised it.
// Sides that are withheld have no rows.
func (e *Evaluation) pathTable() Table {
	sides := labelledValues("raised_by/", "all", "users", "others")
	table := *NewTable("path", slices.Concat(
		columns(Text, "workspace"), codeColumns(sides, "raised_by"), codeColumns(stepValues(), "step"),
		columns(Integer, "reached", "waiting", "lost"),
	))

	for _, department := range e.DepartmentSummaries {
		path := department.Path
		for i, steps := range [][]*apiv1.PathStep{path.GetAll(), path.GetUsers(), path.GetOthers()} {
			for _, step := range steps {
				table.Rows = append(table.Rows, []any{
					department.Workspace, sides[i].Code, step.Code, int(step.Reached), int(step.Waiting), int(step.Lost),
				})
			}
		}
	}
	return table
}

func (e *Evaluation) monthsTable() Table {
	table := *NewTable("months", slices.Concat(columns(Text, "workspace", "month"), columns(Integer, "meetings")))
	for _, department := range e.DepartmentSummaries {
		for _, month := range department.Path.GetMonths() {
			table.Rows = append(table.Rows, []any{department.Workspace, month.Month, int(month.Meetings)})
		}
	}
	return table
}

func (e *Evaluation) blindSpotsTable() Table {
	italian, english := headlinetext.Writer{Language: releasedItalian}, headlinetext.Writer{Language: releasedEnglish}
	table := *NewTable("blind_spots", slices.Concat(
		columns(Text, "workspace", "blind_spot"), columns(Integer, "n", "base"), columns(Text, "sentence_it", "sentence_en"),
	))

	for _, department := range e.DepartmentSummaries {
		for _, spot := range department.BlindSpots {
			row := append([]any{department.Workspace, spot.Code}, optionalCounts(spot.Share, nil)...)
			table.Rows = append(table.Rows, append(row, italian.DescribeBlindSpot(spot), english.DescribeBlindSpot(spot)))
		}
	}
	return table
}
