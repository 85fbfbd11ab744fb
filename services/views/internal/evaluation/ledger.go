package evaluation

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/territory"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// The role ledger lists the role that one stakeholder group had in each decision. This file filters the stored roles
// with SQL, and package evidence aggregates them.

// levelsWithinDepartment maps the API's aggregation levels to those of package evidence. It omits the levels that
// combine several departments (region, macro area, nation).
var levelsWithinDepartment = map[apiv1.LedgerLevel]evidence.Level{
	apiv1.LedgerLevel_LEDGER_LEVEL_UNSPECIFIED: evidence.ByWorkspace,
	apiv1.LedgerLevel_LEDGER_LEVEL_WORKSPACE:   evidence.ByWorkspace,
	apiv1.LedgerLevel_LEDGER_LEVEL_DECISION:    evidence.ByDecision,
	apiv1.LedgerLevel_LEDGER_LEVEL_SESSION:     evidence.BySession,
	apiv1.LedgerLevel_LEDGER_LEVEL_INITIATIVE:  evidence.ByInitiative,
	apiv1.LedgerLevel_LEDGER_LEVEL_QUARTER:     evidence.ByQuarter,
}

// maxDecisionsWithRoles limits the page size of a request for every participant's role, because each decision then
// needs its own query.
const maxDecisionsWithRoles = 100

// listRoleLedger returns a stakeholder group's roles in the selected decisions, aggregated at the requested level, from
// single decisions up to the nation.
func (q *Queries) listRoleLedger(
	ctx context.Context, reader *store.Reader, req *apiv1.ListRoleLedgerRequest,
) (*apiv1.ListRoleLedgerResponse, error) {
	partition, err := q.partition(req.Partition)
	if err != nil {
		return nil, err
	}

	level, withinDepartment := levelsWithinDepartment[req.Level]
	isSmallDecisionPage := level == evidence.ByDecision && req.Limit > 0 && req.Limit <= maxDecisionsWithRoles
	if req.WithRoles && !isSmallDecisionPage {
		return nil, decider.Refuse("evidence/roles-by-page",
			"found", strconv.Itoa(int(req.Limit)), "most", strconv.Itoa(maxDecisionsWithRoles))
	}

	s, err := q.newSelection(ctx, reader, req)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListRoleLedgerResponse{
		Rules: s.rulesVersion, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Who: s.who,
	}
	if withinDepartment {
		err = s.addDepartmentRows(ctx, resp, level)
	} else {
		err = s.addTerritoryRows(ctx, resp, partition)
	}
	if err != nil || !req.WithRoles {
		return resp, err
	}

	// Add every participant's role. Each row is a single decision here.
	for _, row := range resp.Rows {
		workspaceID, decisionID, _ := strings.Cut(row.Key, "/")
		list, err := q.roles.List(ctx, reader, &apiv1.ListRolesRequest{
			Workspace: workspaceID, Decision: decisionID, AsOf: resp.AsOf, ForResearch: true,
		})
		if err != nil {
			return nil, err
		}
		if len(list.Decisions) > 0 {
			row.Roles = list.Decisions[0]
		}
	}

	return resp, nil
}

// addDepartmentRows adds one row to resp for each decision, session, initiative, quarter or department, depending on
// level. Rows are sorted by key, except that a page of decisions is sorted newest first.
func (s *selection) addDepartmentRows(
	ctx context.Context, resp *apiv1.ListRoleLedgerResponse, level evidence.Level,
) error {
	options := aggregateOptions{level: level, minDecisions: int(s.Least), withExamples: true}
	if level == evidence.ByDecision { // a row has only one decision, so the default minimum must not apply
		options.minDecisions = max(options.minDecisions, 1)
	}

	isDecisionPage := level == evidence.ByDecision && s.Limit > 0
	if isDecisionPage && options.minDecisions == 1 { // try the fast path, which reads only the requested page
		if added, err := s.addPageFromCounts(ctx, resp); added || err != nil {
			return err
		}
	}

	results, err := s.aggregateAll(ctx, resp, options)
	if err != nil {
		return err
	}

	type sortOrder struct {
		closedAt  time.Time
		readIndex int // breaks ties
	}
	orderByRowKey := map[string]sortOrder{}
	var rows []pendingRow
	for _, result := range results {
		for _, line := range result.lines {
			rowKey := line.Workspace + "/" + line.Decision
			orderByRowKey[rowKey] = sortOrder{closedAt: line.ClosedAt, readIndex: len(orderByRowKey)}
		}
		for _, total := range result.totals {
			rows = append(rows, pendingRow{Aggregate: total})
		}
	}

	slices.SortStableFunc(rows, func(a, b pendingRow) int {
		if !isDecisionPage {
			return cmp.Compare(a.Key, b.Key)
		}
		orderA, orderB := orderByRowKey[a.Key], orderByRowKey[b.Key]
		return cmp.Or(orderB.closedAt.Compare(orderA.closedAt), cmp.Compare(orderA.readIndex, orderB.readIndex))
	})

	s.addPage(resp, rows)
	return nil
}

