package standby

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/sqlite"
)

const (
	// chunk is how much of a database one message has, in bytes.
	chunk = 1 << 20
	// reconnectInterval is how often the leader tries to reach the standby, and checks that it is there.
	reconnectInterval = time.Second
	// aloneTimeout limits how long a confirmed change may wait for the lease to say that no complete copy exists.
	// It covers an election in JetStream.
	aloneTimeout = 10 * time.Second
	// aloneDelay is how long after the end of the connection the lease stays as it is. If this machine is losing its
	// whole network, the standby must still be allowed to take over.
	aloneDelay = time.Second
)

// files are the small files that the services need besides their databases.
var files = []string{kekFile, "keys/forgotten", "feeds/key"}

const (
	kekFile = "keys/kek"
	// retiredKEKs matches earlier KEKs, which come and go.
	retiredKEKs = "keys/kek-*"
)

// Leader sends everything that the services store to the standby. It is the Mirror of their databases.
type Leader struct {
	lease   *Lease
	root    string
	address string
	config  *tls.Config
	logger  *slog.Logger

	databases atomic.Pointer[[]*sqlite.DB]

	mu   sync.Mutex // guards the fields below; held while a message is sent
	link *link      // nil: the standby is away
	// declared: the lease may say that the standby has a complete copy.
	declared bool
	dropped  time.Time
	reported string
}

// NewLeader returns the Mirror for the data folder root. address is that of the standby.
func NewLeader(lease *Lease, root, address string, config *tls.Config, logger *slog.Logger) *Leader {
	l := &Leader{lease: lease, root: root, address: address, config: config, logger: logger}
	l.databases.Store(&[]*sqlite.DB{})
	return l
}

// Add is part of sqlite.Mirror.
func (l *Leader) Add(db *sqlite.DB) {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := append(slices.Clone(*l.databases.Load()), db)
	l.databases.Store(&all)
	l.drop(nil) // the next copy includes it
}

// Remove is part of sqlite.Mirror.
func (l *Leader) Remove(db *sqlite.DB) {
	l.mu.Lock()
	defer l.mu.Unlock()
	all := slices.DeleteFunc(slices.Clone(*l.databases.Load()), func(d *sqlite.DB) bool { return d == db })
	l.databases.Store(&all)
}

// Append is part of sqlite.Mirror.
func (l *Leader) Append(path string, at int64, part []byte) error {
	return l.confirm(message{Kind: logPart, File: l.relative(path), At: at, Data: part})
}

// Empty is part of sqlite.Mirror.
func (l *Leader) Empty(path string) error {
	return l.confirm(message{Kind: empty, File: l.relative(path)})
}

// File is part of sqlite.Mirror.
func (l *Leader) File(path string) error {
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return l.confirm(message{Kind: gone, File: l.relative(path)})
	}

	if err != nil {
		return fmt.Errorf("standby: %w", err)
	}

	m := message{Kind: whole, File: l.relative(path), Data: data}
	if m.File == kekFile { // its time says when it must be replaced; that of other files could reveal who answered
		info, err := os.Stat(path)
		if err != nil {
			return fmt.Errorf("standby: %w", err)
		}
		m.At = info.ModTime().Unix()
	}

	return l.confirm(m)
}

func (l *Leader) relative(path string) string {
	name, err := filepath.Rel(l.root, path)
	if err != nil { // both are absolute
		return path
	}
	return filepath.ToSlash(name)
}

// Check returns an error if an answer must not leave: because another machine may have taken over, or because it may
// depend on something that the standby lacks. It waits for commits that are on their way.
func (l *Leader) Check() error {
	for _, db := range *l.databases.Load() {
		db.Settled()
	}
	return l.lease.Valid()
}

// confirm returns when the standby has stored a message, or when the lease says that no complete copy exists.
func (l *Leader) confirm(m message) error {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.link != nil {
		_, err := l.link.send(m)
		if err == nil {
			return nil
		}
		l.drop(err)
	}

	ctx, cancel := context.WithTimeout(context.Background(), aloneTimeout)
	defer cancel()

	if l.declared {
		sleep(ctx, time.Until(l.dropped.Add(aloneDelay)))
	}

	for {
		err := l.undeclare(ctx)
		if err == nil {
			return nil
		}
		if errors.Is(err, ErrLost) || ctx.Err() != nil {
			// This machine has a commit that the next leader may lack. No answer may depend on it.
			l.lease.lose()
			return fmt.Errorf("%w: %w", decider.Refuse("bus/timeout", "service", "people"), err)
		}
		sleep(ctx, pollInterval)
	}
}

