package store

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/storage/sqlq"
	"tavolo/services/views/internal/tables"
)

// This file loads aggregates through a cache of folds. A fold is the state of an aggregate after its commits have been
// applied.
//
// Every client in a meeting reloads the session after each change, although at most one of its aggregates has changed.
// The cache therefore keeps each fold with the sequence of its last commit, and applies only the later commits. Queries
// share the cached folds and must not modify them.

// lastSeqSQL is an SQL expression for the sequence of an aggregate's last commit, for queries on the "aggregate" table.
const lastSeqSQL = `coalesce((SELECT max(seq) FROM record WHERE record.aggregate = aggregate.id), 0)`

// Locate returns the row id of an aggregate and the sequence of its last commit. Both are 0 if it does not exist.
func (w *Workspace) Locate(ctx context.Context, key aggregate.Key) (id, lastSeq int64, err error) {
	const query = `SELECT id, ` + lastSeqSQL + ` FROM aggregate WHERE kind = ? AND key = ?`
	readRow := func() (row aggregateRow, mayCache bool, err error) {
		err = sqlq.On(ctx, w.DB).Query(query, string(key.Kind), key.ID).Scan(&row.id, &row.lastSeq)
		return row, true, err
	}

	row, err := cachedLookup(w, &w.database.locationCache, string(key.Kind)+" "+key.ID, readRow)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, 0, nil
	}

	return row.id, row.lastSeq, err
}

// Find returns the current state of an aggregate, or nil if it does not exist.
func (w *Workspace) Find(ctx context.Context, kind aggregate.Kind, id string) (*aggregate.Aggregate, error) {
	key := aggregate.Key{Kind: kind, ID: id}
	rowID, lastSeq, err := w.Locate(ctx, key)
	if err != nil || rowID == 0 {
		return nil, err
	}

	return w.load(ctx, rowID, key, lastSeq)
}

// Get is like Find, but fails with an error code such as "session/unknown" if the aggregate does not exist.
func (w *Workspace) Get(ctx context.Context, kind aggregate.Kind, id string) (*aggregate.Aggregate, error) {
	agg, err := w.Find(ctx, kind, id)
	if err == nil && (agg == nil || agg.Version == 0) {
		return nil, decider.Refuse(string(kind)+"/unknown", string(kind), id)
	}

	return agg, err
}

// Loader returns a function that loads aggregates for the domain rules. For an unknown key it returns an empty
// aggregate instead of nil.
func (w *Workspace) Loader(ctx context.Context) aggregate.Load {
	return func(key aggregate.Key) (*aggregate.Aggregate, error) {
		agg, err := w.Find(ctx, key.Kind, key.ID)
		if agg == nil {
			agg = aggregate.NewReadOnly(key)
		}
		return agg, err
	}
}

// Fold replays an aggregate up to the log sequence upTo, with only the events that filter selects. It bypasses the
// cache. It returns nil if the aggregate does not exist today.
func (w *Workspace) Fold(
	ctx context.Context, key aggregate.Key, upTo int64, filter tables.EventFilter,
) (*aggregate.Aggregate, error) {
	rowID, _, err := w.Locate(ctx, key)
	if err != nil || rowID == 0 {
		return nil, err
	}

	if w.approval.Seq > 0 {
		return w.foldAsApproved(ctx, rowID, key)
	}

	agg := aggregate.NewReadOnly(key)
	return agg, tables.Fold(ctx, w.DB, rowID, agg, upTo, filter)
}

// List returns the aggregates of a kind that belong to an initiative or a session, in order of creation. Their ids
// start with parentID and a colon.
func (w *Workspace) List(ctx context.Context, kind aggregate.Kind, parentID string) ([]*aggregate.Aggregate, error) {
	return w.listRange(ctx, kind, parentID+":", parentID+";") // in ASCII, ';' follows ':'
}

// ListAll returns all aggregates of a kind, in order of creation.
func (w *Workspace) ListAll(ctx context.Context, kind aggregate.Kind) ([]*aggregate.Aggregate, error) {
	return w.listRange(ctx, kind, "", "~") // every id sorts before "~"
}

// listRange returns the aggregates of a kind whose ids lie in the range [from, to), in order of creation.
func (w *Workspace) listRange(
	ctx context.Context, kind aggregate.Kind, from, to string,
) ([]*aggregate.Aggregate, error) {
	return w.listWhere(ctx, `kind = ? AND key >= ? AND key < ?`, string(kind), from, to)
}