// addTerritoryRows adds one row to resp for each region or macro area, or one row for the nation. A row counts
// departments, not decisions: each department counts once, with its median role.
func (s *selection) addTerritoryRows(
	ctx context.Context, resp *apiv1.ListRoleLedgerResponse, partition *territory.Partition,
) error {
	options := aggregateOptions{level: evidence.ByWorkspace}
	if s.Least > 0 { // the request may raise the minimum number of decisions per department, but not lower it
		options.minDecisions = max(int(s.Least), role.LeastIncluded)
	}

	results, err := s.aggregateAll(ctx, resp, options)
	if err != nil {
		return err
	}

	totalsByTerritory := map[string][]evidence.Aggregate{}
	for i, d := range s.departments {
		key := territoryKey(s.Level, partition, d.region)
		totalsByTerritory[key] = append(totalsByTerritory[key], results[i].totals...)
	}

	// Add the departments on other servers, which sent their median roles as files.
	hasCustomMinimum := options.minDecisions > role.LeastIncluded
	remote, omittedCount, err := s.remoteDepartments(s.isPartial() || hasCustomMinimum)
	if err != nil {
		return err
	}

	resp.ReceivedLeftOut = uint32(omittedCount)
	resp.Received = remoteMessages(remote, func(d remoteDepartment) string { return string(d.Median) })
	for _, d := range remote {
		key := territoryKey(s.Level, partition, d.Region)
		total := evidence.Aggregate{Key: d.ID, Summary: role.Summary{Role: cmp.Or(d.Median, role.Other)}}
		total.TooFew = d.Median == "" // too few decisions for a median
		totalsByTerritory[key] = append(totalsByTerritory[key], total)
	}

	var rows []pendingRow
	for _, key := range slices.Sorted(maps.Keys(totalsByTerritory)) {
		total, tooFewCount := evidence.OverDepartments(key, totalsByTerritory[key])
		rows = append(rows, pendingRow{Aggregate: total, departmentsLeftOut: tooFewCount})
	}

	if s.Level == apiv1.LedgerLevel_LEDGER_LEVEL_MACRO_AREA {
		resp.Partition = partition.Label()
	}
	s.addPage(resp, rows)

	return nil
}

// aggregateOptions says how to combine the decisions of a department.
type aggregateOptions struct {
	level        evidence.Level
	minDecisions int  // decisions needed to report a median role; 0 means the default
	withExamples bool // also find the decisions with the best and the worst role
}

// departmentTotals holds one department's aggregated roles. lines has its individual decisions, and is set only if the
// precomputed counts could not be used.
type departmentTotals struct {
	totals []evidence.Aggregate
	lines  []evidence.Line
}

// aggregateAll aggregates the roles of every selected department, and adds the total number of decisions to resp.
func (s *selection) aggregateAll(
	ctx context.Context, resp *apiv1.ListRoleLedgerResponse, options aggregateOptions,
) ([]departmentTotals, error) {
	results, err := mapDepartments(ctx, s, func(ctx context.Context, d department) (departmentTotals, error) {
		return s.aggregate(ctx, d, options)
	})
	for i, result := range results {
		for _, total := range result.totals {
			resp.Decisions += uint32(total.Total())
		}

		// A department without decisions still gets a row.
		if options.level == evidence.ByWorkspace && len(result.totals) == 0 {
			emptyTotal := evidence.Summarize(s.departments[i].ID, nil, options.minDecisions)
			results[i].totals = []evidence.Aggregate{emptyTotal}
		}
	}

	return results, err
}

