package sqlite

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"slices"
	"sync"
	"sync/atomic"
)

// A mirrored database sends each commit to another machine before Write returns. The commit is read from the
// write-ahead log, exactly as SQLite wrote it. The other machine appends those bytes to the write-ahead log of its own
// copy, where SQLite finds them when the copy is opened.

// Mirror replicates databases to another machine. Package standby implements it.
type Mirror interface {
	// Add is called when a database has been opened, Remove before it is closed.
	Add(*DB)
	Remove(*DB)
	// Append writes data at offset in the copy's write-ahead log. Offset 0 starts a new log, which implies that the
	// previous log is complete. The commit may be acknowledged once Append returns nil.
	Append(path string, offset int64, data []byte) error
	// Empty checkpoints the copy's write-ahead log, which erases deleted content.
	Empty(path string) error
	// File replicates a small file that is not a database. If the file no longer exists, it erases the copy.
	File(path string) error
}

// mirrorState tracks how much of a database's write-ahead log has been sent to its Mirror.
type mirrorState struct {
	// commitMu is held from the start of each transaction until the standby machine has received its commit. A read
	// lock on it therefore waits for the replication.
	commitMu sync.RWMutex
	target   Mirror
	path     string
	// snapshotFile is the database file, opened for reading snapshots. It stays open until the database is closed,
	// because closing it would release the locks that SQLite holds on the file in this process.
	snapshotFile *os.File
	// isReplicating is true while the other machine has a full copy, to which each new commit must be sent.
	isReplicating bool
	// hasSnapshot is true while a Snapshot is open. Checkpoint then fails at once instead of waiting for the snapshot's
	// reader.
	hasSnapshot bool
	sentOffset  int64   // end of the last sent commit in the write-ahead log
	salts       [8]byte // identify the current write-ahead log; they change when it restarts
	// sentChecksum is the running checksum of the write-ahead log at sentOffset.
	sentChecksum walChecksum
	commitCount  atomic.Uint64 // transactions since the database was opened
}

// writeAndSend only runs write if m is nil.
func (m *mirrorState) writeAndSend(write func() error) error {
	if m == nil {
		return write()
	}

	m.commitMu.Lock()
	defer m.commitMu.Unlock()

	if err := write(); err != nil {
		return err
	}

	m.commitCount.Add(1)
	return m.send()
}

// The caller must hold commitMu.
func (m *mirrorState) send() error {
	if !m.isReplicating {
		return nil
	}

	offset, commits, err := m.readNewCommits()
	if err != nil {
		return fmt.Errorf("sqlite: read write-ahead log for the standby: %w", err)
	}
	if len(commits) == 0 {
		return nil
	}

	return m.target.Append(m.path, offset, commits)
}

// readNewCommits returns the bytes of the commits that were added to the write-ahead log since the last call, and their
// offset in the log. If the log has restarted, the offset is 0 and the bytes include the log's header.
func (m *mirrorState) readNewCommits() (offset int64, data []byte, err error) {
	file, err := os.Open(m.path + "-wal")
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil, nil
	}
	if err != nil {
		return 0, nil, err
	}
	defer file.Close() // SQLite keeps no locks on this file

	header := make(walHeader, walHeaderSize)
	if _, err := file.ReadAt(header, 0); errors.Is(err, io.EOF) { // emptied, and not written since
		return 0, nil, nil
	} else if err != nil {
		return 0, nil, err
	}

	salts := [8]byte(header.salts())
	offset = m.sentOffset
	checksum := m.sentChecksum
	if offset == 0 || salts != m.salts {
		offset = 0
		data = slices.Clone(header)
		checksum = header.checksum()
	}

	// Read frames while they are valid. Frames after the last complete transaction are not returned.
	committedBytes, committedChecksum := 0, checksum
	nextFrame := make(walFrame, frameHeaderSize+header.pageSize())
	for {
		_, err := file.ReadAt(nextFrame, offset+int64(len(data)))
		if errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return 0, nil, err
		}
		if [8]byte(nextFrame.salts()) != salts {
			break // the frame is left over from before the restart
		}
		if intact := checksum.addFrame(header.byteOrder(), nextFrame); !intact {
			break
		}

		data = append(data, nextFrame...)
		if nextFrame.endsCommit() {
			committedBytes, committedChecksum = len(data), checksum
		}
	}

	if committedBytes > 0 {
		m.sentOffset = offset + int64(committedBytes)
		m.sentChecksum = committedChecksum
		m.salts = salts
	}

	return offset, data[:committedBytes], nil
}

