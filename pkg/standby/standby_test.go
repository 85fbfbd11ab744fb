package standby_test

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"tavolo/internal/testkit/testport"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/sqlite"
	"tavolo/pkg/standby"
)

const waitTimeout = 20 * time.Second

// machine is one of two machines with a data folder.
type machine struct {
	t        testing.TB
	root     string
	address  string
	follower *standby.Follower
	lease    *standby.Lease
	leader   *standby.Leader
	db       *sqlite.DB
	stop     context.CancelFunc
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
	return &machine{t: p.t, root: p.t.TempDir(), address: testport.Address(p.t)}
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
		Conn: nc, Root: m.root, ID: m.address, Logger: logger, Begin: func(bool) error { start(); return nil },
		Prepare: m.follower.Stop, Resume: start, Silent: m.follower.Silent,
	}
}

// lead waits until m leads, and opens its database.
func (p *pair) lead(m, other *machine) {
	p.t.Helper()
	ctx, cancel := context.WithTimeout(p.t.Context(), waitTimeout)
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

	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() { m.leader.Run(ctx) })
	m.stop = func() { cancel(); running.Wait() }
	p.t.Cleanup(func() { m.stop(); _ = m.db.Close() })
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

func eventually(t testing.TB, what string, condition func() bool) {
	t.Helper()
	for deadline := time.Now().Add(waitTimeout); !condition(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("timed out after %v waiting until %s", waitTimeout, what)
		}
	}
}

// The leader stops while clients write. The standby takes over and has every confirmed row, also those written during
// the first copy and across several write-ahead logs. The former leader confirms nothing more.
func TestStandby_HasEverythingConfirmed(t *testing.T) {
	t.Parallel()

	pair := newPair(t)
	first, second := pair.machine(), pair.machine()
	pair.lead(first, second)

	if err := first.add("before"); err != nil {
		t.Fatal(err)
	}

	candidate := pair.candidate(second)
	acquired := make(chan *standby.Lease, 1)

	go func() {
		lease, err := candidate.Acquire(context.WithoutCancel(t.Context()))
		if err != nil {
			t.Error(err)
		}
		acquired <- lease
	}()

	confirmed := 1
	write := func(n int) {
		t.Helper()
		for range n {
			if err := first.add(fmt.Sprint("row-", confirmed)); err != nil {
				t.Fatal(err)
			}
			confirmed++
		}
	}

	eventually(t, "the copy is complete", func() bool { write(1); return first.leader.Complete() })
	write(50)

	if err := first.db.Rewrite(t.Context()); err != nil {
		t.Fatal(err)
	}

	write(50)
	if err := first.leader.Check(); err != nil {
		t.Errorf("Check of the leader = %v, want nil", err)
	}

	first.lease.Pause() // as if the machine had stopped
	lease := <-acquired

	if err := first.leader.Check(); !errors.Is(err, standby.ErrLost) {
		t.Errorf("Check of the former leader = %v, want ErrLost", err)
	}
	if err := first.add("late"); err == nil {
		t.Error("the former leader confirmed a write, want an error")
	}

	pair.open(second, first, lease)
	if got := second.rows(); got != confirmed {
		t.Errorf("the standby has %d rows, want the %d confirmed ones", got, confirmed)
	}
}

// A destroyed key is gone from every file of both machines when the request returns.
func TestStandby_DestroysDeletedKeys(t *testing.T) {
	t.Parallel()

	pair := newPair(t)
	first, second := pair.machine(), pair.machine()
	kek, retired := filepath.Join(first.root, "keys", "kek"), filepath.Join(first.root, "keys", "kek-2026-04-01")
	writeFile(t, kek, "secret-of-april")
	writeFile(t, retired, "secret-of-march")
	writeFile(t, filepath.Join(second.root, "keys", "kek-2026-02-01"), "secret-of-january") // from before it was away
	pair.lead(first, second)

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()

	candidate := pair.candidate(second)
	go candidate.Acquire(ctx)
	eventually(t, "the copy is complete", first.leader.Complete)

	if !folderContains(t, second.root, "secret-of-march") || folderContains(t, second.root, "secret-of-january") {
		t.Error("the standby's retired KEKs differ, want that of March and not that of January")
	}

	// With an older time the standby would replace the KEK at each takeover.
	if info, err := os.Stat(filepath.Join(second.root, "keys", "kek")); err != nil || time.Since(info.ModTime()) > time.Hour {
		t.Errorf("the copy of the KEK is missing or old (%v), want the original's time", err)
	}

	copiedKEK := filepath.Join(second.root, "keys", "kek")
	if err := os.Remove(copiedKEK); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the leader replaces the removed KEK", func() bool {
		_, err := os.Stat(copiedKEK)
		return err == nil && first.leader.Complete()
	})

	writeFile(t, kek, "the next one")
	if err := errors.Join(os.Remove(retired), first.leader.File(kek), first.leader.File(retired)); err != nil {
		t.Fatal(err)
	}

	for i := range 30 {
		if err := first.add(fmt.Sprint("row-", i)); err != nil {
			t.Fatal(err)
		}
	}

	if !folderContains(t, second.root, "secret-of-row-7") {
		t.Fatal("the standby lacks row 7, want a copy")
	}

	err := first.db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec(`DELETE FROM item`)
		return err
	})
	if err = errors.Join(err, first.db.EmptyLog(ctx)); err != nil {
		t.Fatal(err)
	}

	for _, m := range []*machine{first, second} {
		if folderContains(t, m.root, "secret-of") {
			t.Errorf("%s still contains a deleted key, want none", m.root)
		}
	}
}

