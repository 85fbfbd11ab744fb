package eventlog_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"google.golang.org/protobuf/proto"
	"pgregory.net/rapid"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func newBatch(commits ...*eventv1.Commit) []eventlog.Pending {
	var batch []eventlog.Pending
	for _, c := range commits {
		batch = append(batch, eventlog.Pending{Commit: c})
	}
	return batch
}

func TestAppendAll_StoresCommitsInOrder(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	first := newCommit("a", 1)
	seq := mustAppend(t, env.log, "w", first, 0)
	batch := []eventlog.Pending{
		{Commit: newCommit("b", 1)}, {Commit: newCommit("a", 2), After: seq}, {Commit: newCommit("b", 2)}, {Commit: newCommit("a", 3)}, {Commit: newCommit("c", 1)},
	}

	last, err := env.log.AppendAll(t.Context(), "w", batch)
	if last != 6 || err != nil {
		t.Fatalf("AppendAll = %d, %v; want 6", last, err)
	}

	wantCommits(t, readAll(t, env.reader, "w"), first, batch[0].Commit, batch[1].Commit, batch[2].Commit, batch[3].Commit, batch[4].Commit)
	if last, err := env.log.AppendAll(t.Context(), "w", nil); last != 0 || err != nil {
		t.Errorf("AppendAll of no commit = %d, %v; want 0", last, err)
	}
	if last, err := env.log.AppendAll(t.Context(), "w", newBatch(newCommit("d", 1))); last != 7 || err != nil {
		t.Errorf("AppendAll of one commit = %d, %v; want 7", last, err)
	}
}

func TestAppendAll_RefusedBatchStoresNothing(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	a := mustAppend(t, env.log, "w", newCommit("a", 1), 0)
	mustAppend(t, env.log, "w", newCommit("a", 2), a)

	for name, tc := range map[string]struct {
		batch    []eventlog.Pending
		code     string
		conflict string
	}{
		"conflict in the first":       {[]eventlog.Pending{{Commit: newCommit("a", 2), After: a}, {Commit: newCommit("b", 1)}}, eventlog.CodeConflict, "decision.a"},
		"conflict in the last":        {[]eventlog.Pending{{Commit: newCommit("b", 1)}, {Commit: newCommit("c", 1)}, {Commit: newCommit("a", 2), After: a}}, eventlog.CodeConflict, "decision.a"},
		"conflict after nothing":      {[]eventlog.Pending{{Commit: newCommit("b", 1)}, {Commit: newCommit("a", 1)}}, eventlog.CodeConflict, "decision.a"},
		"version left out":            {newBatch(newCommit("b", 1), newCommit("b", 3)), eventlog.CodeVersionGap, ""},
		"version twice":               {newBatch(newCommit("b", 1), newCommit("b", 1)), eventlog.CodeVersionGap, ""},
		"no sequence to come after":   {newBatch(newCommit("b", 2)), eventlog.CodeMalformed, ""},
		"one too large":               {newBatch(newCommit("b", 1), sizedCommit("c", 1, eventlog.MaxCommit+1000)), eventlog.CodeTooLarge, ""},
		"one without a commit":        {newBatch(newCommit("b", 1), nil), eventlog.CodeMalformed, ""},
		"the same id for two commits": {batchWithDuplicateID(), eventlog.CodeMalformed, ""},
	} {
		last, err := env.log.AppendAll(t.Context(), "w", tc.batch)
		var refusal *decider.Refusal
		if !errors.As(err, &refusal) || refusal.Code != tc.code || refusal.Args["aggregate"] != tc.conflict && tc.conflict != "" || last != 0 {
			t.Errorf("%s: AppendAll = %d, %v; want 0, %s %s", name, last, err, tc.code, tc.conflict)
		}
	}

	if got := readAll(t, env.reader, "w"); len(got) != 2 {
		t.Errorf("%d commits, want 2", len(got))
	}
}

func batchWithDuplicateID() []eventlog.Pending {
	batch := newBatch(newCommit("b", 1), newCommit("c", 1))
	batch[1].Commit.Id = batch[0].Commit.Id
	return batch
}

func TestAppendAll_SplitsLongImports(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	const n = 2*eventlog.MaxBatchCommits + 50
	var batch []eventlog.Pending

	for i := range uint64(n) { // one aggregate spans all batches, the others have one commit each
		c := newCommit("through", i/2+1)
		if i%2 == 1 {
			c = newCommit(fmt.Sprint("d", i), 1)
		}
		batch = append(batch, eventlog.Pending{Commit: c})
	}

	last, err := env.log.AppendAll(t.Context(), "w", batch)
	if last != n || err != nil {
		t.Fatalf("AppendAll = %d, %v; want %d", last, err, n)
	}

	if got := countBatches(t, env, "w"); len(got) != 3 {
		t.Errorf("the import was sent in %d batches, want 3", len(got))
	}

	again, err := env.log.AppendAll(t.Context(), "w", batch)
	if again != n || err != nil {
		t.Errorf("repeated AppendAll = %d, %v; want %d", again, err, n)
	}

	if got := readAll(t, env.reader, "w"); len(got) != n {
		t.Errorf("%d commits, want %d", len(got), n)
	}
	if got, err := env.reader.Load(t.Context(), "w", "decision", "through", 0); len(got) != n/2 || err != nil {
		t.Errorf("Load = %d versions, %v; want %d", len(got), err, n/2)
	}
}

