package export

import (
	"context"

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

// counts returns two columns for a share, its part and its total.
func counts(name, it, en string) []Column {
	return []Column{
		column(name+"_n", it+": quanti", en+": number", Integer), column(name+"_of", it+": su", en+": of", Integer),
	}
}

func countsOf(s *apiv1.TableShare) []any { return []any{int(s.GetN()), int(s.GetOf())} }

func (e *Evaluation) strength() Table {
	t := Table{Name: "strength", Labels: Labels{
		"Quanto contava, per dipartimento", "How much it counted, by department",
	}, Columns: []Column{
		column("workspace", "Dipartimento (codice)", "Department (code)", Text), column("region", "Regione", "Region", Text),
		column("median_power", "Potere, mediana", "Power, median", Decimal),
		column("with_power", "Decisioni con un potere", "Decisions with a power", Integer),
		column(
			"without_power", "Di cui: voti che non potevano cambiare nulla", "Of these: votes that could change nothing",
			Integer,
		),
	}}

	for _, c := range [][3]string{
		{
			"conditional_success", "Riuscita quando gli operatori volevano il contrario",
			"Success when professionals wanted the opposite",
		},
		{"seconds", "Secondi di parola", "Seconds of speaking time"}, {"turns", "Interventi", "Turns to speak"},
		{"agenda", "Punti decisi e proposti dagli utenti", "Decided items that users proposed"},
		{"refused", "Punti degli utenti respinti", "Refused items of users"},
		{"refused_others", "Punti degli altri respinti", "Refused items of others"},
		{"answered", "Pareri e proposte con una risposta", "Advice and proposals with an answer"},
		{"implemented", "Decisioni realizzate", "Decisions carried out"},
		{"changed", "Testi cambiati per gli utenti", "Texts changed for users"},
	} {
		t.Columns = append(t.Columns, counts(c[0], c[1], c[2])...)
	}

	t.Columns = append(t.Columns, column("gini", "Chi parla di più (Gini)", "Who speaks most (Gini)", Decimal),
		column("median_days", "Giorni per una risposta, mediana", "Days until an answer, median", Decimal),
		column("median_delay", "Giorni di ritardo, mediana", "Days late, median", Decimal))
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
	t := Table{Name: "trends", Labels: Labels{
		"Trimestre per trimestre, per dipartimento", "Quarter by quarter, by department",
	}, Columns: []Column{
		column("workspace", "Dipartimento (codice)", "Department (code)", Text),
		column("quarter", "Trimestre", "Quarter", Text),
		column("included", "Decisioni contate", "Decisions counted", Integer),
		column("n_decisive", "Di cui: decisionale", "Of these: decisive", Integer),
		column("n_consultative", "Di cui: consultivo", "Of these: consultative", Integer),
		column("n_none", "Di cui: nessuno", "Of these: none", Integer),
		column("n_other", "Di cui: altro", "Of these: other", Integer),
	}}

	for _, c := range [][3]string{
		{
			"conditional_success", "Riuscita quando gli operatori volevano il contrario",
			"Success when professionals wanted the opposite",
		},
		{"answered", "Pareri e proposte con una risposta", "Advice and proposals with an answer"},
		{"implemented", "Decisioni realizzate", "Decisions carried out"},
		{"turns", "Interventi", "Turns to speak"},
		{"agenda", "Punti decisi e proposti dagli utenti", "Decided items that users proposed"},
	} {
		t.Columns = append(t.Columns, counts(c[0], c[1], c[2])...)
	}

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