// Settled waits until the database has settled, meaning that any transaction in progress is committed and replicated.
// It returns at once if the database is not replicated.
func (db *DB) Settled() {
	if db.mirror != nil {
		db.mirror.commitMu.RLock() // taken only to wait for the writer
		defer db.mirror.commitMu.RUnlock()
	}
}

// Writes returns the number of transactions that a mirrored database has committed since it was opened, including those
// that were not sent to the Mirror.
func (db *DB) Writes() uint64 { return db.mirror.commitCount.Load() }

// Path returns the path of the database.
func (db *DB) Path() string { return db.path }

// Snapshot freezes the main file of a mirrored database, so that it can be copied to another machine. New commits
// accumulate in the write-ahead log until Close.
type Snapshot struct {
	db   *DB
	conn *sql.Conn
	size int64
}

// Snapshot empties the write-ahead log into the database file, and then keeps that file unchanged until the Snapshot is
// closed. It stops sending commits to the Mirror until Snapshot.Follow is called.
func (db *DB) Snapshot(ctx context.Context) (*Snapshot, error) {
	mirror := db.mirror
	mirror.commitMu.Lock()
	defer mirror.commitMu.Unlock()

	mirror.isReplicating = false
	if err := db.emptyLog(ctx, db.checkpoint); err != nil {
		return nil, err
	}

	conn, err := db.readers.Conn(ctx)
	if err != nil {
		return nil, fmt.Errorf("sqlite: open connection for snapshot: %w", err)
	}

	snapshot := &Snapshot{db: db, conn: conn}
	if err := snapshot.begin(ctx); err != nil {
		return nil, errors.Join(fmt.Errorf("sqlite: begin snapshot: %w", err), snapshot.endTransaction())
	}
	mirror.hasSnapshot = true

	return snapshot, nil
}

// begin starts a read transaction and notes the size of the database file. Because the write-ahead log is empty at this
// point, the transaction prevents every checkpoint from changing the file.
func (s *Snapshot) begin(ctx context.Context) error {
	_, err := s.conn.ExecContext(ctx, "BEGIN")
	if err != nil {
		return err
	}
	var ignored int // SQLite takes its read lock only at the first query
	if err := s.conn.QueryRowContext(ctx, "SELECT count(*) FROM sqlite_schema").Scan(&ignored); err != nil {
		return err
	}

	mirror := s.db.mirror
	if mirror.snapshotFile == nil {
		if mirror.snapshotFile, err = os.Open(s.db.path); err != nil {
			return err
		}
	}

	info, err := mirror.snapshotFile.Stat()
	if err != nil {
		return err
	}
	s.size = info.Size()
	return nil
}

// Read returns a reader for the content of the database file.
func (s *Snapshot) Read() io.Reader { return io.NewSectionReader(s.db.mirror.snapshotFile, 0, s.size) }

// Follow starts continuous replication to the standby machine (the Mirror), which has received the snapshot. It first
// sends the commits made since the snapshot. From then on, each Write waits until the standby has its commit.
func (s *Snapshot) Follow() error {
	m := s.db.mirror
	m.commitMu.Lock()
	defer m.commitMu.Unlock()

	m.isReplicating, m.sentOffset = true, 0 // send from the start, because the snapshot emptied the write-ahead log
	return m.send()
}

// Close releases the snapshot, so that checkpoints may change the database file again. It may be called more than once.
func (s *Snapshot) Close() error {
	if s.conn == nil {
		return nil
	}

	s.db.mirror.commitMu.Lock()
	defer s.db.mirror.commitMu.Unlock()
	s.db.mirror.hasSnapshot = false
	return s.endTransaction()
}

func (s *Snapshot) endTransaction() error {
	_, err := s.conn.ExecContext(context.Background(), "ROLLBACK")
	err = errors.Join(err, s.conn.Close())
	s.conn = nil
	return err
}

// Settle turns the standby's copy of a database into one self-contained file. It moves the write-ahead log into the
// database file (a checkpoint), and then securely deletes the log. No process may have the database open.
func Settle(path string) error {
	if _, err := os.Stat(path); err != nil {
		return fmt.Errorf("sqlite: cannot access the file of the standby's database copy: %w", err)
	}

	options := Options{Durable: true, SecureDelete: true}
	db := connect(path, url.Values{"mode": {"rw"}}, options.SecureDelete, connectionPragmas(options, readerCacheKiB))
	_, _, err := runCheckpoint(context.Background(), db, "TRUNCATE")
	if err = errors.Join(err, db.Close()); err != nil {
		return openError(path, fmt.Errorf("move the write-ahead log into the standby's database copy: %w", err))
	}

	return nil
}
