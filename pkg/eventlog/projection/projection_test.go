package projection_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"runtime"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"go.uber.org/goleak"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
)

func TestWait_MakesAppendedCommitsVisible(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("w", 1)
	db := newDB(t)
	runner := env.start(db, digestView, "w")

	for want := 1; want <= 50; want++ {
		env.waitApplied(runner, "w", env.appendCommits("w", 1))
		var got int
		if err := db.Read().QueryRow(`SELECT commits FROM chain`).Scan(&got); err != nil || got != want {
			t.Fatalf("%d commits in the tables (%v), want %d", got, err, want)
		}
	}

	if seq, unverified := runner.Position("w"); seq != 50 || unverified != "" {
		t.Errorf("Position = %d, %q; want 50, no code", seq, unverified)
	}
	if err := runner.Wait(t.Context(), "w", 3); err != nil {
		t.Errorf("Wait for an applied commit = %v, want nil", err)
	}
}

func TestWait_ReturnsWhenContextEnds(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("w", 1)
	runner := env.start(newDB(t), digestView, "w")
	for _, ws := range []string{"w", "nowhere"} {
		ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
		defer cancel()
		err := runner.Wait(ctx, ws, 1)
		wantCode(t, err, projection.CodeNotYet)
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Wait(%s) = %v, want it to wrap DeadlineExceeded", ws, err)
		}
	}

	if _, unverified := runner.Position("nowhere"); unverified != projection.CodeNotFollowed {
		t.Errorf("code of a workspace that is not followed = %q, want %q", unverified, projection.CodeNotFollowed)
	}
}

func TestWait_WorksBeforeFollow(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	runner := env.start(newDB(t), digestView)
	waitResult := make(chan error)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()

	go func() { waitResult <- runner.Wait(ctx, "w", 2) }()
	wantCode(t, runner.Follow("w"), eventlog.CodeNoWorkspace)
	env.createLog("w", 1)
	env.must(runner.Follow("w"))
	env.must(runner.Follow("w"))
	env.appendCommits("w", 1)
	env.appendCommits("w", 1)
	env.must(<-waitResult)
}

func TestAfter_AnnouncesVisibleCommitsInOrder(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("w", 1)
	env.appendCommits("w", 30)
	db := newDB(t)
	var mu sync.Mutex
	var announced []uint64
	view := digestView
	view.Batch = 4
	view.After = func(_ string, upTo uint64) {
		var visible uint64
		if err := db.Read().QueryRow(`SELECT commits FROM chain`).Scan(&visible); err != nil || visible != upTo {
			t.Errorf("visible commits during After = %d, %v; want %d", visible, err, upTo)
		}
		mu.Lock()
		defer mu.Unlock()
		announced = append(announced, upTo)
		if len(announced) == 2 {
			panic("announcing failed")
		}
	}

	var output logBuffer
	runner := env.startLogging(slog.New(slog.NewTextHandler(&output, nil)), db, view, "w")
	env.waitApplied(runner, "w", 30)
	runner.Stop()

	if text := output.String(); !strings.Contains(text, "View.After panicked") || strings.Contains(text, "announcing") {
		t.Errorf("log:\n%s\nwant the failure of After without the panic's value", text)
	}

	previous := uint64(0)
	for _, upTo := range announced { // a busy machine makes smaller batches
		if upTo <= previous || upTo > previous+4 {
			t.Errorf("announced %d after %d, want steps of 1 to 4: %v", upTo, previous, announced)
		}
		previous = upTo
	}

	if previous != 30 {
		t.Errorf("announced %v, want up to 30", announced)
	}
}

var noErrors []error

