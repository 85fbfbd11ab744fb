// Package projection maintains views: database tables that are derived from the log alone.
//
//	LOG_<workspace> ──ordered consumer (no acks)──► intake (decoded, in order) ──one message per batch──►
//	Watermill router ──► one SQLite transaction (Apply + position) ──► After ("changed")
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
	"strconv"
	"sync"
	"time"

	"github.com/ThreeDotsLabs/watermill/message"
	"github.com/ThreeDotsLabs/watermill/message/router/middleware"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/sqlite"
)

// Reasons why a view stops or waits in a workspace. Further ones are eventlog.CodeUnknownEvent, eventlog.CodeHole
// (the server itself counts missing commits, so nothing is read) and the codes with which an Apply refuses.
const (
	// CodeHole: a commit is missing from the log. Restore the log from its archive. Arguments workspace, expected,
	// found: sequences.
	CodeHole = "projection/hole"
	// CodeRewritten: the log is shorter than the view's position or has another commit there, because it was
	// restored or replaced. Find out which log is right, then rebuild the view. Arguments workspace, seq.
	CodeRewritten = "projection/rewritten"
	// CodePoisoned: Apply failed or panicked; the program's log has the details. Arguments workspace, seq.
	CodePoisoned = "projection/poisoned"
	// CodeNotStored: the database refused the transaction, for example because the disk is full. The view retries
	// until it succeeds.
	CodeNotStored = "projection/not-stored"
	// CodePositionMoved: another program has changed the view's position in the same database. Only one program
	// may maintain a view. Arguments workspace, expected, found.
	CodePositionMoved = "projection/position-moved"
	// CodeDisconnected: the connection to the log was closed for good. The rows stay correct up to the position.
	CodeDisconnected = "projection/disconnected"
)

// Other refusals.
const (
	// CodeNotFollowed: the view does not follow the workspace, or not yet.
	CodeNotFollowed = "projection/not-followed"
	// CodeNotYet: the view did not reach the sequence in time. Retrying is fine. Arguments workspace, seq,
	// position.
	CodeNotYet = "projection/not-yet"
	// CodeStopped: the view has stopped before the sequence and needs intervention. Arguments workspace, position,
	// why: one of the codes above.
	CodeStopped = "projection/stopped"
	// CodeNotEmpty: the database already contains the view of that workspace. Arguments view, workspace.
	CodeNotEmpty = "projection/not-empty"
	// CodeView: the View has no Name or no Apply.
	CodeView = "projection/view"
)