func TestAppendAll_KeepsBatchesBeforeRefusedOne(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	mustAppend(t, env.log, "w", newCommit("taken", 1), 0)
	var batch []eventlog.Pending

	for i := range eventlog.MaxBatchCommits + 10 {
		batch = append(batch, eventlog.Pending{Commit: newCommit(fmt.Sprint("d", i), 1)})
	}

	batch[eventlog.MaxBatchCommits+5].Commit = newCommit("taken", 1)
	last, err := env.log.AppendAll(t.Context(), "w", batch)
	wantCode(t, err, eventlog.CodeConflict)

	if want := uint64(1 + eventlog.MaxBatchCommits); last != want {
		t.Errorf("the last stored is %d, want %d", last, want)
	}
	if got := readAll(t, env.reader, "w"); len(got) != 1+eventlog.MaxBatchCommits {
		t.Errorf("%d commits, want %d", len(got), 1+eventlog.MaxBatchCommits)
	}
}

func TestAppendAll_RepeatedReturnsOriginalSequence(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	batch := newBatch(newCommit("a", 1), newCommit("a", 2), newCommit("b", 1))
	for range 3 {
		if last, err := env.log.AppendAll(t.Context(), "w", batch); last != 3 || err != nil {
			t.Fatalf("AppendAll = %d, %v; want 3", last, err)
		}
	}

	mustAppend(t, env.log, "w", newCommit("a", 3), 2)
	if last, err := env.log.AppendAll(t.Context(), "w", batch); last != 3 || err != nil {
		t.Errorf("repeated AppendAll after a later commit = %d, %v; want 3", last, err)
	}

	// Only the first two of these commits are stored, so this is not the stored batch.
	_, err := env.log.AppendAll(t.Context(), "w", append(batch[:2:2], newBatch(newCommit("c", 1))...))
	wantCode(t, err, eventlog.CodeIDReused)
	other := proto.Clone(batch[0].Commit).(*eventv1.Commit)
	other.Correlation = "other"
	_, err = env.log.AppendAll(t.Context(), "w", append(newBatch(other), batch[1:]...))
	wantCode(t, err, eventlog.CodeIDReused)

	if got := readAll(t, env.reader, "w"); len(got) != 4 {
		t.Errorf("%d commits, want 4", len(got))
	}
}

func TestAppendAll_StagesLargeBatch(t *testing.T) {
	eventlog.UseTimeouts(t, time.Minute, time.Minute) // with the race detector, a batch of this size takes seconds

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	var batch []eventlog.Pending
	for version := range uint64(5*eventlog.StageBytes/eventlog.MaxCommit + 1) {
		batch = append(batch, eventlog.Pending{Commit: sizedCommit("a", version+1, eventlog.MaxCommit-100)})
	}

	last, err := env.log.AppendAll(t.Context(), "w", batch)
	if last != uint64(len(batch)) || err != nil {
		t.Fatalf("AppendAll = %d, %v; want %d", last, err, len(batch))
	}

	if got := readAll(t, env.reader, "w"); len(got) != len(batch) {
		t.Errorf("%d commits, want %d", len(got), len(batch))
	}
}

// The package relies on how the server treats several messages of one subject in a batch.
func TestServerAcceptsGuardOnFirstMessageOnly(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	const none = -1
	for name, tc := range map[string]struct {
		guards   [2]int
		accepted bool
	}{
		"first only":                 {[2]int{0, none}, true},
		"both as before the batch":   {[2]int{0, 0}, false},
		"second as within the batch": {[2]int{0, 1}, false},
		"second only":                {[2]int{none, 0}, false},
		"none":                       {[2]int{none, none}, true},
		"first wrong":                {[2]int{5, none}, false},
	} {
		subject := "log.w.decision." + strconv.Itoa(int(serial.Add(1)))
		id := strconv.Itoa(int(serial.Add(1)))
		var response struct {
			Error *struct {
				Code int `json:"err_code"`
			} `json:"error"`
		}

		for i, guard := range tc.guards {
			msg := nats.NewMsg(subject)
			msg.Header.Set("Nats-Batch-Id", id)
			msg.Header.Set("Nats-Batch-Sequence", strconv.Itoa(i+1))

			if guard != none {
				msg.Header.Set("Nats-Expected-Last-Subject-Sequence", strconv.Itoa(guard))
			}

			if i == 0 {
				if err := env.ledger.PublishMsg(msg); err != nil {
					t.Fatal(err)
				}
				continue
			}

			msg.Header.Set("Nats-Batch-Commit", "1")
			reply, err := env.ledger.RequestMsg(msg, 5*time.Second)
			if err != nil {
				t.Fatal(err)
			}

			if err := json.Unmarshal(reply.Data, &response); err != nil {
				t.Fatal(err)
			}
		}

		if accepted := response.Error == nil; accepted != tc.accepted {
			t.Errorf("%s: accepted = %v (%v), want %v", name, accepted, response.Error, tc.accepted)
		} else if !accepted && response.Error.Code != 10071 && response.Error.Code != 10164 {
			t.Errorf("%s: refused with %d, want 10071 or 10164", name, response.Error.Code)
		}
	}
}

