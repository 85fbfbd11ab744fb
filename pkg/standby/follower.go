package standby

import (
	"crypto/rand"
	"crypto/tls"
	"encoding/gob"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"tavolo/internal/atomicfile"
	"tavolo/pkg/erase"
	"tavolo/pkg/sqlite"
)

// folders are the folders that a leader may write.
var folders = []string{"keys", "ballots", "feeds", answersFolder}

// answersFolder has small files that come and go.
const answersFolder = "answers"

const (
	idFile = "standby-id"
	newEnd = ".new"
	// quietTimeout is after how long without a message the standby ends a connection. The leader sends one each second.
	quietTimeout = 10 * time.Second
	// silentAfter is how long after the last message the leader counts as silent.
	silentAfter = 2500 * time.Millisecond
)

// ID returns the id of the copy in a data folder. created: the folder had none, so it never had a standby.
func ID(root string) (id string, created bool, err error) {
	path := filepath.Join(root, idFile)
	data, err := os.ReadFile(path)
	if err == nil && len(data) > 0 {
		return strings.TrimSpace(string(data)), false, nil
	}

	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", false, fmt.Errorf("standby: %w", err)
	}

	return rand.Text(), true, nil
}

// SaveID stores a new id.
func SaveID(root, id string) error {
	return writeFile(filepath.Join(root, idFile), []byte(id+"\n"), 0)
}

// Follower stores what the leader sends.
type Follower struct {
	root, id, address string
	config            *tls.Config
	logger            *slog.Logger

	mu      sync.Mutex // guards the fields below
	listen  net.Listener
	current net.Conn
	// storing is held while a message is stored, so that an old connection never writes beside a new one.
	storing sync.Mutex
	running sync.WaitGroup
	heard   atomic.Int64 // uptime at the last message
}

// NewFollower returns a follower for the data folder root that listens at address after Start.
func NewFollower(root, id, address string, config *tls.Config, logger *slog.Logger) *Follower {
	return &Follower{root: root, id: id, address: address, config: config, logger: logger}
}

// Silent reports that the leader has sent nothing for some seconds. It sends a message each second.
func (f *Follower) Silent() bool { return uptime()-time.Duration(f.heard.Load()) > silentAfter }

// Start accepts connections of the leader.
func (f *Follower) Start() error {
	listen, err := tls.Listen("tcp", f.address, f.config)
	if err != nil {
		return fmt.Errorf("standby: %w", err)
	}

	f.mu.Lock()
	f.listen = listen
	f.mu.Unlock()

	f.running.Go(func() {
		for {
			conn, err := listen.Accept()
			if err != nil {
				return
			}
			f.running.Go(func() { f.serve(listen, conn) })
		}
	})

	return nil
}

// Stop ends all connections. When it returns, this machine confirms nothing more.
func (f *Follower) Stop() {
	f.mu.Lock()
	if f.listen != nil {
		_ = f.listen.Close()
		f.listen = nil
	}

	if f.current != nil {
		_ = f.current.Close()
	}

	f.mu.Unlock()

	f.running.Wait()
}

// serve handles one connection. A new one ends the one before, which a leader has given up.
func (f *Follower) serve(listen net.Listener, conn net.Conn) {
	defer conn.Close()

	_ = conn.SetDeadline(time.Now().Add(quietTimeout))
	if err := conn.(*tls.Conn).Handshake(); err != nil {
		f.logger.Warn("standby: a connection was refused", "error", err)
		return
	}

	f.mu.Lock()
	if f.listen != listen {
		f.mu.Unlock()
		return
	}

	if f.current != nil {
		_ = f.current.Close()
	}

	f.current = conn
	f.mu.Unlock()

	r := &receiver{root: f.root}
	defer r.close()

	in, out := gob.NewDecoder(conn), gob.NewEncoder(conn)
	for {
		var m message
		_ = conn.SetDeadline(time.Now().Add(quietTimeout))

		if err := in.Decode(&m); err != nil {
			return
		}

		f.heard.Store(int64(uptime()))
		answer := response{}
		if m.Kind == hello {
			answer.ID = f.id
		}

		err := f.store(conn, r, m)
		if errors.Is(err, net.ErrClosed) {
			return
		}

		if err != nil {
			f.logger.Error("standby: the copy could not be stored", "file", m.File, "error", err)
			answer.Error = err.Error()
		}

		_ = conn.SetDeadline(time.Now().Add(quietTimeout)) // storing may have taken longer
		if err := out.Encode(answer); err != nil {
			return
		}
	}
}

// store stores a message unless a newer connection has begun.
func (f *Follower) store(conn net.Conn, r *receiver, m message) error {
	f.storing.Lock()
	defer f.storing.Unlock()

	f.mu.Lock()
	replaced := f.current != conn || f.listen == nil
	f.mu.Unlock()

	if replaced {
		return net.ErrClosed
	}

	return r.store(m)
}

