package sqlq

import (
	"context"
	"slices"
	"strings"
	"sync"
)

// Reads counts the rows and table scans of the SQL statements that one query runs. It is safe for concurrent use.
type Reads struct {
	mu    sync.Mutex
	rows  int64
	scans []string
}

// readsContextKey is the context key under which CountReads stores a *Reads.
type readsContextKey struct{}

// CountReads returns a context under which SQL statements add their row counts and full table scans to reads. This
// about doubles the cost of each statement.
func CountReads(ctx context.Context, reads *Reads) context.Context {
	return context.WithValue(ctx, readsContextKey{}, reads)
}

// Totals returns the number of rows that the statements returned, and the statements that scanned a whole table.
func (r *Reads) Totals() (rows int64, scans []string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.rows, slices.Clone(r.scans)
}

func (q Query) noteRead(rows int64) {
	reads, isCounting := q.conn.ctx.Value(readsContextKey{}).(*Reads)
	if !isCounting {
		return
	}
	scansTable := q.scansTable()

	reads.mu.Lock()
	defer reads.mu.Unlock()

	reads.rows += rows
	if scansTable && !slices.Contains(reads.scans, q.statement) {
		reads.scans = append(reads.scans, q.statement)
	}
}

// scansTable returns false if the plan cannot be read.
func (q Query) scansTable() bool {
	plan, err := q.conn.db.QueryContext(q.conn.ctx, "EXPLAIN QUERY PLAN "+q.statement, q.args...)
	if err != nil {
		return false
	}
	defer func() { _ = plan.Close() }()

	var id, parent, unused int
	var step string
	for plan.Next() && plan.Scan(&id, &parent, &unused, &step) == nil {
		source, isScan := strings.CutPrefix(step, "SCAN ")
		isSubquery := strings.HasPrefix(source, "(")
		// SQLite's plan also says "SCAN" for constants, subqueries and virtual tables such as json_each.
		isNotStoredTable := source == "CONSTANT ROW" || isSubquery || strings.Contains(source, "VIRTUAL TABLE")
		if isScan && !isNotStoredTable {
			return true
		}
	}

	return false
}
