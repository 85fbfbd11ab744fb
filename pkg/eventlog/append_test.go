package eventlog_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Tests with several writers, repeated commits and grouped appends.

func TestAppend_RefusesOutdatedWriter(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	first := mustAppend(t, env.log, "w", newCommit("a", 1), 0)
	second := mustAppend(t, env.log, "w", newCommit("a", 2), first)

	for name, tc := range map[string]struct{ version, after uint64 }{"nothing seen": {1, 0}, "the first seen only": {2, first}, "more seen than there is": {3, second + 5}} {
		_, err := env.log.Append(t.Context(), "w", newCommit("a", tc.version), tc.after)
		var refusal *decider.Refusal
		if !errors.As(err, &refusal) || refusal.Code != eventlog.CodeConflict || refusal.Args["aggregate"] != "decision.a" || refusal.Args["workspace"] != "w" {
			t.Errorf("%s: Append = %v, want a conflict of decision.a in w", name, err)
		}
	}

	if got := readAll(t, env.reader, "w"); len(got) != 2 {
		t.Errorf("%d commits, want 2", len(got))
	}
}

func TestAppend_RepeatedReturnsOriginalSequence(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	commit := newCommit("a", 1)

	first := mustAppend(t, env.log, "w", commit, 0)
	if again := mustAppend(t, env.log, "w", commit, 0); again != first {
		t.Errorf("repeated Append = %d, want %d", again, first)
	}

	second := mustAppend(t, env.log, "w", newCommit("a", 2), first)
	mustAppend(t, env.log, "w", newCommit("a", 3), second)

	if again := mustAppend(t, env.log, "w", commit, 0); again != first {
		t.Errorf("repeated Append after later commits = %d, want %d", again, first)
	}
	if got := readAll(t, env.reader, "w"); len(got) != 3 {
		t.Errorf("%d commits, want 3", len(got))
	}
}

func TestAppend_RefusesReusedID(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	commit := newCommit("a", 1)
	mustAppend(t, env.log, "w", newCommit("z", 1), 0)
	seq := mustAppend(t, env.log, "w", commit, 0)
	other := proto.Clone(commit).(*eventv1.Commit)
	other.Events = append(other.Events, ballot("u9"))
	elsewhere := proto.Clone(commit).(*eventv1.Commit)
	elsewhere.AggregateId = "b"

	// The guard catches the first case. The second reaches only the server's deduplication, which compares nothing
	// but ids.
	for name, commit := range map[string]*eventv1.Commit{"other events": other, "another aggregate": elsewhere} {
		_, err := env.log.Append(t.Context(), "w", commit, 0)
		var refusal *decider.Refusal
		if !errors.As(err, &refusal) || refusal.Code != eventlog.CodeIDReused || refusal.Args["sequence"] != fmt.Sprint(seq) {
			t.Errorf("%s: Append = %v, want eventlog/id-reused at sequence %d", name, err, seq)
		}
	}

	if got := readAll(t, env.reader, "w"); len(got) != 2 {
		t.Errorf("%d commits, want 2", len(got))
	}
}

func TestAppend_OneWriterWinsEachVersion(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	_, otherLog := connect(t, env.server, bus.Ledger)
	const writers, versions = 8, 12
	after := uint64(0)

	for version := uint64(1); version <= versions; version++ {
		var wg sync.WaitGroup
		var won, lost atomic.Int64
		var seq atomic.Uint64
		for i := range writers {
			log := env.log
			if i%2 == 1 {
				log = otherLog
			}

			wg.Go(func() {
				storedSeq, err := log.Append(t.Context(), "w", newCommit("a", version), after)
				switch {
				case err == nil:
					won.Add(1)
					seq.Store(storedSeq)
				case decider.CodeOf(err) == eventlog.CodeConflict:
					lost.Add(1)
				default:
					t.Errorf("Append = %v, want success or a conflict", err)
				}
			})
		}

		wg.Wait()
		if won.Load() != 1 || lost.Load() != writers-1 {
			t.Fatalf("version %d: %d won and %d lost of %d, want one winner", version, won.Load(), lost.Load(), writers)
		}

		after = seq.Load()
	}

	got, err := env.reader.Load(t.Context(), "w", "decision", "a", 0)
	if len(got) != versions || err != nil {
		t.Errorf("Load = %d versions, %v; want %d", len(got), err, versions)
	}
}

func TestAppend_ConcurrentCommitsAreStoredOnce(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	const writers, commitsPerWriter = 16, 50
	var mu sync.Mutex
	acked := map[string]uint64{}
	var wg sync.WaitGroup

	for i := range writers {
		wg.Go(func() {
			after := uint64(0)
			for version := range uint64(commitsPerWriter) {
				commit := newCommit(fmt.Sprint("d", i), version+1)
				seq, err := env.log.Append(t.Context(), "w", commit, after)
				if err != nil {
					t.Error(err)
					return
				}
				mu.Lock()
				acked[commit.Id] = seq
				mu.Unlock()
				after = seq
			}
		})
	}

	wg.Wait()
	got := readAll(t, env.reader, "w")
	if len(got) != writers*commitsPerWriter || len(acked) != writers*commitsPerWriter {
		t.Fatalf("%d commits and %d acknowledged, want %d", len(got), len(acked), writers*commitsPerWriter)
	}

	for _, recorded := range got {
		if acked[recorded.Commit.Id] != recorded.Seq {
			t.Errorf("%s is at %d, want the acknowledged sequence %d", recorded.Commit.Id, recorded.Seq, acked[recorded.Commit.Id])
		}
	}
}