func writeFile(t *testing.T, path, content string) {
	t.Helper()
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)); err != nil {
		t.Fatal(err)
	}
}

func folderContains(t *testing.T, root, text string) (found bool) {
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

	pair := newPair(t)
	first, second := pair.machine(), pair.machine()
	pair.lead(first, second)

	ctx, cancel := context.WithCancel(t.Context())
	candidate := pair.candidate(second)
	ended := make(chan struct{})
	go func() { defer close(ended); _, _ = candidate.Acquire(ctx) }()
	eventually(t, "the copy is complete", first.leader.Complete)

	cancel()
	<-ended
	second.follower.Stop()

	if first.leader.Complete() {
		t.Error("Complete = true without a standby, want false")
	}

	// The standby returns while the leader shuts down, and can no longer get the closed database.
	if err := errors.Join(first.add("alone"), first.db.Close()); err != nil {
		t.Fatal(err)
	}
	first.lease.Pause()
	timeoutCtx, cancel := context.WithTimeout(t.Context(), 7*time.Second)
	defer cancel()

	if _, err := pair.candidate(second).Acquire(timeoutCtx); err == nil {
		t.Error("Acquire succeeded on a machine that lacks a confirmed row, want it to wait")
	}

	second.follower.Stop()
}

// Another certificate is refused, so a machine on the network can neither read copies nor write them.
func TestFollower_RefusesOtherKey(t *testing.T) {
	t.Parallel()

	pair, stranger := newPair(t), newPair(t)
	first, second := pair.machine(), pair.machine()
	candidate := pair.candidate(second)
	if err := candidate.Begin(true); err != nil {
		t.Fatal(err)
	}
	defer second.follower.Stop()

	stranger.lead(first, second)
	if err := first.add("x"); err != nil {
		t.Fatal(err)
	}

	eventually(t, "a connection is refused", func() bool { return strings.Contains(second.log.String(), "TLS handshake") })
	if entries, err := os.ReadDir(second.root); err != nil || len(entries) > 0 || first.leader.Complete() {
		t.Errorf("the standby has the files %v (%v), want none and no complete copy", entries, err)
	}
}

// A machine that was cloned from the leader has its id. It leads neither beside the leader nor after it.
func TestAcquire_RefusesCloneOfLeader(t *testing.T) {
	t.Parallel()

	pair := newPair(t)
	first, clone := pair.machine(), pair.machine()
	pair.lead(first, clone)

	twin := pair.candidate(clone)
	twin.ID, twin.Begin = first.address, func(bool) error { return nil }
	ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
	defer cancel()

	if _, err := twin.Acquire(ctx); decider.CodeOf(err) != "standby/twin" {
		t.Fatalf("Acquire beside the running leader = %v, want standby/twin", err)
	}
	if err := first.leader.Check(); err != nil {
		t.Errorf("Check of the leader = %v, want nil", err)
	}

	// The clone lacks only the last change, which the leader confirms directly before its crash.
	err := errors.Join(first.add("cloned"), first.leader.Check(), os.CopyFS(clone.root, os.DirFS(first.root)))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(first.add("last"), first.leader.Check()); err != nil {
		t.Fatal(err)
	}
	first.lease.Pause()

	if _, err := twin.Acquire(ctx); decider.CodeOf(err) != "standby/older-copy" {
		t.Fatalf("Acquire of the clone after the leader's crash = %v, want standby/older-copy", err)
	}

	twin.Root = first.root
	if _, err := twin.Acquire(ctx); err != nil {
		t.Errorf("Acquire of the leader's own folder after its crash = %v, want the lease", err)
	}
}

