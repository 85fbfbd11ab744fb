package standby_test

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"tavolo/pkg/bus"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/standby"
)

const patience = 20 * time.Second

// machine is one of two machines with a data folder.
type machine struct {
	t        testing.TB
	root     string
	address  string
	follower *standby.Follower
	lease    *standby.Lease
	leader   *standby.Leader
	db       *sqlite.DB
	end      context.CancelFunc
	log      logBuffer
}

// logBuffer has what a machine logged.
type logBuffer struct {
	mu   sync.Mutex
	text strings.Builder
}

func (b *logBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.Write(p)
}

func (b *logBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.text.String()
}

type pair struct {
	t      testing.TB
	server *bus.Server
	key    string
}

func newPair(t testing.TB) *pair {
	t.Helper()
	dir := t.TempDir()
	server, err := bus.Start(bus.Options{StoreDir: filepath.Join(dir, "nats"), Temporary: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	key := filepath.Join(dir, "standby.pem")
	if err := standby.WriteKey(key); err != nil {
		t.Fatal(err)
	}

	return &pair{t, server, key}
}

func (p *pair) machine() *machine {
	p.t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		p.t.Fatal(err)
	}
	defer l.Close()
	return &machine{t: p.t, root: p.t.TempDir(), address: l.Addr().String()}
}

// candidate returns what m needs to lead; it receives copies until then.
func (p *pair) candidate(m *machine) standby.Candidate {
	p.t.Helper()

	config, err := standby.ReadKey(p.key)
	if err != nil {
		p.t.Fatal(err)
	}

	nc, err := p.server.Connect(bus.Standby)
	if err != nil {
		p.t.Fatal(err)
	}

	logger := slog.New(slog.NewTextHandler(&m.log, nil))
	m.follower = standby.NewFollower(m.root, m.address, m.address, config, logger)

	start := func() {
		if err := m.follower.Start(); err != nil {
			p.t.Error(err)
		}
	}

	return standby.Candidate{
		Conn: nc, ID: m.address, Logger: logger, Begin: func(bool) error { start(); return nil },
		Prepare: m.follower.Stop, Resume: start, Silent: m.follower.Silent,
	}
}

// lead waits until m leads, and opens its database.
func (p *pair) lead(m, other *machine) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), patience)
	defer cancel()

	lease, err := p.candidate(m).Acquire(ctx)
	if err != nil {
		p.t.Fatal(err)
	}

	p.open(m, other, lease)
}

func (p *pair) open(m, other *machine, lease *standby.Lease) {
	p.t.Helper()

	config, err := standby.ReadKey(p.key)
	if err != nil {
		p.t.Fatal(err)
	}

	m.lease = lease
	m.leader = standby.NewLeader(lease, m.root, other.address, config, slog.New(slog.NewTextHandler(p.t.Output(), nil)))
	m.db, err = sqlite.Open(filepath.Join(m.root, "keys", "keys.db"), sqlite.Options{
		Durable: true, SecureDelete: true, Schema: `CREATE TABLE item (id TEXT PRIMARY KEY, secret TEXT) STRICT`, Mirror: m.leader,
	})
	if err != nil {
		p.t.Fatal(err)
	}

	ctx, end := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { m.leader.Run(ctx) })
	m.end = func() { end(); running.Wait() }
	p.t.Cleanup(func() { m.end(); _ = m.db.Close() })
}

func (m *machine) add(id string) error {
	return m.db.Write(context.Background(), func(tx *sql.Tx) error {
		_, err := tx.Exec(`INSERT INTO item VALUES (?, ?)`, id, "secret-of-"+id)
		return err
	})
}

func (m *machine) rows() (n int) {
	m.t.Helper()
	if err := m.db.Read().QueryRow(`SELECT count(*) FROM item`).Scan(&n); err != nil {
		m.t.Fatal(err)
	}
	return n
}

func eventually(t testing.TB, what string, holds func() bool) {
	t.Helper()
	for end := time.Now().Add(patience); !holds(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatalf("%s: not within %v", what, patience)
		}
	}
}

// The leader stops while clients write. The standby takes over and has every confirmed row, also those written during
// the first copy and across several write-ahead logs. The former leader confirms nothing more.
func TestStandby_HasEverythingConfirmed(t *testing.T) {
	t.Parallel()

	p := newPair(t)
	a, b := p.machine(), p.machine()
	p.lead(a, b)

	if err := a.add("before"); err != nil {
		t.Fatal(err)
	}

	candidate := p.candidate(b)
	took := make(chan *standby.Lease, 1)

	go func() {
		lease, err := candidate.Acquire(context.WithoutCancel(t.Context()))
		if err != nil {
			t.Error(err)
		}
		took <- lease
	}()

	confirmed := 1
	write := func(n int) {
		t.Helper()
		for range n {
			if err := a.add(fmt.Sprint("row-", confirmed)); err != nil {
				t.Fatal(err)
			}
			confirmed++
		}
	}

	eventually(t, "the copy is complete", func() bool { write(1); return a.leader.Complete() })
	write(50)

	if err := a.db.Rewrite(t.Context()); err != nil {
		t.Fatal(err)
	}

	write(50)
	if err := a.leader.Check(); err != nil {
		t.Errorf("the leader may not answer: %v", err)
	}

	a.lease.Pause() // as if the machine had stopped
	lease := <-took

	if err := a.leader.Check(); !errors.Is(err, standby.ErrLost) {
		t.Errorf("the former leader may answer: %v", err)
	}
	if err := a.add("late"); err == nil {
		t.Error("the former leader confirms a write")
	}

	p.open(b, a, lease)
	if got := b.rows(); got != confirmed {
		t.Errorf("the standby has %d rows, %d were confirmed", got, confirmed)
	}
}

