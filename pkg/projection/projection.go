// Package projection maintains views: database tables that are derived from the log alone.
//
//	LOG_<workspace> ──ordered consumer (no acks)──► intake (decoded, in order) ──batch──►
//	one SQLite transaction (Apply + position) ──► After ("changed")
//
// Guarantees: after any history of crashes and with any batch size, a view equals a fresh replay of the log, byte
// for byte (INV-21). The transaction that changes a view's rows also stores its position, so every commit is
// applied exactly once. A view skips nothing (INV-02, T8): it stops in a workspace, with a code, before a gap in
// the log, a log that was replaced, an unknown record, or a commit that it cannot apply. Other workspaces
// continue.
//
// After Follow, a view catches up with the log and then applies each commit at once, until Stop. A view that has
// stopped with a code tries the same commit again after a restart.
//
// Other packages define the tables (services/views), choose the workspaces, and swap a rebuilt file for the live
// one.
package projection

import (
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/sqlite"
)

const (
	// defaultBatchSize is the default number of commits in a transaction. Larger batches would hardly save time per
	// commit. Batches of 500 write frequently changed pages four times as often, which makes a rebuild a tenth
	// slower.
	defaultBatchSize = 2000
	// followTimeout limits the requests of Follow to the server.
	followTimeout = 10 * time.Second
	// stopTimeout limits how long Stop waits for an Apply that ignores its context.
	stopTimeout = 30 * time.Second
)

// View describes a set of tables that a Runner maintains.
type View struct {
	// Name distinguishes the views of one database, for example "record". It is stored: never change it.
	Name string
	// Apply applies commits of one workspace to the tables, in log order. Each commit belongs to exactly one
	// committed transaction, and its effect must depend only on the tables and the commit, not on the batch. Apply
	// must return an error for a commit that it cannot apply and never skip it; the code of a *decider.Refusal
	// becomes the reason. The error text reaches the program's log, so it may contain ids and codes but no text
	// that people wrote.
	//
	// Stop cancels ctx and waits for Apply, so a long Apply should check ctx. Use tx.Exec: a statement with its
	// own context takes 2 µs more.
	Apply func(ctx context.Context, tx *sql.Tx, workspace string, batch []eventlog.Recorded) error
	// Undone is called when the database refused a transaction after Apply had accepted its commits. Apply will
	// get them again, so the view must discard what it remembers of them outside the tables. May be nil.
	Undone func()
	// After is called when a transaction is visible, with the sequence of its last commit. Calls come in order.
	// After a crash a call can be missing, so use them only as hints. After should return quickly, because the
	// next batch waits. May be nil.
	After func(workspace string, upTo uint64)
	// Batch is the maximum number of commits in a transaction; 0 means 2,000.
	Batch int
}

func (v View) withDefaults() (View, error) {
	if v.Name == "" || v.Apply == nil {
		return v, fmt.Errorf("%w: a view needs a name and an Apply", decider.Refuse(CodeView))
	}
	if v.Batch <= 0 {
		v.Batch = defaultBatchSize
	}
	return v, nil
}

// Runner maintains a view for any number of workspaces. It is safe for concurrent use.
type Runner struct {
	view   View
	log    *eventlog.Log
	js     jetstream.JetStream
	tables tables
	logger *slog.Logger

	ctx     context.Context // ends with Stop
	cancel  context.CancelFunc
	running sync.WaitGroup // the followers' goroutines

	followMu sync.Mutex // held during Follow

	mu            sync.Mutex // guards the fields below
	followers     map[string]*follower
	followerAdded chan struct{} // closed and replaced when followers grows
}

