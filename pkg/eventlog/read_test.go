package eventlog_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// newDamageableLog returns a stream with ten commits of two aggregates that allows deletions and arbitrary messages.
func newDamageableLog(t *testing.T) (*nats.Conn, jetstream.Stream, *eventlog.Log) {
	t.Helper()
	nc, js, log := startPermissiveServer(t)
	stream, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "LOG_w", Subjects: []string{"log.w.>"}, AllowDirect: true})
	if err != nil {
		t.Fatal(err)
	}

	last := map[string]uint64{}
	for i := range uint64(10) {
		id := fmt.Sprint("d", i%2)
		last[id] = mustAppend(t, log, "w", newCommit(id, i/2+1), last[id])
	}

	return nc, stream, log
}

func readUntilError(t *testing.T, l *eventlog.Log, from uint64) (read int, err error) {
	t.Helper()
	for _, err := range l.Read(t.Context(), "w", from, 0) {
		if err != nil {
			return read, err
		}
		read++
	}

	return read, nil
}

func wantHole(t *testing.T, err error, expected, found string) {
	t.Helper()
	var refusal *decider.Refusal
	if !errors.As(err, &refusal) || refusal.Code != eventlog.CodeHole || refusal.Args["expected"] != expected || refusal.Args["found"] != found {
		t.Errorf("error = %v, want a hole: expected %s, found %s", err, expected, found)
	}
}

func TestCreate_StreamRefusesDeletion(t *testing.T) {
	t.Parallel()

	_, js, log := startPermissiveServer(t) // without user permissions, so the stream itself has to refuse
	mustCreate(t, log, "w")
	mustAppend(t, log, "w", newCommit("a", 1), 0)

	stream, err := js.Stream(t.Context(), "LOG_w")
	if err != nil {
		t.Fatal(err)
	}

	if err := stream.DeleteMsg(t.Context(), 1); err == nil {
		t.Error("DeleteMsg succeeded, want a refusal")
	}
	if err := stream.SecureDeleteMsg(t.Context(), 1); err == nil {
		t.Error("SecureDeleteMsg succeeded, want a refusal")
	}
	if err := stream.Purge(t.Context()); err == nil {
		t.Error("Purge succeeded, want a refusal")
	}

	config := stream.CachedInfo().Config
	config.DenyDelete = false
	if _, err := js.UpdateStream(t.Context(), config); err == nil {
		t.Error("allowing deletions succeeded, want a refusal")
	}

	rollup := nats.NewMsg("log.w.decision.a")
	rollup.Header.Set("Nats-Rollup", "all")

	if _, err := js.PublishMsg(t.Context(), rollup); err == nil {
		t.Error("a rollup succeeded, want a refusal")
	}
	if got := readAll(t, log, "w"); len(got) != 1 {
		t.Errorf("%d commits are left, want 1", len(got))
	}
}

func TestRead_StopsAtGap(t *testing.T) {
	t.Parallel()
	for _, deleted := range []uint64{1, 2, 5, 9} {
		_, stream, log := newDamageableLog(t)
		if err := stream.DeleteMsg(t.Context(), deleted); err != nil {
			t.Fatal(err)
		}
		_, err := readUntilError(t, log, 0)
		wantCode(t, err, eventlog.CodeHole)
		_, err = log.Last(t.Context(), "w")
		wantCode(t, err, eventlog.CodeHole)
	}
}

// A gap can appear after Read has checked the server's message count. The commits are so large that the deleted
// one is not in the first response.
func TestRead_FindsGapCreatedDuringRead(t *testing.T) {
	t.Parallel()

	const n = 2*eventlog.MaxReadBytes/eventlog.MaxCommit + 2
	for _, tc := range []struct {
		deleted         uint64
		expected, found string
	}{{n - 1, fmt.Sprint(n - 1), fmt.Sprint(n)}, {n, fmt.Sprint(n), "0"}} {
		_, js, log := startPermissiveServer(t)
		stream, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "LOG_w", Subjects: []string{"log.w.>"}, AllowDirect: true})
		if err != nil {
			t.Fatal(err)
		}

		for i := range n {
			mustAppend(t, log, "w", sizedCommit(fmt.Sprint("d", i), 1, eventlog.MaxCommit-1000), 0)
		}

		read := uint64(0)
		for _, err = range log.Read(t.Context(), "w", 0, 0) {
			if err != nil {
				break
			}
			if read++; read == 1 {
				if err := stream.DeleteMsg(t.Context(), tc.deleted); err != nil {
					t.Fatal(err)
				}
			}
		}

		wantHole(t, err, tc.expected, tc.found)
		if read != tc.deleted-1 {
			t.Errorf("read %d commits before the hole, want %d", read, tc.deleted-1)
		}
	}
}

