package sqlite

import (
	"database/sql"
	"net/url"
	"sync"
)

// Moving the write-ahead log into the database (a checkpoint) takes 40 ms, and SQLite does it in the write that
// fills the log, while all other writers wait. For views, a separate connection therefore does it in the
// background, well before the log is full. If writes never pause, some pages always remain; from checkpointPages
// on, the writer moves that small rest.

const (
	// backgroundPages is the approximate number of pages after which a background checkpoint starts.
	backgroundPages = checkpointPages / 4
	// firstCheckpointWrites is the number of transactions before the first one, while the pages per transaction are unknown.
	firstCheckpointWrites = 8
)

// backgroundCheckpointer runs checkpoints in the background, next to the writer.
type backgroundCheckpointer struct {
	mu            sync.Mutex // guards the fields below
	db            *sql.DB    // opens a connection on first use
	ended         bool
	moving        bool
	writes        int // transactions since the last checkpoint
	pagesPerWrite int // estimated pages per transaction, 0 if unknown
	walPages      int // pages in the write-ahead log at the last checkpoint
	tasks         sync.WaitGroup
}

// countWrite counts a transaction and starts a checkpoint when enough pages have accumulated.
func (b *backgroundCheckpointer) countWrite() {
	if b == nil {
		return
	}

	b.mu.Lock()
	defer b.mu.Unlock()

	b.writes++
	enough := b.writes >= firstCheckpointWrites
	if b.pagesPerWrite > 0 {
		enough = b.pagesPerWrite*b.writes >= backgroundPages
	}
	if b.ended || b.moving || !enough {
		return
	}

	b.moving = true
	b.tasks.Go(b.checkpoint)
}

func (b *backgroundCheckpointer) checkpoint() {
	b.mu.Lock()
	since := b.writes
	b.writes = 0
	b.mu.Unlock()

	var busy, pages, moved int
	// the next checkpoint moves what this one could not
	err := b.db.QueryRow("PRAGMA wal_checkpoint(PASSIVE)").Scan(&busy, &pages, &moved)

	b.mu.Lock()
	defer b.mu.Unlock()

	b.moving = false
	if err != nil || pages < 0 {
		return
	}

	if pages < b.walPages { // the log has restarted from its beginning
		b.walPages = 0
	}

	b.pagesPerWrite, b.walPages = max(1, (pages-b.walPages)/since), pages
}

// end waits for a running checkpoint and closes the connection.
func (b *backgroundCheckpointer) end() error {
	if b == nil {
		return nil
	}

	b.mu.Lock()
	b.ended = true
	b.mu.Unlock()

	b.tasks.Wait()
	return b.db.Close()
}

func newBeside(path string, opt Options) *backgroundCheckpointer {
	db := connect(path, url.Values{"mode": {"rw"}}, opt.SecureDelete, pragmas(opt, readerCacheKiB))
	db.SetMaxOpenConns(1)
	db.SetConnMaxIdleTime(readerIdle)
	return &backgroundCheckpointer{db: db}
}
