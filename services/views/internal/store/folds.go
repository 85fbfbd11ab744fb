package views

import (
	"context"
	"database/sql"
	"errors"
	"math"
	"strings"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
)

// Cached aggregates for responses. Every client in a meeting reads the session again after each change, and of a
// thousand decisions at most one has changed. So the cache keeps each fold with the sequence of its last commit, and
// folds it again only after a new one. Responses share cached folds and must not change them.

const (
	// maxFolds is the maximum number of cached folds of a workspace.
	maxFolds = 2048
	// maxFoldBytes is the maximum size of the commits behind one of them, which keeps the cache below 256 MB.
	maxFoldBytes = 128 << 10
	// maxLargeFolds is the maximum number of cached larger folds in all workspaces together, such as an item discussed
	// for a whole day or a session with thousands of people, which clients read after every change. All others are
	// folded on request.
	maxLargeFolds = 16
)

// largeFoldKey identifies an aggregate across workspaces.
type largeFoldKey struct {
	workspace string
	id        int64
}

// lastCommit is the SQL expression for the sequence of an aggregate's last commit, in a query over the table
// aggregate.
const lastCommit = `(SELECT max(seq) FROM record WHERE record.aggregate = aggregate.id)`

// transactionKey is the context key of a transaction in which every read sees the same sequence.
type transactionKey struct{}

// beginRead begins such a transaction. Everything read with the returned context is at sequence upTo. Call end before
// any request to another service.
func (v *Views) beginRead(ctx context.Context, ws string) (within context.Context, upTo uint64, end func(), err error) {
	tx, err := v.read(ws).BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return nil, 0, nil, err
	}

	end = func() { _ = tx.Rollback() } // the transaction only reads
	if err := tx.QueryRowContext(ctx, `SELECT seq FROM projection_position WHERE view = ? AND workspace = ?`, viewName, ws).Scan(&upTo); err != nil && !errors.Is(err, sql.ErrNoRows) {
		end()
		return nil, 0, nil, err
	}

	return context.WithValue(ctx, transactionKey{}, tx), upTo, end, nil
}

// rows returns the transaction of the context, or else the readers of the workspace's database.
func (v *Views) rows(ctx context.Context, ws string) querier {
	if tx, ok := ctx.Value(transactionKey{}).(*sql.Tx); ok {
		return tx
	}
	return v.read(ws)
}

// idOf returns the row id of an aggregate, or 0 if the views do not have it.
func (v *Views) idOf(ctx context.Context, ws string, key aggregate.Key) (int64, error) {
	var id int64
	err := v.rows(ctx, ws).QueryRowContext(ctx, `SELECT id FROM aggregate WHERE kind = ? AND key = ?`, string(key.Kind), key.ID).Scan(&id)
	if errors.Is(err, sql.ErrNoRows) {
		return 0, nil
	}
	return id, err
}

// foldOf folds an aggregate from the stored commits, or returns nil if there are none. keep selects events; nil
// keeps all.
func (v *Views) foldOf(ctx context.Context, ws string, key aggregate.Key, keep keeping) (*aggregate.Aggregate, error) {
	var id int64
	var last sql.NullInt64
	err := v.rows(ctx, ws).QueryRowContext(ctx, `SELECT id, `+lastCommit+` FROM aggregate WHERE kind = ? AND key = ?`, string(key.Kind), key.ID).Scan(&id, &last)
	switch {
	case errors.Is(err, sql.ErrNoRows):
		return nil, nil
	case err != nil:
		return nil, err
	case keep != nil:
		return foldRecord(ctx, v.rows(ctx, ws), id, key, keep)
	}

	return v.cachedFold(ctx, ws, id, key, last.Int64)
}

// mustFold is foldOf for an aggregate that a request names. It refuses one that does not exist.
func (v *Views) mustFold(ctx context.Context, ws string, kind aggregate.Kind, id string) (*aggregate.Aggregate, error) {
	a, err := v.foldOf(ctx, ws, aggregate.Key{Kind: kind, ID: id}, nil)
	if err != nil {
		return nil, err
	}

	if a == nil || a.Version == 0 {
		return nil, decider.Refuse(string(kind)+"/unknown", string(kind), id)
	}

	return a, nil
}

// folds returns the aggregates of a kind whose ids have a prefix, in order of creation.
func (v *Views) folds(ctx context.Context, ws string, kind aggregate.Kind, prefix string) ([]*aggregate.Aggregate, error) {
	rows, err := v.rows(ctx, ws).QueryContext(
		ctx, `SELECT id, key, `+lastCommit+` FROM aggregate WHERE kind = ? AND key >= ? AND key < ? ORDER BY id`,
		string(kind), prefix, prefixEnd(prefix),
	)
	if err != nil {
		return nil, err
	}

	type line struct {
		id, last int64
		key      string
	}
	var lines []line

	for rows.Next() {
		var l line
		var last sql.NullInt64
		if err := rows.Scan(&l.id, &l.key, &last); err != nil {
			_ = rows.Close()
			return nil, err
		}
		l.last = last.Int64
		lines = append(lines, l)
	}

	if err := rows.Err(); err != nil {
		return nil, err
	}

	var all []*aggregate.Aggregate
	for _, l := range lines {
		a, err := v.cachedFold(ctx, ws, l.id, aggregate.Key{Kind: kind, ID: l.key}, l.last)
		if err != nil {
			return nil, err
		}
		all = append(all, a)
	}

	return all, nil
}

// cachedFold returns the fold of an aggregate whose last commit has the sequence last, from the cache if possible.
func (v *Views) cachedFold(
	ctx context.Context, ws string, id int64, key aggregate.Key, last int64,
) (*aggregate.Aggregate, error) {
	v.mu.RLock()
	kept := v.stores[ws].folds
	v.mu.RUnlock()

	cached, large := v.largeFolds.Get(largeFoldKey{ws, id})
	if !large {
		cached, _ = kept.Get(id)
	}

	a := aggregate.ToRead(key)
	switch {
	case cached == nil:
	case int64(cached.Seq) == last:
		return cached, nil
	case int64(cached.Seq) < last && key.Kind == aggregate.Decision: // during a vote only the new ballots are folded
		a = cached.Clone()
	}

	if err := applyRecord(ctx, v.rows(ctx, ws), id, a, math.MaxInt64, nil); err != nil {
		return nil, err
	}

	if !large {
		var size int64
		if err := v.rows(ctx, ws).QueryRowContext(ctx, `SELECT coalesce(sum(length(body)), 0) FROM record WHERE aggregate = ?`, id).Scan(&size); err != nil {
			return nil, err
		}
		large = size > maxFoldBytes
	}

	if large {
		kept.Remove(id)
		v.largeFolds.Add(largeFoldKey{ws, id}, a)
	} else {
		kept.Add(id, a)
	}

	return a, nil
}

// prefixEnd returns an exclusive upper limit for ids with a prefix such as "csm-orari:". In ASCII, ';' follows ':', and
// '~' follows every character of an id.
func prefixEnd(prefix string) string {
	if prefix == "" {
		return "~"
	}
	return strings.TrimSuffix(prefix, ":") + ";"
}