// A bad disk changes one bit of a stored commit while the server is off. nats-server then silently skips the
// commit but still counts it, or truncates the log there.
func TestRead_DetectsFlippedBit(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	env := openTestEnv(t, dir)
	mustCreate(t, env.log, "w")
	var ids []string

	for i := range 20 {
		c := newCommit(fmt.Sprint("d", i), 1)
		c.Id = fmt.Sprint("commit-to-look-for-", i)
		ids = append(ids, c.Id)
		mustAppend(t, env.log, "w", c, 0)
	}

	env.server.Shutdown()

	blocks, err := filepath.Glob(filepath.Join(dir, "jetstream", "LOG", "streams", "LOG_w", "msgs", "*.blk"))
	if err != nil || len(blocks) != 1 {
		t.Fatalf("blocks = %v, %v; want one", blocks, err)
	}

	block, err := os.ReadFile(blocks[0])
	if err != nil {
		t.Fatal(err)
	}

	offset := bytes.LastIndex(block, []byte(ids[10])) // the last occurrence is in the commit, earlier ones in the header
	if offset < 0 {
		t.Fatal("the commit is not in the block")
	}

	block[offset] ^= 1
	if err := os.WriteFile(blocks[0], block, 0o600); err != nil {
		t.Fatal(err)
	}

	env = openTestEnv(t, dir)
	read, err := readUntilError(t, env.reader, 0)
	if err == nil { // truncated: the rest is intact, and a reader with a later cursor notices
		last, lastErr := env.reader.Last(t.Context(), "w")
		if lastErr != nil || last != uint64(read) || read >= len(ids) {
			t.Fatalf("read %d of %d without an error; Last = %d, %v; want a truncated log", read, len(ids), last, lastErr)
		}
		_, err = readUntilError(t, env.reader, uint64(len(ids)+1))
	} else if read != 10 {
		t.Errorf("%d commits were read before the damaged one, want 10", read)
	}

	wantCode(t, err, eventlog.CodeHole)
}

func TestLoad_RefusesVersionGap(t *testing.T) {
	t.Parallel()

	for _, deleted := range []uint64{1, 3, 5} { // versions 1, 2 and 3 of d0
		_, stream, log := newDamageableLog(t)
		if err := stream.DeleteMsg(t.Context(), deleted); err != nil {
			t.Fatal(err)
		}
		_, err := log.Load(t.Context(), "w", "decision", "d0", 0)
		wantCode(t, err, eventlog.CodeVersionGap)
		if got, err := log.Load(t.Context(), "w", "decision", "d1", 0); len(got) != 5 || err != nil {
			t.Errorf("the other aggregate has %d commits, %v; want 5", len(got), err)
		}
	}

	// A version that was written twice, without the guard.
	nc, _, log := newDamageableLog(t)
	data, err := proto.Marshal(newCommit("d0", 5))
	if err != nil {
		t.Fatal(err)
	}

	publish(t, nc, "log.w.decision.d0", data)
	_, err = log.Load(t.Context(), "w", "decision", "d0", 0)
	wantCode(t, err, eventlog.CodeVersionGap)
}

func TestLoad_RefusesMissingCursorCommit(t *testing.T) {
	t.Parallel()

	_, stream, log := newDamageableLog(t)
	if err := stream.DeleteMsg(t.Context(), 9); err != nil { // version 5, the last of d0
		t.Fatal(err)
	}

	_, err := log.Load(t.Context(), "w", "decision", "d0", 9)
	wantHole(t, err, "9", "0")

	if err := stream.DeleteMsg(t.Context(), 3); err != nil {
		t.Fatal(err)
	}

	_, err = log.Load(t.Context(), "w", "decision", "d0", 3)
	wantHole(t, err, "3", "5")
	_, err = log.Load(t.Context(), "w", "decision", "d1", 1) // sequence 1 belongs to d0
	wantHole(t, err, "1", "2")
}

func TestRead_StopsAtUnknownRecord(t *testing.T) {
	t.Parallel()

	unknownFact, err := proto.Marshal(newCommit("d0", 6))
	if err != nil {
		t.Fatal(err)
	}

	unknownFact = append(unknownFact, 0x52, 0x03, 0xfa, 0x7f, 0x00) // one more event, with field 2047
	valid, err := proto.Marshal(newCommit("d0", 6))
	if err != nil {
		t.Fatal(err)
	}

	for name, tc := range map[string]struct {
		subject string
		data    []byte
	}{
		"not a commit":                   {"log.w.decision.d0", []byte("{\"type\":\"io.nats.jetstream.api.v1.stream_info_response\"}")},
		"nothing":                        {"log.w.decision.d0", nil},
		"a fact of the future":           {"log.w.decision.d0", unknownFact},
		"a commit under another's name":  {"log.w.decision.d1", valid},
		"a commit under another's kind":  {"log.w.session.d0", valid},
		"a commit under a longer name":   {"log.w.decision.d0.x", valid},
		"a commit without its aggregate": {"log.w.d0", valid},
	} {
		nc, _, log := newDamageableLog(t)
		publish(t, nc, tc.subject, tc.data)
		publish(t, nc, "log.w.decision.d0", valid)

		read, err := readUntilError(t, log, 0)
		if decider.CodeOf(err) != eventlog.CodeUnknownEvent || read != 10 {
			t.Errorf("%s: read %d commits and got %v, want 10 and eventlog/unknown-event", name, read, err)
		}

		if tc.subject == "log.w.decision.d0" {
			_, err := log.Load(t.Context(), "w", "decision", "d0", 0)
			if decider.CodeOf(err) != eventlog.CodeUnknownEvent {
				t.Errorf("%s: Load = %v, want eventlog/unknown-event", name, err)
			}
		}
	}
}

