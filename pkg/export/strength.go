package export

import (
	"context"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The figures beside the roles, by department and by quarter, as counts: sums and intervals over departments follow
// from them.

// FigureAsker is an Asker that also answers the queries of these tables. Without it they are empty.
type FigureAsker interface {
	Asker
	GetFigures(context.Context, *apiv1.GetFiguresRequest) (*apiv1.GetFiguresResponse, error)
	ListTrends(context.Context, *apiv1.ListTrendsRequest) (*apiv1.ListTrendsResponse, error)
}

// departmentFigures are those of one department.
type departmentFigures struct {
	workspace string
	*apiv1.GetFiguresResponse
}

// shareColumns returns two columns for each share, its part and its total.
func shareColumns(names ...string) (columns []Column) {
	part, total := LabelsFor("share/column-part"), LabelsFor("share/column-total")
	for _, name := range names {
		share := LabelsFor("share/" + name)
		columns = append(columns,
			Column{Name: name + "_n", Labels: Labels{share.It + ": " + part.It, share.En + ": " + part.En}, Kind: Integer},
			Column{Name: name + "_of", Labels: Labels{share.It + ": " + total.It, share.En + ": " + total.En}, Kind: Integer},
		)
	}

	return columns
}

func countsOf(s *apiv1.TableShare) []any { return []any{int(s.GetN()), int(s.GetOf())} }

func (e *Evaluation) strength() Table {
	t := *NewTable("strength", slices.Concat(
		[]Column{
			column("workspace", Text), column("region", Text),
			column("median_power", Decimal), column("with_power", Integer), column("without_power", Integer),
		},
		shareColumns("conditional_success", "seconds", "turns", "agenda", "refused", "refused_others"),
		shareColumns("answered", "implemented", "changed"),
		[]Column{column("gini", Decimal), column("median_days", Decimal), column("median_delay", Decimal)},
	))

	for _, f := range e.strengths {
		w, _ := e.workspaceAndInitiative(f.workspace, "")
		row := []any{f.workspace, w.GetRegion(), f.MedianPower, int(f.WithPower), int(f.WithoutPower)}
		for _, s := range []*apiv1.TableShare{
			f.ConditionalSuccess, f.Seconds, f.Turns, f.Agenda, f.Refused, f.RefusedOthers, f.Answered, f.Implemented, f.Changed,
		} {
			row = append(row, countsOf(s)...)
		}
		t.Rows = append(t.Rows, append(row, f.Gini, f.MedianDays, f.MedianDelay))
	}

	return t
}

func (e *Evaluation) trends() Table {
	t := *NewTable("trends", []Column{
		column("workspace", Text),
		column("quarter", Text),
		column("included", Integer),
		column("n_decisive", Integer),
		column("n_consultative", Integer),
		column("n_none", Integer),
		column("n_other", Integer),
	})

	t.Columns = append(t.Columns, shareColumns(
		"conditional_success", "answered", "implemented", "turns", "agenda",
	)...)

	for _, of := range e.trendSeries {
		if len(of.Series) == 0 {
			continue
		}

		s := of.Series[0] // a request names one department
		for _, p := range s.Points {
			row := []any{s.Key, p.Key, int(p.Included)}
			for _, x := range p.Shares {
				row = append(row, int(x.GetShare().GetN()))
			}
			for _, x := range []*apiv1.TrendShare{p.ConditionalSuccess, p.Answered, p.Implemented, p.Turns, p.Agenda} {
				row = append(row, countsOf(x.GetShare())...)
			}
			t.Rows = append(t.Rows, row)
		}
	}

	return t
}