// aggregate computes the role totals of one department. It uses the precomputed counts if possible, and otherwise reads
// each decision.
func (s *selection) aggregate(ctx context.Context, d department, options aggregateOptions) (departmentTotals, error) {
	if totals, ok, err := s.totalsFromCounts(ctx, d, options); ok || err != nil {
		return departmentTotals{totals: totals}, err
	}

	if options.level != evidence.ByWorkspace || s.WithDecisions {
		lines, err := s.decisionRoles(ctx, d)
		totals := evidence.SummarizeBy(options.level, lines, options.minDecisions)
		return departmentTotals{totals: totals, lines: lines}, err
	}

	// The request needs only the department's total, without the ids of its decisions. That is small enough to cache.
	cacheKey := fmt.Sprint("aggregates ", s.who, s.asOf.UnixMilli(), s.from.UnixMilli(), s.to.UnixMilli(),
		options.minDecisions, s.Scope, s.Area, s.Stage, s.Kind, s.Period.GetOrigin(), s.Initiative, " ", s.Session)
	return store.Cached(d.Workspace, cacheKey, func() (departmentTotals, error) {
		lines, err := s.decisionRoles(ctx, d)
		totals := evidence.SummarizeBy(options.level, lines, options.minDecisions)
		for i := range totals {
			totals[i].Decisions = nil
		}
		return departmentTotals{totals: totals}, err
	})
}

// passesRoleFilter reports whether a row passes the request's role filter. isCounted is false if the statistics exclude
// the row, for example a department with too few decisions.
func (s *selection) passesRoleFilter(rowRole role.Role, isCounted bool) bool {
	switch s.Role {
	case "":
		return true
	case "counted": // any role, as long as the row is included in the statistics
		return isCounted
	case "left_out":
		return !isCounted
	default:
		return isCounted && string(rowRole) == s.Role
	}
}

// pendingRow is an aggregated result that has not been converted to a response row yet.
type pendingRow struct {
	evidence.Aggregate
	departmentsLeftOut int // departments that were omitted because they have too few decisions
}

// addPage filters rows by role and adds the requested page to resp. It converts only the rows on that page to API
// messages, because computing confidence intervals is expensive and a year has thousands of sessions.
func (s *selection) addPage(resp *apiv1.ListRoleLedgerResponse, rows []pendingRow) {
	rows = slices.DeleteFunc(rows, func(row pendingRow) bool {
		hasEnoughDecisions := !row.TooFew
		return !s.passesRoleFilter(row.Role, hasEnoughDecisions)
	})
	resp.Total = uint32(len(rows))

	for _, pending := range paginate(rows, s.Skip, s.Limit) {
		row := ledgerRow(pending.Aggregate)
		if s.WithDecisions {
			row.Decisions = pending.Decisions
		}
		if pending.departmentsLeftOut > 0 {
			row.Excluded["too_few"] = uint32(pending.departmentsLeftOut)
		}
		resp.Rows = append(resp.Rows, row)
	}
}

// paginate skips the first skip rows and returns at most limit of the rest. A limit of 0 means no limit.
func paginate[Row any](rows []Row, skip, limit uint32) []Row {
	rows = rows[min(int(skip), len(rows)):]
	if limit > 0 {
		rows = rows[:min(int(limit), len(rows))]
	}

	return rows
}