// A destroyed key is gone from every file of both machines when the request returns.
func TestStandby_DestroysDeletedKeys(t *testing.T) {
	t.Parallel()

	p := newPair(t)
	a, b := p.machine(), p.machine()
	kek, retired := filepath.Join(a.root, "keys", "kek"), filepath.Join(a.root, "keys", "kek-2026-04-01")
	write(t, kek, "secret-of-april")
	write(t, retired, "secret-of-march")
	write(t, filepath.Join(b.root, "keys", "kek-2026-02-01"), "secret-of-january") // from before it was away
	p.lead(a, b)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	candidate := p.candidate(b)
	go candidate.Acquire(ctx)
	eventually(t, "the copy is complete", a.leader.Complete)

	if !contains(t, b.root, "secret-of-march") || contains(t, b.root, "secret-of-january") {
		t.Error("the standby does not have the same KEKs")
	}

	// With an older time the standby would replace the KEK at each takeover.
	if info, err := os.Stat(filepath.Join(b.root, "keys", "kek")); err != nil || time.Since(info.ModTime()) > time.Hour {
		t.Errorf("the copy of the KEK has lost its time: %v", err)
	}

	write(t, kek, "the next one")
	if err := errors.Join(os.Remove(retired), a.leader.File(kek), a.leader.File(retired)); err != nil {
		t.Fatal(err)
	}

	for i := range 30 {
		if err := a.add(fmt.Sprint("row-", i)); err != nil {
			t.Fatal(err)
		}
	}

	if !contains(t, b.root, "secret-of-row-7") {
		t.Fatal("the standby has no copy")
	}

	err := a.db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec(`DELETE FROM item`)
		return err
	})
	if err = errors.Join(err, a.db.EmptyLog(ctx)); err != nil {
		t.Fatal(err)
	}

	for _, m := range []*machine{a, b} {
		if contains(t, m.root, "secret-of") {
			t.Error("a deleted key is still on a disk")
		}
	}
}

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func contains(t *testing.T, root, text string) (found bool) {
	t.Helper()
	err := filepath.WalkDir(root, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.HasSuffix(path, "-shm") {
			return err
		}
		data, err := os.ReadFile(path)
		found = found || bytes.Contains(data, []byte(text))
		return err
	})
	if err != nil {
		t.Fatal(err)
	}

	return found
}

// While the standby is away, the leader confirms alone. The standby must then not take over, because it lacks
// something.
func TestStandby_IncompleteCopyNeverTakesOver(t *testing.T) {
	t.Parallel()

	p := newPair(t)
	a, b := p.machine(), p.machine()
	p.lead(a, b)
	ctx, cancel := context.WithCancel(t.Context())
	candidate := p.candidate(b)
	ended := make(chan struct{})
	go func() { defer close(ended); _, _ = candidate.Acquire(ctx) }()
	eventually(t, "the copy is complete", a.leader.Complete)
	cancel()
	<-ended
	b.follower.Stop()

	if err := a.add("alone"); err != nil {
		t.Fatal(err)
	}
	if a.leader.Complete() {
		t.Error("the copy counts as complete")
	}

	a.lease.Pause()
	a.end()
	late, cancel := context.WithTimeout(t.Context(), 7*time.Second)
	defer cancel()

	if _, err := p.candidate(b).Acquire(late); err == nil {
		t.Error("a machine took over that lacks a confirmed row")
	}

	b.follower.Stop()
}

// Another certificate is refused, so a machine on the network can neither read copies nor write them.
func TestFollower_RefusesOtherKey(t *testing.T) {
	t.Parallel()

	p, stranger := newPair(t), newPair(t)
	a, b := p.machine(), p.machine()
	candidate := p.candidate(b)
	if err := candidate.Begin(true); err != nil {
		t.Fatal(err)
	}
	defer b.follower.Stop()

	stranger.lead(a, b)
	if err := a.add("x"); err != nil {
		t.Fatal(err)
	}

	eventually(t, "a connection is refused", func() bool { return strings.Contains(b.log.String(), "was refused") })
	if entries, err := os.ReadDir(b.root); err != nil || len(entries) > 0 || a.leader.Complete() {
		t.Errorf("a stranger wrote %v, %v", entries, err)
	}
}
