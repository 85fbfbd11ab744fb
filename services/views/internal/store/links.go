package store

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/services/views/internal/tables"
)

// The lookups in this file use indexes, so their cost does not grow with the history of an initiative.

// FindAll returns the aggregates with the given ids, in order of creation. It skips unknown ids.
func (w *Workspace) FindAll(ctx context.Context, kind aggregate.Kind, ids ...string) ([]*aggregate.Aggregate, error) {
	if len(ids) == 0 {
		return nil, nil
	}

	return w.listWhere(ctx, `kind = ? AND key IN (SELECT value FROM json_each(?))`, string(kind), JSONList(ids))
}

// Linked returns the aggregates that have a link of the given relation to any of the targets, in order of creation. For
// example, ItemToSession and a session id return the agenda items that were discussed in that session.
func (w *Workspace) Linked(
	ctx context.Context, relation tables.Relation, targets ...string,
) ([]*aggregate.Aggregate, error) {
	if len(targets) == 0 {
		return nil, nil
	}

	const condition = `id IN (SELECT aggregate FROM link
		WHERE relation = ? AND target IN (SELECT value FROM json_each(?)))`
	return w.listWhere(ctx, condition, string(relation), JSONList(targets))
}

// LinkedAnywhere is Linked for all targets.
func (w *Workspace) LinkedAnywhere(ctx context.Context, relation tables.Relation) ([]*aggregate.Aggregate, error) {
	return w.listWhere(ctx, `id IN (SELECT aggregate FROM link WHERE relation = ?)`, string(relation))
}

// LinkedDuring returns the aggregates that point to target through relation, in order of creation. For example, it
// finds a group's closed meetings. It considers only links whose time lies between from and to, inclusive.
func (w *Workspace) LinkedDuring(
	ctx context.Context, relation tables.Relation, target string, from, to time.Time,
) ([]*aggregate.Aggregate, error) {
	const condition = `id IN (SELECT aggregate FROM link WHERE relation = ? AND target = ? AND at BETWEEN ? AND ?)`
	return w.listWhere(ctx, condition, string(relation), target, from.UnixMilli(), to.UnixMilli())
}

// LastLinked returns the aggregate that was linked to target most recently before the given time. The result has one
// element, or none if no such aggregate exists.
func (w *Workspace) LastLinked(
	ctx context.Context, relation tables.Relation, target string, before time.Time,
) ([]*aggregate.Aggregate, error) {
	const condition = `id IN (SELECT aggregate FROM link WHERE relation = ? AND target = ? AND at < ?
		ORDER BY at DESC, aggregate DESC LIMIT 1)`
	return w.listWhere(ctx, condition, string(relation), target, before.UnixMilli())
}

// DecisionsOn returns the decisions on any of the given agenda items, in order of creation. It omits decisions that
// were struck from the record.
func (w *Workspace) DecisionsOn(ctx context.Context, itemIDs ...string) ([]*aggregate.Aggregate, error) {
	const condition = `id IN (SELECT d.aggregate FROM aggregate i JOIN decision d ON d.item = i.id
		WHERE i.kind = 'item' AND i.key IN (SELECT value FROM json_each(?)))`
	return w.listWhere(ctx, condition, JSONList(itemIDs))
}

// Questionnaires returns, in order of creation, each questionnaire that is addressed to the participants of the
// session, is about one of the agenda items, or is listed in ids.
func (w *Workspace) Questionnaires(
	ctx context.Context, sessionID string, itemIDs, ids []string,
) ([]*aggregate.Aggregate, error) {
	const condition = `id IN (SELECT aggregate FROM link WHERE relation = ? AND target = ?
		UNION ALL SELECT aggregate FROM link WHERE relation = ? AND target IN (SELECT value FROM json_each(?))
		UNION ALL SELECT id FROM aggregate WHERE kind = 'questionnaire' AND key IN (SELECT value FROM json_each(?)))`
	return w.listWhere(ctx, condition, string(tables.QuestionnaireToSession), sessionID,
		string(tables.QuestionnaireToItem), JSONList(itemIDs), JSONList(ids))
}

// SessionsFrom returns the first twenty sessions of a group from a time on, in order of creation.
func (w *Workspace) SessionsFrom(
	ctx context.Context, initiativeID string, from time.Time,
) ([]*aggregate.Aggregate, error) {
	const condition = `id IN (SELECT aggregate FROM listed WHERE initiative = ? AND kind = 'session' AND at >= ?
		ORDER BY at LIMIT 20)`
	return w.listWhere(ctx, condition, initiativeID, from.UnixMilli())
}

// Union concatenates lists of aggregates and keeps only the first occurrence of each aggregate.
func Union(lists ...[]*aggregate.Aggregate) (union []*aggregate.Aggregate) {
	seen := map[aggregate.Key]bool{}
	for _, agg := range slices.Concat(lists...) {
		if !seen[agg.Key] {
			seen[agg.Key] = true
			union = append(union, agg)
		}
	}

	return union
}

// JSONList returns ids as the argument of SQLite's json_each, which is how a query takes a list of any length.
func JSONList[ID string | int64](ids []ID) string {
	nonNilIDs := append([]ID{}, ids...)   // a nil slice would be encoded as null
	encoded, _ := json.Marshal(nonNilIDs) // cannot fail for strings and numbers
	return string(encoded)
}