// receiver stores the messages of one connection.
type receiver struct {
	root    string
	writing *os.File
	copies  []string
	logs    map[string]*os.File // open write-ahead logs
}

func (r *receiver) close() {
	if r.writing != nil {
		_ = r.writing.Close()
	}
	for _, f := range r.logs {
		_ = f.Close()
	}
}

// path returns the path of a file, which must be in one of the folders.
func (r *receiver) path(name string) (string, error) {
	folder, _, _ := strings.Cut(name, "/")
	if !filepath.IsLocal(name) || !slices.Contains(folders, folder) {
		return "", fmt.Errorf("standby: %q is no file of a standby", name)
	}
	return filepath.Join(r.root, filepath.FromSlash(name)), nil
}

func (r *receiver) store(m message) error {
	if m.Kind == hello || m.Kind == ping {
		return nil
	}
	if m.Kind == swap {
		return r.swap()
	}

	path, err := r.path(m.File)
	if err != nil {
		return err
	}

	switch m.Kind {
	case begin:
		return r.begin(path)
	case content:
		if r.writing == nil {
			return errors.New("standby: content without a file")
		}
		_, err := r.writing.Write(m.Data)
		return err
	case logPart:
		return r.appendLog(path, m.At, m.Data)
	case empty:
		return r.settle(path)
	case whole:
		return writeFile(path, m.Data, m.At)
	case gone:
		return remove(path)
	}

	return fmt.Errorf("standby: message %d of a newer version", m.Kind)
}

func (r *receiver) begin(path string) error {
	if err := r.finish(); err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	if err := remove(path + newEnd); err != nil { // left by an interrupted copy
		return err
	}

	var err error
	r.writing, err = os.OpenFile(path+newEnd, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	r.copies = append(r.copies, path)

	return err
}

// finish syncs the file that begin created.
func (r *receiver) finish() error {
	if r.writing == nil {
		return nil
	}
	err := errors.Join(r.writing.Sync(), r.writing.Close())
	r.writing = nil
	return err
}

// swap replaces the old copies and overwrites them, because they may contain keys that were destroyed since.
func (r *receiver) swap() error {
	if err := r.finish(); err != nil {
		return err
	}

	for _, path := range r.copies {
		for _, end := range []string{"-wal", "-shm", ""} {
			if err := remove(path + end); err != nil {
				return err
			}
		}

		if err := os.Rename(path+newEnd, path); err != nil {
			return err
		}
		if err := atomicfile.SyncDir(filepath.Dir(path)); err != nil {
			return err
		}
	}

	r.copies = nil
	retired, err := filepath.Glob(filepath.Join(r.root, retiredKEKs)) // the leader sends those that it still has
	for _, path := range retired {
		err = errors.Join(err, remove(path))
	}

	if err != nil {
		return err
	}

	return erase.RemoveAll(filepath.Join(r.root, answersFolder)) // the leader sends them again
}

// appendLog stores a part of a write-ahead log.
func (r *receiver) appendLog(path string, at int64, part []byte) error {
	if at == 0 {
		if err := r.settle(path); err != nil {
			return err
		}
	}

	f := r.logs[path]
	if f == nil {
		var err error
		if f, err = os.OpenFile(path+"-wal", os.O_CREATE|os.O_WRONLY, 0o600); err != nil {
			return err
		}
		if r.logs == nil {
			r.logs = map[string]*os.File{}
		}

		r.logs[path] = f
		if err := atomicfile.SyncDir(filepath.Dir(path)); err != nil {
			return err
		}
	}

	if info, err := f.Stat(); err != nil || info.Size() != at {
		return errors.Join(err, fmt.Errorf("standby: the log of %s does not continue at %d", filepath.Base(path), at))
	}
	if _, err := f.WriteAt(part, at); err != nil {
		return err
	}

	return f.Sync()
}

// settle moves a complete log into its database.
func (r *receiver) settle(path string) error {
	if f := r.logs[path]; f != nil {
		delete(r.logs, path)
		if err := f.Close(); err != nil {
			return err
		}
	}
	return sqlite.Settle(path)
}

func remove(path string) error {
	if err := erase.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

// writeFile replaces a small file and gives it the time modified, in seconds since 1970. It is on disk when writeFile
// returns.
func writeFile(path string, data []byte, modified int64) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}
	if err := remove(path + newEnd); err != nil {
		return err
	}

	f, err := os.OpenFile(path+newEnd, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}

	_, err = f.Write(data)
	err = errors.Join(err, os.Chtimes(f.Name(), time.Unix(0, 0), time.Unix(modified, 0)))
	if err = errors.Join(err, f.Sync(), f.Close()); err != nil {
		return err
	}

	rename := os.Rename
	if strings.HasSuffix(filepath.ToSlash(path), "/"+kekFile) {
		rename = erase.Replace
	}
	if err := rename(path+newEnd, path); err != nil {
		return err
	}

	return atomicfile.SyncDir(filepath.Dir(path))
}
