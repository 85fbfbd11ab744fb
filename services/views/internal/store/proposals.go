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
	return w.pendingItems(ctx, tables.ProposedItemToGroup, initiativeID)
}

// AdmittedItems returns the agenda items that were admitted for discussion and still await it. It omits items that have
// a decision or were on the agenda of a closed meeting.
func (w *Workspace) AdmittedItems(ctx context.Context, initiativeID string) ([]*aggregate.Aggregate, error) {
	return w.pendingItems(ctx, tables.AdmittedItemToGroup, initiativeID)
}

// pendingItems returns an initiative's agenda items that await discussion: they have no decision, and no closed meeting
// had them on its agenda. relation selects either the proposed or the admitted items.
func (w *Workspace) pendingItems(
	ctx context.Context, relation tables.Relation, initiativeID string,
) ([]*aggregate.Aggregate, error) {
	// undecidedItemsSQL ends with "l.relation", so "= ?" completes the comparison.
	const condition = `id IN (` + undecidedItemsSQL + `= ?
		AND NOT EXISTS (SELECT 1 FROM link WHERE relation = ? AND target = ` + itemIDSQL + `))`
	return w.listWhere(ctx, condition, initiativeID, string(relation), string(tables.ClosedSessionToItem))
}

// DiscussedItems returns the agenda items that were discussed in a closed meeting without a decision. If there are more
// than limit, it returns the items of the latest meetings.
func (w *Workspace) DiscussedItems(ctx context.Context, initiativeID string, limit int) ([]*aggregate.Aggregate, error) {
	// endedAt is the closing time of the last meeting that had the item on its agenda, or NULL if there is none.
	const endedAt = `(SELECT max(at) FROM link WHERE relation = '` + string(tables.ClosedSessionToItem) + `'
		AND target = ` + itemIDSQL + `)`
	// undecidedItemsSQL ends with "l.relation", so "IN (?, ?)" selects proposed and admitted items.
	const condition = `id IN (` + undecidedItemsSQL + `IN (?, ?)
		AND ` + endedAt + ` IS NOT NULL ORDER BY ` + endedAt + ` DESC, l.aggregate DESC LIMIT ?)`
	return w.listWhere(ctx, condition, initiativeID,
		string(tables.ProposedItemToGroup), string(tables.AdmittedItemToGroup), limit)
}

// RefusedItems returns up to limit agenda items that have no decision and were refused most recently. A refusal can be
// reversed, so the caller must check each item's current phase.
func (w *Workspace) RefusedItems(ctx context.Context, initiativeID string, limit int) ([]*aggregate.Aggregate, error) {
	const condition = `id IN (` + undecidedItemsSQL + `= ? ORDER BY l.at DESC LIMIT ?)` // "= ?" compares l.relation
	return w.listWhere(ctx, condition, initiativeID, string(tables.RefusedItemToGroup), limit)
}
