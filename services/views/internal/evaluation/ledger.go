package evaluation

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/internal/storage/sqlq"
	"tavolo/pkg/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/evidence"
	"tavolo/pkg/domain/role"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// The role ledger lists the role that one stakeholder group had in each decision. This file filters the stored roles
// with SQL, and package evidence aggregates them.

// ledgerLevels maps the API's aggregation levels to those of package evidence.
var ledgerLevels = map[apiv1.LedgerLevel]evidence.Level{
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

func (q *Queries) listRoleLedger(
	ctx context.Context, reader *store.Reader, req *apiv1.ListRoleLedgerRequest,
) (*apiv1.ListRoleLedgerResponse, error) {
	level, isKnownLevel := ledgerLevels[req.Level]
	if !isKnownLevel || (req.Role != "" && level != evidence.ByDecision) {
		return nil, decider.Refuse("evidence/no-overall-role")
	}

	requestsFewDecisions := level == evidence.ByDecision && req.Limit > 0 && req.Limit <= maxDecisionsWithRoles
	if req.WithRoles && !requestsFewDecisions {
		return nil, decider.Refuse("evidence/roles-by-page",
			"found", strconv.Itoa(int(req.Limit)), "most", strconv.Itoa(maxDecisionsWithRoles))
	}

	s, err := q.newSelection(ctx, reader, req)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListRoleLedgerResponse{
		Rules: role.Version, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Who: s.stakeholders,
	}
	hasRowsBelowDepartments := level != evidence.ByWorkspace && level != evidence.ByQuarter
	resp.ReceivedLeftOut, err = s.addReceived(needs{
		decisions:      hasRowsBelowDepartments || req.WithDecisions,
		acceptsSummary: !s.filtersDecisions(),
	})
	if err != nil {
		return nil, err
	}

	resp.Received = s.receivedMessages()

	if err := s.addRows(ctx, resp, level); err != nil || !req.WithRoles {
		return resp, err
	}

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

// Rows are sorted by key, but a page of decisions is sorted newest first.
func (s *selection) addRows(ctx context.Context, resp *apiv1.ListRoleLedgerResponse, level evidence.Level) error {
	isDecisionPage := level == evidence.ByDecision && s.Limit > 0
	if isDecisionPage {
		if added, err := s.addPageFromCounts(ctx, resp); added || err != nil {
			return err
		}
	}

	results, err := s.summarizeDepartments(ctx, resp, level)
	if err != nil {
		return err
	}

	type sortOrder struct {
		closedAt  time.Time
		readIndex int // breaks ties
	}
	orderByRowKey := map[string]sortOrder{}
	var rows []evidence.Aggregate
	for _, result := range results {
		for _, decisionRole := range result.rolePerDecision {
			rowKey := decisionRole.Workspace + "/" + decisionRole.Decision
			orderByRowKey[rowKey] = sortOrder{closedAt: decisionRole.ClosedAt, readIndex: len(orderByRowKey)}
		}
		rows = append(rows, result.summaries...)
	}

	slices.SortStableFunc(rows, func(a, b evidence.Aggregate) int {
		if !isDecisionPage {
			return cmp.Compare(a.Key, b.Key)
		}
		orderA, orderB := orderByRowKey[a.Key], orderByRowKey[b.Key]
		return cmp.Or(orderB.closedAt.Compare(orderA.closedAt), cmp.Compare(orderA.readIndex, orderB.readIndex))
	})

	s.addPage(resp, rows)
	return nil
}

// anyNumber is the minimum number of decisions in a row. Only a single decision's row has a role, which is its own.
const anyNumber = 1

// departmentSummaries says how often a stakeholder group had each role (such as decisive) in a department's decisions.
type departmentSummaries struct {
	summaries       []evidence.Aggregate
	rolePerDecision []evidence.Line
}

func (s *selection) summarizeDepartments(
	ctx context.Context, resp *apiv1.ListRoleLedgerResponse, level evidence.Level,
) ([]departmentSummaries, error) {
	results, err := mapDepartments(ctx, s, func(ctx context.Context, d department) (departmentSummaries, error) {
		return s.summarizeRoles(ctx, d, level)
	})
	for i, result := range results {
		for _, summary := range result.summaries {
			resp.Decisions += uint32(summary.Total())
		}

		// A department without decisions still gets a row.
		if level == evidence.ByWorkspace && len(result.summaries) == 0 {
			results[i].summaries = []evidence.Aggregate{evidence.Summarize(s.departments[i].ID, nil)}
		}
	}

	return results, err
}

func (s *selection) summarizeRoles(ctx context.Context, d department, level evidence.Level) (departmentSummaries, error) {
	if d.signed != nil {
		return departmentSummaries{summaries: d.signed.summaries(level)}, nil
	}
	if summaries, ok, err := s.totalsFromCounts(ctx, d, level); ok || err != nil {
		return departmentSummaries{summaries: summaries}, err
	}

	if level != evidence.ByWorkspace || s.WithDecisions {
		rolePerDecision, err := s.decisionRoles(ctx, d)
		summaries := evidence.SummarizeBy(level, rolePerDecision)
		return departmentSummaries{summaries: summaries, rolePerDecision: rolePerDecision}, err
	}

	// The request needs only the department's total, without the ids of its decisions. That is small enough to cache.
	cacheKey := fmt.Sprint("aggregates ", s.stakeholders, s.asOf.UnixMilli(), s.from.UnixMilli(), s.to.UnixMilli(),
		s.Scope, s.Area, s.Stage, s.Kind, s.Period.GetOrigin(), s.Initiative, " ", s.Session)
	return store.Cached(d.Workspace, cacheKey, func() (departmentSummaries, error) {
		rolePerDecision, err := s.decisionRoles(ctx, d)
		summaries := evidence.SummarizeBy(level, rolePerDecision)
		for i := range summaries {
			summaries[i].Decisions = nil
		}
		return departmentSummaries{summaries: summaries}, err
	})
}

// passesRoleFilter reports whether a row passes the request's role filter. isCounted is false if the statistics exclude
// the decision.
func (s *selection) passesRoleFilter(rowRole role.Role, isCounted bool) bool {
	switch s.Role {
	case "":
		return true
	case "counted":
		return isCounted
	case "left_out":
		return !isCounted
	default:
		return isCounted && string(rowRole) == s.Role
	}
}

// addPage converts only the rows on the requested page to API messages, because computing confidence intervals is
// expensive and a year has thousands of sessions.
func (s *selection) addPage(resp *apiv1.ListRoleLedgerResponse, rows []evidence.Aggregate) {
	rows = slices.DeleteFunc(rows, func(row evidence.Aggregate) bool { return !s.passesRoleFilter(row.Role, row.Included > 0) })
	resp.Total = uint32(len(rows))

	for _, row := range paginate(rows, s.Skip, s.Limit) {
		responseRow := s.ledgerRow(row)
		if s.WithDecisions {
			responseRow.Decisions = row.Decisions
		}
		resp.Rows = append(resp.Rows, responseRow)
	}
}

// A limit of 0 means no limit.
func paginate[Row any](rows []Row, skip, limit uint32) []Row {
	rows = rows[min(int(skip), len(rows)):]
	if limit > 0 {
		rows = rows[:min(int(limit), len(rows))]
	}

	return rows
}

func (s *selection) decisionRoles(ctx context.Context, d department) (rolePerDecision []evidence.Line, err error) {
	// In one snapshot, so that the recomputed roles belong to the same commit as the stored ones.
	snapshot, seq, end, err := d.Begin(ctx)
	if err != nil {
		return nil, err
	}
	defer end()

	var where tables.Where
	where.Add("r.who = ?", s.stakeholders)
	where.Add("d.phase = ?", int(decision.Closed))
	where.Add("d.closed_at <= ?", s.asOf.UnixMilli())
	where.AddIf(s.Initiative != "", "d.initiative = ?", s.Initiative)
	where.AddIf(s.Session != "", "d.session = ?", s.Session)
	where.AddIf(!s.from.IsZero(), "d.closed_at >= ?", s.from.UnixMilli())
	where.AddIf(!s.to.IsZero(), "d.closed_at < ?", s.to.UnixMilli())
	where.AddClassification(s)
	where.AddOrigin(s.Period.GetOrigin())
	where.AddIf(s.Kind != 0, "f.kind = ?", int32(s.Kind))

	joins := tables.JoinClassification("d.initiative", "d.first_seq")
	if s.Kind != 0 {
		joins += " LEFT JOIN facet f ON f.key = d.session"
	}

	query := sqlq.On(ctx, snapshot.DB).Query(`SELECT d.initiative, d.session, d.own, d.closed_at, d.last_at, d.aggregate,
		r.role, r.reason, coalesce(g.scope, 0), coalesce(g.area, 0)
		FROM decision d JOIN ledger r ON r.closed_at = d.closed_at AND r.decision = d.aggregate`+
		joins+where.String()+` ORDER BY d.closed_at, d.first_seq`, where.Args...)

	decisionRole := evidence.Line{Workspace: d.ID}
	var localID string
	var closedAt, lastEventAt, rowID int64
	var outdated []decisionToRecompute
	columns := []any{
		&decisionRole.Initiative, &decisionRole.Session, &localID, &closedAt, &lastEventAt, &rowID,
		&decisionRole.Role, &decisionRole.Reason, &decisionRole.Scope, &decisionRole.Area,
	}
	err = query.EachInto(columns, func() error {
		if lastEventAt > s.asOf.UnixMilli() { // the stored role depends on events after the requested time
			outdated = append(outdated, decisionToRecompute{index: len(rolePerDecision), rowID: rowID})
		}
		decisionRole.Decision, decisionRole.ClosedAt = decisionRole.Session+":"+localID, time.UnixMilli(closedAt).UTC()
		rolePerDecision = append(rolePerDecision, decisionRole)
		return nil
	})
	if err != nil || len(outdated) == 0 {
		return rolePerDecision, err
	}

	return s.recomputePastRoles(ctx, snapshot, seq, rolePerDecision, outdated)
}

// decisionToRecompute identifies a decision that changed after the requested time. The role that the stakeholder group
// had in it at that time must be recomputed.
type decisionToRecompute struct {
	// index is the decision's position in the slice that decisionRoles returns.
	index int
	// rowID is the decision's row id in the table "aggregate".
	rowID int64
}

// pastRoleKey is the cache key for one stakeholder group's role in one decision as of a past time. The cache pays off
// because someone who examines a past date loads several pages about it.
type pastRoleKey struct {
	workspace, decision, stakeholders string
	asOfMilli                         int64
}

// pastRole is a cache entry. It says how much say a stakeholder group had in a decision, as known at a past time.
type pastRole struct {
	tables.GroupRole
	hasRole       bool
	computedAtSeq uint64 // the result is valid until the workspace has a later commit
}

// pastRoleCacheSize is the capacity of the cache for queries about a past date. An entry holds one stakeholder group's
// role in one decision, and takes about 200 bytes.
const pastRoleCacheSize = 32768

// recomputePastRoles corrects roles, which holds the stakeholder group's role in each decision. outdated lists the
// decisions that changed after s.asOf. Each of these gets the role that applied at s.asOf, or is removed if the group
// had no role then.
func (s *selection) recomputePastRoles(
	ctx context.Context, snapshot *store.Workspace, currentSeq uint64, roles []evidence.Line, outdated []decisionToRecompute,
) ([]evidence.Line, error) {
	cache := s.queries.pastRoleCache
	cacheKey := func(r *evidence.Line) pastRoleKey {
		return pastRoleKey{workspace: snapshot.ID, decision: r.Decision, stakeholders: s.stakeholders,
			asOfMilli: s.asOf.UnixMilli()}
	}
	shouldDropDecision := map[string]bool{}
	setRole := func(r *evidence.Line, cacheEntry pastRole) {
		r.Role, r.Reason = cacheEntry.Role, cacheEntry.Reason
		shouldDropDecision[r.Decision] = !cacheEntry.hasRole
	}

	var uncached []*evidence.Line
	var uncachedRowIDs []int64
	for _, entry := range outdated {
		r := &roles[entry.index]
		if cacheEntry, cached := cache.Get(cacheKey(r)); cached && cacheEntry.computedAtSeq == currentSeq {
			setRole(r, cacheEntry)
		} else {
			uncached = append(uncached, r)
			uncachedRowIDs = append(uncachedRowIDs, entry.rowID)
		}
	}

	history := snapshot.AsOf(s.asOf)
	err := history.Each(ctx, uncachedRowIDs, func(i int) error {
		decisionFacts, err := history.Case(ctx, uncached[i].Decision)
		if err != nil {
			return err
		}

		cacheEntry := pastRole{computedAtSeq: currentSeq}
		if decisionFacts != nil {
			judgement, hasRole := role.JudgeOf(decisionFacts, s.stakeholders)
			cacheEntry.Role, cacheEntry.Reason, cacheEntry.hasRole = judgement.Role, judgement.Reason, hasRole
		}
		cache.Add(cacheKey(uncached[i]), cacheEntry)
		setRole(uncached[i], cacheEntry)
		return nil
	})

	return slices.DeleteFunc(roles, func(r evidence.Line) bool { return shouldDropDecision[r.Decision] }), err
}