func (w *Workspace) listWhere(ctx context.Context, condition string, args ...any) ([]*aggregate.Aggregate, error) {
	rows, err := w.findRows(ctx, condition, args)
	if err != nil {
		return nil, err
	}

	aggregates := make([]*aggregate.Aggregate, len(rows))
	for i, row := range rows {
		if aggregates[i], err = w.load(ctx, row.id, row.key, row.lastSeq); err != nil {
			return nil, err
		}
	}

	createdAfterApproval := func(agg *aggregate.Aggregate) bool { return w.approval.Seq > 0 && agg.Version == 0 }
	return slices.DeleteFunc(aggregates, createdAfterApproval), nil
}

// aggregateRow identifies an aggregate and its last commit.
type aggregateRow struct {
	id, lastSeq int64 // id is the row id in the table aggregate
	key         aggregate.Key
}

// maxCachedRows is the length up to which findRows caches a result. Only reports read longer lists.
const maxCachedRows = 200

func (w *Workspace) findRows(ctx context.Context, condition string, args []any) ([]aggregateRow, error) {
	cacheKey := fmt.Sprintf("%s %#v", condition, args)
	return cachedLookup(w, &w.database.rowLists, cacheKey, func() (rows []aggregateRow, mayCache bool, err error) {
		query := `SELECT id, kind, key, ` + lastSeqSQL + ` FROM aggregate WHERE ` + condition + ` ORDER BY id`
		var row aggregateRow
		statement := sqlq.On(ctx, w.DB).Query(query, args...)
		rows, err = statement.Select(&row, &row.id, &row.key.Kind, &row.key.ID, &row.lastSeq)
		return rows, len(rows) <= maxCachedRows, err
	})
}

// GetOrList returns a list with only the aggregate that has the given id. If id is empty, it returns all aggregates of
// the kind in the initiative.
func (w *Workspace) GetOrList(
	ctx context.Context, kind aggregate.Kind, id, initiativeID string,
) ([]*aggregate.Aggregate, error) {
	if id == "" {
		return w.List(ctx, kind, initiativeID)
	}

	agg, err := w.Get(ctx, kind, id)
	return []*aggregate.Aggregate{agg}, err
}

// GetWithInitiative returns an aggregate and the initiative that it belongs to.
func (w *Workspace) GetWithInitiative(
	ctx context.Context, kind aggregate.Kind, id string,
) (agg, group *aggregate.Aggregate, err error) {
	if agg, err = w.Get(ctx, kind, id); err != nil {
		return nil, nil, err
	}

	group, err = w.Get(ctx, aggregate.Initiative, tables.InitiativeID(id))
	return agg, group, err
}

// GetDecision returns a decision (vote) and its initiative (group). The decision reflects the current attendance of its
// session, including the people who arrived or left after the decision's last commit.
func (w *Workspace) GetDecision(ctx context.Context, id string) (vote, group *aggregate.Aggregate, err error) {
	if vote, group, err = w.GetWithInitiative(ctx, aggregate.Decision, id); err != nil {
		return nil, nil, err
	}

	_, sessionID, _ := decision.Split(id)
	meeting, err := w.Get(ctx, aggregate.Session, sessionID)
	if err != nil {
		return nil, nil, err
	}

	return vote.WithRoom(aggregate.VoteContext(group, meeting)), group, nil
}

// loadCached applies only the newer commits if an earlier state is cached, and caches the result.
func (w *Workspace) loadCached(
	ctx context.Context, rowID int64, key aggregate.Key, lastSeq int64,
) (*aggregate.Aggregate, error) {
	if w.approval.Seq > 0 && uint64(lastSeq) > w.approval.Seq {
		return w.foldAsApproved(ctx, rowID, key)
	}

	if err := ctx.Err(); err != nil { // a loop over cached folds runs no statement that would notice
		return nil, err
	}

	cache, cacheKey := w.Reader.Store.folds, foldKey{db: w.database.db, rowID: rowID}
	cached := cache.get(cacheKey)
	if cached.Aggregate != nil && int64(cached.Seq) == lastSeq {
		return cached.Aggregate, nil
	}

	agg := sizedAggregate{Aggregate: aggregate.NewReadOnly(key)}
	if cached.Aggregate != nil && int64(cached.Seq) < lastSeq {
		agg = sizedAggregate{Aggregate: cached.Clone(), bytes: cached.bytes} // queries share the original, so copy it
	}

	applyCommit := func(seq uint64, body []byte) error {
		agg.bytes += len(body)
		_, err := tables.Apply(agg.Aggregate, seq, body, nil) // nil: apply all events
		return err
	}
	if err := tables.EachCommit(ctx, w.DB, rowID, int64(agg.Seq), tables.NoSeqLimit, applyCommit); err != nil {
		return nil, err
	}

	cache.put(cacheKey, agg)
	return agg.Aggregate, nil
}
