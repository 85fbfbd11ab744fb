package export

import (
	"context"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file builds the tables of statistics that complement the roles, such as voting power and speaking time, by
// department and by quarter. Shares are exported as counts, so that readers can compute sums and intervals over several
// departments.

// FigureAsker is an API client that can also query participation statistics ("figures"), such as speaking time. With
// any other client, the exported tables "strength" and "trends" stay empty.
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

func shareColumns(names ...string) (columns []Column) {
	numeratorLabel, denominatorLabel := LabelsFor("share/column-part"), LabelsFor("share/column-total")
	for _, name := range names {
		shareLabel := LabelsFor("share/" + name)
		columns = append(columns,
			Column{Name: name + "_n", Labels: joinLabels(shareLabel, ": ", numeratorLabel), Kind: Integer},
			Column{Name: name + "_of", Labels: joinLabels(shareLabel, ": ", denominatorLabel), Kind: Integer},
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

// nilIfWithheld distinguishes a hidden share from a share without data. The API sends both with the denominator (Of) 0,
// and isWithheld is true for a hidden share. For a hidden share it returns nil, which the export marks as suppressed.
// Any other share is returned unchanged.
func nilIfWithheld(share *apiv1.TableShare, isWithheld bool) *apiv1.TableShare {
	if isWithheld && share.GetOf() == 0 {
		return nil
	}
	return share
}

// statisticCell returns an empty cell if the sample size is 0.
func statisticCell(value float64, sampleSize uint32) any {
	if sampleSize == 0 {
		return nil
	}
	return value
}

func (e *Evaluation) influenceTable() Table {
	table := *NewTable("strength", slices.Concat(
		columns(Text, "workspace", "region"),
		columns(Decimal, "median_power"), columns(Integer, "with_power", "without_power"),
		shareColumns("conditional_success", "seconds", "turns", "agenda", "refused", "refused_others"),
		shareColumns("answered", "implemented", "changed"), columns(Decimal, "gini", "median_days", "median_delay"),
	))

	for _, figures := range e.influenceStats {
		region := e.workspace(figures.workspace).GetRegion()
		medianPowerCell := statisticCell(figures.MedianPower, figures.WithPower)
		// WithPower counts all decisions in which that power is defined. WithoutPower counts the subset where it is 0.
		row := []any{figures.workspace, region, medianPowerCell, int(figures.WithPower), int(figures.WithoutPower)}

		winsAgainstStaff := nilIfWithheld(figures.ConditionalSuccess, figures.SuccessWithheld)
		shares := []*apiv1.TableShare{
			winsAgainstStaff, figures.Seconds, figures.Turns, figures.Agenda, figures.Refused, figures.RefusedOthers,
			figures.Answered, figures.Implemented, figures.Changed,
		}
		for _, share := range shares {
			row = append(row, countCells(share)...)
		}

		speakingGiniCell := statisticCell(figures.Gini, figures.Seconds.GetOf())
		daysToAnswerCell := statisticCell(figures.MedianDays, figures.Answered.GetN())
		daysLateCell := statisticCell(figures.MedianDelay, figures.WithDate)
		table.Rows = append(table.Rows, append(row, speakingGiniCell, daysToAnswerCell, daysLateCell))
	}

	return table
}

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

		series := response.Series[0]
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
