// Package sqlite opens SQLite databases with the settings that Tavolo needs. No other package uses the driver.
//
//	Open ──► one writer connection (BEGIN IMMEDIATE, one at a time)         ──► Write
//	     └─► a few read-only connections (each sees the last commit)        ──► Read
//
// Every database has a write-ahead log, so that readers never wait for the writer, and enforces foreign keys.
// Options distinguish two kinds:
//   - a key store is Durable and has SecureDelete: a commit is on the disk before Write returns, and deleted
//     content is overwritten;
//   - a view has neither: a power cut may lose its last transactions, but never part of one. The position in the log
//     is stored in the same transaction, so the view continues from there.
//
// The owner of a database defines its tables in Options.Schema.
package sqlite

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/mattn/go-sqlite3"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/atomicfile"
)

// The idle program may use 64 MiB in total and opens about six databases, so caches are small. Memory mapping is off,
// because mapped pages count towards that limit and a disk error would crash the process instead of being returned.
const (
	// writerCacheKiB is the page cache of the writer. A transaction that exceeds it spills into the write-ahead log.
	writerCacheKiB = 2048
	// bulkCacheKiB is the writer's page cache during bulk writes (Fill).
	bulkCacheKiB = 16 << 10
	// readerCacheKiB is the page cache of each reader, small because the operating system also caches the file.
	readerCacheKiB = 512
	// maxReaders is the maximum number of concurrent reads. Further reads wait.
	maxReaders = 4
	// readerIdleTime is the time after which an idle connection is closed.
	readerIdleTime = time.Minute
	// cachedStatements is how many prepared statements each connection caches; letting one person in takes about forty.
	cachedStatements = 64
	// busyTimeout limits how long a connection waits for another process that has locked the file, for example an
	// operator's shell.
	busyTimeout = 5 * time.Second
	// checkpointPages is the size of the write-ahead log, in pages of 4 KiB, at which SQLite moves the log into the
	// database. It is four times SQLite's default, so that a frequently changed page is moved less often. This saves
	// the key store a third of its writes.
	checkpointPages = 4000
	// checkpointWait is how long Checkpoint waits for readers. No one can write meanwhile.
	checkpointWait = 50 * time.Millisecond
	// checkpointRetryDelay is the pause before EmptyLog retries when a reader blocks the checkpoint.
	checkpointRetryDelay = 2 * checkpointWait
	// closeTimeout limits how long Close waits for a connection that its user never returns.
	closeTimeout = 30 * time.Second
	// maxWALBytes is the size to which the write-ahead log shrinks after a checkpoint. A single long read can make
	// it grow beyond that.
	maxWALBytes = 16 << 20
)

// Options configure a database. The zero value suits a read model, which can be rebuilt from the event log.
type Options struct {
	// Durable makes Write return only after the commit is on the disk (synchronous=FULL). Use it for data that
	// cannot be recomputed, such as keys.
	Durable bool
	// SecureDelete overwrites deleted content with zeros, also in blocks that are returned to the file system. Two
	// kinds of copy can remain: old pages in the write-ahead log (until Checkpoint), and rows that SQLite moved between
	// pages (until Rewrite).
	SecureDelete bool
	// Schema creates the tables of a new file. Open refuses a file with another schema. If Schema is empty, Open
	// does not check the tables.
	Schema string
}

// DB is an open database. It is safe for concurrent use.
type DB struct {
	writer       *sql.DB
	readers      *sql.DB
	delayed      delayedCheckpoint       // runs a checkpoint a minute after a write
	checkpointer *backgroundCheckpointer // nil if Durable; the writer then runs the checkpoints
	path         string
}

