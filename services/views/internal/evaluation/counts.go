package evaluation

import (
	"context"
	"fmt"
	"slices"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/storage/sqlq"
	"tavolo/services/views/internal/store"
	"tavolo/services/views/internal/tables"
)

// countQuery selects decisions of one department in a form that can be answered from precomputed monthly counts (the
// table "tally"), without reading each decision.
type countQuery struct {
	ws *store.Workspace
	// stakeholders is the stakeholder group whose roles are counted.
	stakeholders        string
	initiatives         []string
	filtersByInitiative bool
	sessionKind         int32
	from, to            int64 // Unix milliseconds; from is inclusive, to is exclusive
}

// farFuture is a time, in Unix milliseconds, that is later than the close of any decision.
const farFuture = int64(1) << 60

// newCountQuery converts the selection to a query of one department's precomputed counts of decisions. It returns nil
// if the counts cannot answer the request. The counts reflect only the current state, and cannot be filtered by
// session or by origin (live or imported).
func (s *selection) newCountQuery(ctx context.Context, d department) (*countQuery, error) {
	if s.Session != "" || s.Period.GetOrigin() != 0 {
		return nil, nil
	}

	latest, err := readLatestDecisionTimes(ctx, d.Workspace, s.stakeholders)
	if err != nil {
		return nil, err
	}

	asOf := s.asOf.UnixMilli()
	if latest.lastChangedAt > asOf {
		// Check whether a decision that had closed by asOf changed afterwards, which makes the stored counts too new.
		// The query forces the index, because SQLite does not know that few rows are later than asOf.
		existsQuery := sqlq.On(ctx, d.DB).Query(`SELECT EXISTS (SELECT 1 FROM decision
			INDEXED BY decision_by_last WHERE last_at > ?1 AND closed_at <= ?1 AND closed_at > 0)`, asOf)
		var changedAfterAsOf bool
		if err := existsQuery.Scan(&changedAfterAsOf); err != nil || changedAfterAsOf {
			return nil, err
		}
	}

	countsQuery := &countQuery{
		ws: d.Workspace, stakeholders: s.stakeholders, sessionKind: int32(s.Kind), to: asOf + 1, // to is exclusive
	}
	initiatives, err := readInitiatives(ctx, d.Workspace)
	if err != nil {
		return nil, err
	}
	for _, initiative := range initiatives {
		everMatched, alwaysMatched := s.matchesInitiative(initiative)
		switch {
		case alwaysMatched:
			countsQuery.initiatives = append(countsQuery.initiatives, initiative.id)
		case everMatched:
			return nil, nil
		default:
			countsQuery.filtersByInitiative = true
		}
	}

	if !s.from.IsZero() {
		countsQuery.from = s.from.UnixMilli()
	}
	if !s.to.IsZero() {
		countsQuery.to = min(countsQuery.to, s.to.UnixMilli())
	}
	if countsQuery.to > latest.lastClosedAt { // no decision is later, so the last month's precomputed count can be used
		countsQuery.to = farFuture
	}

	return countsQuery, nil
}

// A zero filter passes every value.
func passesFilter[T comparable](filter, value T) bool {
	var zero T
	return filter == zero || filter == value
}

// latestDecisionTimes says when a department's closed decisions last changed and when the last one closed, in Unix
// milliseconds.
type latestDecisionTimes struct {
	lastChangedAt int64
	lastClosedAt  int64
}

// The closing time considers only decisions with a stored role for the given stakeholders. The result is cached.
func readLatestDecisionTimes(ctx context.Context, ws *store.Workspace, groupCode string) (latestDecisionTimes, error) {
	return store.Cached(ws, "ledger extent "+groupCode, func() (latest latestDecisionTimes, err error) {
		query := sqlq.On(ctx, ws.DB).Query(`SELECT
			coalesce((SELECT last_at FROM decision INDEXED BY decision_by_last
				WHERE closed_at > 0 ORDER BY last_at DESC LIMIT 1), 0),
			coalesce((SELECT max(closed_at) FROM ledger WHERE who = ?), 0)`, groupCode)
		err = query.Scan(&latest.lastChangedAt, &latest.lastClosedAt)
		return latest, err
	})
}