// decisionRoles returns one line for each of a department's decisions that match the request. A line holds the role
// that the selected stakeholder group had in the decision, as of s.asOf.
func (s *selection) decisionRoles(ctx context.Context, d department) (lines []evidence.Line, err error) {
	var where tables.Where
	where.Add("r.who = ?", s.who)
	where.Add("d.phase = ?", int(decision.Closed))
	where.Add("d.closed_at <= ?", s.asOf.UnixMilli())
	where.AddIf(s.Initiative != "", "d.initiative = ?", s.Initiative)
	where.AddIf(s.Session != "", "d.session = ?", s.Session)
	where.AddIf(!s.from.IsZero(), "d.closed_at >= ?", s.from.UnixMilli())
	where.AddIf(!s.to.IsZero(), "d.closed_at < ?", s.to.UnixMilli())
	where.AddFacets(s) // scope, subject area and stage
	where.AddOrigin(s.Period.GetOrigin())
	where.AddIf(s.Kind != 0, "f.kind = ?", int32(s.Kind))

	// The aliases are d for the decision, r for the role, g for the initiative's label and f for the session.
	joins := tables.JoinLabel("d.initiative", "d.first_seq", s.usesLatestLabels())
	if s.Kind != 0 {
		joins += " LEFT JOIN facet f ON f.key = d.session"
	}

	query := tables.SQL("read ledger", `SELECT d.initiative, d.session, d.own, d.closed_at, d.last_at, d.aggregate,
		r.role, r.reason, coalesce(g.scope, 0), coalesce(g.area, 0)
		FROM decision d JOIN ledger r ON r.closed_at = d.closed_at AND r.decision = d.aggregate`+
		joins+where.String()+` ORDER BY d.closed_at, d.first_seq`, where.Args...)

	line := evidence.Line{Workspace: d.ID, Region: d.region, Who: s.who}
	var localID string
	var closedAt, lastEventAt, rowID int64
	var outdated []outdatedRole
	columns := []any{
		&line.Initiative, &line.Session, &localID, &closedAt, &lastEventAt, &rowID, &line.Role, &line.Reason,
		&line.Scope, &line.Area,
	}
	err = query.Each(ctx, d.DB, columns, func() error {
		if lastEventAt > s.asOf.UnixMilli() { // the stored role depends on events after the requested time
			outdated = append(outdated, outdatedRole{index: len(lines), rowID: rowID})
		}
		line.Decision, line.ClosedAt = line.Session+":"+localID, time.UnixMilli(closedAt).UTC()
		lines = append(lines, line)
		return nil
	})
	if err != nil || len(outdated) == 0 {
		return lines, err
	}

	return s.recomputePastRoles(ctx, d, lines, outdated)
}

// outdatedRole points to a decision whose role must be recomputed, because the stored role depends on events after the
// requested time.
type outdatedRole struct {
	// index is the decision's position in the list of lines.
	index int
	// rowID is the decision's row id in the table "aggregate".
	rowID int64
}

// pastRoleKey is the cache key for one stakeholder group's role in one decision as of a past time. The cache pays off
// because someone who examines a past date loads several pages about it.
type pastRoleKey struct {
	workspace, decision, who string
	asOfMilli                int64
}

// pastRole is a cached role that was recomputed as of a past time.
type pastRole struct {
	tables.GroupRole
	hasRole bool   // false if the group had no role at that time
	seq     uint64 // the result is valid until the workspace has a later commit
}

// maxPastRoles is the capacity of the cache of past roles. Each entry takes about 200 bytes.
const maxPastRoles = 32768

// recomputePastRoles corrects the lines (one per decision) whose stored role depends on events after s.asOf. outdated
// points to these lines. Each gets the role that applied at s.asOf, or is removed if the stakeholder group had no role
// then.
func (s *selection) recomputePastRoles(
	ctx context.Context, d department, lines []evidence.Line, outdated []outdatedRole,
) ([]evidence.Line, error) {
	cache, currentSeq := s.queries.pastRoles, d.Sequence()
	cacheKey := func(line *evidence.Line) pastRoleKey {
		return pastRoleKey{workspace: d.ID, decision: line.Decision, who: s.who, asOfMilli: s.asOf.UnixMilli()}
	}
	lacksRoleByDecision := map[string]bool{}
	setRole := func(line *evidence.Line, past pastRole) {
		line.Role, line.Reason = past.Role, past.Reason
		lacksRoleByDecision[line.Decision] = !past.hasRole
	}

	var uncached []*evidence.Line
	var uncachedRowIDs []int64
	for _, entry := range outdated {
		line := &lines[entry.index]
		if past, cached := cache.Get(cacheKey(line)); cached && past.seq == currentSeq {
			setRole(line, past)
		} else {
			uncached = append(uncached, line)
			uncachedRowIDs = append(uncachedRowIDs, entry.rowID)
		}
	}

	history := d.AsOf(s.asOf)
	err := history.Each(ctx, uncachedRowIDs, func(i int) error {
		decisionFacts, err := history.Case(ctx, uncached[i].Decision)
		if err != nil {
			return err
		}

		past := pastRole{seq: currentSeq}
		if decisionFacts != nil {
			judgement, hasRole := role.JudgeOf(decisionFacts, s.who)
			past.Role, past.Reason, past.hasRole = judgement.Role, judgement.Reason, hasRole
		}
		cache.Add(cacheKey(uncached[i]), past)
		setRole(uncached[i], past)
		return nil
	})

	return slices.DeleteFunc(lines, func(line evidence.Line) bool { return lacksRoleByDecision[line.Decision] }), err
}