// standBy lets m store copies, and returns the function that waits for its lease.
func (p *pair) standBy(m *machine) (awaitLease func() *standby.Lease) {
	candidate := p.candidate(m)
	acquired := make(chan *standby.Lease, 1)
	go func() {
		ctx, cancel := context.WithTimeout(p.t.Context(), 3*waitTimeout)
		defer cancel()
		lease, _ := candidate.Acquire(ctx)
		acquired <- lease
	}()

	return func() *standby.Lease {
		p.t.Helper()
		lease := <-acquired
		if lease == nil {
			p.t.Fatal("the standby has no lease, want it to take over")
		}
		return lease
	}
}

// Another program opens the standby's database, so that SQLite removes the write-ahead log.
func TestStandby_NoticesChangedCopy(t *testing.T) {
	t.Parallel()

	pair := newPair(t)
	first, second := pair.machine(), pair.machine()
	pair.lead(first, second)
	awaitLease := pair.standBy(second)
	eventually(t, "the copy is complete", first.leader.Complete)
	if !standby.IsCopy(second.root) || standby.IsCopy(first.root) {
		t.Error("IsCopy is wrong, want it true for the standby only")
	}

	err := errors.Join(
		first.add("before"),
		sqlite.Copy(t.Context(), filepath.Join(second.root, "keys", "keys.db"), filepath.Join(t.TempDir(), "backup.db")),
		first.add("after"),
	)
	if err != nil {
		t.Fatal(err)
	}

	eventually(t, "the copy is complete again", first.leader.Complete)
	if err := first.lease.Release(t.Context()); err != nil {
		t.Fatal(err)
	}

	pair.open(second, first, awaitLease())
	if got := second.rows(); got != 2 {
		t.Errorf("the standby has %d rows, want the 2 confirmed ones", got)
	}
}

func TestGiveBack_LeavesFirstLeaseVacant(t *testing.T) {
	t.Parallel()

	pair := newPair(t)
	empty, restored := pair.machine(), pair.machine()
	if err := pair.standBy(empty)().GiveBack(t.Context()); err != nil {
		t.Fatal(err)
	}

	if lease := pair.standBy(restored)(); lease.Valid() != nil || !lease.WasVacant() {
		t.Errorf("lease of the other machine: %v, vacant %t; want it valid and vacant", lease.Valid(), lease.WasVacant())
	}
}

func TestHasStoppedLeading_NeedsOldMark(t *testing.T) {
	root := t.TempDir()
	expect := func(folder string, want bool) {
		t.Helper()
		if got := standby.HasStoppedLeading(t.Context(), root, 0); got != want {
			t.Errorf("HasStoppedLeading of %s = %t, want %t", folder, got, want)
		}
	}
	expect("a folder that never led", false)

	mark := filepath.Join(root, "standby-mark")
	if err := os.WriteFile(mark, []byte("7"), 0o600); err != nil {
		t.Fatal(err)
	}
	expect("a leader", false)

	if err := os.Chtimes(mark, time.Time{}, time.Now().Add(-time.Minute)); err != nil {
		t.Fatal(err)
	}
	expect("a former leader", true)
}

func TestGiveBack_LetsFormerLeaderLeadAgain(t *testing.T) {
	t.Parallel()

	pair := newPair(t)
	first, second := pair.machine(), pair.machine()
	pair.lead(first, second)
	awaitLease := pair.standBy(second)
	eventually(t, "the copy is complete", first.leader.Complete)

	if err := first.lease.Release(t.Context()); err != nil {
		t.Fatal(err)
	}

	pair.open(second, first, awaitLease()) // a response before the refusal raises the mark
	if err := errors.Join(second.add("early"), second.leader.Check(), second.lease.GiveBack(t.Context())); err != nil {
		t.Fatal(err)
	}

	if err := pair.standBy(first)().Valid(); err != nil {
		t.Errorf("lease of the former leader: %v, want it valid", err)
	}
}

// Both machines stop. The former leader starts first, but its folder is damaged.
func TestGiveBack_KeepsCopyOfStandby(t *testing.T) {
	t.Parallel()

	pair := newPair(t)
	first, second := pair.machine(), pair.machine()
	pair.lead(first, second)

	receiving := pair.candidate(second)
	receiving.Resume()
	eventually(t, "the copy is complete", first.leader.Complete)
	first.stop()
	receiving.Prepare()
	if err := first.lease.Release(t.Context()); err != nil {
		t.Fatal(err)
	}

	refused := pair.standBy(first)()
	if err := refused.GiveBack(t.Context()); err != nil || !refused.WasLeaderWithStandby() {
		t.Fatalf("GiveBack: %v, WasLeaderWithStandby %t; want no error and true", err, refused.WasLeaderWithStandby())
	}

	if !pair.standBy(second)().Inherited() {
		t.Error("Inherited = false, want the standby to take over with its complete copy")
	}
}