const (
	// batchMax is the default number of commits in a transaction. Larger batches would hardly save time per
	// commit. Batches of 500 write frequently changed pages four times as often, which makes a rebuild a tenth
	// slower.
	batchMax = 2000
	// openWithin limits the requests of Follow to the server.
	openWithin = 10 * time.Second
	// closeWithin limits how long Stop waits for an Apply that ignores its context.
	closeWithin = 30 * time.Second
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

func (v View) check() (View, error) {
	if v.Name == "" || v.Apply == nil {
		return v, fmt.Errorf("%w: a view needs a name and an Apply", decider.Refuse(CodeView))
	}
	if v.Batch <= 0 {
		v.Batch = batchMax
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

	router *message.Router
	ctx    context.Context // ends with Stop
	end    context.CancelFunc
	ended  chan struct{} // closed when the router has returned

	following sync.Mutex // held during Follow and while the router closes

	mu        sync.Mutex // guards the fields below
	followers map[string]*follower
	grown     chan struct{} // closed and replaced when followers grows
}

// Start prepares the view in db, which must be open and contain the view's tables, and runs until Stop or the end
// of ctx. It reads nothing before Follow. Several views may share a database, but each view needs its own Runner.
func Start(ctx context.Context, nc *nats.Conn, log *eventlog.Log, db *sqlite.DB, view View, logger *slog.Logger) (*Runner, error) {
	view, err := view.check()
	if err != nil {
		return nil, err
	}

	js, err := jetstream.NewWithAPIPrefix(nc, bus.LogAPI)
	if err != nil {
		return nil, fmt.Errorf("projection: %w", err)
	}

	tables, err := prepare(ctx, db, view)
	if err != nil {
		return nil, err
	}

	logger = logger.With("view", view.Name)
	router, err := message.NewRouter(message.RouterConfig{CloseTimeout: closeWithin}, routerLog{logger})
	if err != nil {
		return nil, fmt.Errorf("projection: %w", err)
	}

	// tables.advance converts a panic of Apply into an error without the stack's arguments; Recoverer handles all
	// others.
	router.AddMiddleware(keepCause, middleware.Recoverer)
	r := &Runner{
		view: view, log: log, js: js, tables: tables, logger: logger,
		router: router, ended: make(chan struct{}),
		followers: map[string]*follower{}, grown: make(chan struct{}),
	}
	r.ctx, r.end = context.WithCancel(ctx)

	go func() {
		defer close(r.ended)
		// The router returns an error only if it is run twice or a subscription fails, which these never do.
		_ = router.Run(r.ctx)
	}()

	<-router.Running()
	context.AfterFunc(r.ctx, r.close)
	return r, nil
}

// Follow starts to maintain the view of a workspace. For a workspace that is already followed it does nothing,
// even if the view has stopped there.
//
// After an error nothing is followed and the caller may retry: eventlog.CodeNoWorkspace, eventlog.CodeUnavailable,
// or CodeStopped after Stop. If the log itself is not acceptable, Follow succeeds and Position reports the reason.
func (r *Runner) Follow(ws string) error {
	r.following.Lock()
	defer r.following.Unlock()

	if r.ctx.Err() != nil {
		return decider.Refuse(CodeStopped, "workspace", ws)
	}
	if f, _ := r.follower(ws); f != nil {
		return nil
	}

	ctx, cancel := context.WithTimeout(r.ctx, openWithin)
	defer cancel()

	f, err := r.open(ctx, ws)
	if err != nil {
		return err
	}

	handler := r.router.AddConsumerHandler(r.view.Name+" "+ws, eventlog.Stream(ws), f, f.project)
	if err := r.router.RunHandlers(r.ctx); err != nil {
		return fmt.Errorf("projection: %w", err)
	}

	if r.ctx.Err() != nil { // Stop was called meanwhile, and the router may have closed without this handler
		<-handler.Stopped()
		return decider.Refuse(CodeStopped, "workspace", ws)
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	r.followers[ws] = f
	close(r.grown)
	r.grown = make(chan struct{})

	return nil
}

// follower returns the follower of a workspace, or nil, and a channel that is closed when another workspace is
// followed.
func (r *Runner) follower(ws string) (*follower, <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.followers[ws], r.grown
}

// Position returns the state of a workspace's view: the tables contain every commit up to and including seq.
// unverified is "" while the view follows the log. Otherwise it is the code of the reason why the next commit is
// missing, and the view may be out of date.
func (r *Runner) Position(ws string) (seq uint64, unverified string) {
	f, _ := r.follower(ws)
	if f == nil {
		return 0, CodeNotFollowed
	}
	at := f.progress.current()
	return at.seq, at.code()
}

// Wait returns when the tables contain everything up to and including seq, so that callers can read their own
// writes. It also waits for a workspace that is not followed yet.
//
// CodeNotYet: ctx ended first; its error is wrapped. CodeStopped: the view stopped before seq, or Stop was called.
func (r *Runner) Wait(ctx context.Context, ws string, seq uint64) error {
	for {
		var at checkpointState
		f, changed := r.follower(ws)
		if f != nil {
			at, changed = f.progress.watch()
			switch {
			case at.seq >= seq:
				return nil
			case at.final:
				return stoppedError(ws, at)
			}
		}

		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("%w: %w", decider.Refuse(CodeNotYet, "workspace", ws, "seq", number(seq), "position", number(at.seq)), ctx.Err())
		case <-r.ctx.Done():
			return stoppedError(ws, at)
		}
	}
}

func stoppedError(ws string, at checkpointState) error {
	return decider.Refuse(CodeStopped, "workspace", ws, "position", number(at.seq), "why", at.code())
}

// Stop ends all work and waits for it. It rolls back a running transaction, whose commits come again after the
// next Start. It may be called more than once. The database and the connection belong to the caller and stay open.
func (r *Runner) Stop() {
	r.end()
	<-r.ended
	r.following.Lock() // waits for a running Follow
	defer r.following.Unlock()
}

// close closes the router, which waits for its handlers. The lock keeps Follow from running meanwhile.
func (r *Runner) close() {
	r.following.Lock()
	defer r.following.Unlock()
	if err := r.router.Close(); err != nil {
		r.logger.Error("projection: an Apply still runs after Stop", "waited", closeWithin)
	}
}

func number(n uint64) string { return strconv.FormatUint(n, 10) }

func hole(ws string, expected, found uint64) error {
	return fmt.Errorf("%w: the log is damaged; stop writing to this workspace and restore it from its archive",
		decider.Refuse(CodeHole, "workspace", ws, "expected", number(expected), "found", number(found)))
}

func rewritten(ws string, seq uint64) error {
	return fmt.Errorf("%w: this is not the log that the view has read before; find out which is right, then build the view anew",
		decider.Refuse(CodeRewritten, "workspace", ws, "seq", number(seq)))
}
