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

type readerKey struct{}

// AllSides returns a context in which a member's query loads all sides. It is for the roles of sides and the figures
// about them: the query must ask WithholdsRoles or Released, and the gateway passes on only a fixed part
// (access/sides.go).
func AllSides(ctx context.Context) context.Context {
	if reader, isMember := bus.Member(ctx); isMember {
		return context.WithValue(bus.WithAllSides(ctx), readerKey{}, reader)
	}
	return ctx
}

// WithAllSides runs endpoints under AllSides.
func WithAllSides(endpoints []bus.Endpoint) []bus.Endpoint {
	for i, endpoint := range endpoints {
		endpoints[i].Handler = func(ctx context.Context, request []byte) ([]byte, error) {
			return endpoint.Handler(AllSides(ctx), request)
		}
	}

	return endpoints
}

// Member is bus.Member, also under AllSides.
func Member(ctx context.Context) (reader string, isMember bool) {
	if reader, isMember = ctx.Value(readerKey{}).(string); isMember {
		return reader, true
	}
	return bus.Member(ctx)
}

// Released returns an SQL condition that leaves out the decisions whose roles the reader does not get yet. waits is an
// SQL expression for the column of that name. The projector writes it together with the roles, so a statement never
// sees one without the other. A cached result needs the condition in its key.
func Released(ctx context.Context, waits string) string {
	if _, isMember := Member(ctx); isMember {
		return "NOT " + waits
	}
	return "TRUE"
}