// The view stops at a commit that it cannot apply: with any batch size it keeps everything before that commit and
// nothing after it, while the other workspace continues.
func TestView_StopsAtFailingCommit(t *testing.T) {
	t.Parallel()

	refusal := decider.Refuse("record/impossible")
	faults := map[string]struct {
		fault func() error
		code  string
	}{
		"an error":        {func() error { return errors.New("no such row") }, projection.CodePoisoned},
		"a refusal":       {func() error { return fmt.Errorf("wrapped: %w", refusal) }, "record/impossible"},
		"a panic":         {func() error { panic("broken") }, projection.CodePoisoned},
		"a runtime error": {func() error { return noErrors[0] }, projection.CodePoisoned},
		"a wrong context": {func() error { return context.Canceled }, projection.CodePoisoned},
	}

	env := newTestEnv(t)
	env.createLog("damaged", 1)
	env.createLog("intact", 2)
	env.appendCommits("damaged", 60)
	env.appendCommits("intact", 10)

	poison := func(failingSeq uint64, fault func() error) projection.View {
		view := digestView
		view.Apply = func(ctx context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) error {
			for _, rec := range batch {
				if err := foldOne(tx, ws, rec); err != nil {
					return err
				}
				if ws == "damaged" && rec.Seq == failingSeq {
					return fault()
				}
			}
			return nil
		}

		return view
	}

	want := map[uint64]string{} // the tables after the first n commits
	for _, n := range []uint64{0, 19, 59} {
		db := newDB(t)
		_ = projection.Rebuild(t.Context(), env.views, env.reader, "damaged", db, poison(n+1, func() error { return refusal }))
		want[n] = dump(t, db)
	}

	complete := env.referenceDump("damaged", "intact")
	for name, tc := range faults {
		for _, size := range []int{1, 7, 500} {
			t.Run(fmt.Sprintf("%s in batches of %d", name, size), func(t *testing.T) {
				env := *env
				env.TB = t
				for _, applied := range []uint64{0, 19, 59} {
					db := newDB(t)
					view := poison(applied+1, tc.fault)
					view.Batch = size
					runner := env.start(db, view, "damaged")
					env.waitStopped(runner, "damaged", applied+1, applied, tc.code)

					if got := dump(t, db); got != want[applied] {
						t.Errorf("the tables hold\n%s\nwant the first %d:\n%s", got, applied, want[applied])
					}
					if err := runner.Wait(t.Context(), "damaged", applied); err != nil {
						t.Errorf("Wait for an applied commit = %v, want nil", err)
					}

					env.must(runner.Follow("intact"))
					env.waitApplied(runner, "intact", 10)
					env.must(runner.Follow("damaged"))
					env.waitStopped(runner, "damaged", applied+1, applied, tc.code)
					runner.Stop()

					// An upgraded program that can apply the commit continues there.
					runner = env.start(db, digestView, "damaged", "intact")
					env.waitApplied(runner, "damaged", 60)
					runner.Stop()

					if got := dump(t, db); got != complete {
						t.Errorf("tables after the upgrade:\n%s\nwant\n%s", got, complete)
					}
				}
			})
		}
	}
}

func TestView_StopsAtUnknownRecord(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	js, err := jetstream.NewWithAPIPrefix(env.ledger, bus.LogAPI)
	env.must(err)

	for i, stored := range [][]byte{
		[]byte("not a commit"),
		nil,
		{0x52, 0x03, 0xfa, 0x7f, 0x00}, // an event whose type this program does not know
	} {
		ws := fmt.Sprint("w", i)
		env.createLog(ws, 1)
		env.appendCommits(ws, 5)
		_, err := js.Publish(t.Context(), "log."+ws+".item.i", stored)
		env.must(err)

		for _, size := range []int{1, 7} {
			view := digestView
			view.Batch = size
			runner := env.start(newDB(t), view, ws)
			env.waitStopped(runner, ws, 6, 5, eventlog.CodeUnknownEvent)
		}
	}
}

func TestView_RetriesRefusedTransaction(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("w", 1)
	env.appendCommits("w", 9)
	db := newDB(t)

	env.must(db.Write(t.Context(), func(tx *sql.Tx) error {
		_, err := tx.Exec(`CREATE TABLE room (id INTEGER PRIMARY KEY); CREATE TABLE taken (room INTEGER REFERENCES room (id) DEFERRABLE INITIALLY DEFERRED)`)
		return err
	}))

	// The deferred foreign key makes COMMIT fail until row 1 exists in room, which simulates a full disk.
	view := digestView
	view.Apply = func(ctx context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) error {
		if batch[len(batch)-1].Seq >= 5 {
			if _, err := tx.Exec(`INSERT INTO taken VALUES (1)`); err != nil {
				return err
			}
		}
		return fold(ctx, tx, ws, batch)
	}

	runner := env.start(db, view, "w")
	waitFor(t, "the transaction is refused", func() bool {
		seq, unverified := runner.Position("w")
		return seq == 4 && unverified == projection.CodeNotStored
	})

	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()

	wantCode(t, runner.Wait(ctx, "w", 5), projection.CodeNotYet)
	env.must(db.Write(t.Context(), func(tx *sql.Tx) error { _, err := tx.Exec(`INSERT INTO room VALUES (1)`); return err }))
	env.waitApplied(runner, "w", 9)

	if _, unverified := runner.Position("w"); unverified != "" {
		t.Errorf("code after the retry = %q, want none", unverified)
	}
}