// The server appends a message's sequence to the stored headers. A stored header of the same name must not replace
// it.
func TestRead_IgnoresStoredSequenceHeaders(t *testing.T) {
	t.Parallel()

	nc, _, log := newDamageableLog(t)
	c := newCommit("d0", 6)
	data, err := proto.Marshal(c)
	if err != nil {
		t.Fatal(err)
	}

	msg := nats.NewMsg("log.w.decision.d0")
	msg.Data = data
	msg.Header.Set(jetstream.SequenceHeader, "99")
	msg.Header.Set(jetstream.SubjectHeader, "log.w.decision.d1")

	if _, err := nc.RequestMsg(msg, nats.DefaultTimeout); err != nil {
		t.Fatal(err)
	}

	got := readAll(t, log, "w")
	wantCommits(t, got[10:], c)
}

func publish(t *testing.T, nc *nats.Conn, subject string, data []byte) {
	t.Helper()
	reply, err := nc.Request(subject, data, nats.DefaultTimeout)
	if err != nil || bytes.Contains(reply.Data, []byte("error")) {
		t.Fatalf("publish: %s %v", reply.Data, err)
	}
}

func TestRead_SpansSeveralResponses(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	var batch []eventlog.Pending
	for v := range uint64(2500) {
		batch = append(batch, eventlog.Pending{Commit: newCommit("long", v+1)}, eventlog.Pending{Commit: newCommit(fmt.Sprint("d", v), 1)})
	}

	var heavy []*eventv1.Commit
	for v := range uint64(12) {
		heavy = append(heavy, sizedCommit("heavy", v+1, eventlog.MaxReadBytes/8))
		batch = append(batch, eventlog.Pending{Commit: heavy[v]})
	}

	last, err := env.log.AppendAll(t.Context(), "w", batch)
	if err != nil || last != uint64(len(batch)) {
		t.Fatalf("AppendAll = %d, %v; want %d", last, err, len(batch))
	}

	if got := readAll(t, env.reader, "w"); len(got) != len(batch) {
		t.Errorf("%d commits, want %d", len(got), len(batch))
	}

	got, err := env.reader.Load(t.Context(), "w", "decision", "long", 0)
	if err != nil || len(got) != 2500 {
		t.Fatalf("Load = %d versions, %v; want 2500", len(got), err)
	}

	tail, err := env.reader.Load(t.Context(), "w", "decision", "long", got[1999].Seq)
	if err != nil || len(tail) != 500 || tail[0].Commit.Version != 2001 {
		t.Errorf("Load after version 2000 = %d versions, %v; want 500 from 2001 on", len(tail), err)
	}

	if got, err = env.reader.Load(t.Context(), "w", "decision", "heavy", 0); err != nil {
		t.Fatal(err)
	}

	wantCommits(t, got, heavy...)
}

func TestRead_StopsWhenContextIsCancelled(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	mustAppend(t, env.log, "w", newCommit("a", 1), 0)
	ctx, cancel := context.WithCancel(t.Context())
	cancel()

	for _, err := range env.reader.Read(ctx, "w", 0, 0) {
		if !errors.Is(err, context.Canceled) {
			t.Errorf("Read = %v, want Canceled", err)
		}
	}

	if _, err := env.reader.Load(ctx, "w", "decision", "a", 0); !errors.Is(err, context.Canceled) {
		t.Errorf("Load = %v, want Canceled", err)
	}
}

func TestAfter_ReturnsNextCommitsAndRefusesGap(t *testing.T) {
	t.Parallel()
	_, stream, log := newDamageableLog(t)
	for after, want := range map[uint64]int{0: 4, 8: 2, 10: 0} {
		found, err := log.After(t.Context(), "w", after, 4)
		if err != nil || len(found) != want || want > 0 && found[0].Seq != after+1 {
			t.Errorf("after %d: %d commits, %v, want %d", after, len(found), err, want)
		}
	}

	if err := stream.DeleteMsg(t.Context(), 3); err != nil {
		t.Fatal(err)
	}

	_, err := log.After(t.Context(), "w", 0, 4)
	wantCode(t, err, eventlog.CodeHole)
}
