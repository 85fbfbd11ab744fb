package store

import (
	"cmp"
	"context"

	"tavolo/pkg/domain/aggregate"
	"tavolo/services/views/internal/tables"
)

// Excerpt is a selection of an initiative's sessions, with their agenda items and decisions.
type Excerpt struct {
	Sessions, Items, Decisions []*aggregate.Aggregate
}

// LastSessions returns the latest open or closed sessions of an initiative, at most limit, in order of creation.
func (w *Workspace) LastSessions(ctx context.Context, initiativeID string, limit int) ([]*aggregate.Aggregate, error) {
	const condition = `id IN (SELECT aggregate FROM listed WHERE initiative = ? AND kind = 'session' AND state IN (?, ?)
		ORDER BY at DESC, aggregate DESC LIMIT ?)`
	return w.listWhere(ctx, condition, initiativeID, tables.SessionOpen, tables.SessionClosed, limit)
}

// Excerpt loads the decisions of the given sessions, and the items that are on their agendas or were discussed in them.
func (w *Workspace) Excerpt(ctx context.Context, sessions []*aggregate.Aggregate) (Excerpt, error) {
	var sessionIDs, itemIDs []string
	for _, meeting := range sessions {
		sessionIDs = append(sessionIDs, meeting.ID)
		itemIDs = append(itemIDs, meeting.Session.Items...)
	}

	agendaItems, agendaErr := w.FindAll(ctx, aggregate.Item, itemIDs...)
	discussedItems, discussedErr := w.Linked(ctx, tables.ItemToSession, sessionIDs...)
	decisions, decisionsErr := w.listWhere(ctx,
		`id IN (SELECT aggregate FROM decision WHERE session IN (SELECT value FROM json_each(?)))`, JSONList(sessionIDs))

	excerpt := Excerpt{Sessions: sessions, Items: Union(agendaItems, discussedItems), Decisions: decisions}
	return excerpt, cmp.Or(agendaErr, discussedErr, decisionsErr)
}