func TestView_DetectsSecondRunner(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("w", 1)
	env.appendCommits("w", 20)
	db := newDB(t)
	paused, completed := make(chan uint64), make(chan struct{})
	slow := digestView
	slow.Apply = func(ctx context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) error {
		if batch[0].Seq == 20 {
			close(completed)
		}
		return fold(ctx, tx, ws, batch)
	}

	// The first Runner pauses between two batches while the second completes the same view.
	early := digestView
	early.Batch = 10
	var once sync.Once
	early.After = func(_ string, upTo uint64) { // a busy machine makes smaller batches
		once.Do(func() { paused <- upTo; <-completed })
	}

	firstRunner := env.start(db, early, "w")
	pausedSeq := <-paused
	slow.Batch = 1
	secondRunner := env.start(db, slow, "w")
	env.waitApplied(secondRunner, "w", 20)
	env.waitStopped(firstRunner, "w", 20, pausedSeq, projection.CodePositionMoved)

	if got, want := dump(t, db), env.referenceDump("w"); got != want {
		t.Errorf("tables after two runners:\n%s\nwant\n%s", got, want)
	}
}

func TestView_PositionsAreSeparatePerView(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("w", 1)
	env.appendCommits("w", 10)
	db := newDB(t)

	count := projection.View{Name: "count", Batch: 3, Apply: func(_ context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) error {
		_, err := tx.Exec(`INSERT INTO item VALUES ('all', ?, ?, 0) ON CONFLICT DO UPDATE SET commits = commits + excluded.commits`, ws, len(batch))
		return err
	}}

	env.waitApplied(env.start(db, digestView, "w"), "w", 10)
	env.waitApplied(env.start(db, count, "w"), "w", 10)

	var n int
	if err := db.Read().QueryRow(`SELECT commits FROM item WHERE workspace = 'all'`).Scan(&n); err != nil || n != 10 {
		t.Errorf("the second view saw %d commits (%v), want 10", n, err)
	}
}

func TestStart_RefusesIncompleteView(t *testing.T) {
	t.Parallel()
	env := newTestEnv(t)
	for _, view := range []projection.View{{}, {Name: "record"}, {Apply: fold}} {
		_, err := projection.Start(t.Context(), env.views, env.reader, newDB(t), view, slog.Default())
		wantCode(t, err, projection.CodeView)
		wantCode(t, projection.Rebuild(t.Context(), env.views, env.reader, "w", newDB(t), view), projection.CodeView)
	}
}

func TestRebuild_RefusesDatabaseWithWorkspace(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("a", 1)
	env.createLog("b", 2)
	env.appendCommits("a", 20)
	env.appendCommits("b", 20)
	db := newDB(t)

	env.must(projection.Rebuild(t.Context(), env.views, env.reader, "a", db, digestView))
	wantCode(t, projection.Rebuild(t.Context(), env.views, env.reader, "a", db, digestView), projection.CodeNotEmpty)
	env.must(projection.Rebuild(t.Context(), env.views, env.reader, "b", db, digestView))
	wantCode(t, projection.Rebuild(t.Context(), env.views, env.reader, "c", db, digestView), eventlog.CodeNoWorkspace)

	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	if err := projection.Rebuild(cancelled, env.views, env.reader, "a", newDB(t), digestView); !errors.Is(err, context.Canceled) {
		t.Errorf("Rebuild with a cancelled context = %v, want Canceled", err)
	}

	// A rebuilt view can be followed in the same database.
	runner := env.start(db, digestView, "a", "b")
	env.appendCommits("a", 5)
	env.waitApplied(runner, "a", 25)
	runner.Stop()

	if got, want := dump(t, db), env.referenceDump("a", "b"); got != want {
		t.Errorf("rebuilt, then live:\n%s\nwant\n%s", got, want)
	}
}