// count returns the number of decisions for each role and reason. It reads whole months from the table "tally", which
// has precomputed counts. For the partial months at both ends of the period it counts rows of the table "ledger", which
// has one row per decision and stakeholder group (column "who").
func (c *countQuery) count(ctx context.Context) ([]role.Tally, error) {
	if len(c.initiatives) == 0 || c.from >= c.to {
		return nil, nil
	}

	initiativeCondition := "initiative = ''" // these rows have the sum of all initiatives
	if c.filtersByInitiative {
		initiativeCondition = "initiative <> ''"
	}

	firstMonth, endMonth, partialMonths := c.splitIntoMonths()
	counts, err := c.runGrouped(ctx, `SELECT role, reason, sum(n) FROM tally
		WHERE who = ? AND `+initiativeCondition+` AND month >= ? AND month < ?`, c.stakeholders, firstMonth, endMonth)
	for _, partial := range partialMonths {
		if err == nil && partial.from < partial.to {
			var partialCounts []role.Tally
			partialCounts, err = c.runGrouped(ctx, `SELECT role, reason, count(*) FROM ledger
				WHERE who = ? AND closed_at >= ? AND closed_at < ?`, c.stakeholders, partial.from, partial.to)
			counts = slices.Concat(counts, partialCounts) // append would change the cached slice
		}
	}
	return counts, err
}

// timeRange is a span of time in Unix milliseconds. from is inclusive and to is exclusive.
type timeRange struct{ from, to int64 }

// splitIntoMonths splits the query's period into the whole calendar months [firstMonth, endMonth), and the partial
// months before and after them. A partial month may be empty.
func (c *countQuery) splitIntoMonths() (firstMonth, endMonth int64, partialMonths []timeRange) {
	firstMonth, endMonth = 0, farFuture
	if c.from > 0 {
		firstMonth = tables.MonthNumber(c.from-1) + 1 // the first month that starts at or after c.from
		partialMonths = append(partialMonths, timeRange{from: c.from, to: min(c.to, tables.MonthStart(firstMonth))})
	}
	if c.to < farFuture {
		endMonth = max(tables.MonthNumber(c.to), firstMonth)
		partialMonths = append(partialMonths, timeRange{from: max(c.from, tables.MonthStart(endMonth)), to: c.to})
	}

	return firstMonth, endMonth, partialMonths
}

// runGrouped appends c's filter and a GROUP BY clause to query, runs it, and caches the result. query must select the
// role, the reason and a count.
func (c *countQuery) runGrouped(ctx context.Context, query string, args ...any) ([]role.Tally, error) {
	filter, filterArgs := c.filterSQL()
	query += filter + " GROUP BY 1, 2"
	args = append(args, filterArgs...)

	return store.Cached(c.ws, query+fmt.Sprint(args...), func() ([]role.Tally, error) {
		statement := sqlq.On(ctx, c.ws.DB).Query(query, args...)
		var row role.Tally
		return statement.Select(&row, &row.Role, &row.Reason, &row.N)
	})
}

func (c *countQuery) filterSQL() (conditions string, args []any) {
	if c.filtersByInitiative {
		conditions += " AND initiative IN (" + sqlq.Repeat("?", len(c.initiatives)) + ")"
		for _, id := range c.initiatives {
			args = append(args, id)
		}
	}
	if c.sessionKind != 0 {
		conditions += " AND kind = ?"
		args = append(args, c.sessionKind)
	}

	return conditions, args
}

// totalFromCounts computes one department's role totals from the precomputed monthly counts. ok is false if those
// counts cannot answer the request.
func (s *selection) totalFromCounts(ctx context.Context, d department) (total evidence.Aggregate, ok bool, err error) {
	query, err := s.newCountQuery(ctx, d)
	if query == nil {
		return total, false, err
	}

	counts, err := query.count(ctx)
	if err != nil {
		return total, false, err
	}

	return evidence.OverTallies(d.ID, counts, anyNumber), true, nil
}