// Property test: for any sequence of appends (single or in batches, current or outdated, new or repeated) the log
// behaves like a plain list with the same rules.
func TestLog_MatchesListModel(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	run := 0

	rapid.Check(t, func(rt *rapid.T) {
		run++
		ws := fmt.Sprint("w", run)
		mustCreate(t, env.log, ws)
		model := &listModel{last: map[string]uint64{}, version: map[string]uint64{}, seqByID: map[string]uint64{}}
		var earlierBatches [][]eventlog.Pending

		for range rapid.IntRange(1, 12).Draw(rt, "steps") {
			var batch []eventlog.Pending
			if len(earlierBatches) > 0 && rapid.IntRange(0, 3).Draw(rt, "again") == 0 {
				batch = rapid.SampledFrom(earlierBatches).Draw(rt, "which")
			} else {
				batch = model.draw(rt)
			}

			want, wantErr := model.append(batch)
			var got uint64
			var err error
			if len(batch) == 1 {
				got, err = env.log.Append(context.Background(), ws, batch[0].Commit, batch[0].After)
			} else {
				got, err = env.log.AppendAll(context.Background(), ws, batch)
			}

			if got != want || decider.CodeOf(err) != wantErr {
				rt.Fatalf("batch of %d: got %d, %v; want %d, %q", len(batch), got, err, want, wantErr)
			}

			earlierBatches = append(earlierBatches, batch)
		}

		i := 0
		for recorded, err := range env.reader.Read(context.Background(), ws, 0, 0) {
			if err != nil {
				rt.Fatal(err)
			}
			if i >= len(model.commits) || !proto.Equal(recorded.Commit, model.commits[i]) {
				rt.Fatalf("commit %d = %v, want that of the model", recorded.Seq, recorded.Commit)
			}
			i++
		}

		if i != len(model.commits) {
			rt.Fatalf("%d commits, want %d", i, len(model.commits))
		}
	})
}

type listModel struct {
	commits       []*eventv1.Commit
	last, version map[string]uint64 // by aggregate
	seqByID       map[string]uint64 // sequence by commit id
}

// draw generates a batch, in which the first commit of an aggregate may expect the wrong sequence.
func (m *listModel) draw(t *rapid.T) []eventlog.Pending {
	var batch []eventlog.Pending
	inBatch := map[string]uint64{}
	for range rapid.IntRange(1, 5).Draw(t, "size") {
		id := rapid.SampledFrom([]string{"a", "b", "c"}).Draw(t, "aggregate")
		if version, ok := inBatch[id]; ok {
			inBatch[id] = version + 1
			batch = append(batch, eventlog.Pending{Commit: newCommit(id, version+1)})
			continue
		}

		version, after := m.version[id]+1, m.last[id]
		switch rapid.IntRange(0, 6).Draw(t, "guard") {
		case 0:
			version, after = 1, 0 // the writer has seen no commit
		case 1:
			version, after = version+1, after+1 // the writer expects a commit that does not exist
		}

		inBatch[id] = version
		batch = append(batch, eventlog.Pending{Commit: newCommit(id, version), After: after})
	}

	return batch
}

func (m *listModel) append(batch []eventlog.Pending) (last uint64, code string) {
	if seq, ok := m.seqByID[batch[0].Commit.Id]; ok {
		return seq + uint64(len(batch)-1), "" // a repeated batch
	}

	inBatch := map[string]bool{}
	for _, pending := range batch {
		id := pending.Commit.AggregateId
		if !inBatch[id] && pending.After != m.last[id] {
			return 0, eventlog.CodeConflict
		}
		inBatch[id] = true
	}

	for _, pending := range batch {
		m.commits = append(m.commits, pending.Commit)
		seq, id := uint64(len(m.commits)), pending.Commit.AggregateId
		m.last[id], m.version[id], m.seqByID[pending.Commit.Id] = seq, pending.Commit.Version, seq
	}

	return uint64(len(m.commits)), ""
}
