package views

import (
	"cmp"
	"context"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/territory"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Trends over time for evaluators, and signals for one participant about what might keep them from taking part.

// series collects the data of one trend line.
type series struct {
	departments int
	counts      []counted
	readings    []*evidence.Reading
}

// listTrends answers ListTrends.
func (v *Views) listTrends(ctx context.Context, q *apiv1.ListTrendsRequest) (*apiv1.ListTrendsResponse, error) {
	partition, known := v.partitions.Named(cmp.Or(q.Partition, territory.Macro5))
	if !known {
		return nil, decider.Refuse("evidence/no-such-partition")
	}

	switch q.Level {
	case apiv1.LedgerLevel_LEDGER_LEVEL_UNSPECIFIED, apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE, apiv1.LedgerLevel_LEDGER_LEVEL_REGION, apiv1.LedgerLevel_LEDGER_LEVEL_MACRO_AREA, apiv1.LedgerLevel_LEDGER_LEVEL_NATION:
	default:
		return nil, decider.Refuse("evidence/no-trend-at-level")
	}

	s, err := v.newEvidenceQuery(ctx, &apiv1.ListRoleLedgerRequest{
		Workspace: q.Workspace, Period: q.Period, Initiative: q.Initiative, Scope: q.Scope, Area: q.Area, Stage: q.Stage,
		Kind: q.Kind,
	})
	if err != nil {
		return nil, err
	}

	if !evidence.UserView(s.who) {
		return nil, decider.Refuse("evidence/users-only")
	}

	readings, err := v.readingsOf(ctx, s)
	if err != nil {
		return nil, err
	}

	all, keys := map[string]*series{}, []string(nil)
	for n, d := range s.departments {
		key := d.workspace
		if q.Level != apiv1.LedgerLevel_LEDGER_LEVEL_UNSPECIFIED && q.Level != apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE {
			key = territoryOf(q.Level, partition, d.region)
		}
		if all[key] == nil {
			all[key], keys = &series{}, append(keys, key)
		}

		all[key].readings = append(
			all[key].readings, s.visibleReading(readings[n], q.Step == apiv1.TrendStep_TREND_STEP_QUARTER),
		)
		if err := v.collectSeries(ctx, s, d, all[key]); err != nil {
			return nil, err
		}
	}

	rules, err := s.rules(ctx, v)
	if err != nil {
		return nil, err
	}

	out := &apiv1.ListTrendsResponse{Rules: rules, AsOf: timestamppb.New(s.asOf), KnownAt: v.knownAt(), Who: s.who}
	if q.Level == apiv1.LedgerLevel_LEDGER_LEVEL_MACRO_AREA {
		out.Partition = partition.Label()
	}

	slices.Sort(keys)
	for _, key := range keys {
		x := all[key]
		out.Series = append(out.Series, &apiv1.TrendSeries{Key: key, Departments: uint32(x.departments), Points: x.points(s, q.Step == apiv1.TrendStep_TREND_STEP_QUARTER)})
	}

	return out, nil
}

func (v *Views) collectSeries(ctx context.Context, s *evidenceQuery, d department, into *series) error {
	into.departments++
	counts, err := v.countsOf(ctx, s, d, grouping{month: true})
	into.counts = append(into.counts, counts...)
	return err
}

// points divides a series into periods, from its first to its last event within the requested period.
func (x *series) points(s *evidenceQuery, quarters bool) []*apiv1.TrendPoint {
	first, last := evidence.Span(x.readings)
	if !s.from.IsZero() && first.Before(s.from) {
		first = s.from
	}
	if !s.to.IsZero() && !last.Before(s.to) {
		last = s.to.Add(-time.Millisecond)
	}

	var all []*apiv1.TrendPoint
	points := evidence.Points(first, last, quarters)
	each := make([][]*evidence.Reading, len(x.readings)) // by department
	for i, r := range x.readings {
		each[i] = evidence.Cut([]*evidence.Reading{r}, points)
	}

	within := make([]*evidence.Reading, len(each)) // of one point
	for n, p := range points {
		for i := range each {
			within[i] = each[i][n]
		}

		from, to := p.From, p.To
		if from.Before(s.from) {
			from = s.from
		}
		if !s.to.IsZero() && to.After(s.to) {
			to = s.to
		}

		var tallies []evidence.Tally
		for _, c := range x.counts {
			if at := monthStart(c.month); at >= p.From.UnixMilli() && at < p.To.UnixMilli() {
				tallies = append(tallies, c.Tally)
			}
		}

		a := evidence.OverTallies(p.Key, tallies, 1)
		agenda := evidence.AgendaOver(within, s.who, from, to)

		share := func(of func(*evidence.Reading) evidence.Share) *apiv1.TrendShare {
			counted := make([]evidence.Share, len(each))
			for i := range each {
				counted[i] = of(each[i][n])
			}
			sum, interval, method := evidence.Clustered(counted)
			return &apiv1.TrendShare{Share: shareOf(sum), Interval: intervalOf(interval), Method: method}
		}

		all = append(all, &apiv1.TrendPoint{Key: p.Key, Included: uint32(a.Included), Excluded: counts(a.Excluded), Shares: row(a, false).Shares,
			ConditionalSuccess: share(func(r *evidence.Reading) evidence.Share {
				return r.Success(s.who, from, to).Divergent
			}), Answered: share(func(r *evidence.Reading) evidence.Share {
				return r.Responsiveness(s.who, from, to, s.asOf).Answered
			}), Implemented: share(func(r *evidence.Reading) evidence.Share { return r.Implementation(from, to, s.asOf).Done }),
			Turns: share(func(r *evidence.Reading) evidence.Share {
				return r.Voice(s.who, from, to).Turns
			}), Agenda: share(func(r *evidence.Reading) evidence.Share {
				return r.Agenda(s.who, from, to).Decided
			}), DaysToAdmission: agenda.DaysToAdmission, Admitted: uint32(agenda.Admitted)})
	}

	return all
}

// getSignals answers GetSignals. The gateway has checked that the participant asks about themselves.
func (v *Views) getSignals(ctx context.Context, q *apiv1.GetSignalsRequest) (*apiv1.GetSignalsResponse, error) {
	if q.Workspace == "" || q.Initiative == "" || q.Participant == "" {
		return nil, decider.Refuse("evidence/signals-whose")
	}
	if err := v.readyIn(ctx, q.Workspace, q.AtLeastSequence, false); err != nil {
		return nil, err
	}

	now := v.clock().UTC()
	record, _, _, err := v.recordOf(ctx, q.Workspace, q.Initiative, now)
	if err != nil {
		return nil, err
	}

	if len(record.Initiatives) == 0 {
		return nil, decider.Refuse("initiative/unknown", "initiative", q.Initiative)
	}
	if _, enrolled := record.Initiatives[0].Initiative.Roll(q.Participant); !enrolled {
		return nil, decider.Refuse("evidence/signals-whose")
	}

	out := &apiv1.GetSignalsResponse{AsOf: timestamppb.New(now)}
	for _, x := range record.Signals(q.Participant) {
		out.Signals = append(out.Signals, &apiv1.SignalView{Code: string(x.Code), Sessions: x.Sessions, Items: x.Items, Count: uint32(x.Count), Against: uint32(x.Against)})
	}

	return out, nil
}
