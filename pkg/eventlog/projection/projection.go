// Package projection maintains views, which are database tables derived only from the event log.
//
//	LOG_<workspace> ──ordered consumer (no acks)──► buffer (decoded, in order) ──batch──►
//	one SQLite transaction (Apply + position) ──► After ("changed")
//
// The package guarantees that:
//
//   - After any crashes and with any batch size, a view equals a fresh replay of the log, byte for byte (INV-21).
//   - Every commit is applied exactly once, because the transaction that changes the rows also stores the position.
//   - A view skips nothing (INV-02, T8). It stops with an error code at a gap, a replaced log, an unknown event, or a
//     commit that it cannot apply. Only the affected workspace stops.
//
// After Follow, a view catches up with the log and then applies each new commit at once, until Stop. A view that
// stopped with an error tries the same commit again after a restart.
//
// Other packages define the tables (services/views), choose the workspaces, and replace a live database with a rebuilt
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
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/storage/sqlite"
)

const (
	// defaultBatchSize is the default number of commits in a transaction. Larger batches would save little time.
	// Smaller batches rewrite the same database pages more often: with 500 commits, a rebuild is 10% slower.
	defaultBatchSize = 2000
	// followTimeout limits the time that Follow waits for the NATS server.
	followTimeout = 10 * time.Second
	// stopTimeout limits how long Stop waits for an Apply that ignores its context.
	stopTimeout = 30 * time.Second
)

// View describes a set of tables that a Runner maintains.
type View struct {
	// Name distinguishes the views of one database, for example "record". It is stored: never change it.
	Name string
	// Apply updates the tables with a batch of one workspace's commits, in log order. The result must not depend on how
	// the commits are split into batches.
	//
	// Apply must fail instead of skipping a commit. The code of a *decider.Refusal becomes the reason why the view
	// stopped. The error is logged, so it must not contain text that users wrote.
	//
	// Stop cancels ctx and waits for Apply, so a long Apply should check ctx. Prefer tx.Exec to tx.ExecContext, which
	// takes 2 µs more.
	Apply func(ctx context.Context, tx *sql.Tx, workspace string, batch []eventlog.Recorded) error
	// Undone is an optional rollback callback. It is called whenever a transaction is rolled back, also after Apply has
	// failed or panicked. Apply may get the same commits again, so the view must discard any in-memory state that it
	// derived from them.
	Undone func()
	// After, if not nil, is called after each transaction has committed, with the sequence of its last commit. The
	// calls are in order, but a crash can lose one, so treat them as hints. After should return quickly, because it
	// delays the next batch.
	After func(workspace string, upTo uint64)
	// Batch is the maximum number of commits in a transaction; 0 means 2,000.
	Batch int
}

func (v View) withDefaults() (View, error) {
	if v.Name == "" || v.Apply == nil {
		return v, fmt.Errorf("%w: View.Name and View.Apply must be set", decider.Refuse(CodeView))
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
	writer viewWriter
	logger *slog.Logger

	ctx     context.Context // ends with Stop
	cancel  context.CancelFunc
	running sync.WaitGroup

	followMu sync.Mutex // held during Follow

	mu            sync.Mutex           // guards the fields below
	followers     map[string]*follower // by workspace
	followerAdded chan struct{}        // closed and replaced when followers grows
}

// Start returns a Runner that maintains view in db until Stop is called or ctx ends. db must already contain the view's
// tables. The Runner reads no log until Follow is called. Several views may share a database, but each needs its own
// Runner.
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

	writer, err := newViewWriter(ctx, db, view)
	if err != nil {
		return nil, err
	}

	r := &Runner{
		view: view, log: log, js: js, writer: writer, logger: logger.With("view", view.Name),
		followers: map[string]*follower{}, followerAdded: make(chan struct{}),
	}
	r.ctx, r.cancel = context.WithCancel(ctx)

	return r, nil
}

// Follow starts projecting the log of a workspace. It does nothing if the workspace is already followed, even if its
// view has stopped.
//
// It fails with eventlog.CodeNoWorkspace or eventlog.CodeUnavailable, after which the caller may retry, or with
// CodeStopped after Stop. If the log is damaged or was replaced, Follow succeeds and Position reports the problem.
func (r *Runner) Follow(workspace string) error {
	r.followMu.Lock()
	defer r.followMu.Unlock()

	if r.ctx.Err() != nil {
		return decider.Refuse(CodeStopped, "workspace", workspace)
	}
	if f, _ := r.follower(workspace); f != nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(r.ctx, followTimeout)
	defer cancel()

	f := &follower{
		workspace: workspace, view: r.view, writer: r.writer, log: r.log, js: r.js,
		logger: r.logger.With("workspace", workspace),
	}
	if err := f.startReading(ctx); err != nil {
		return err
	}
	r.running.Go(func() { f.run(r.ctx) })
	if r.ctx.Err() != nil {
		return decider.Refuse(CodeStopped, "workspace", workspace)
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	r.followers[workspace] = f
	close(r.followerAdded)
	r.followerAdded = make(chan struct{})

	return nil
}

// follower returns the follower of a workspace, or nil if there is none. It also returns a channel that is closed when
// the next follower is added.
func (r *Runner) follower(ws string) (*follower, <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.followers[ws], r.followerAdded
}

// Position returns the sequence of the last commit that the view has applied for a workspace. If an error prevents the
// view from following the log, errorCode is that error's code.
func (r *Runner) Position(ws string) (seq uint64, errorCode string) {
	f, _ := r.follower(ws)
	if f == nil {
		return 0, CodeNotFollowed
	}
	state := f.progress.current()
	return state.seq, state.code()
}

// Wait blocks until the view has applied the commit at seq, so that callers can read their own writes. If the workspace
// is not followed yet, it waits for that too.
//
// It fails with CodeNotYet, wrapping ctx.Err(), if ctx ends first. It fails with CodeStopped if the view stopped before
// seq or Stop was called.
func (r *Runner) Wait(ctx context.Context, workspace string, seq uint64) error {
	for {
		var state followerState
		follower, changed := r.follower(workspace)
		if follower != nil {
			state, changed = follower.progress.watch()
			switch {
			case state.seq >= seq:
				return nil
			case state.stopped:
				return viewStoppedError(workspace, state)
			}
		}

		select {
		case <-changed:
		case <-ctx.Done():
			notYet := decider.Refuse(CodeNotYet, "workspace", workspace,
				"seq", formatUint(seq), "position", formatUint(state.seq))
			return fmt.Errorf("%w: stopped waiting for the view to catch up: %w", notYet, ctx.Err())
		case <-r.ctx.Done():
			return viewStoppedError(workspace, state)
		}
	}
}

// Stop stops following all workspaces, and waits up to stopTimeout for the goroutines to exit. A running transaction is
// rolled back, and its commits are applied after the next Start. Stop may be called more than once. The database and
// the connection belong to the caller and stay open.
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
		r.logger.Error("projection: shutdown timed out; a read model is still applying commits", "waited", stopTimeout)
	}
}
