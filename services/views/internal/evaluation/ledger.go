package views

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/territory"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The role ledger: the stored roles of one group, filtered in the tables and aggregated by package evidence.

// evidenceQuery is the selection of an evaluator's request. The ledger request has all filters; Table 3, findings and
// figures use some of them.
type evidenceQuery struct {
	*apiv1.ListRoleLedgerRequest
	who            string
	asOf, from, to time.Time
	departments    []department
}

// department is a workspace and its region.
type department struct {
	workspace string
	region    string
}

// visibleReading returns a department's reading as this request may see it. quarters is true if the response never
// splits a quarter. If it does, or if it covers only part of the department, evaluators do not get figures based on
// ballots, because the missing part could be computed by comparison with another response.
func (s *evidenceQuery) visibleReading(r *evidence.Reading, quarters bool) *evidence.Reading {
	part := s.Initiative != "" || s.Session != "" || s.Scope != 0 || s.Area != 0 || s.Stage != 0 || s.Kind != 0 ||
		s.Period.GetKnownAt() != nil
	switch {
	case !s.Period.GetForEvaluators():
		return r
	case part || !quarters:
		return r.ForEvaluators(s.from, s.to, time.Time{})
	}

	return r.ForEvaluators(s.from, s.to, s.asOf)
}

// newEvidenceQuery waits for the views and selects the workspaces of a request.
func (v *Views) newEvidenceQuery(ctx context.Context, q *apiv1.ListRoleLedgerRequest) (*evidenceQuery, error) {
	f := q.Period
	if f == nil {
		f = &apiv1.EvidencePeriod{}
	}

	s := &evidenceQuery{ListRoleLedgerRequest: q, who: cmp.Or(f.Who, evidence.Strict), asOf: v.clock().UTC()}
	if !role.IsGroup(s.who) {
		return nil, decider.Refuse("evidence/groups-only")
	}
	if f.AsOf != nil {
		s.asOf = f.AsOf.AsTime()
	}
	if f.From != nil {
		s.from = f.From.AsTime()
	}
	if f.To != nil {
		s.to = f.To.AsTime()
	}

	workspaces, err := v.ready(ctx, q.Workspace, 0, f.CaughtUp)
	if err != nil {
		return nil, err
	}

	for _, ws := range f.Departments {
		if !slices.Contains(workspaces, ws) && !v.foundedLater(ws) {
			return nil, decider.Refuse("workspace/unknown", "workspace", ws)
		}
	}

	var regions []string
	for _, written := range f.Regions {
		r, known := territory.Find(written)
		if !known {
			return nil, decider.Refuse("territory/unknown-region", "region", written)
		}
		regions = append(regions, r.Code)
	}

	for _, ws := range workspaces {
		if len(f.Departments) > 0 && !slices.Contains(f.Departments, ws) {
			continue
		}

		a, err := cached(v, ws, "workspace", func() (*aggregate.Aggregate, error) {
			return v.foldOf(ctx, ws, aggregate.Key{Kind: aggregate.Workspace, ID: ws}, nil)
		})
		if err != nil {
			return nil, err
		}

		if a == nil {
			continue // its log exists, but the first commit failed
		}

		place := a.Workspace.At(s.placedAt())
		if place.Closed && !place.From.After(s.from) && q.Workspace == "" && !s.from.IsZero() {
			continue // it closed before the period began
		}

		if q.Workspace == "" && a.Workspace.FoundedAt().After(s.placedAt()) {
			if met, err := v.metBy(ctx, ws, s.placedAt()); err != nil {
				return nil, err
			} else if !met {
				continue // it did not exist then; one with older minutes counts
			}
		}

		r, _ := territory.Find(place.Region)
		if len(regions) > 0 && !slices.Contains(regions, r.Code) && (r.Within == "" || !slices.Contains(regions, r.Within)) {
			continue
		}

		s.departments = append(s.departments, department{ws, place.Region})
	}

	slices.SortFunc(s.departments, func(a, b department) int { return cmp.Compare(a.workspace, b.workspace) })
	return s, nil
}

// metBy reports whether a session of a department began by a moment.
func (v *Views) metBy(ctx context.Context, ws string, at time.Time) (bool, error) {
	return cached(v, ws, fmt.Sprint("met by ", at.UnixMilli()), func() (met bool, err error) {
		err = v.read(ws).QueryRowContext(
			ctx, `SELECT EXISTS (SELECT 1 FROM facet WHERE opened_at BETWEEN 1 AND ?)`, at.UnixMilli(),
		).Scan(&met)
		return met, err
	})
}

// placedAt is the moment that decides to which region a department belongs: the last one of the period.
func (s *evidenceQuery) placedAt() time.Time {
	if !s.to.IsZero() && s.to.Before(s.asOf) {
		return s.to.Add(-time.Millisecond)
	}
	return s.asOf
}

