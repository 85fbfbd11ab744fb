package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"sync"
	"time"
)

// A checkpoint, which moves the write-ahead log into the database, takes 40 ms. SQLite runs it in the write that fills
// the log, while all other writers wait. For views, a separate connection therefore runs checkpoints in the background,
// well before the log is full. If writes never pause, some pages always remain in the log. The writer moves those pages
// once the log reaches checkpointPages.

const (
	// backgroundThresholdPages is roughly how many pages the write-ahead log gains before a background checkpoint.
	backgroundThresholdPages = checkpointPages / 4
	// writesBeforeFirstCheckpoint is the number of transactions that triggers the first background checkpoint. Later
	// checkpoints are triggered by an estimate of the pages written.
	writesBeforeFirstCheckpoint = 8
)

// backgroundCheckpointer runs checkpoints on its own connection, concurrently with the writer. countWrite and stop
// accept a nil receiver.
type backgroundCheckpointer struct {
	mu            sync.Mutex // guards the fields below
	db            *sql.DB    // opens a connection on first use
	stopped       bool
	running       bool
	writes        int // transactions since the last checkpoint
	pagesPerWrite int // estimated pages per transaction, 0 if unknown
	walPages      int
	tasks         sync.WaitGroup
}

func (b *backgroundCheckpointer) countWrite() {
	if b == nil {
		return
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	b.writes++
	isCheckpointDue := b.writes >= writesBeforeFirstCheckpoint
	if b.pagesPerWrite > 0 {
		isCheckpointDue = b.pagesPerWrite*b.writes >= backgroundThresholdPages
	}
	if b.stopped || b.running || !isCheckpointDue {
		return
	}

	b.running = true
	b.tasks.Go(b.checkpoint)
}

func (b *backgroundCheckpointer) checkpoint() {
	b.mu.Lock()
	writes := b.writes
	b.writes = 0
	b.mu.Unlock()

	_, walPages, err := runCheckpoint(context.Background(), b.db, "PASSIVE") // may be partial; the next run continues

	b.mu.Lock()
	defer b.mu.Unlock()

	b.running = false
	if err != nil || walPages < 0 { // SQLite returns -1 if the checkpoint could not run
		return
	}

	if walPages < b.walPages { // the log has restarted from its beginning
		b.walPages = 0
	}

	b.pagesPerWrite = max(1, (walPages-b.walPages)/writes)
	b.walPages = walPages
}

func (b *backgroundCheckpointer) stop() error {
	if b == nil {
		return nil
	}

	b.mu.Lock()
	b.stopped = true
	b.mu.Unlock()

	b.tasks.Wait()
	return closePool(b.db)
}

func newBackgroundCheckpointer(path string, options Options) *backgroundCheckpointer {
	db := connect(path, url.Values{"mode": {"rw"}}, options.SecureDelete, connectionPragmas(options, readerCacheKiB))
	db.SetMaxOpenConns(1)
	db.SetConnMaxIdleTime(readerIdleTime)
	return &backgroundCheckpointer{db: db}
}

// SQLite runs a checkpoint only when the write-ahead log reaches checkpointPages. A small database might not reach that
// for months, and a copy of its main file alone would be empty. A checkpoint is therefore also scheduled some time
// after each write.

// checkpointDelay is the time from a write to the checkpoint that it schedules. Tests shorten it.
var checkpointDelay = time.Minute

// delayedCheckpoint runs a checkpoint checkpointDelay after a write. At most one is scheduled at a time.
type delayedCheckpoint struct {
	mu              sync.Mutex // guards the fields below
	timer           *time.Timer
	stopped         bool
	truncatePending bool // the log contains deleted content and could not be emptied yet
	running         sync.WaitGroup
}

// requireTruncate makes the next delayed checkpoint also truncate the write-ahead log. That checkpoint is rescheduled
// until it succeeds.
func (d *delayedCheckpoint) requireTruncate() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.truncatePending = true
}

func (d *delayedCheckpoint) schedule(db *DB) {
	d.mu.Lock()
	defer d.mu.Unlock()

	if d.timer != nil || d.stopped {
		return
	}

	d.running.Add(1)
	d.timer = time.AfterFunc(checkpointDelay, func() { d.run(db) })
}

func (d *delayedCheckpoint) run(db *DB) {
	defer d.running.Done()

	d.mu.Lock()
	mustTruncateWAL := d.truncatePending
	d.timer, d.truncatePending = nil, false
	d.mu.Unlock()

	if !mustTruncateWAL {
		// A PASSIVE checkpoint does not wait for readers. Ignore its result: the next checkpoint moves any remaining pages.
		_, _, _ = runCheckpoint(context.Background(), db.writer, "PASSIVE")
	} else if err := db.Checkpoint(context.Background()); err != nil {
		d.requireTruncate()
		d.schedule(db)
	}
}

func (d *delayedCheckpoint) stop() {
	d.mu.Lock()
	d.stopped = true
	if d.timer != nil && d.timer.Stop() { // the timer was cancelled, so run will not call Done
		d.running.Done()
	}
	d.mu.Unlock()

	d.running.Wait()
}

// runCheckpoint runs PRAGMA wal_checkpoint in the given mode, such as "PASSIVE". It reports whether a reader blocked
// the checkpoint, and returns the number of pages in the write-ahead log.
func runCheckpoint(ctx context.Context, db rowQuerier, mode string) (busy bool, walPages int, err error) {
	var movedPages int
	err = db.QueryRowContext(ctx, "PRAGMA wal_checkpoint("+mode+")").Scan(&busy, &walPages, &movedPages)
	return busy, walPages, err
}

// truncateLog gives up after checkpointWait, because SQLite's busy handler waits while it holds the only writer.
func truncateLog(ctx context.Context, writer *sql.DB) (busy bool, err error) {
	conn, err := writer.Conn(ctx)
	if err != nil {
		return false, err
	}
	waitFor := func(limit time.Duration) error {
		_, err := conn.ExecContext(context.WithoutCancel(ctx), fmt.Sprint("PRAGMA busy_timeout = ", limit.Milliseconds()))
		return err
	}

	if err = waitFor(checkpointWait); err == nil {
		busy, _, err = runCheckpoint(ctx, conn, "TRUNCATE")
	}
	return busy, errors.Join(err, waitFor(busyTimeout), conn.Close())
}

// rowQuerier is a pool or one of its connections.
type rowQuerier interface {
	QueryRowContext(ctx context.Context, query string, args ...any) *sql.Row
}
