package views

import (
	"context"
	"database/sql"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/evidence"
)

// Columns for grouping decisions, stored in a table of their own, so that a list of a year does not fold every
// session for its kind.

// writeFacet writes the row of an initiative or a session. Other aggregates have none.
func writeFacet(ctx context.Context, tx *sql.Tx, id int64, a *aggregate.Aggregate) error {
	home, _ := a.InitiativeKey()
	var scope, area, stage, kind int32
	var openedAt int64
	var strict, broad, unsaid bool

	switch a.Kind {
	case aggregate.Initiative:
		scope, area, stage = int32(a.Initiative.Scope), int32(a.Initiative.Area), int32(a.Initiative.Stage)
	case aggregate.Session:
		kind, openedAt = int32(a.Session.Kind), unixMilli(a.Session.OpenedAt)
		unsaid = evidence.Unsaid(a.Session)
		for _, seat := range a.Session.Seats {
			strict = strict || evidence.InView(evidence.Strict, seat.Capacity)
			broad = broad || evidence.InView(evidence.Broad, seat.Capacity)
		}
	default:
		return nil
	}

	_, err := tx.ExecContext(ctx, `INSERT OR REPLACE INTO facet (aggregate, key, initiative, scope, area, stage, kind, opened_at, strict, broad, unsaid) VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`,
		id, a.ID, home.ID, scope, area, stage, kind, openedAt, strict, broad, unsaid)
	return err
}