// The appends of a sufficiently large group are sent as an atomic batch; its messages carry the batch's id.
func TestAppend_GroupsConcurrentCommitsIntoBatch(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	const writers, commitsPerWriter = 4 * eventlog.DefaultBatchThreshold, 5
	var wg sync.WaitGroup

	for i := range writers {
		wg.Go(func() {
			for version := range commitsPerWriter {
				if _, err := env.log.Append(t.Context(), "w", newCommit(fmt.Sprintf("d%d-%d", i, version), 1), 0); err != nil {
					t.Error(err)
				}
			}
		})
	}

	wg.Wait()
	if got := readAll(t, env.reader, "w"); len(got) != writers*commitsPerWriter {
		t.Errorf("%d commits, want %d", len(got), writers*commitsPerWriter)
	}

	found := countBatches(t, env, "w")
	if len(found) == 0 {
		t.Error("no commit was sent in a batch, want some")
	}

	for id, n := range found {
		if n < eventlog.MinBatchThreshold {
			t.Errorf("batch %s has %d commits, want at least %d", id, n, eventlog.MinBatchThreshold)
		}
	}
}

func TestBatchThreshold_IsLowerOnSlowDisks(t *testing.T) {
	t.Parallel()

	for _, tc := range []struct {
		batch, single time.Duration
		want          int
	}{
		{0, 0, 15}, {time.Millisecond, 0, 15}, {0, time.Millisecond, 15}, // unknown
		// a fast disk: creating the batch's files costs more than syncing
		{2400 * time.Microsecond, 160 * time.Microsecond, 15},
		{35 * time.Millisecond, 10 * time.Millisecond, 4}, // a slow disk: the cost is mostly the batch's three syncs
		{time.Millisecond, time.Second, 4}, {time.Second, time.Microsecond, 32},
	} {
		if got := eventlog.BatchThreshold(tc.batch, tc.single); got != tc.want {
			t.Errorf("BatchThreshold(%v, %v) = %d, want %d", tc.batch, tc.single, got, tc.want)
		}
	}
}

// One conflicting commit makes the server reject the whole batch. Each caller must still get the result of its own
// commit.
func TestAppend_ConflictAffectsOnlyItsCaller(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	const writers = 4 * eventlog.DefaultBatchThreshold
	same := newCommit("same", 1)
	var wg sync.WaitGroup
	var conflicts, repeated, independent atomic.Int64

	for i := range writers {
		wg.Go(func() {
			if _, err := env.log.Append(t.Context(), "w", newCommit(fmt.Sprint("d", i), 1), 0); err != nil {
				t.Error(err)
			}
			independent.Add(1)
		})

		wg.Go(func() {
			_, err := env.log.Append(t.Context(), "w", newCommit("contested", 1), 0)
			if decider.CodeOf(err) == eventlog.CodeConflict {
				conflicts.Add(1)
			} else if err != nil {
				t.Errorf("Append = %v, want success or a conflict", err)
			}
		})

		wg.Go(func() {
			if seq, err := env.log.Append(t.Context(), "w", same, 0); err != nil || seq == 0 {
				t.Errorf("repeated Append = %d, %v; want a sequence", seq, err)
			} else {
				repeated.Add(1)
			}
		})
	}

	wg.Wait()
	if conflicts.Load() != writers-1 || repeated.Load() != writers || independent.Load() != writers {
		t.Errorf("%d conflicts, %d answers to the same commit, %d others; want %d, %d, %d", conflicts.Load(), repeated.Load(), independent.Load(), writers-1, writers, writers)
	}
	if got := readAll(t, env.reader, "w"); len(got) != writers+2 {
		t.Errorf("%d commits, want %d", len(got), writers+2)
	}
}

func countBatches(t *testing.T, env *testEnv, workspace string) map[string]int {
	t.Helper()

	js, err := jetstream.NewWithAPIPrefix(env.ledger, bus.LogAPI)
	if err != nil {
		t.Fatal(err)
	}

	stream, err := js.Stream(t.Context(), eventlog.Stream(workspace))
	if err != nil {
		t.Fatal(err)
	}

	found := map[string]int{}
	for seq := range stream.CachedInfo().State.LastSeq {
		m, err := stream.GetMsg(t.Context(), seq+1)
		if err != nil {
			t.Fatal(err)
		}
		if id := m.Header.Get("Nats-Batch-Id"); id != "" {
			found[id]++
		}
	}

	return found
}

func TestAppend_CancelledContextStoresNothing(t *testing.T) {
	t.Parallel()
	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	if _, err := env.log.Append(ctx, "w", newCommit("a", 1), 0); !errors.Is(err, context.Canceled) || decider.CodeOf(err) != "" {
		t.Errorf("got %v, want the context's error alone: nothing was sent", err)
	}
	if last, err := env.log.Last(t.Context(), "w"); last != 0 || err != nil {
		t.Errorf("Last = %d, %v; want 0", last, err)
	}
}

func TestLog_ClosedConnectionIsUnavailable(t *testing.T) {
	t.Parallel()
	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	env.ledger.Close()
	_, err := env.log.Append(t.Context(), "w", newCommit("a", 1), 0)
	wantCode(t, err, eventlog.CodeUnavailable)
	_, err = env.log.AppendAll(t.Context(), "w", []eventlog.Pending{{Commit: newCommit("a", 1)}, {Commit: newCommit("b", 1)}})
	wantCode(t, err, eventlog.CodeUnavailable)
	_, err = env.log.Load(t.Context(), "w", "decision", "a", 0)
	wantCode(t, err, eventlog.CodeUnavailable)
	_, err = env.log.Last(t.Context(), "w")
	wantCode(t, err, eventlog.CodeUnavailable)
}