// foundedLater reports whether a workspace exists today, but did not at the time of the state that is queried.
func (v *Views) foundedLater(ws string) bool { return v.present != nil && v.present.runner(ws) != nil }

// where returns the filter as an SQL condition on decision d, its session f and its initiative g.
func (s *evidenceQuery) where() (string, []any) {
	where, args := []string{"d.phase = ?", "d.closed_at <= ?"}, []any{int(decision.Closed), s.asOf.UnixMilli()}
	add := func(on bool, condition string, value any) {
		if on {
			where, args = append(where, condition), append(args, value)
		}
	}

	add(s.Initiative != "", "d.initiative = ?", s.Initiative)
	add(s.Session != "", "d.session = ?", s.Session)
	add(!s.from.IsZero(), "d.closed_at >= ?", s.from.UnixMilli())
	add(!s.to.IsZero(), "d.closed_at < ?", s.to.UnixMilli())
	add(s.Scope != 0, "g.scope = ?", int32(s.Scope))
	add(s.Area != 0, "g.area = ?", int32(s.Area))
	add(s.Stage != 0, "g.stage = ?", int32(s.Stage))
	add(s.Kind != 0, "f.kind = ?", int32(s.Kind))

	return strings.Join(where, " AND "), args
}

// ledgerOf reads the rows of one department that aggregates need: decision, time, role and reason. It judges a
// decision again if its stored role uses events after the requested instant.
func (v *Views) ledgerOf(ctx context.Context, s *evidenceQuery, d department) ([]evidence.Line, error) {
	where, args := s.where()
	facets := ""
	if s.Scope != 0 || s.Area != 0 || s.Stage != 0 {
		facets += " LEFT JOIN facet g ON g.key = d.initiative"
	}
	if s.Kind != 0 {
		facets += " LEFT JOIN facet f ON f.key = d.session"
	}

	rows, err := v.read(d.workspace).QueryContext(ctx, `SELECT d.initiative, d.session, d.own, d.closed_at, d.last_at, d.aggregate, r.role, r.reason
		FROM decision d JOIN ledger r ON r.who = ? AND r.closed_at = d.closed_at AND r.decision = d.aggregate`+facets+` WHERE `+where+` ORDER BY d.closed_at, d.first_seq`, append([]any{s.who}, args...)...)
	if err != nil {
		return nil, err
	}
	defer func() { _ = rows.Close() }()

	var lines []evidence.Line
	var again []outdatedRow
	for rows.Next() {
		l := evidence.Line{Workspace: d.workspace, Region: d.region, Who: s.who}
		var own string

		var closedAt, lastAt, id int64
		if err := rows.Scan(&l.Initiative, &l.Session, &own, &closedAt, &lastAt, &id, &l.Role, &l.Reason); err != nil {
			return nil, err
		}

		l.Decision, l.ClosedAt = l.Session+":"+own, time.UnixMilli(closedAt).UTC()
		if lastAt > s.asOf.UnixMilli() {
			again = append(again, outdatedRow{len(lines), id})
		}

		lines = append(lines, l)
	}

	if err := errors.Join(rows.Err(), rows.Close()); err != nil {
		return nil, err
	}

	return v.judgeAgain(ctx, s, d, lines, again)
}

// levels are those within one department; all other levels combine departments.
var levels = map[apiv1.LedgerLevel]evidence.Level{
	apiv1.LedgerLevel_LEDGER_LEVEL_UNSPECIFIED: evidence.ByWorkspace, apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE: evidence.ByWorkspace,
	apiv1.LedgerLevel_LEDGER_LEVEL_DECISION: evidence.ByDecision, apiv1.LedgerLevel_LEDGER_LEVEL_SESSION: evidence.BySession, apiv1.LedgerLevel_LEDGER_LEVEL_INITIATIVE: evidence.ByInitiative,
	apiv1.LedgerLevel_LEDGER_LEVEL_QUARTER: evidence.ByQuarter,
}

// maxRolesByPage is the maximum number of decisions in one response that include everyone's role, because each is read
// or folded separately.
const maxRolesByPage = 100

