package sqlite

import (
	"context"
	"sync"
	"time"
)

// SQLite moves the write-ahead log into the database only when the log reaches checkpointPages. A small store
// might not reach that for months, and a copy of the database file alone would be empty. So the log is also moved
// some time after a write.

// checkpointDelay is the delay after a write. Tests shorten it.
var checkpointDelay = time.Minute

// delayedCheckpoint holds the scheduled checkpoint, at most one at a time.
type delayedCheckpoint struct {
	mu              sync.Mutex // guards the fields below
	planned         *time.Timer
	ended           bool
	truncatePending bool // the log contains deleted content and could not be emptied yet
	moving          sync.WaitGroup
}

// requireTruncate makes the next checkpoint also empty the log, and repeats that until one succeeds.
func (r *delayedCheckpoint) requireTruncate() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.truncatePending = true
}

// schedule schedules a checkpoint unless one is already scheduled.
func (r *delayedCheckpoint) schedule(db *DB) {
	r.mu.Lock()
	defer r.mu.Unlock()

	if r.planned != nil || r.ended {
		return
	}

	r.moving.Add(1)

	r.planned = time.AfterFunc(checkpointDelay, func() {
		defer r.moving.Done()

		r.mu.Lock()
		r.planned = nil
		owed := r.truncatePending
		r.truncatePending = false
		r.mu.Unlock()

		if owed {
			if err := db.Checkpoint(context.Background()); err != nil {
				r.requireTruncate()
				r.schedule(db)
			}
			return
		}

		// A PASSIVE checkpoint does not wait for readers. The next one copies what this one could not, also after
		// an error.
		_, _ = db.writer.Exec("PRAGMA wal_checkpoint(PASSIVE)")
	})
}

// end waits for a running checkpoint and prevents further ones.
func (r *delayedCheckpoint) end() {
	r.mu.Lock()
	r.ended = true
	if r.planned != nil && r.planned.Stop() {
		r.moving.Done()
	}
	r.mu.Unlock()
	r.moving.Wait()
}