// Open opens the database at path, or creates it with mode 0600, and missing folders with mode 0700. After an error,
// nothing stays open.
//
// It fails with these codes:
//
//   - sqlite/open-to-others: other users can read a database that is Durable and has SecureDelete.
//   - sqlite/other-schema: the database has a different schema.
//   - sqlite/damaged, sqlite/log-damaged: the file or its write-ahead log is damaged, or is not a database.
func Open(path string, options Options) (*DB, error) {
	path, err := filepath.Abs(path)
	if err != nil {
		return nil, fmt.Errorf("sqlite: resolve path: %w", err)
	}

	if err := prepareFile(path, options); err != nil {
		return nil, err
	}

	if options.Durable {
		if err := checkWAL(path + "-wal"); err != nil {
			return nil, fmt.Errorf("sqlite: check write-ahead log: %w", err)
		}
	}

	writerParams, readerParams := url.Values{"mode": {"rw"}, "_txlock": {"immediate"}}, url.Values{"mode": {"ro"}}
	db := &DB{
		path:    path,
		writer:  connect(path, writerParams, options.SecureDelete, connectionPragmas(options, writerCacheKiB)),
		readers: connect(path, readerParams, options.SecureDelete, connectionPragmas(options, readerCacheKiB)),
	}

	if !options.Durable {
		db.checkpointer = newBackgroundCheckpointer(path, options)
	}

	db.writer.SetMaxOpenConns(1)
	db.readers.SetMaxOpenConns(maxReaders)
	db.readers.SetMaxIdleConns(maxReaders) // a new connection must parse the schema and compile its statements
	db.readers.SetConnMaxIdleTime(readerIdleTime)

	if err := db.initialize(options); err != nil {
		db.Close()
		return nil, openError(path, err)
	}

	if options.Durable { // make the new file survive a power cut, and also its folder, which may be new
		folder := filepath.Dir(path)
		if err := atomicfile.SyncDir(folder, filepath.Dir(folder)); err != nil {
			db.Close()
			return nil, fmt.Errorf("sqlite: sync folder: %w", err)
		}
	}

	return db, nil
}

func (db *DB) initialize(options Options) error {
	var mode string
	if err := db.writer.QueryRow("PRAGMA journal_mode = WAL").Scan(&mode); err != nil {
		return fmt.Errorf("set journal mode: %w", err)
	}
	if mode != "wal" {
		return fmt.Errorf(
			"the file system cannot hold a write-ahead log (journal mode %s): keep the data on a local disk", mode)
	}

	// A crash can leave an unfinished transaction in the write-ahead log. Discard it with a checkpoint before any new
	// write, because checkWAL would report the remains of two such transactions as damage.
	if options.Durable {
		if _, _, err := runCheckpoint(context.Background(), db.writer, "PASSIVE"); err != nil {
			return fmt.Errorf("checkpoint write-ahead log: %w", err)
		}
		if err := db.checkIntegrity(); err != nil {
			return err
		}
	}

	if options.SecureDelete { // after a crash, the write-ahead log may still hold deleted content
		err := db.Checkpoint(context.Background())
		if decider.CodeOf(err) == "sqlite/checkpoint-busy" {
			db.delayed.requireTruncate() // a reader is in the way, so leave it to the next delayed checkpoint
		} else if err != nil {
			return err
		}
	}

	if options.Schema == "" {
		return nil
	}

	return db.Write(context.Background(), func(tx *sql.Tx) error { return applySchema(tx, options.Schema) })
}

// errIntegrityCheck means that a database's tables, indexes or foreign keys are inconsistent.
var errIntegrityCheck = errors.New("integrity check failed")

// checkIntegrity verifies that tables match their indexes and that foreign keys are valid. Otherwise a flipped bit in
// an id or a token would go unnoticed, and a person would just seem to be missing. The check takes 130 ms of CPU time
// for 200,000 keys. It cannot detect damage in unindexed columns, but damaged names, texts and keys fail to decrypt.
func (db *DB) checkIntegrity() error {
	var verdict string
	if err := db.writer.QueryRow("PRAGMA integrity_check(1)").Scan(&verdict); err != nil {
		return fmt.Errorf("run SQLite's integrity check on the database: %w", err)
	}

	var brokenReferences int
	err := db.writer.QueryRow("SELECT count(*) FROM pragma_foreign_key_check").Scan(&brokenReferences)
	schemaIsDamaged := hasCode(err, sqlite3.ErrError) // a reference names a column that does not exist
	if verdict != "ok" || brokenReferences > 0 || schemaIsDamaged {
		return errIntegrityCheck
	}
	if err != nil {
		return fmt.Errorf("check foreign keys: %w", err)
	}

	return nil
}

// DiskRefused reports whether err was caused by the disk or by a locked file, rather than by the query. The same
// operation may then succeed later.
func DiskRefused(err error) bool {
	return hasCode(err, sqlite3.ErrFull, sqlite3.ErrIoErr, sqlite3.ErrCantOpen, sqlite3.ErrBusy)
}

