package store

import (
	"context"

	"tavolo/pkg/domain/aggregate"
	"tavolo/services/views/internal/tables"
)

// The lookups in this file return the items that can be put on an agenda (docs/rules/ownership.md), in order of
// creation. They skip finished items with the help of indexes, without loading them.

// undecidedItemsSQL is the start of an SQL query for an initiative's agenda items that have no decision. The caller
// appends a comparison for l.relation, such as "= ?".
const undecidedItemsSQL = `SELECT l.aggregate FROM link l
	WHERE l.target = ? AND NOT EXISTS (SELECT 1 FROM decision WHERE item = l.aggregate) AND l.relation `

// itemIDSQL is an SQL expression for the item's id, for use with undecidedItemsSQL. It is a subquery rather than a
// join, so that it runs only for the few items without a decision.
const itemIDSQL = `(SELECT key FROM aggregate WHERE id = l.aggregate)`

// UndecidedProposals returns the proposed agenda items that are neither admitted nor refused. It omits items that have
// a decision or were on the agenda of a closed meeting.
func (w *Workspace) UndecidedProposals(ctx context.Context, initiativeID string) ([]*aggregate.Aggregate, error) {
	return w.pendingItems(ctx, tables.ProposedIn, initiativeID)
}

// AcceptedItems returns the agenda items that were admitted for discussion. It omits items that have a decision or were
// on the agenda of a closed meeting.
func (w *Workspace) AcceptedItems(ctx context.Context, initiativeID string) ([]*aggregate.Aggregate, error) {
	return w.pendingItems(ctx, tables.AcceptedIn, initiativeID)
}

// pendingItems returns the agenda items that are linked to an initiative by relation and are still pending. An item is
// pending until it has a decision, or until a meeting with it on the agenda has closed (a DealtWith link).
func (w *Workspace) pendingItems(
	ctx context.Context, relation tables.Relation, initiativeID string,
) ([]*aggregate.Aggregate, error) {
	const condition = `id IN (` + undecidedItemsSQL + `= ?
		AND NOT EXISTS (SELECT 1 FROM link WHERE relation = ? AND target = ` + itemIDSQL + `))`
	return w.listWhere(ctx, condition, initiativeID, string(relation), string(tables.DealtWith))
}

// DiscussedItems returns up to limit agenda items that were discussed in a closed meeting without a decision. It
// prefers items of the latest meetings.
func (w *Workspace) DiscussedItems(ctx context.Context, initiativeID string, limit int) ([]*aggregate.Aggregate, error) {
	// endedAt is the closing time of the last meeting that had the item on its agenda, or NULL if there is none.
	const endedAt = `(SELECT max(at) FROM link WHERE relation = '` + string(tables.DealtWith) + `'
		AND target = ` + itemIDSQL + `)`
	const condition = `id IN (` + undecidedItemsSQL + `IN (?, ?)
		AND ` + endedAt + ` IS NOT NULL ORDER BY ` + endedAt + ` DESC, l.aggregate DESC LIMIT ?)`
	return w.listWhere(ctx, condition, initiativeID, string(tables.ProposedIn), string(tables.AcceptedIn), limit)
}

// RefusedItems returns up to limit items that were refused most recently. Some of them may have been admitted since.
func (w *Workspace) RefusedItems(ctx context.Context, initiativeID string, limit int) ([]*aggregate.Aggregate, error) {
	const condition = `id IN (` + undecidedItemsSQL + `= ? ORDER BY l.at DESC LIMIT ?)`
	return w.listWhere(ctx, condition, initiativeID, string(tables.RefusedIn), limit)
}
