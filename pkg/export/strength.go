package export

import (
	"context"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file builds the tables of statistics that complement the roles, such as voting power and speaking time, by
// department and by quarter. Shares are exported as counts, so that readers can compute sums and intervals over several
// departments.

// FigureAsker is an Asker that can also query participation statistics. If the Asker does not implement it, the tables
// "strength" and "trends" stay empty.
type FigureAsker interface {
	Asker
	GetFigures(context.Context, *apiv1.GetFiguresRequest) (*apiv1.GetFiguresResponse, error)
	ListTrends(context.Context, *apiv1.ListTrendsRequest) (*apiv1.ListTrendsResponse, error)
}

// departmentFigures has the participation statistics of one department.
type departmentFigures struct {
	workspace string
	*apiv1.GetFiguresResponse
}

// shareColumns returns two columns for each named share: <name>_n for the numerator and <name>_of for the denominator.
func shareColumns(names ...string) (columns []Column) {
	numerator, denominator := LabelsFor("share/column-part"), LabelsFor("share/column-total")
	for _, name := range names {
		share := LabelsFor("share/" + name)
		columns = append(columns,
			Column{Name: name + "_n", Labels: joinLabels(share, ": ", numerator), Kind: Integer},
			Column{Name: name + "_of", Labels: joinLabels(share, ": ", denominator), Kind: Integer},
		)
	}

	return columns
}

// countCells returns the numerator and the denominator of a share as two cells. The cells are empty if the denominator
// is 0. They are Suppressed if share is nil, because the API omits a share that the reader may not see.
func countCells(share *apiv1.TableShare) []any {
	if share != nil && share.Of == 0 {
		return []any{nil, nil}
	}
	return optionalCounts(share, Suppressed{})
}

// nilIfWithheld returns nil if share is empty (its denominator is 0) because the reader may not see its data. The
// export then marks the share as suppressed instead of leaving it blank. Any other share is returned unchanged.
func nilIfWithheld(share *apiv1.TableShare, isWithheld bool) *apiv1.TableShare {
	if isWithheld && share.GetOf() == 0 {
		return nil
	}
	return share
}

// statisticCell returns the cell for a statistic, such as a median. The cell is empty if the sample size is 0.
func statisticCell(value float64, sampleSize uint32) any {
	if sampleSize == 0 {
		return nil
	}
	return value
}

// strengthTable builds the table "strength", with each department's statistics on the influence of service users, such
// as voting power and speaking time.
func (e *Evaluation) strengthTable() Table {
	table := *NewTable("strength", slices.Concat(
		columns(Text, "workspace", "region"),
		columns(Decimal, "median_power"), columns(Integer, "with_power", "without_power"),
		shareColumns("conditional_success", "seconds", "turns", "agenda", "refused", "refused_others"),
		shareColumns("answered", "implemented", "changed"), columns(Decimal, "gini", "median_days", "median_delay"),
	))

	for _, figures := range e.strengths {
		region := e.workspace(figures.workspace).GetRegion()
		// WithPower counts the decisions with a defined voting power, and WithoutPower those in which it was zero.
		medianPower := statisticCell(figures.MedianPower, figures.WithPower)
		row := []any{figures.workspace, region, medianPower, int(figures.WithPower), int(figures.WithoutPower)}

		winsAgainstStaff := nilIfWithheld(figures.ConditionalSuccess, figures.SuccessWithheld)
		shares := []*apiv1.TableShare{
			winsAgainstStaff, figures.Seconds, figures.Turns, figures.Agenda, figures.Refused, figures.RefusedOthers,
			figures.Answered, figures.Implemented, figures.Changed,
		}
		for _, share := range shares {
			row = append(row, countCells(share)...)
		}

		speakingInequality := statisticCell(figures.Gini, figures.Seconds.GetOf())
		daysToAnswer := statisticCell(figures.MedianDays, figures.Answered.GetN())
		daysLate := statisticCell(figures.MedianDelay, figures.WithDate)
		table.Rows = append(table.Rows, append(row, speakingInequality, daysToAnswer, daysLate))
	}

	return table
}

// trendsTable builds the table "trends", with role counts and participation statistics by department and quarter.
func (e *Evaluation) trendsTable() Table {
	table := *NewTable("trends", slices.Concat(
		columns(Text, "workspace", "quarter"),
		columns(Integer, "included", "n_decisive", "n_consultative", "n_none", "n_other"),
		shareColumns("conditional_success", "answered", "implemented", "turns", "agenda"),
	))

	for _, response := range e.trendSeries {
		if len(response.Series) == 0 {
			continue
		}

		series := response.Series[0] // each request was for a single department
		for _, quarter := range series.Points {
			row := []any{series.Key, quarter.Key, int(quarter.Included)}
			for _, roleShare := range quarter.Shares { // in the order of the n_… columns
				row = append(row, int(roleShare.GetShare().GetN()))
			}

			winsAgainstStaff := nilIfWithheld(quarter.ConditionalSuccess.GetShare(), quarter.SuccessWithheld)
			row = append(row, countCells(winsAgainstStaff)...)
			for _, share := range []*apiv1.TrendShare{quarter.Answered, quarter.Implemented, quarter.Turns, quarter.Agenda} {
				row = append(row, countCells(share.GetShare())...)
			}
			table.Rows = append(table.Rows, row)
		}
	}

	return table
}