// IsDamaged reports whether SQLite has found the database's file corrupt.
func IsDamaged(err error) bool { return hasCode(err, sqlite3.ErrNotADB, sqlite3.ErrCorrupt) }

func hasCode(err error, codes ...sqlite3.ErrNo) bool {
	sqliteErr, ok := errors.AsType[sqlite3.Error](err)
	return ok && slices.Contains(codes, sqliteErr.Code)
}

// Write runs fn in a write transaction. It commits if fn returns nil, and rolls back if fn returns an error or panics,
// or if ctx ends first. Writes run one at a time; fn must not call Write or keep tx. Write returns the error of fn
// unchanged, except that a full disk gets the error code sqlite/no-room.
func (db *DB) Write(ctx context.Context, fn func(tx *sql.Tx) error) error {
	err := db.write(ctx, fn)
	db.noteFailedWrite(err)
	if hasCode(err, sqlite3.ErrFull) {
		return fmt.Errorf("%w: write to a full disk: %w", decider.Refuse("sqlite/no-room"), err)
	}

	if err != nil {
		return err
	}

	db.delayed.schedule(db)
	db.checkpointer.countWrite()
	return nil
}

func (db *DB) write(ctx context.Context, fn func(tx *sql.Tx) error) error {
	tx, err := db.writer.BeginTx(ctx, nil)
	if err != nil {
		return fmt.Errorf("sqlite: begin transaction: %w", err)
	}
	defer tx.Rollback() // has no effect after Commit

	if err := fn(tx); err != nil {
		return err
	}
	if err := tx.Commit(); err != nil {
		// When ctx has ended, the driver reports only a closed transaction.
		return fmt.Errorf("sqlite: commit transaction: %w", errors.Join(err, ctx.Err()))
	}

	return nil
}

// Fill switches bulk-write mode on or off. The mode is for filling a database, as in the rebuild of a view: it gives
// the writer a larger page cache, which makes a rebuild 10% cheaper. Switching it off releases the memory.
func (db *DB) Fill(bulk bool) {
	pragma := fmt.Sprintf("PRAGMA cache_size = -%d", bulkCacheKiB)
	if !bulk {
		pragma = fmt.Sprintf("PRAGMA cache_size = -%d; PRAGMA shrink_memory", writerCacheKiB)
	}
	_, _ = db.writer.Exec(pragma) // on failure writes are only slower
}

// Read returns the pool of read-only connections. Begin a transaction on it to run several queries on the same state.
// Close all rows, because open rows occupy a connection and keep the write-ahead log from shrinking.
func (db *DB) Read() *sql.DB { return db.readers }

// Checkpoint moves the write-ahead log into the database and truncates the log. Afterwards no file contains deleted
// content, and with SecureDelete no freed disk block does. If a reader blocks it, Checkpoint fails with the code
// sqlite/checkpoint-busy and may be called again.
func (db *DB) Checkpoint(ctx context.Context) error {
	busy, err := truncateLog(ctx, db.writer)
	if err != nil {
		return fmt.Errorf("sqlite: checkpoint write-ahead log: %w", err)
	}
	if busy {
		return decider.Refuse("sqlite/checkpoint-busy")
	}

	return nil
}

// EmptyLog empties SQLite's write-ahead log. It calls Checkpoint until that succeeds or ctx ends, since a reader can
// block it for a moment. After an error, the log is emptied in the background, usually within a minute.
func (db *DB) EmptyLog(ctx context.Context) error {
	for {
		err := db.Checkpoint(ctx)
		if err == nil {
			return nil
		}

		// Schedule a background attempt too, in case this call gives up.
		db.delayed.requireTruncate()
		db.delayed.schedule(db)

		if decider.CodeOf(err) != "sqlite/checkpoint-busy" {
			return err
		}

		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(checkpointRetryDelay):
		}
	}
}

// Rewrite rebuilds the database file with VACUUM and empties the write-ahead log. SecureDelete overwrites deleted rows
// at once, but stale copies of rows that moved between pages can remain until Rewrite. It blocks other writers, for
// about half a second per 40 MB.
func (db *DB) Rewrite(ctx context.Context) error {
	if _, err := db.writer.ExecContext(ctx, "VACUUM"); err != nil {
		return fmt.Errorf("sqlite: rewrite database file: %w", err)
	}

	return db.EmptyLog(ctx)
}