// listRoleLedger answers ListRoleLedger.
func (v *Views) listRoleLedger(ctx context.Context, q *apiv1.ListRoleLedgerRequest) (*apiv1.ListRoleLedgerResponse, error) {
	partition, known := v.partitions.Named(cmp.Or(q.Partition, territory.Macro5))
	if !known {
		return nil, decider.Refuse("evidence/no-such-partition")
	}

	if q.WithRoles && (q.Level != apiv1.LedgerLevel_LEDGER_LEVEL_DECISION || q.Limit == 0 || q.Limit > maxRolesByPage) {
		return nil, decider.Refuse(
			"evidence/roles-by-page", "found", strconv.Itoa(int(q.Limit)), "most", strconv.Itoa(maxRolesByPage),
		)
	}

	s, err := v.newEvidenceQuery(ctx, q)
	if err != nil {
		return nil, err
	}

	rules, err := s.rules(ctx, v)
	if err != nil {
		return nil, err
	}

	out := &apiv1.ListRoleLedgerResponse{Rules: rules, AsOf: timestamppb.New(s.asOf), KnownAt: v.knownAt(), Who: s.who}
	level, below := levels[q.Level]

	least := int(q.Least)
	if !below && least > 0 { // a territory rests on departments with enough decisions, whatever is asked for
		least = max(least, role.LeastIncluded)
	}
	if level == evidence.ByDecision && least == 0 {
		least = 1
	}

	if level == evidence.ByDecision && q.Limit > 0 && least == 1 {
		rows, decisions, total, ok, err := v.pageOf(ctx, s)
		if err != nil {
			return nil, err
		}
		if ok {
			out.Rows, out.Decisions, out.Total = rows, uint32(decisions), uint32(total)
			return out, v.withRoles(ctx, s, out)
		}
	}

	found, err := forEachDepartment(s.departments, func(d department) (aggregated, error) {
		return v.aggregates(ctx, s, d, cmp.Or(level, evidence.ByWorkspace), least, below)
	})
	if err != nil {
		return nil, err
	}

	var all []ranked
	territories, place := map[string][]evidence.Aggregate{}, map[string]ledgerPosition{}
	for n, d := range s.departments {
		aggregates := found[n].aggregates
		for _, l := range found[n].lines {
			place[l.Workspace+"/"+l.Decision] = ledgerPosition{l.ClosedAt, len(place)}
		}

		for _, a := range aggregates {
			out.Decisions += uint32(a.Total())
		}

		// A department without decisions has a row, too.
		if level == evidence.ByWorkspace && len(aggregates) == 0 || !below && len(aggregates) == 0 {
			aggregates = append(aggregates, evidence.Over(d.workspace, nil, least))
		}

		if !below {
			at := territoryOf(q.Level, partition, d.region)
			territories[at] = append(territories[at], aggregates...)
			continue
		}

		for _, a := range aggregates {
			all = append(all, ranked{Aggregate: a})
		}
	}

	if !below {
		part := q.Initiative != "" || q.Session != "" || q.Scope != 0 || q.Area != 0 || q.Stage != 0 || q.Kind != 0
		received, left, err := v.received(s, part || least > role.LeastIncluded)
		if err != nil {
			return nil, err
		}

		out.ReceivedLeftOut = uint32(left)
		out.Received = receivedMessages(received, func(d receivedDepartment) string { return string(d.Median) })

		for _, d := range received {
			at := territoryOf(q.Level, partition, d.Region)
			territories[at] = append(territories[at], d.aggregate())
		}
	}

	for key, departments := range territories {
		a, tooFew := evidence.OverDepartments(key, departments)
		all = append(all, ranked{a, tooFew})
	}

	if q.Level == apiv1.LedgerLevel_LEDGER_LEVEL_MACRO_AREA {
		out.Partition = partition.Label()
	}

	slices.SortStableFunc(all, func(a, b ranked) int {
		if q.Limit > 0 && level == evidence.ByDecision {
			return cmp.Or(place[b.Key].at.Compare(place[a.Key].at), cmp.Compare(place[a.Key].n, place[b.Key].n))
		}
		return cmp.Compare(a.Key, b.Key)
	})

	s.page(out, all)
	return out, v.withRoles(ctx, s, out)
}

// aggregated is one department's part of a response: its aggregates, and the rows they were computed from if the
// counts could not be used.
type aggregated struct {
	aggregates []evidence.Aggregate
	lines      []evidence.Line
}

// ranked is a row of the response before it is formatted.
type ranked struct {
	evidence.Aggregate
	tooFew int // departments left out
}

// ledgerPosition is the closing time of a decision and its position in the ledger.
type ledgerPosition struct {
	at time.Time
	n  int
}

