package evaluation

import (
	"context"
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// The role ledger lists the role that one stakeholder group had in each decision. This file filters the stored roles
// with SQL, and package evidence aggregates them.

func (q *Queries) listRoleLedger(
	ctx context.Context, reader *store.Reader, req *apiv1.ListRoleLedgerRequest,
) (*apiv1.ListRoleLedgerResponse, error) {
	s, err := q.newSelection(ctx, reader, req)
	if err != nil {
		return nil, err
	}

	resp := &apiv1.ListRoleLedgerResponse{
		Rules: role.Version, AsOf: timestamppb.New(s.asOf), KnownAt: reader.KnownAt(), Who: s.stakeholders,
	}
	if resp.ReceivedLeftOut, err = s.addReceived(needs{acceptsSummary: !s.filtersDecisions()}); err != nil {
		return nil, err
	}
	resp.Received = s.receivedMessages()

	summaries, err := mapDepartments(ctx, s, s.summarizeRoles)
	for _, summary := range summaries {
		resp.Rows = append(resp.Rows, ledgerRow(summary))
		resp.Decisions += uint32(summary.Total())
	}
	resp.Total = uint32(len(resp.Rows))
	return resp, err
}

// anyNumber is the minimum number of decisions in a row, which has no role of its own.
const anyNumber = 1

func (s *selection) summarizeRoles(ctx context.Context, d department) (evidence.Aggregate, error) {
	if d.signed != nil {
		return d.signed.summary(), nil
	}
	if summary, ok, err := s.totalFromCounts(ctx, d); ok || err != nil {
		return summary, err
	}

	cacheKey := fmt.Sprint("aggregates ", s.stakeholders, s.asOf.UnixMilli(), s.from.UnixMilli(), s.to.UnixMilli(),
		s.Scope, s.Area, s.Stage, s.Kind, s.Period.GetOrigin(), s.Initiative, " ", s.Session)
	return store.Cached(d.Workspace, cacheKey, func() (evidence.Aggregate, error) {
		lines, err := s.decisionRoles(ctx, d)
		return evidence.Summarize(d.ID, lines), err
	})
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