// Close returns when all connections are closed; the last one empties the write-ahead log. It may be called more than
// once.
func (db *DB) Close() error {
	db.delayed.stop()
	// The writer must be last, because a read-only connection cannot empty the log.
	return errors.Join(db.checkpointer.stop(), closePool(db.readers), closePool(db.writer))
}

// closePool waits for the connections that are still in use, which sql.DB.Close does not. The transaction of a
// cancelled context keeps its connection until a goroutine of database/sql has rolled it back, and that package
// announces neither step.
func closePool(pool *sql.DB) error {
	err := pool.Close()

	deadline := time.Now().Add(closeTimeout)
	for pool.Stats().OpenConnections > 0 {
		if time.Now().After(deadline) {
			return errors.Join(err, errors.New("sqlite: close database: a transaction or its rows are still open"))
		}
		time.Sleep(time.Millisecond)
	}

	return err
}

func connectionPragmas(options Options, cacheKiB int) []string {
	settings := []string{
		"foreign_keys = ON",
		"trusted_schema = OFF",
		fmt.Sprintf("cache_size = -%d", cacheKiB),
		"mmap_size = 0",
		// Sorting may spill decrypted text, which must not reach a temporary folder.
		"temp_store = MEMORY",
		fmt.Sprintf("wal_autocheckpoint = %d", checkpointPages),
		fmt.Sprintf("journal_size_limit = %d", maxWALBytes),
		fmt.Sprintf("secure_delete = %t", options.SecureDelete),
	}

	if options.Durable {
		// On macOS an ordinary fsync does not flush the drive's cache; fullfsync does.
		return append(settings, "synchronous = FULL", "fullfsync = ON", "checkpoint_fullfsync = ON")
	}

	return append(settings, "synchronous = NORMAL")
}

// connector opens connections with fixed settings to one file.
type connector struct {
	sqlite *sqlite3.SQLiteDriver
	dsn    string
}

func (c connector) Connect(context.Context) (driver.Conn, error) { return c.sqlite.Open(c.dsn) }
func (c connector) Driver() driver.Driver                        { return c.sqlite }

// connect opens no connection before the first use. With secureDelete, SQLite overwrites files before it truncates or
// deletes them.
func connect(path string, params url.Values, secureDelete bool, pragmas []string) *sql.DB {
	registerStablePlans()
	if secureDelete {
		registerErasing()
		params.Set("vfs", erasingVFS)
	}

	params.Set("_busy_timeout", fmt.Sprint(busyTimeout.Milliseconds()))
	params.Set("_stmt_cache_size", fmt.Sprint(cachedStatements))
	dsn := url.URL{Scheme: "file", Path: path, RawQuery: params.Encode()}

	applyPragmas := func(c *sqlite3.SQLiteConn) error {
		for _, pragma := range pragmas {
			if _, err := c.Exec("PRAGMA "+pragma, nil); err != nil {
				return fmt.Errorf("execute PRAGMA %s: %w", pragma, err)
			}
		}
		return nil
	}

	return sql.OpenDB(connector{sqlite: &sqlite3.SQLiteDriver{ConnectHook: applyPragmas}, dsn: dsn.String()})
}

// prepareFile creates the database file if it is missing. For an existing key store, it checks that only the owner can
// access the files. It never opens an existing file, because closing that file would drop this process's SQLite locks
// on it.
func prepareFile(path string, options Options) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return fmt.Errorf("sqlite: create folder: %w", err)
	}

	file, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_RDWR, 0o600)
	if err == nil {
		return file.Close()
	}
	if !errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("sqlite: create file: %w", err)
	}

	if isKeyStore := options.Durable && options.SecureDelete; !isKeyStore {
		return nil
	}

	for _, name := range []string{path, path + "-wal", path + "-shm"} {
		info, err := os.Stat(name)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return fmt.Errorf("sqlite: read the permissions of a database file: %w", err)
		}
		const groupAndOthers = 0o077
		if info.Mode().Perm()&groupAndOthers != 0 {
			return decider.Refuse("sqlite/open-to-others", "file", filepath.Base(name))
		}
	}

	return nil
}

func openError(path string, err error) error {
	if errors.Is(err, errIntegrityCheck) || IsDamaged(err) {
		return decider.Refuse("sqlite/damaged", "file", filepath.Base(path))
	}
	return fmt.Errorf("sqlite: open %s: %w", filepath.Base(path), err)
}
