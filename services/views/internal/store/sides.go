package store

import (
	"context"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/aggregate"
	"tavolo/services/views/internal/tables"
)

// load returns an aggregate as the reader of the query may know it. All queries get their aggregates here, so that a
// member's response is computed without other people's sides.
func (w *Workspace) load(ctx context.Context, rowID int64, key aggregate.Key, lastSeq int64) (*aggregate.Aggregate, error) {
	agg, err := w.loadCached(ctx, rowID, key, lastSeq)
	if err != nil {
		return agg, err
	}
	return w.ForReader(ctx, agg)
}

// ForReader removes the sides that the reader of the query may not know from an aggregate that Fold has returned.
func (w *Workspace) ForReader(ctx context.Context, agg *aggregate.Aggregate) (*aggregate.Aggregate, error) {
	reader, isMember := bus.Member(ctx)
	if !isMember || agg == nil || agg.Kind == aggregate.Workspace {
		return agg, nil
	}

	current := w
	if w.Reader.IsPast() { // a consent that is withdrawn today also hides the side in earlier states
		current = w.Current()
	}

	group, err := current.Get(bus.WithAllSides(ctx), aggregate.Initiative, tables.InitiativeID(agg.ID))
	if err != nil {
		return nil, err
	}
	return agg.WithoutSides(reader, group.Initiative), nil
}
