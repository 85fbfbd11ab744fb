package store

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/session"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/storage/sqlq"
	"tavolo/services/views/internal/tables"
)

// Reader gives queries access to the tables of all workspaces. It reads either the current tables, or a reconstruction
// of the tables at a past time (see AsKnownAt).
type Reader struct {
	Store *Store

	knownAt time.Time             // the reader sees only the commits recorded by this time; zero for the current tables
	past    map[string]*Workspace // the workspaces that existed at knownAt; nil for the current tables

}

// Current returns the reader of the current tables.
func (s *Store) Current() *Reader { return &Reader{Store: s} }

// IsPast reports whether the reader sees the tables of an earlier time instead of the current tables.
func (r *Reader) IsPast() bool { return r.past != nil }

// Now returns the current time. A reader of a past state returns the time of that state instead.
func (r *Reader) Now() time.Time {
	if r.IsPast() {
		return r.knownAt
	}

	return r.Store.Now()
}

// KnownAt returns Now as a timestamp, for the known_at field of a response.
func (r *Reader) KnownAt() *timestamppb.Timestamp { return timestamppb.New(r.Now()) }

// AsOf returns the time that a request asks for, or Now if requested is nil.
func (r *Reader) AsOf(requested *timestamppb.Timestamp) time.Time {
	if requested != nil {
		return requested.AsTime()
	}

	return r.Now().UTC()
}

// Freshness says how far the projection must have read the log before a query may read the tables.
type Freshness struct {
	AtLeast       uint64
	WaitForLogEnd bool // wait until the whole log is projected; AtLeast is then ignored
}

// Workspace returns the workspace with the given id, once its tables have reached the log position in freshness.
func (r *Reader) Workspace(ctx context.Context, id string, freshness Freshness) (*Workspace, error) {
	if id == "" {
		return nil, decider.Refuse("workspace/unknown", "workspace", id)
	}

	workspaces, err := r.Workspaces(DespiteStopped(ctx), id, freshness)
	if err != nil {
		return nil, err
	}

	return workspaces[0], nil
}

// Workspaces returns the workspace with the given id, or all workspaces if id is empty. It waits until their tables
// have reached the log position that freshness demands. It fails if one of their views has stopped.
func (r *Reader) Workspaces(ctx context.Context, id string, freshness Freshness) ([]*Workspace, error) {
	if r.IsPast() {
		return r.pastWorkspaces(id)
	}

	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()

	wantedIDs := []string{id}
	if id == "" || !r.Store.Has(id) {
		allIDs, err := r.Store.followNew(ctx) // a workspace may have been created a moment ago
		switch {
		case err != nil:
			return nil, err
		case id == "":
			wantedIDs = allIDs
		case !slices.Contains(allIDs, id):
			return nil, decider.Refuse("workspace/unknown", "workspace", id)
		}
	}

	acceptsStopped := ctx.Value(despiteStoppedKey{}) != nil
	workspaces := make([]*Workspace, 0, len(wantedIDs))
	for _, wantedID := range wantedIDs {
		ws := r.workspace(wantedID, r.Store.database(wantedID))
		if id == "" && acceptsStopped {
			if ws.awaitLogEndAtOpen(ctx); !ws.mayAnswer() {
				continue
			}
		}

		err := ws.waitFor(ctx, freshness)
		isAdvancing := decider.CodeOf(err) == projection.CodeNotYet // its position tells the caller to go on waiting
		if !isAdvancing && (!acceptsStopped || !ws.mayAnswer()) {
			err = cmp.Or(ws.RequireFollowing(), err)
		}
		if err != nil {
			return nil, err
		}
		workspaces = append(workspaces, ws)
	}

	if id != "" && bus.CaughtUp(ctx) && !freshness.WaitForLogEnd {
		// Without their log, or once they have stopped, the tables answer as they are, so that people can still sign in.
		if err := workspaces[0].waitFor(ctx, Freshness{WaitForLogEnd: true}); decider.CodeOf(err) == projection.CodeNotYet {
			return nil, err
		}
	}

	return workspaces, nil
}

// Workspaces returns the workspaces that the store projects, sorted by id. It does not wait for them to catch up.
func (s *Store) Workspaces() (workspaces []*Workspace) {
	databases := s.allDatabases()
	for _, id := range slices.Sorted(maps.Keys(databases)) {
		workspaces = append(workspaces, s.Current().workspace(id, databases[id]))
	}

	return workspaces
}

// Workspace is a handle for reading the tables of one workspace. Each query gets its own handle.
type Workspace struct {
	ID     string
	Reader *Reader
	// DB is the pool of read connections or, in a workspace returned by Begin, a transaction.
	DB sqlq.Querier

	database    *database
	cutoff      uint64 // for the tables of an earlier time: the sequence of their last commit
	snapshotSeq uint64 // the sequence of the last commit that the transaction of Begin sees; 0 outside a transaction

	// These are set by AsApproved.
	approval          session.Adoption
	approvedSessionID string
}

func (r *Reader) workspace(id string, d *database) *Workspace {
	return &Workspace{ID: id, Reader: r, DB: d.db.Read(), database: d}
}

func (w *Workspace) waitFor(ctx context.Context, freshness Freshness) (err error) {
	requiredSeq := freshness.AtLeast
	if freshness.WaitForLogEnd {
		if requiredSeq, err = w.Reader.Store.log.Last(ctx, w.ID); err != nil {
			return err
		}
	}
	if err := w.database.runner.Wait(ctx, w.ID, requiredSeq); err != nil {
		return err
	}

	w.awaitLogEndAtOpen(ctx)
	return nil
}

// Sequence returns the sequence of the last commit that the tables contain.
func (w *Workspace) Sequence() uint64 {
	if w.Reader.IsPast() {
		return w.cutoff
	}

	seq, _ := w.database.runner.Position(w.ID)
	return seq
}

// Now returns the current time. A workspace in a past state returns the time of that state instead.
func (w *Workspace) Now() time.Time {
	if w.approval.Seq > 0 {
		return w.approval.RecordedAt
	}
	return w.Reader.Now()
}

// Current returns the same workspace with its current tables. Even a query about the past needs the current tables,
// because a person who withdraws consent today withdraws it for earlier data too.
func (w *Workspace) Current() *Workspace {
	s := w.Reader.Store
	return s.Current().workspace(w.ID, s.database(w.ID))
}

// Begin starts a read transaction. All reads through snapshot see the tables at the log sequence seq. The caller must
// call end, and should do so before any request to another service, because the transaction occupies a connection.
func (w *Workspace) Begin(ctx context.Context) (snapshot *Workspace, seq uint64, end func(), err error) {
	tx, err := w.database.db.Read().BeginTx(ctx, &sql.TxOptions{ReadOnly: true})
	if err != nil {
		return nil, 0, nil, fmt.Errorf("begin read transaction: %w", err)
	}

	end = func() { _ = tx.Rollback() }
	seq, err = tables.Position(ctx, tx, w.ID)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		end()
		return nil, 0, nil, err
	}

	snapshot = &Workspace{ID: w.ID, Reader: w.Reader, DB: tx, database: w.database, cutoff: w.cutoff, snapshotSeq: seq}
	return snapshot, seq, end, nil
}
