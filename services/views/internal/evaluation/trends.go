package evaluation

import (
	"context"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// This file computes the participation indicators of a period, and their trends over time.

func (q *Queries) getFigures(
	ctx context.Context, reader *store.Reader, req *apiv1.GetFiguresRequest,
) (*apiv1.GetFiguresResponse, error) {
	if req.Workspace == "" && len(req.Period.GetDepartments()) == 0 && !req.Period.GetOtherMachines() {
		return nil, decider.Refuse("evidence/workspace-missing")
	}

	s, err := q.selectForUsers(ctx, reader, toLedgerRequest(req))
	if err != nil {
		return nil, err
	}

	leftOut, err := s.addReceived(needs{year: true})
	if err != nil {
		return nil, err
	}

	resp, err := s.strength(ctx)
	if err != nil {
		return nil, err
	}

	resp.AsOf, resp.KnownAt, resp.ReceivedLeftOut = timestamppb.New(s.asOf), reader.KnownAt(), leftOut
	return resp, nil
}

func (s *selection) strength(ctx context.Context) (*apiv1.GetFiguresResponse, error) {
	departmentFacts, err := mapDepartments(ctx, s, s.departmentFacts)
	if err != nil {
		return nil, err
	}
	const wholeQuarters = true // the response has no monthly figures
	for i := range departmentFacts {
		departmentFacts[i] = s.redactForCaller(departmentFacts[i], wholeQuarters)
	}

	resp := figuresMessage(evidence.JoinDepartments(departmentFacts...).Figures(s.stakeholders, s.from, s.to, s.asOf))

	// Compute how often service users won the votes in which most professionals opposed them. The API calls these votes
	// "divergent", and this win rate "conditional" success.
	contestedWins := sharesOf(departmentFacts, func(r *evidence.Reading) evidence.Share {
		return r.Success(s.stakeholders, s.from, s.to).Divergent
	})

	if len(departmentFacts) == 1 { // add the periods for which evaluators see the success only as low, middle or high
		resp.ConditionalBands = ballotStatisticMessages(departmentFacts[0].Bands(s.stakeholders, evidence.VotesWon))
	}
	for _, d := range s.departments {
		if d.signed != nil {
			resp = addSignedStrength(resp, d.signed.Year.Strength, len(s.departments) == 1)
			contestedWins = append(contestedWins, shareOf(d.signed.Year.Strength.ConditionalSuccess))
		}
	}

	contestedWinRate := pooledShare(contestedWins)
	resp.ConditionalInterval, resp.ConditionalMethod = contestedWinRate.Interval, contestedWinRate.Method
	if s.Period.GetForEvaluators() { // the ids of the divergent votes would reveal how people voted
		resp.Divergent, resp.BallotsWithheld = nil, true
	}
	if s.Workspace == "" { // omit all lists of ids, because ids are unique only within a workspace
		resp.Divergent, resp.RefusedItems, resp.ChangedDecisions = nil, nil, nil
		resp.Overdue, resp.ImplementationRefused = nil, nil
	}

	return resp, nil
}

func figuresMessage(figures evidence.Figures) *apiv1.GetFiguresResponse {
	votesWon, speaking, proposals := figures.Success, figures.Voice, figures.Agenda
	replies, implementation, votingPower := figures.Responsiveness, figures.Implementation, figures.Reach
	resp := &apiv1.GetFiguresResponse{
		Success: shareMessage(votesWon.All), ConditionalSuccess: shareMessage(votesWon.Divergent),
		Enough: votesWon.Enough, Divergent: votesWon.Decisions, SuccessWithheld: votesWon.Withheld,

		Seconds: shareMessage(speaking.Seconds), Turns: shareMessage(speaking.Turns), Gini: speaking.Gini,

		Agenda: shareMessage(proposals.Decided), Refused: shareMessage(proposals.Refused),
		RefusedItems: proposals.RefusedItems, RefusedOthers: shareMessage(proposals.RefusedOthers),
		Admitted: uint32(proposals.Admitted), DaysToAdmission: proposals.DaysToAdmission,
		AdmittedOthers: uint32(proposals.AdmittedOthers), DaysToAdmissionOthers: proposals.DaysToAdmissionOthers,

		Answered: shareMessage(replies.Answered), Pending: uint32(replies.Pending), MedianDays: replies.MedianDays,
		Adopted: uint32(replies.Adopted), Partly: uint32(replies.Partly), AdviceRefused: uint32(replies.Refused),

		Implemented: shareMessage(implementation.Done), Overdue: implementation.Overdue,
		ImplementationRefused: implementation.Refused, MedianDelay: implementation.MedianDelay,
		WithDate: uint32(implementation.WithDate), DueLater: uint32(implementation.Pending),

		// Traced is the share of adopted decisions that were amended in response to a service user.
		Changed: shareMessage(figures.Changes.Traced), ChangedDecisions: figures.Changes.Decisions,

		Pivotal: shareMessage(votingPower.Pivotal), MedianPower: votingPower.MedianPower,
		WithPower: uint32(votingPower.WithPower), WithoutPower: uint32(votingPower.WithoutPower),
		MedianMargin: votingPower.MedianMargin, WithMargin: uint32(votingPower.WithMargin),

		SidesEntered: shareMessage(figures.SidesEntered),
	}
	if ratio, measured := speaking.Ratio(); measured {
		resp.Voice = &ratio
	}

	return resp
}

func sharesOf(departments []*evidence.Reading, measure func(*evidence.Reading) evidence.Share) []evidence.Share {
	shares := make([]evidence.Share, len(departments))
	for i, facts := range departments {
		shares[i] = measure(facts)
	}
	return shares
}

// The confidence interval treats the departments as clusters.
func pooledShare(sharePerDepartment []evidence.Share) *apiv1.TrendShare {
	overallShare, interval, method := evidence.Clustered(sharePerDepartment)
	return &apiv1.TrendShare{Share: shareMessage(overallShare), Interval: intervalMessage(interval), Method: method}
}

// trendLineData holds the data for one line of a trend chart, which covers a department or a territory.
type trendLineData struct {
	counts          []roleCount
	departmentFacts []*evidence.Reading
	// signedPoints are the points of the departments on other servers.
	signedPoints []*apiv1.TrendPoint
}

func (q *Queries) listTrends(
	ctx context.Context, reader *store.Reader, req *apiv1.ListTrendsRequest,
) (*apiv1.ListTrendsResponse, error) {
	macroAreas, err := q.partition(req.Partition)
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

	byQuarter := req.Step == apiv1.TrendStep_TREND_STEP_QUARTER
	leftOut, err := s.addReceived(needs{decisions: !byQuarter || s.filtersDecisions()})
	if err != nil {
		return nil, err
	}

	departmentFacts, err := mapDepartments(ctx, s, s.departmentFacts)
	if err != nil {
		return nil, err
	}

	dataByLineKey := map[string]trendLineData{}
	for i, d := range s.departments {
		counts, err := s.roleCounts(ctx, d, grouping{month: true})
		if err != nil {
			return nil, err
		}

		key := d.ID
		if byTerritory {
			key = territoryKey(req.Level, macroAreas, d.region)
		}
		lineData := dataByLineKey[key]
		lineData.counts = append(lineData.counts, counts...)
		lineData.departmentFacts = append(lineData.departmentFacts, s.redactForCaller(departmentFacts[i], byQuarter))
		if d.signed != nil {
			lineData.signedPoints = append(lineData.signedPoints, d.signed.Trend...)
		}
		dataByLineKey[key] = lineData
	}

	resp := &apiv1.ListTrendsResponse{
		Rules: role.Version, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Who: s.stakeholders,
		ReceivedLeftOut: leftOut,
	}
	if req.Level == apiv1.LedgerLevel_LEDGER_LEVEL_MACRO_AREA {
		resp.Partition = macroAreas.Label()
	}
	for _, key := range slices.Sorted(maps.Keys(dataByLineKey)) {
		lineData := dataByLineKey[key]
		resp.Series = append(resp.Series, &apiv1.TrendSeries{
			Key: key, Departments: uint32(len(lineData.departmentFacts)), Points: s.trendPoints(lineData, byQuarter),
		})
	}

	return resp, nil
}

func (s *selection) trendPoints(lineData trendLineData, byQuarter bool) (points []*apiv1.TrendPoint) {
	firstEventAt, lastEventAt := evidence.Span(lineData.departmentFacts)
	for _, point := range lineData.signedPoints {
		start, _ := evidence.ParseQuarter(point.Key)
		if firstEventAt.IsZero() || start.Before(firstEventAt) {
			firstEventAt = start
		}
		if end := start.AddDate(0, 3, 0).Add(-time.Millisecond); end.After(lastEventAt) {
			lastEventAt = end
		}
	}

	if !s.from.IsZero() && firstEventAt.Before(s.from) {
		firstEventAt = s.from
	}
	if !s.to.IsZero() && !lastEventAt.Before(s.to) {
		lastEventAt = evidence.LastMonth(s.to).AddDate(0, 1, 0).Add(-time.Millisecond)
		if !lastEventAt.Before(s.to) {
			lastEventAt = s.to.Add(-time.Millisecond) // s.to is exclusive
		}
	}

	// Every decision gets a point, also where the period or the points of an earlier signed file follow UTC.
	for _, count := range lineData.counts {
		if end := time.UnixMilli(tables.MonthStart(count.month+1) - 1); end.After(lastEventAt) {
			lastEventAt = end
		}
	}

	periods := evidence.Points(firstEventAt, lastEventAt, byQuarter)
	factsByPeriod := make([][]*evidence.Reading, len(periods))
	for _, facts := range lineData.departmentFacts {
		for i, factsInPeriod := range evidence.SplitByPeriod([]*evidence.Reading{facts}, periods) {
			factsByPeriod[i] = append(factsByPeriod[i], factsInPeriod)
		}
	}

	for i, period := range periods {
		points = append(points, s.trendPoint(period, lineData, factsByPeriod[i]))
	}

	return points
}

func (s *selection) trendPoint(
	period evidence.Point, lineData trendLineData, facts []*evidence.Reading,
) *apiv1.TrendPoint {
	var tallies []evidence.Tally
	for _, count := range lineData.counts {
		if start := tables.MonthStart(count.month); start >= period.From.UnixMilli() && start < period.To.UnixMilli() {
			tallies = append(tallies, count.Tally)
		}
	}
	const minDecisions = 1
	roleSummary := roleSummaryRow(evidence.OverTallies(period.Key, tallies, minDecisions))

	from, to := period.From, period.To
	if from.Before(s.from) {
		from = s.from
	}
	if !s.to.IsZero() && to.After(s.to) {
		to = s.to
	}

	// contestedWinRate is how often service users won the votes in which professionals opposed them (Divergent).
	contestedWinRate := func(f *evidence.Reading) evidence.Share { return f.Success(s.stakeholders, from, to).Divergent }
	adviceReplyRate := func(f *evidence.Reading) evidence.Share {
		return f.Responsiveness(s.stakeholders, from, to, s.asOf).Answered
	}
	implementationRate := func(f *evidence.Reading) evidence.Share { return f.Implementation(from, to, s.asOf).Done }
	speakingTurnShare := func(f *evidence.Reading) evidence.Share { return f.Voice(s.stakeholders, from, to).Turns }
	agendaItemShare := func(f *evidence.Reading) evidence.Share { return f.Agenda(s.stakeholders, from, to).Decided }
	isWinRateHidden := func(f *evidence.Reading) bool { return f.Success(s.stakeholders, from, to).Withheld }

	signed := slices.DeleteFunc(slices.Clone(lineData.signedPoints), func(point *apiv1.TrendPoint) bool {
		return point.Key != period.Key
	})
	pool := func(
		local func(*evidence.Reading) evidence.Share, remote func(*apiv1.TrendPoint) *apiv1.TrendShare,
	) *apiv1.TrendShare {
		shares := sharesOf(facts, local)
		for _, point := range signed {
			shares = append(shares, shareOf(remote(point).GetShare()))
		}
		return pooledShare(shares)
	}

	proposalStats := evidence.AgendaOver(facts, s.stakeholders, from, to)
	point := &apiv1.TrendPoint{
		Key: period.Key, Included: roleSummary.Included, Excluded: roleSummary.Excluded, Shares: roleSummary.Shares,
		ConditionalSuccess: pool(contestedWinRate, (*apiv1.TrendPoint).GetConditionalSuccess),
		Answered:           pool(adviceReplyRate, (*apiv1.TrendPoint).GetAnswered),
		Implemented:        pool(implementationRate, (*apiv1.TrendPoint).GetImplemented),
		Turns:              pool(speakingTurnShare, (*apiv1.TrendPoint).GetTurns),
		Agenda:             pool(agendaItemShare, (*apiv1.TrendPoint).GetAgenda),
		DaysToAdmission:    proposalStats.DaysToAdmission, Admitted: uint32(proposalStats.Admitted),
		SuccessWithheld: slices.ContainsFunc(facts, isWinRateHidden) ||
			slices.ContainsFunc(signed, (*apiv1.TrendPoint).GetSuccessWithheld),
	}

	switch {
	case len(signed) == 1 && len(facts) == 1:
		point.DaysToAdmission, point.Admitted = signed[0].DaysToAdmission, signed[0].Admitted
	case slices.ContainsFunc(signed, func(p *apiv1.TrendPoint) bool { return p.Admitted > 0 }):
		point.DaysToAdmission, point.Admitted = 0, 0
	}
	return point
}