// undeclare makes the lease say that no complete copy exists.
func (l *Leader) undeclare(ctx context.Context) error {
	if !l.declared {
		return nil
	}
	if err := l.lease.setCopy(ctx, ""); err != nil {
		return err
	}

	l.declared = false
	l.logger.Warn("standby: the other machine is away; until it returns, everything is stored on this one only")
	return nil
}

func (l *Leader) drop(because error) {
	if l.link == nil {
		return
	}
	_ = l.link.conn.Close()
	l.link, l.dropped = nil, time.Now()
	l.logger.Warn("standby: the connection to the other machine ended", "error", because)
}

// Run keeps the standby's copy complete until ctx ends. All databases must be open.
func (l *Leader) Run(ctx context.Context) {
	for ; ctx.Err() == nil; sleep(ctx, reconnectInterval) {
		if l.linked() {
			continue
		}

		if err := l.copyAll(ctx); err != nil && ctx.Err() == nil {
			l.mu.Lock()
			l.drop(err)
			if text := err.Error(); text != l.reported {
				l.reported = text
				l.logger.Warn("standby: the other machine has no complete copy", "error", err)
			}
			l.mu.Unlock()
		}
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	if l.link != nil {
		_ = l.link.conn.Close()
	}
}

// linked checks that the standby is there.
func (l *Leader) linked() bool {
	l.mu.Lock()
	defer l.mu.Unlock()

	if l.link == nil {
		return false
	}
	if _, err := l.link.send(message{Kind: ping}); err != nil {
		l.drop(err)
	}

	return l.link != nil
}

// copyAll gives the standby a copy of everything, and then lets each commit wait for it.
func (l *Leader) copyAll(ctx context.Context) error {
	next, err := dial(l.address, l.config)
	if err != nil {
		return err
	}

	met, err := next.send(message{Kind: hello})
	if err != nil {
		return errors.Join(err, next.conn.Close())
	}

	l.mu.Lock()
	err = l.undeclare(ctx) // the old copy is about to be replaced
	l.mu.Unlock()

	if err != nil {
		return errors.Join(err, next.conn.Close())
	}

	begun := time.Now()
	var snapshots []*sqlite.Snapshot
	defer func() {
		for _, s := range snapshots {
			_ = s.Close() // the transaction only reads
		}
	}()

	var size int64
	for _, db := range *l.databases.Load() {
		s, err := db.Snapshot(ctx)
		if err != nil {
			return errors.Join(err, next.conn.Close())
		}
		snapshots = append(snapshots, s)
		n, err := next.copyFile(l.relative(db.Path()), s.Read())
		if size += n; err != nil {
			return errors.Join(err, next.conn.Close())
		}
	}

	if _, err := next.send(message{Kind: swap}); err != nil {
		return errors.Join(err, next.conn.Close())
	}

	l.mu.Lock()
	l.link = next
	l.mu.Unlock()

	for _, s := range snapshots {
		if err := errors.Join(s.Follow(), s.Close()); err != nil {
			return err
		}
	}

	// After the link is set, because a change from now on is sent too.
	small, err := filepath.Glob(filepath.Join(l.root, retiredKEKs))
	if err != nil {
		return err
	}

	for _, name := range files {
		small = append(small, filepath.Join(l.root, name))
	}

	for _, path := range small {
		if err := l.File(path); err != nil {
			return err
		}
	}

	if err := l.copyAnswers(); err != nil {
		return err
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	if l.link != next {
		return errors.New("standby: the connection ended during the copy")
	}

	l.declared = true // even if the response to the next request is lost
	if err := l.lease.setCopy(ctx, met.ID); err != nil {
		return err
	}

	l.reported = ""
	l.logger.Info("standby: the other machine has a complete copy", "bytes", size, "took", time.Since(begun).Round(time.Millisecond))
	return nil
}

// copyAnswers sends the answers without names, of which each is a file.
func (l *Leader) copyAnswers() error {
	err := filepath.WalkDir(filepath.Join(l.root, answersFolder), func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		return l.File(path)
	})
	if errors.Is(err, fs.ErrNotExist) { // none were given, or a questionnaire closed meanwhile: the next copy has the rest
		if _, missing := os.Stat(filepath.Join(l.root, answersFolder)); missing != nil {
			return nil
		}
	}

	return err
}

func (l *link) copyFile(name string, from io.Reader) (size int64, err error) {
	if _, err := l.send(message{Kind: begin, File: name}); err != nil {
		return 0, err
	}

	part := make([]byte, chunk)
	for {
		n, err := io.ReadFull(from, part)
		if n > 0 {
			if _, err := l.send(message{Kind: content, File: name, Data: part[:n]}); err != nil {
				return size, err
			}
			size += int64(n)
		}

		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return size, nil
		}
		if err != nil {
			return size, err
		}
	}
}

// Complete reports whether the standby is there and has everything.
func (l *Leader) Complete() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.link != nil && l.declared
}
