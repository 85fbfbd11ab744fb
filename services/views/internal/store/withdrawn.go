package store

import (
	"cmp"
	"context"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/item"
	"tavolo/services/views/internal/tables"
)

// WithdrawnEarly returns the ids of those items that were withdrawn before a meeting took them up
// (docs/rules/ownership.md).
func (w *Workspace) WithdrawnEarly(ctx context.Context, items []*aggregate.Aggregate) (ids []string, err error) {
	wasSpoken := func(c item.Contribution) bool { return !c.Beforehand }
	for _, topic := range items {
		if topic.Item.Phase != item.Withdrawn || slices.ContainsFunc(topic.Item.Contributions, wasSpoken) {
			continue
		}

		decisions, decisionsErr := w.DecisionsOn(ctx, topic.ID)
		closed, closedErr := w.Linked(ctx, tables.ClosedSessionToItem, topic.ID)
		open, openErr := w.listWhere(ctx,
			`id IN (SELECT aggregate FROM listed WHERE initiative = ? AND kind = 'session' AND state = ?)`,
			tables.InitiativeID(topic.ID), tables.SessionOpen)
		if err := cmp.Or(decisionsErr, closedErr, openErr); err != nil {
			return nil, err
		}

		hasTopic := func(meeting *aggregate.Aggregate) bool { return slices.Contains(meeting.Session.Items, topic.ID) }
		if len(decisions) == 0 && len(closed) == 0 && !slices.ContainsFunc(open, hasTopic) {
			ids = append(ids, topic.ID)
		}
	}
	return ids, nil
}

// AllWithdrawnEarly is WithdrawnEarly for all items of a group. It loads only the refused and the withdrawn ones.
func (w *Workspace) AllWithdrawnEarly(ctx context.Context, initiativeID string) ([]string, error) {
	const condition = `id IN (SELECT aggregate FROM listed WHERE initiative = ? AND kind = 'item'
		EXCEPT SELECT aggregate FROM link WHERE relation IN (?, ?) AND target = ?)`
	items, err := w.listWhere(ctx, condition,
		initiativeID, string(tables.ProposedItemToGroup), string(tables.AdmittedItemToGroup), initiativeID)
	if err != nil {
		return nil, err
	}
	return w.WithdrawnEarly(ctx, items)
}
