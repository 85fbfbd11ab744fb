package projection_test

import (
	"bufio"
	"context"
	"database/sql"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"pgregory.net/rapid"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider/decidertest"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/storage/sqlite"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// INV-21: after any history, a view equals a fresh replay, byte for byte.

func TestRebuild_IsIndependentOfBatchSize(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("a", 1)
	env.createLog("b", 2)
	env.appendCommits("a", 333)
	env.appendCommits("b", 40)
	want := env.referenceDump("a", "b")

	for _, size := range []int{1, 7, 1000} {
		view := digestView
		view.Batch = size
		if got := env.rebuildAndDump(view, "a", "b"); got != want {
			t.Errorf("batches of %d:\n%s\nwant\n%s", size, got, want)
		}
		if got := env.rebuildAndDump(view, "b", "a"); got != want {
			t.Errorf("batches of %d, the other workspace first:\n%s\nwant\n%s", size, got, want)
		}

		db := newDB(t)
		runner := env.start(db, view, "a", "b")
		env.waitApplied(runner, "a", 333)
		env.waitApplied(runner, "b", 40)

		if got := dump(t, db); got != want {
			t.Errorf("live in batches of %d:\n%s\nwant\n%s", size, got, want)
		}
	}
}

// Runners stop at random moments, before, during and after transactions, while the log grows.
func TestView_EqualsReplayAfterRandomStops(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	folder, round := t.TempDir(), 0

	decidertest.Few(t, 25, func(rt *rapid.T) {
		round++
		firstWS, secondWS := fmt.Sprintf("one-%d", round), fmt.Sprintf("two-%d", round)
		env.createLog(firstWS, rapid.Uint64().Draw(rt, "seed"))
		env.createLog(secondWS, rapid.Uint64().Draw(rt, "seed"))
		db := openDB(t, filepath.Join(folder, fmt.Sprint(round, ".db")))
		view := digestView

		for range rapid.IntRange(1, 5).Draw(rt, "restarts") {
			view.Batch = rapid.SampledFrom([]int{1, 7, 500}).Draw(rt, "batch")
			pausing := pauseAtCommit(rapid.IntRange(0, 60).Draw(rt, "stopped at its commit number"))
			view.Apply = pausing.fold
			runner := env.start(db, view, firstWS)
			env.appendCommits(firstWS, rapid.IntRange(1, 60).Draw(rt, "commits"))
			env.appendCommits(secondWS, rapid.IntRange(1, 9).Draw(rt, "commits of the other"))
			env.must(runner.Follow(secondWS))

			switch rapid.IntRange(0, 2).Draw(rt, "stopped how") {
			case 0: // during a transaction, or at the end of the log
				pausing.waitPausedOrApplied(env.workspaces[firstWS].seq, runner, firstWS)
			case 1: // between any two steps
				for range rapid.IntRange(0, 3000).Draw(rt, "turns") {
					runtime.Gosched()
				}
			}

			runner.Stop()
		}

		view = digestView
		runner := env.start(db, view, firstWS, secondWS)
		env.waitApplied(runner, firstWS, env.workspaces[firstWS].seq)
		env.waitApplied(runner, secondWS, env.workspaces[secondWS].seq)
		runner.Stop()

		if got, want := dump(t, db), env.referenceDump(firstWS, secondWS); got != want {
			rt.Fatalf("after stops:\n%s\na fresh replay:\n%s", got, want)
		}
	})
}

// pausingView is a projector that pauses within a transaction at a given commit until its context ends.
type pausingView struct {
	remaining int
	paused    chan struct{}
}

func pauseAtCommit(n int) *pausingView { return &pausingView{n, make(chan struct{})} }

func (s *pausingView) fold(ctx context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) error {
	for _, rec := range batch {
		if err := foldOne(tx, ws, rec); err != nil {
			return err
		}
		if s.remaining--; s.remaining == 0 {
			close(s.paused)
			<-ctx.Done()
			return ctx.Err()
		}
	}

	return nil
}

// waitPausedOrApplied returns when the projector has paused or the view has caught up with the log.
func (s *pausingView) waitPausedOrApplied(seq uint64, runner *projection.Runner, ws string) {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()

	go func() {
		select {
		case <-s.paused:
			cancel()
		case <-ctx.Done():
		}
	}()

	_ = runner.Wait(ctx, ws, seq)
}

const (
	childURL      = "PROJECTION_TEST_URL"
	childPassword = "PROJECTION_TEST_PASSWORD"
	childFile     = "PROJECTION_TEST_FILE"
)

func projectUntilKilled() {
	exitOnError := func(err error) {
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
	}

	nc, err := bus.DialCluster(os.Getenv(childURL), bus.Views, os.Getenv(childPassword), "")
	exitOnError(err)
	log, err := eventlog.New(nc)
	exitOnError(err)
	db, err := sqlite.Open(os.Getenv(childFile), sqlite.Options{Schema: schema})
	exitOnError(err)

	view := digestView
	view.Batch = 7
	view.After = func(_ string, upTo uint64) { fmt.Println(upTo) }

	runner, err := projection.Start(context.Background(), nc, log, db, view, slog.Default())
	exitOnError(err)
	exitOnError(runner.Follow("w"))

	select {}
}

func TestViewSurvivesKill(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir(), natsserver.Options{Listen: "127.0.0.1:0"})
	env.createLog("w", 7)
	path := filepath.Join(t.TempDir(), "view.db")
	random := rand.New(rand.NewPCG(7, 7))
	kills := 10
	if testing.Short() {
		kills = 5
	}

	for range kills {
		env.appendCommits("w", 400)
		child := exec.Command(os.Args[0])
		child.Env = append(os.Environ(), childURL+"="+env.server.URL(), childPassword+"="+env.server.Password(bus.Views), childFile+"="+path)
		child.Stderr = os.Stderr

		stdout, err := child.StdoutPipe()
		env.must(err)
		env.must(child.Start())
		lines := bufio.NewScanner(stdout)

		for range 1 + random.IntN(40) { // after a random number of transactions
			if !lines.Scan() {
				t.Fatal("the child process ended before it was killed")
			}
		}

		for range random.IntN(2000) { // and at a random moment of the next one
			runtime.Gosched()
		}

		env.must(child.Process.Kill())
		_ = child.Wait() // returns an error because of the kill
	}

	db := openDB(t, path)
	env.waitApplied(env.start(db, digestView, "w"), "w", env.workspaces["w"].seq)

	if got, want := dump(t, db), env.referenceDump("w"); got != want {
		t.Errorf("after %d kills:\n%s\na fresh replay:\n%s", kills, got, want)
	}
}

// The commits have half a MiB each, more in total than a batch may contain.
func TestView_LimitsBatchesByBytes(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t)
	env.createLog("w", 1)

	for range 40 {
		p := env.nextCommit("w")
		p.Commit.GetEvents()[0].GetItemProposed().Title = &eventv1.Sealed{Ciphertext: make([]byte, eventlog.MaxCommit/2)}
		_, err := env.writer.Append(t.Context(), "w", p.Commit, p.After)
		env.must(err)
	}

	largestBatch := 0
	view := digestView
	view.Apply = func(ctx context.Context, tx *sql.Tx, ws string, batch []eventlog.Recorded) error {
		largestBatch = max(largestBatch, len(batch))
		return fold(ctx, tx, ws, batch)
	}

	db := newDB(t)
	runner := env.start(db, view, "w")
	env.waitApplied(runner, "w", 40)
	runner.Stop()

	if largestBatch > 9 {
		t.Errorf("%d commits of half a MiB in one batch, want 9 at most", largestBatch)
	}
	if got, want := dump(t, db), env.referenceDump("w"); got != want {
		t.Errorf("tables:\n%s\nwant\n%s", got, want)
	}
}