func TestStop_LeavesNoGoroutinesOrConsumers(t *testing.T) {
	env := newTestEnv(t)
	for i := range 5 {
		env.createLog(fmt.Sprint("w", i), uint64(i))
		env.appendCommits(fmt.Sprint("w", i), 20)
	}

	_, err := env.reader.Last(t.Context(), "w0") // the first request on a connection starts a goroutine that stays
	env.must(err)

	ignoreRunning := goleak.IgnoreCurrent()
	runner := env.start(newDB(t), digestView, "w0", "w1", "w2", "w3", "w4")
	env.waitApplied(runner, "w4", 20)

	waitResult := make(chan error)
	go func() { waitResult <- runner.Wait(context.Background(), "w0", 1000) }()

	for range 3 {
		runner.Stop()
	}

	wantCode(t, <-waitResult, projection.CodeStopped)
	wantCode(t, runner.Follow("w0"), projection.CodeStopped)
	wantCode(t, runner.Follow("other"), projection.CodeStopped)
	goleak.VerifyNone(t, ignoreRunning, goleak.IgnoreAnyFunction("database/sql.(*DB).connectionOpener"), goleak.IgnoreAnyFunction("database/sql.(*DB).connectionCleaner"))

	js, err := jetstream.NewWithAPIPrefix(env.views, bus.LogAPI)
	env.must(err)
	stream, err := js.Stream(t.Context(), "LOG_w0")
	env.must(err)

	if n := stream.CachedInfo().State.Consumers; n != 0 {
		t.Errorf("the server keeps %d consumers, want 0", n)
	}
}

func TestStart_ContextEndStopsRunner(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("w", 1)

	for _, follow := range []bool{true, false} {
		ctx, cancel := context.WithCancel(t.Context())
		runner, err := projection.Start(ctx, env.views, env.reader, newDB(t), digestView, slog.New(slog.DiscardHandler))
		env.must(err)
		if follow {
			env.must(runner.Follow("w"))
		}
		cancel()
		wantCode(t, runner.Wait(context.Background(), "w", 1), projection.CodeStopped)
		runner.Stop()
	}
}

func TestFollow_ConcurrentWithStop(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	for i := range 8 {
		env.createLog(fmt.Sprint("w", i), 1)
	}

	random := rand.New(rand.NewPCG(1, 1))
	for range 30 {
		runner := env.start(newDB(t), digestView)
		var followers sync.WaitGroup
		for i := range 8 {
			followers.Go(func() {
				if err := runner.Follow(fmt.Sprint("w", i)); err != nil && decider.CodeOf(err) != projection.CodeStopped && !errors.Is(err, context.Canceled) {
					t.Errorf("Follow during Stop = %v, want success, %s or Canceled", err, projection.CodeStopped)
				}
			})
		}

		for range random.IntN(2000) {
			runtime.Gosched()
		}

		runner.Stop()
		followers.Wait()
	}
}

// A region has up to 61 departments, each with its own workspace.
func TestIdleWorkspaces_ResourceLimits(t *testing.T) {
	const workspaces, goroutinesMax, kibMax = 61, 16, 128
	env := newTestEnv(t)
	for i := range workspaces {
		env.createLog(fmt.Sprint("w", i), 1)
		env.appendCommits(fmt.Sprint("w", i), 3)
	}

	runner := env.start(newDB(t), digestView)
	heap, stacks, goroutines := memory()

	for i := range workspaces {
		env.must(runner.Follow(fmt.Sprint("w", i)))
	}

	for i := range workspaces {
		env.waitApplied(runner, fmt.Sprint("w", i), 3)
	}

	heapAfter, stacksAfter, goroutinesAfter := memory()
	t.Logf("for each of %d workspaces, server side included: heap %d KiB, stacks %d KiB, %d goroutines",
		workspaces, (heapAfter-heap)/workspaces, (stacksAfter-stacks)/workspaces, (goroutinesAfter-goroutines)/workspaces)

	if n := (goroutinesAfter - goroutines) / workspaces; n > goroutinesMax {
		t.Errorf("%d goroutines per workspace, want at most %d", n, goroutinesMax)
	}
	if kib := (heapAfter + stacksAfter - heap - stacks) / workspaces; kib > kibMax {
		t.Errorf("%d KiB per workspace, want at most %d", kib, kibMax)
	}
}

func memory() (heap, stacks, goroutines int) {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC()
	runtime.ReadMemStats(&stats)
	return int(stats.HeapAlloc >> 10), int(stats.StackInuse >> 10), runtime.NumGoroutine()
}
