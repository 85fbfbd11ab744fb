package evaluation

import (
	"context"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// This file computes the participation indicators of a period, and their trends over time.

// getFigures returns the participation indicators for the selected departments and period, such as how often service
// users won votes and their share of speaking time.
func (q *Queries) getFigures(
	ctx context.Context, reader *store.Reader, req *apiv1.GetFiguresRequest,
) (*apiv1.GetFiguresResponse, error) {
	if req.Workspace == "" && len(req.Period.GetDepartments()) == 0 {
		return nil, decider.Refuse("evidence/workspace-missing")
	}

	s, err := q.selectForUsers(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}

	readings, err := mapDepartments(ctx, s, s.reading) // each department's facts from the event log
	if err != nil {
		return nil, err
	}
	const wholeQuarters = true // the response has no monthly figures
	for i := range readings {
		readings[i] = s.redactForCaller(readings[i], wholeQuarters)
	}

	figures := evidence.JoinDepartments(readings...).Figures(s.who, s.from, s.to, s.asOf)
	resp := figuresMessage(figures)
	resp.AsOf, resp.KnownAt = timestamppb.New(s.asOf), reader.KnownAt()

	// "Conditional" success is the share of wins among the divergent votes: those in which most professionals wanted
	// the opposite of most service users.
	success := clusteredShare(readings, func(r *evidence.Reading) evidence.Share {
		return r.Success(s.who, s.from, s.to).Divergent
	})
	resp.ConditionalInterval, resp.ConditionalMethod = success.Interval, success.Method

	if len(readings) == 1 { // add the periods for which evaluators see the success only as low, middle or high
		resp.ConditionalBands = spanMessages(readings[0].Bands(s.who, evidence.VotesWon))
	}
	if req.Period.GetForEvaluators() { // the ids of the divergent votes would reveal how people voted
		resp.Divergent, resp.BallotsWithheld = nil, true
	}
	if req.Workspace == "" { // omit all lists of ids, because ids are unique only within a workspace
		resp.Divergent, resp.RefusedItems, resp.ChangedDecisions = nil, nil, nil
		resp.Overdue, resp.ImplementationRefused = nil, nil
	}

	return resp, nil
}

// figuresMessage converts the participation indicators to their API message.
func figuresMessage(figures evidence.Figures) *apiv1.GetFiguresResponse {
	success, speaking, agenda := figures.Success, figures.Voice, figures.Agenda
	advice, implementation, votingPower := figures.Responsiveness, figures.Implementation, figures.Reach
	resp := &apiv1.GetFiguresResponse{
		Success: shareMessage(success.All), ConditionalSuccess: shareMessage(success.Divergent),
		Enough: success.Enough, Divergent: success.Decisions, SuccessWithheld: success.Withheld,

		Seconds: shareMessage(speaking.Seconds), Turns: shareMessage(speaking.Turns), Gini: speaking.Gini,

		Agenda: shareMessage(agenda.Decided), Refused: shareMessage(agenda.Refused), RefusedItems: agenda.RefusedItems,
		RefusedOthers: shareMessage(agenda.RefusedOthers),
		Admitted:      uint32(agenda.Admitted), DaysToAdmission: agenda.DaysToAdmission,
		AdmittedOthers: uint32(agenda.AdmittedOthers), DaysToAdmissionOthers: agenda.DaysToAdmissionOthers,

		Answered: shareMessage(advice.Answered), Pending: uint32(advice.Pending), MedianDays: advice.MedianDays,
		Adopted: uint32(advice.Adopted), Partly: uint32(advice.Partly), AdviceRefused: uint32(advice.Refused),

		Implemented: shareMessage(implementation.Done), Overdue: implementation.Overdue,
		ImplementationRefused: implementation.Refused, MedianDelay: implementation.MedianDelay,
		WithDate: uint32(implementation.WithDate), DueLater: uint32(implementation.Pending),

		Changed: shareMessage(figures.Changes.Traced), ChangedDecisions: figures.Changes.Decisions,

		Pivotal: shareMessage(votingPower.Pivotal), MedianPower: votingPower.MedianPower,
		WithPower: uint32(votingPower.WithPower), WithoutPower: uint32(votingPower.WithoutPower),
		MedianMargin: votingPower.MedianMargin, WithMargin: uint32(votingPower.WithMargin),
	}
	if ratio, measured := speaking.Ratio(); measured { // the users' actual speaking time over their fair share
		resp.Voice = &ratio
	}

	return resp
}

// clusteredShare pools a proportion over several departments. measure computes the proportion from one department's
// facts (its reading). The confidence interval treats the departments as clusters.
func clusteredShare(readings []*evidence.Reading, measure func(*evidence.Reading) evidence.Share) *apiv1.TrendShare {
	shares := make([]evidence.Share, len(readings))
	for i, reading := range readings {
		shares[i] = measure(reading)
	}

	pooled, interval, method := evidence.Clustered(shares)
	return &apiv1.TrendShare{Share: shareMessage(pooled), Interval: intervalMessage(interval), Method: method}
}

// seriesInput holds the data for one line of a trend chart, which covers a department or a territory.
type seriesInput struct {
	counts   []roleCount
	readings []*evidence.Reading // one for each department
}

// listTrends returns the roles and the participation indicators by month or by quarter, as one series for each
// department or territory.
func (q *Queries) listTrends(
	ctx context.Context, reader *store.Reader, req *apiv1.ListTrendsRequest,
) (*apiv1.ListTrendsResponse, error) {
	partition, err := q.partition(req.Partition)
	if err != nil {
		return nil, err
	}

	byDepartment := levelsWithinDepartment[req.Level] == evidence.ByWorkspace
	byTerritory := req.Level == apiv1.LedgerLevel_LEDGER_LEVEL_REGION ||
		req.Level == apiv1.LedgerLevel_LEDGER_LEVEL_MACRO_AREA || req.Level == apiv1.LedgerLevel_LEDGER_LEVEL_NATION
	if !byDepartment && !byTerritory {
		return nil, decider.Refuse("evidence/no-trend-at-level")
	}

	s, err := q.selectForUsers(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}

	readings, err := mapDepartments(ctx, s, s.reading) // each department's facts from the event log
	if err != nil {
		return nil, err
	}

	byQuarter := req.Step == apiv1.TrendStep_TREND_STEP_QUARTER
	seriesByKey := map[string]seriesInput{}
	for i, d := range s.departments {
		counts, err := s.roleCounts(ctx, d, grouping{month: true})
		if err != nil {
			return nil, err
		}

		key := d.ID
		if byTerritory {
			key = territoryKey(req.Level, partition, d.region)
		}
		input := seriesByKey[key]
		input.counts = append(input.counts, counts...)
		input.readings = append(input.readings, s.redactForCaller(readings[i], byQuarter))
		seriesByKey[key] = input
	}

	resp := &apiv1.ListTrendsResponse{
		Rules: s.rulesVersion, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Who: s.who,
	}
	if req.Level == apiv1.LedgerLevel_LEDGER_LEVEL_MACRO_AREA {
		resp.Partition = partition.Label()
	}
	for _, key := range slices.Sorted(maps.Keys(seriesByKey)) {
		input := seriesByKey[key]
		resp.Series = append(resp.Series, &apiv1.TrendSeries{
			Key: key, Departments: uint32(len(input.readings)), Points: s.trendPoints(input, byQuarter),
		})
	}

	return resp, nil
}

// trendPoints returns the points of one line in a trend chart, one for each month or quarter. The points run from the
// first to the last event within the requested period.
func (s *selection) trendPoints(input seriesInput, byQuarter bool) (messages []*apiv1.TrendPoint) {
	first, last := evidence.Span(input.readings)
	if !s.from.IsZero() && first.Before(s.from) {
		first = s.from
	}
	if !s.to.IsZero() && !last.Before(s.to) {
		last = s.to.Add(-time.Millisecond) // s.to is exclusive
	}

	points := evidence.Points(first, last, byQuarter)
	readingsByPoint := make([][]*evidence.Reading, len(points))
	for _, reading := range input.readings {
		// Split each department's facts by month or quarter.
		for i, readingInPeriod := range evidence.SplitByPeriod([]*evidence.Reading{reading}, points) {
			readingsByPoint[i] = append(readingsByPoint[i], readingInPeriod)
		}
	}

	for i, point := range points {
		messages = append(messages, s.trendPoint(point, input.counts, readingsByPoint[i]))
	}

	return messages
}

// trendPoint computes the role shares and the participation indicators for one month or quarter.
func (s *selection) trendPoint(
	point evidence.Point, counts []roleCount, readings []*evidence.Reading,
) *apiv1.TrendPoint {
	var tallies []evidence.Tally
	for _, count := range counts {
		if start := tables.MonthStart(count.month); start >= point.From.UnixMilli() && start < point.To.UnixMilli() {
			tallies = append(tallies, count.Tally)
		}
	}
	const minDecisions = 1
	roles := ledgerRow(evidence.OverTallies(point.Key, tallies, minDecisions))

	from, to := point.From, point.To // clamped below to the requested period
	if from.Before(s.from) {
		from = s.from
	}
	if !s.to.IsZero() && to.After(s.to) {
		to = s.to
	}

	// These functions compute each indicator for one department. winRate covers only the votes in which service users
	// and professionals disagreed.
	winRate := func(r *evidence.Reading) evidence.Share { return r.Success(s.who, from, to).Divergent }
	adviceAnswered := func(r *evidence.Reading) evidence.Share { return r.Responsiveness(s.who, from, to, s.asOf).Answered }
	implemented := func(r *evidence.Reading) evidence.Share { return r.Implementation(from, to, s.asOf).Done }
	speakingTurns := func(r *evidence.Reading) evidence.Share { return r.Voice(s.who, from, to).Turns }
	agendaShare := func(r *evidence.Reading) evidence.Share { return r.Agenda(s.who, from, to).Decided }
	isWithheld := func(r *evidence.Reading) bool { return r.Success(s.who, from, to).Withheld }

	agenda := evidence.AgendaOver(readings, s.who, from, to) // all departments together
	return &apiv1.TrendPoint{
		Key: point.Key, Included: roles.Included, Excluded: roles.Excluded, Shares: roles.Shares,
		ConditionalSuccess: clusteredShare(readings, winRate), Answered: clusteredShare(readings, adviceAnswered),
		Implemented: clusteredShare(readings, implemented), Turns: clusteredShare(readings, speakingTurns),
		Agenda:          clusteredShare(readings, agendaShare),
		DaysToAdmission: agenda.DaysToAdmission, Admitted: uint32(agenda.Admitted),
		SuccessWithheld: slices.ContainsFunc(readings, isWithheld),
	}
}
