package projection_test

import (
	"bytes"
	"context"
	"crypto/sha256"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"go.uber.org/goleak"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/storage/sqlite"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestMain(m *testing.M) {
	if os.Getenv(childURL) != "" {
		projectUntilKilled()
		return
	}
	goleak.VerifyTestMain(m)
}

// testEnv is a running server with the connections of the ledger and the views.
type testEnv struct {
	testing.TB
	server     *natsserver.Server
	ledger     *nats.Conn
	views      *nats.Conn
	writer     *eventlog.Log
	reader     *eventlog.Log
	workspaces map[string]*workspaceState
}

// workspaceState is the writer's state in a workspace.
type workspaceState struct {
	random  *rand.Rand
	seq     uint64
	lastSeq map[string]uint64
	version map[string]uint64
}

func newTestEnv(t testing.TB) *testEnv { return openTestEnv(t, t.TempDir(), natsserver.Options{}) }

func openTestEnv(t testing.TB, dir string, options natsserver.Options) *testEnv {
	t.Helper()

	options.StoreDir = dir
	env := &testEnv{TB: t, workspaces: map[string]*workspaceState{}}
	var err error
	env.server, err = natsserver.Start(options)
	env.must(err)
	t.Cleanup(env.server.Shutdown)

	env.ledger, err = env.server.Connect(bus.Ledger)
	env.must(err)
	env.views, err = env.server.Connect(bus.Views)
	env.must(err)
	env.writer, err = eventlog.New(env.ledger)
	env.must(err)
	env.reader, err = eventlog.New(env.views)
	env.must(err)

	return env
}

func (env *testEnv) must(err error) {
	env.Helper()
	if err != nil {
		env.Fatal(err)
	}
}

// createLog creates the log of a workspace. The seed determines its commits.
func (env *testEnv) createLog(ws string, seed uint64) {
	env.Helper()
	env.must(env.writer.Create(env.Context(), ws))
	env.workspaces[ws] = &workspaceState{
		random: rand.New(rand.NewPCG(seed, seed)), lastSeq: map[string]uint64{}, version: map[string]uint64{},
	}
}

func (env *testEnv) nextCommit(ws string) eventlog.Pending {
	state := env.workspaces[ws]
	state.seq++
	item := fmt.Sprintf("item-%d", state.random.IntN(12))
	occurredAt := timestamppb.New(time.Date(2026, 3, 5, 9, 0, int(state.seq), 0, time.UTC))
	events := []*eventv1.Event{eventv1.NewEvent(occurredAt, &eventv1.ItemProposed{ProposedBy: fmt.Sprint("p", state.random.IntN(9))})}

	for range state.random.IntN(3) {
		events = append(events, eventv1.NewEvent(occurredAt, &eventv1.ContributionRecorded{Session: "s", Number: state.random.Uint32N(100)}))
	}

	state.version[item]++
	commit := &eventv1.Commit{
		Id: fmt.Sprintf("%016x-%06d", state.random.Uint64(), state.seq), Aggregate: "item", AggregateId: item, Version: state.version[item],
		RecordedAt: occurredAt, Schema: 1, Events: events,
	}
	p := eventlog.Pending{Commit: commit, After: state.lastSeq[item]}
	state.lastSeq[item] = state.seq

	return p
}

func (env *testEnv) appendCommits(ws string, n int) uint64 {
	env.Helper()

	commits := make([]eventlog.Pending, n)
	for i := range commits {
		commits[i] = env.nextCommit(ws)
	}

	var seq uint64
	var err error
	if n == 1 {
		seq, err = env.writer.Append(env.Context(), ws, commits[0].Commit, commits[0].After)
	} else {
		seq, err = env.writer.AppendAll(env.Context(), ws, commits)
	}
	env.must(err)
	if seq != env.workspaces[ws].seq {
		env.Fatalf("append returned sequence %d, want %d", seq, env.workspaces[ws].seq)
	}

	return seq
}

// This view reveals every projection error: a repeated, missing or reordered commit changes the chain of digests.
const schema = `
CREATE TABLE chain (workspace TEXT PRIMARY KEY, commits INTEGER NOT NULL, digest TEXT NOT NULL);
CREATE TABLE item (workspace TEXT, id TEXT, commits INTEGER NOT NULL, facts INTEGER NOT NULL, PRIMARY KEY (workspace, id)) WITHOUT ROWID;
`

func fold(_ context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) error {
	for _, rec := range batch {
		if err := foldOne(tx, ws, rec); err != nil {
			return err
		}
	}
	return nil
}

