package sqlite

import (
	"bytes"
	"context"
	"database/sql"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/url"
	"os"
	"sync"
)

// A mirrored database sends each commit to another machine before Write returns. It reads the commit from the
// write-ahead log: the new pages, exactly as SQLite wrote them. The other machine appends them to the log beside its
// own copy of the file, and SQLite reads them there when that copy is opened.

// Mirror keeps a copy of databases on another machine (package standby).
type Mirror interface {
	// Add is called when a database has been opened, Remove before it is closed.
	Add(*DB)
	Remove(*DB)
	// Append stores a part of the write-ahead log of a database at an offset. At offset 0 a new log begins, and
	// everything before it is complete. When it returns without an error, the commit may be acknowledged.
	Append(path string, at int64, part []byte) error
	// Empty moves the log of the copy into its database, and destroys what was deleted.
	Empty(path string) error
	// File stores a small file that is not a database, or destroys the copy if the file is gone.
	File(path string) error
}

// mirrored is the state of a mirrored database.
type mirrored struct {
	// turn is held during each transaction and until its commit is on the other machine. Settled waits for it.
	turn sync.RWMutex
	to   Mirror
	path string
	// file has the database open for copies. Closing it would release the locks that SQLite holds on the file in this
	// process, so it stays open until the database is closed.
	file *os.File
	// following: the other machine has a copy that each commit continues.
	following bool
	// copying: a snapshot keeps every checkpoint from succeeding, and SQLite would wait for it.
	copying bool
	end     int64 // end of the last commit in the log
	salts   [8]byte
	sum     logSum
}

// locked runs a write and then sends what it committed.
func (m *mirrored) locked(write func() error) error {
	if m == nil {
		return write()
	}

	m.turn.Lock()
	defer m.turn.Unlock()

	if err := write(); err != nil {
		return err
	}

	return m.send()
}

// send sends the commits that follow the last ones. The caller holds turn.
func (m *mirrored) send() error {
	if !m.following {
		return nil
	}

	at, part, err := m.next()
	if err != nil {
		return fmt.Errorf("sqlite: read the log for the standby: %w", err)
	}

	if len(part) == 0 {
		return nil
	}

	return m.to.Append(m.path, at, part)
}

// next returns the part of the write-ahead log after the last call, up to the last commit, and where it begins.
func (m *mirrored) next() (at int64, part []byte, err error) {
	f, err := os.Open(m.path + "-wal")
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil, nil
	}

	if err != nil {
		return 0, nil, err
	}
	defer f.Close() // SQLite keeps no locks on this file

	head := make([]byte, logHead)
	if _, err := f.ReadAt(head, 0); err != nil {
		if errors.Is(err, io.EOF) { // emptied, and not written since
			err = nil
		}
		return 0, nil, err
	}

	be := binary.BigEndian
	var order binary.ByteOrder = binary.LittleEndian
	if be.Uint32(head)&1 == 1 {
		order = be
	}

	at, end, sum := m.end, m.end, m.sum
	if m.end == 0 || !bytes.Equal(m.salts[:], head[16:24]) { // the log has begun again
		at, end, sum = 0, logHead, sumAt(head[24:])
		part = append(part, head...)
	}

	frame := make([]byte, frameHead+int(be.Uint32(head[8:])))
	whole, total, reading := len(part), len(part), sum
	for next := end; ; next += int64(len(frame)) {
		if _, err := f.ReadAt(frame, next); err != nil {
			if errors.Is(err, io.EOF) {
				break
			}
			return 0, nil, err
		}

		reading.add(order, frame[:8])
		reading.add(order, frame[frameHead:])

		if !bytes.Equal(frame[8:16], head[16:24]) || reading != sumAt(frame[16:]) {
			break // left from an earlier use of the file
		}

		part = append(part, frame...)
		if total += len(frame); be.Uint32(frame[4:]) > 0 { // the last page of a commit
			whole, end, sum = total, next+int64(len(frame)), reading
		}
	}

	if whole <= logHead && at == 0 {
		return 0, nil, nil
	}

	m.end, m.sum = end, sum
	copy(m.salts[:], head[16:24])
	return at, part[:whole], nil
}

// Settled waits until the other machine has everything that was committed before the call. Without a Mirror it returns
// at once.
func (db *DB) Settled() {
	if db.mirror != nil {
		db.mirror.turn.RLock()
		defer db.mirror.turn.RUnlock()
	}
}

// Path returns the path of the database.
func (db *DB) Path() string { return db.path }

// Snapshot is the state of a mirrored database at a moment, for a copy on another machine. Commits after it are kept
// in the write-ahead log until Close.
type Snapshot struct {
	db   *DB
	conn *sql.Conn
	size int64
}

// Snapshot moves the write-ahead log into the database and keeps the file unchanged until Close.
func (db *DB) Snapshot(ctx context.Context) (*Snapshot, error) {
	m := db.mirror
	m.turn.Lock()
	defer m.turn.Unlock()

	m.following = false
	if err := db.emptyLog(ctx, db.checkpoint); err != nil {
		return nil, err
	}

	conn, err := db.readers.Conn(ctx)
	if err != nil {
		return nil, fmt.Errorf("sqlite: snapshot: %w", err)
	}

	// A read transaction that began with an empty log keeps every checkpoint from writing into the database.
	s := &Snapshot{db: db, conn: conn}
	m.copying = true
	var tables int
	if _, err = conn.ExecContext(ctx, "BEGIN"); err == nil {
		err = conn.QueryRowContext(ctx, "SELECT count(*) FROM sqlite_schema").Scan(&tables)
	}
	if err == nil && m.file == nil {
		m.file, err = os.Open(db.path)
	}

	if err == nil {
		var info fs.FileInfo
		if info, err = m.file.Stat(); err == nil {
			s.size = info.Size()
		}
	}

	if err != nil {
		m.copying = false
		return nil, errors.Join(fmt.Errorf("sqlite: snapshot: %w", err), s.end())
	}

	return s, nil
}

// Read returns the content of the file.
func (s *Snapshot) Read() io.Reader { return io.NewSectionReader(s.db.mirror.file, 0, s.size) }

// Follow sends the commits since the snapshot. From then on each Write waits for the other machine.
func (s *Snapshot) Follow() error {
	m := s.db.mirror
	m.turn.Lock()
	defer m.turn.Unlock()
	m.following, m.end = true, 0
	return m.send()
}

// Close allows checkpoints again. It may be called more than once.
func (s *Snapshot) Close() error {
	if s.conn == nil {
		return nil
	}
	s.db.mirror.turn.Lock()
	defer s.db.mirror.turn.Unlock()
	s.db.mirror.copying = false
	return s.end()
}

func (s *Snapshot) end() error {
	_, err := s.conn.ExecContext(context.Background(), "ROLLBACK")
	err = errors.Join(err, s.conn.Close())
	s.conn = nil
	return err
}

// Settle moves the write-ahead log of a closed database into it, and overwrites and removes the log. It is for a copy
// that a Mirror made.
func Settle(path string) error {
	if _, err := os.Stat(path); err != nil {
		return fmt.Errorf("sqlite: settle: %w", err)
	}

	db := connect(path, url.Values{"mode": {"rw"}}, true, pragmas(Options{Durable: true, SecureDelete: true}, readerCacheKiB))
	var busy, pages, moved int
	err := db.QueryRow("PRAGMA wal_checkpoint(TRUNCATE)").Scan(&busy, &pages, &moved)
	if err = errors.Join(err, db.Close()); err != nil {
		return openError(path, fmt.Errorf("settle: %w", err))
	}

	return nil
}