// aggregates combines the decisions of one department, from the counts if possible, otherwise from the rows. examples
// adds the best and the worst decision.
func (v *Views) aggregates(
	ctx context.Context, s *evidenceQuery, d department, level evidence.Level, least int, examples bool,
) (aggregated, error) {
	all, ok, err := v.fromCounts(ctx, s, d, level, least, examples)
	if err != nil || ok {
		return aggregated{aggregates: all}, err
	}

	if level != evidence.ByWorkspace || s.WithDecisions {
		lines, err := v.ledgerOf(ctx, s, d)
		return aggregated{evidence.By(level, lines, least), lines}, err
	}

	key := fmt.Sprint("aggregates ", s.who, s.asOf.UnixMilli(), s.from.UnixMilli(), s.to.UnixMilli(), least,
		s.Scope, s.Area, s.Stage, s.Kind, s.Initiative, " ", s.Session)

	return cached(v, d.workspace, key, func() (aggregated, error) {
		lines, err := v.ledgerOf(ctx, s, d)
		found := evidence.By(level, lines, least)
		for i := range found {
			found[i].Decisions = nil
		}
		return aggregated{aggregates: found}, err
	})
}

// Role filters besides the roles themselves: all rows that count with a role, and all others.
const anyCounted, leftOut = "counted", "left_out"

// countedAs reports whether a row matches the role filter. The filter for a role finds exactly the rows counted with
// that role. Decisions excluded from every figure, and departments with too few decisions, have the role Other and
// count nowhere.
func (s *evidenceQuery) countedAs(r role.Role, counts bool) bool {
	switch wanted := s.ListRoleLedgerRequest.Role; wanted {
	case "":
		return true
	case anyCounted:
		return counts
	case leftOut:
		return !counts
	default:
		return counts && string(r) == wanted
	}
}

// page formats only the requested rows: a year has thousands of sessions, and computing shares and intervals costs
// more than sorting.
func (s *evidenceQuery) page(out *apiv1.ListRoleLedgerResponse, all []ranked) {
	all = slices.DeleteFunc(all, func(r ranked) bool { return !s.countedAs(r.Role, !r.TooFew) })
	out.Total = uint32(len(all))
	all = all[min(int(s.Skip), len(all)):]
	if s.Limit > 0 {
		all = all[:min(int(s.Limit), len(all))]
	}

	for _, r := range all {
		written := row(r.Aggregate, s.WithDecisions)
		if r.tooFew > 0 {
			written.Excluded["too_few"] = uint32(r.tooFew)
		}
		out.Rows = append(out.Rows, written)
	}
}

// withRoles adds everyone's role to rows of decisions, if requested.
func (v *Views) withRoles(ctx context.Context, s *evidenceQuery, out *apiv1.ListRoleLedgerResponse) error {
	if !s.WithRoles {
		return nil
	}

	for _, r := range out.Rows {
		workspace, decision, _ := strings.Cut(r.Key, "/")
		list, err := v.listRoles(ctx, &apiv1.ListRolesRequest{Workspace: workspace, Decision: decision, AsOf: out.AsOf, ForResearch: true})
		if err != nil {
			return err
		}
		if len(list.Decisions) > 0 {
			r.Roles = list.Decisions[0]
		}
	}

	return nil
}

// unknownPlace is the key of departments with an unrecognized region.
const unknownPlace = "unknown"

func territoryOf(level apiv1.LedgerLevel, p *territory.Partition, region string) string {
	switch level {
	case apiv1.LedgerLevel_LEDGER_LEVEL_REGION:
		r, _ := territory.Find(region)
		return cmp.Or(r.Code, unknownPlace)
	case apiv1.LedgerLevel_LEDGER_LEVEL_MACRO_AREA:
		a, _ := p.Of(region)
		return cmp.Or(a.Code, unknownPlace)
	}

	return ""
}

func row(a evidence.Aggregate, withDecisions bool) *apiv1.LedgerRow {
	r := &apiv1.LedgerRow{Key: a.Key, Role: string(a.Role), Best: string(a.Best), Worst: string(a.Worst), Included: uint32(a.Included), TooFew: a.TooFew,
		Distribution: counts(a.Distribution), Excluded: counts(a.Excluded), Reasons: counts(a.Reasons)}
	r.BestDecision, r.WorstDecision = a.BestDecision, a.WorstDecision
	missing := a.Missing()

	for _, x := range []role.Role{role.Decisive, role.Consultative, role.None, role.Other} {
		share := a.Share(x)
		s := &apiv1.LedgerShare{Role: string(x), Share: shareOf(share), Interval: intervalOf(share.Wilson())}
		if missing > 0 {
			s.Possible = boundsOf(a.Possible(x))
		}
		r.Shares = append(r.Shares, s)
	}

	for _, x := range a.Frequent() {
		r.Frequent = append(r.Frequent, string(x))
	}

	if r.Missing = uint32(missing); missing > 0 && !a.TooFew {
		lowest, highest := a.Span()
		r.Lowest, r.Highest = string(lowest), string(highest)
	}

	if withDecisions {
		r.Decisions = a.Decisions
	}

	return r
}

func counts[K ~string](by map[K]int) map[string]uint32 {
	out := map[string]uint32{}
	for k, n := range by {
		out[string(k)] = uint32(n)
	}
	return out
}