func foldOne(tx *sql.Tx, ws string, rec eventlog.Recorded) error {
	var previous string
	err := tx.QueryRow(`SELECT digest FROM chain WHERE workspace = ?`, ws).Scan(&previous)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		return err
	}

	digest := fmt.Sprintf("%x", sha256.Sum256(fmt.Append(nil, previous, rec.Seq, rec.Commit.GetId(), len(rec.Commit.GetEvents()))))
	_, err = tx.Exec(`INSERT INTO chain VALUES (?, 1, ?) ON CONFLICT DO UPDATE SET commits = commits + 1, digest = excluded.digest`, ws, digest)
	if err != nil {
		return err
	}

	_, err = tx.Exec(`INSERT INTO item VALUES (?, ?, 1, ?) ON CONFLICT DO UPDATE SET commits = commits + 1, facts = facts + excluded.facts`,
		ws, rec.Commit.GetAggregateId(), len(rec.Commit.GetEvents()))
	return err
}

var digestView = projection.View{Name: "record", Apply: fold}

func openDB(t testing.TB, path string) *sqlite.DB {
	t.Helper()
	db, err := sqlite.Open(path, sqlite.Options{Schema: schema})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

func newDB(t testing.TB) *sqlite.DB { return openDB(t, filepath.Join(t.TempDir(), "view.db")) }

func dump(t testing.TB, db *sqlite.DB) string {
	t.Helper()
	var b bytes.Buffer
	if err := db.Dump(&b); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func (env *testEnv) start(db *sqlite.DB, view projection.View, workspaces ...string) *projection.Runner {
	env.Helper()
	return env.startLogging(slog.New(slog.DiscardHandler), db, view, workspaces...)
}

func (env *testEnv) startLogging(logger *slog.Logger, db *sqlite.DB, view projection.View, workspaces ...string) *projection.Runner {
	env.Helper()
	runner, err := projection.Start(context.Background(), env.views, env.reader, db, view, logger)
	env.must(err)
	env.Cleanup(runner.Stop)

	for _, ws := range workspaces {
		env.must(runner.Follow(ws))
	}

	return runner
}

func (env *testEnv) waitApplied(runner *projection.Runner, ws string, seq uint64) {
	env.Helper()
	ctx, cancel := context.WithTimeout(env.Context(), time.Minute)
	defer cancel()
	if err := runner.Wait(ctx, ws, seq); err != nil {
		env.Fatal(err)
	}
}

func (env *testEnv) waitStopped(runner *projection.Runner, ws string, awaited, wantSeq uint64, code string) {
	env.Helper()
	ctx, cancel := context.WithTimeout(env.Context(), time.Minute)
	defer cancel()
	wantCode(env, runner.Wait(ctx, ws, awaited), projection.CodeStopped)
	if seq, unverified := runner.Position(ws); seq != wantSeq || unverified != code {
		env.Fatalf("Position(%s) = %d, %q; want %d, %q", ws, seq, unverified, wantSeq, code)
	}
}

// referenceDump returns the dump of an independent replay: it reads the log with Read and applies it in one
// transaction.
func (env *testEnv) referenceDump(workspaces ...string) string {
	env.Helper()

	db := newDB(env)
	env.must(projection.Prepare(env.Context(), db, digestView))

	for _, ws := range workspaces {
		env.must(db.Write(env.Context(), func(tx *sql.Tx) error {
			var last eventlog.Recorded
			for rec, err := range env.reader.Read(env.Context(), ws, 1, 0) {
				if err != nil {
					return err
				}
				if err := foldOne(tx, ws, rec); err != nil {
					return err
				}
				last = rec
			}

			_, err := tx.Exec(`INSERT INTO projection_position VALUES ('record', ?, ?, ?)`, ws, last.Seq, last.Commit.GetId())
			return err
		}))
	}

	return dump(env, db)
}

func (env *testEnv) rebuildAndDump(view projection.View, workspaces ...string) string {
	env.Helper()
	db := newDB(env)
	for _, ws := range workspaces {
		env.must(projection.Rebuild(env.Context(), env.views, env.reader, ws, db, view))
	}
	return dump(env, db)
}

func wantCode(t testing.TB, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code {
		t.Fatalf("error = %v, want the refusal %s", err, code)
	}
}

func waitFor(t testing.TB, what string, condition func() bool) {
	t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()

	timeout := time.After(time.Minute)
	for !condition() {
		select {
		case <-tick.C:
		case <-timeout:
			t.Fatalf("timed out waiting until %s", what)
		}
	}
}

// logBuffer collects log output.
type logBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}