// Start prepares the view in db, which must be open and contain the view's tables, and runs until Stop or the end
// of ctx. It reads nothing before Follow. Several views may share a database, but each view needs its own Runner.
func Start(
	ctx context.Context, nc *nats.Conn, log *eventlog.Log, db *sqlite.DB, view View, logger *slog.Logger,
) (*Runner, error) {
	view, err := view.withDefaults()
	if err != nil {
		return nil, err
	}

	js, err := jetstream.NewWithAPIPrefix(nc, bus.LogAPI)
	if err != nil {
		return nil, fmt.Errorf("projection: open JetStream: %w", err)
	}

	tables, err := prepareTables(ctx, db, view)
	if err != nil {
		return nil, err
	}

	r := &Runner{
		view: view, log: log, js: js, tables: tables, logger: logger.With("view", view.Name),
		followers: map[string]*follower{}, followerAdded: make(chan struct{}),
	}
	r.ctx, r.cancel = context.WithCancel(ctx)

	return r, nil
}

// Follow starts to maintain the view of a workspace. For a workspace that is already followed it does nothing,
// even if the view has stopped there.
//
// After an error nothing is followed and the caller may retry: eventlog.CodeNoWorkspace, eventlog.CodeUnavailable,
// or CodeStopped after Stop. If the log itself is not acceptable, Follow succeeds and Position reports the reason.
func (r *Runner) Follow(ws string) error {
	r.followMu.Lock()
	defer r.followMu.Unlock()

	if r.ctx.Err() != nil {
		return decider.Refuse(CodeStopped, "workspace", ws)
	}
	if f, _ := r.follower(ws); f != nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(r.ctx, followTimeout)
	defer cancel()

	f := &follower{ws: ws, view: r.view, tables: r.tables, log: r.log, js: r.js, logger: r.logger.With("workspace", ws)}
	if err := f.startReading(ctx); err != nil {
		return err
	}
	r.running.Go(func() { f.run(r.ctx) })
	if r.ctx.Err() != nil { // Stop was called meanwhile
		return decider.Refuse(CodeStopped, "workspace", ws)
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	r.followers[ws] = f
	close(r.followerAdded)
	r.followerAdded = make(chan struct{})

	return nil
}

// follower returns the follower of a workspace, or nil, and a channel that is closed when another workspace is
// followed.
func (r *Runner) follower(ws string) (*follower, <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.followers[ws], r.followerAdded
}

// Position returns the state of a workspace's view: the tables contain every commit up to and including seq.
// unverified is "" while the view follows the log. Otherwise it is the code of the reason why the next commit is
// missing, and the view may be out of date.
func (r *Runner) Position(ws string) (seq uint64, unverified string) {
	f, _ := r.follower(ws)
	if f == nil {
		return 0, CodeNotFollowed
	}
	state := f.progress.current()
	return state.seq, state.code()
}

// Wait returns when the tables contain everything up to and including seq, so that callers can read their own
// writes. It also waits for a workspace that is not followed yet.
//
// CodeNotYet: ctx ended first; its error is wrapped. CodeStopped: the view stopped before seq, or Stop was called.
func (r *Runner) Wait(ctx context.Context, ws string, seq uint64) error {
	for {
		var state followerState
		f, changed := r.follower(ws)
		if f != nil {
			state, changed = f.progress.watch()
			switch {
			case state.seq >= seq:
				return nil
			case state.stopped:
				return stoppedError(ws, state)
			}
		}

		select {
		case <-changed:
		case <-ctx.Done():
			notYet := decider.Refuse(CodeNotYet, "workspace", ws, "seq", formatUint(seq), "position", formatUint(state.seq))
			return fmt.Errorf("%w: %w", notYet, ctx.Err())
		case <-r.ctx.Done():
			return stoppedError(ws, state)
		}
	}
}

// Stop ends all work and waits for it. It rolls back a running transaction, whose commits come again after the
// next Start. It may be called more than once. The database and the connection belong to the caller and stay open.
func (r *Runner) Stop() {
	r.cancel()
	r.followMu.Lock() // waits for a running Follow
	defer r.followMu.Unlock()

	stopped := make(chan struct{})
	go func() {
		r.running.Wait()
		close(stopped)
	}()

	select {
	case <-stopped:
	case <-time.After(stopTimeout):
		r.logger.Error("projection: timed out waiting for the view's Apply to return after Stop", "waited", stopTimeout)
	}
}
