package eventlog_test

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Failures around the log: a killed process, a failing disk, a lost acknowledgement, a server restart.

const (
	// selects what the test binary does when a test runs it as a child: kill, full or half
	childEnv = "TAVOLO_EVENTLOG_CHILD"
	dirEnv   = "TAVOLO_EVENTLOG_DIR"
	roundEnv = "TAVOLO_EVENTLOG_ROUND"
	// number of kills in TestLog_KilledProcessLosesNothingAcknowledged, 5 by default; the fault laboratory also
	// kills the whole program
	roundsEnv = "TAVOLO_KILL_ROUNDS"
)

const batchSize = 20 // commits in each batch of the child

func runChild() {
	signal.Ignore(syscall.SIGXFSZ) // a refused write then returns an error instead of killing the process
	server, err := natsserver.Start(natsserver.Options{StoreDir: os.Getenv(dirEnv)})
	must(err)
	nc, err := server.Connect(bus.Ledger)
	must(err)

	if os.Getenv(childEnv) == "half" {
		eventlog.SetTimeouts(2*time.Second, 3*time.Second) // the commits before the fault need that on a busy machine
	}

	log, err := eventlog.New(nc)
	must(err)
	must(log.Create(context.Background(), "w"))

	switch os.Getenv(childEnv) {
	case "full":
		fillDisk(server, log)
		return
	case "half":
		failInsideBatch(log)
		return
	}

	appendForever(log, os.Getenv(roundEnv))
}

func must(err error) {
	if err != nil {
		fmt.Println("E", err)
		os.Exit(1)
	}
}

func startChild(t *testing.T, mode, dir, round string) (*exec.Cmd, *bufio.Scanner) {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), childEnv+"="+mode, dirEnv+"="+dir, roundEnv+"="+round)
	cmd.Stderr = io.Discard

	out, err := cmd.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}

	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = cmd.Process.Kill(); _ = cmd.Wait() })

	return cmd, bufio.NewScanner(out)
}

// appendForever appends single commits and batches from many goroutines and prints each acknowledged commit as a
// line: A sequence id.
func appendForever(log *eventlog.Log, round string) {
	printAck := func(seq uint64, id string) { fmt.Fprintf(os.Stdout, "A %d %s\n", seq, id) }
	for i := range 2 * eventlog.DefaultBatchThreshold {
		go func() {
			after, id := uint64(0), fmt.Sprintf("r%s-w%d", round, i)
			for v := uint64(1); ; v++ {
				c := newCommit(id, v)
				c.Id = fmt.Sprintf("%s-%d", id, v)
				seq, err := log.Append(context.Background(), "w", c, after)
				must(err)
				after = seq
				printAck(seq, c.Id)
			}
		}()
	}

	for n := 0; ; n++ {
		id := fmt.Sprintf("batch-r%s-%d", round, n)
		var batch []eventlog.Pending
		for v := range uint64(batchSize) {
			c := newCommit(id, v+1)
			c.Id = fmt.Sprintf("%s-%d", id, v+1)
			batch = append(batch, eventlog.Pending{Commit: c})
		}

		last, err := log.AppendAll(context.Background(), "w", batch)
		must(err)

		for i, p := range batch {
			printAck(last-uint64(len(batch)-1-i), p.Commit.Id)
		}
	}
}

// INV-01, INV-02, INV-05 under kill -9: every acknowledged commit is in the log once, at the reported sequence,
// and no batch is partly stored. This tests the order of acknowledgement and recovery, not syncing, because the
// kernel keeps what a killed process wrote.
func TestLog_KilledProcessLosesNothingAcknowledged(t *testing.T) {
	t.Parallel()

	rounds := 5
	if n, err := strconv.Atoi(os.Getenv(roundsEnv)); err == nil {
		rounds = n
	}

	dir := t.TempDir()
	acked := map[string]uint64{}
	for round := range rounds {
		cmd, output := startChild(t, "kill", dir, strconv.Itoa(round))
		wait := time.Duration(rand.IntN(150)) * time.Millisecond
		first := true
		for output.Scan() {
			var seq uint64
			var id string
			if _, err := fmt.Sscanf(output.Text(), "A %d %s", &seq, &id); err != nil {
				t.Fatalf("round %d: the child printed %q, want an acknowledgement", round, output.Text())
			}
			if first {
				first = false
				time.AfterFunc(wait, func() { _ = cmd.Process.Kill() })
			}
			acked[id] = seq
		}

		_ = cmd.Wait()

		server, err := natsserver.Start(natsserver.Options{StoreDir: dir})
		if err != nil {
			t.Fatalf("round %d: restart the server: %v", round, err)
		}

		_, reader := connect(t, server, bus.Views)
		seqByID, batched := map[string]uint64{}, map[string]int{}
		for _, recorded := range readAll(t, reader, "w") {
			if previous, twice := seqByID[recorded.Commit.Id]; twice {
				t.Fatalf("round %d: %s is at %d and at %d, want it once", round, recorded.Commit.Id, previous, recorded.Seq)
			}
			seqByID[recorded.Commit.Id] = recorded.Seq
			if strings.HasPrefix(recorded.Commit.AggregateId, "batch-") {
				batched[recorded.Commit.AggregateId]++
			}
		}

		for id, seq := range acked {
			if seqByID[id] != seq {
				t.Fatalf("round %d: %s is at %d, want the acknowledged sequence %d", round, id, seqByID[id], seq)
			}
		}

		for id, n := range batched {
			if n != batchSize {
				t.Fatalf("round %d: %s has %d commits, want %d", round, id, n, batchSize)
			}
		}

		server.Shutdown()
	}

	t.Logf("%d kills, %d acknowledged commits", rounds, len(acked))
	if len(acked) < rounds {
		t.Errorf("only %d commits were acknowledged in %d rounds, want at least one per round", len(acked), rounds)
	}
}

// fillDisk appends until the disk refuses, in a process that may not create files over 3 MiB.
func fillDisk(server *natsserver.Server, log *eventlog.Log) {
	const maxFileSize = 3 << 20
	must(syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: maxFileSize, Max: maxFileSize}))
	ctx := context.Background()
	var err error
	n := uint64(0)

	for ; err == nil && n < 100; n++ {
		_, err = log.Append(ctx, "w", largeCommit(n), n)
		if err == nil {
			fmt.Println("A", n+1)
		}
	}

	fmt.Println("refused", decider.CodeOf(err))
	commits, err := log.Load(ctx, "w", "decision", "a", 0)
	fmt.Println("read", len(commits), decider.CodeOf(err))

	select {
	case <-server.Broken():
		fmt.Println("broken")
	case <-time.After(5 * time.Second):
		fmt.Println("not broken")
	}

	_, err = log.AppendAll(ctx, "w", newBatch(newCommit("b", 1), newCommit("b", 2)))
	fmt.Println("batch", decider.CodeOf(err))
}

// failInsideBatch makes the disk fail in the middle of a batch: the staged copy fits into a file, but the existing
// commits and the batch together do not.
func failInsideBatch(log *eventlog.Log) {
	const maxFileSize = 3 << 20
	must(syscall.Setrlimit(syscall.RLIMIT_FSIZE, &syscall.Rlimit{Cur: maxFileSize, Max: maxFileSize}))
	ctx := context.Background()
	for n := range uint64(8) {
		_, err := log.Append(ctx, "w", largeCommit(n), n)
		must(err)
	}

	_, err := log.AppendAll(ctx, "w", interruptedBatch())
	last, _ := log.Last(ctx, "w")
	fmt.Println("batch", decider.CodeOf(err), last)
}

func interruptedBatch() []eventlog.Pending {
	var batch []eventlog.Pending
	for n := range uint64(4) {
		c := newCommit("b", n+1)
		// the same bytes in both processes
		c.Id, c.RecordedAt = fmt.Sprint("half-", n), &timestamppb.Timestamp{Seconds: int64(n)}
		c.Events = []*eventv1.Event{{Fact: &eventv1.Event_WorkspaceFounded{
			WorkspaceFounded: &eventv1.WorkspaceFounded{Name: &eventv1.Sealed{Ciphertext: make([]byte, 300_000)}},
		}}}
		batch = append(batch, eventlog.Pending{Commit: c})
	}

	return batch
}

// A partly stored batch is neither acknowledged nor finally refused until the server has completed it. A retry
// after that finds the whole batch.
func TestAppendAll_RecoversPartlyStoredBatch(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	_, output := startChild(t, "half", dir, "")
	var lines []string
	for output.Scan() {
		lines = append(lines, output.Text())
	}

	if len(lines) != 1 || !strings.HasPrefix(lines[0], "batch "+eventlog.CodeStorage+" ") {
		t.Fatalf("the child printed %q, want the batch refused with eventlog/storage", lines)
	}

	t.Log(lines)
	env := openTestEnv(t, dir)
	last, err := env.log.AppendAll(t.Context(), "w", interruptedBatch())
	if err != nil || last != 12 {
		t.Fatalf("repeated AppendAll = %d, %v; want 12", last, err)
	}

	if stored, err := env.log.Last(t.Context(), "w"); err != nil || stored != 12 {
		t.Errorf("Last = %d, %v; want 12, with the batch once", stored, err)
	}
}

func largeCommit(n uint64) *eventv1.Commit {
	c := sizedCommit("a", n+1, 300_000)
	c.Id = fmt.Sprint("fill-", n)
	return c
}

func TestAppend_FullDiskLeavesLogReadable(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	_, output := startChild(t, "full", dir, "")
	acked := 0
	var rest []string

	for output.Scan() {
		if strings.HasPrefix(output.Text(), "A ") {
			acked++
		} else {
			rest = append(rest, output.Text())
		}
	}

	want := []string{"refused " + eventlog.CodeStorage, fmt.Sprintf("read %d ", acked), "broken", "batch " + eventlog.CodeStorage}
	if fmt.Sprint(rest) != fmt.Sprint(want) || acked < 5 {
		t.Fatalf("after %d commits the child printed %q, want %q", acked, rest, want)
	}

	// With space again, the log contains every acknowledged commit and at most once the unacknowledged one, and
	// accepts new ones.
	env := openTestEnv(t, dir)
	got := readAll(t, env.reader, "w")
	if len(got) != acked && len(got) != acked+1 {
		t.Fatalf("%d commits, want the %d acknowledged ones and at most one more", len(got), acked)
	}

	for i, recorded := range got {
		if recorded.Commit.Version != uint64(i+1) {
			t.Errorf("version %d at sequence %d, want them equal", recorded.Commit.Version, recorded.Seq)
		}
	}

	n := uint64(len(got))
	if seq := mustAppend(t, env.log, "w", largeCommit(n), n); seq != n+1 {
		t.Errorf("the next commit is at %d, want %d", seq, n+1)
	}
}

func TestLog_SurvivesRestart(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	env := openTestEnv(t, dir)
	mustCreate(t, env.log, "w")
	a1 := newCommit("a", 1)
	mustAppend(t, env.log, "w", a1, 0)

	batch := newBatch(newCommit("b", 1), newCommit("b", 2), newCommit("c", 1))
	if _, err := env.log.AppendAll(t.Context(), "w", batch); err != nil {
		t.Fatal(err)
	}

	env.server.Shutdown()
	env = openTestEnv(t, dir)
	mustCreate(t, env.log, "w")
	wantCommits(t, readAll(t, env.reader, "w"), a1, batch[0].Commit, batch[1].Commit, batch[2].Commit)

	if seq := mustAppend(t, env.log, "w", a1, 0); seq != 1 {
		t.Errorf("repeated Append after a restart = %d, want 1", seq)
	}
	if last, err := env.log.AppendAll(t.Context(), "w", batch); last != 4 || err != nil {
		t.Errorf("repeated AppendAll after a restart = %d, %v; want 4", last, err)
	}
	if seq := mustAppend(t, env.log, "w", newCommit("a", 2), 1); seq != 5 {
		t.Errorf("the next commit is at %d, want 5", seq)
	}
}

// relay forwards connections between a ledger and the server, and can hold back what the server sends.
type relay struct {
	address string

	mu     sync.Mutex
	silent bool
	conns  []net.Conn
}

func newRelay(t *testing.T, to string) *relay {
	t.Helper()

	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}

	r := &relay{address: listener.Addr().String()}
	t.Cleanup(func() { listener.Close(); r.hangUp() })

	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}

			server, err := net.Dial("tcp", to)
			if err != nil {
				client.Close()
				continue
			}

			r.mu.Lock()
			r.conns = append(r.conns, client, server)
			r.mu.Unlock()

			go func() { _, _ = io.Copy(server, client); server.Close() }()
			go func() { _, _ = io.Copy(relayWriter{r, client}, server); client.Close() }()
		}
	}()

	return r
}

// relayWriter drops what the server sends while the relay is silent.
type relayWriter struct {
	relay *relay
	to    net.Conn
}

func (g relayWriter) Write(b []byte) (int, error) {
	g.relay.mu.Lock()
	silent := g.relay.silent
	g.relay.mu.Unlock()
	if silent {
		return len(b), nil
	}
	return g.to.Write(b)
}

func (r *relay) dropResponses() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.silent = true
}

// hangUp closes all connections. The relay forwards later ones completely.
func (r *relay) hangUp() {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range r.conns {
		c.Close()
	}
	r.conns, r.silent = nil, false
}

// behindRelay returns a ledger that reaches the server through a relay, and a reader with a direct connection.
func behindRelay(t *testing.T) (*relay, *eventlog.Log, *eventlog.Log) {
	t.Helper()

	server, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Listen: "127.0.0.1:0"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	r := newRelay(t, strings.TrimPrefix(server.URL(), "nats://"))
	nc, err := bus.DialCluster("nats://"+r.address, bus.Ledger, server.Password(bus.Ledger), "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)

	log := newLog(t, nc)
	mustCreate(t, log, "w")
	_, reader := connect(t, server, bus.Views)

	return r, log, reader
}

func waitForCommits(t *testing.T, reader *eventlog.Log, n uint64) {
	t.Helper()
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()

	for timeout := time.After(10 * time.Second); ; {
		if last, err := reader.Last(t.Context(), "w"); err == nil && last >= n {
			return
		}
		select {
		case <-tick.C:
		case <-timeout:
			t.Fatalf("timed out waiting for %d stored commits", n)
		}
	}
}

func TestAppend_ResolvesLostAcknowledgement(t *testing.T) {
	for _, fault := range []string{"connection lost", "answers lost"} {
		eventlog.UseTimeouts(t, 500*time.Millisecond, 10*time.Second)
		relay, log, reader := behindRelay(t)
		const concurrent = 2 * eventlog.DefaultBatchThreshold
		alone := newCommit("alone", 1)
		batch := newBatch(newCommit("batch", 1), newCommit("batch", 2), newCommit("other", 1))
		mustAppend(t, log, "w", newCommit("before", 1), 0)

		relay.dropResponses()
		type result struct {
			seq uint64
			err error
		}
		results := make(chan result)

		send := func(n int, f func() (uint64, error)) {
			for range n {
				go func() { seq, err := f(); results <- result{seq, err} }()
			}
		}

		send(1, func() (uint64, error) { return log.Append(t.Context(), "w", alone, 0) })
		send(1, func() (uint64, error) { return log.AppendAll(t.Context(), "w", batch) })

		send(concurrent, func() (uint64, error) {
			return log.Append(t.Context(), "w", newCommit(fmt.Sprint("d", serial.Add(1)), 1), 0)
		})

		waitForCommits(t, reader, 5) // at least the first two were stored, but their acknowledgements are lost
		if fault == "connection lost" {
			relay.hangUp()
		} else {
			relay.mu.Lock()
			relay.silent = false // the client may have lost part of a message; it then reconnects
			relay.mu.Unlock()
		}

		for range concurrent + 2 {
			if got := <-results; got.err != nil || got.seq < 2 {
				t.Errorf("%s: append = %d, %v; want a sequence from 2 on", fault, got.seq, got.err)
			}
		}

		if got := readAll(t, reader, "w"); len(got) != 1+1+3+concurrent {
			t.Errorf("%s: %d commits, want %d", fault, len(got), 1+1+3+concurrent)
		}
	}
}

func TestAppend_SilentServerReturnsUnknownOutcome(t *testing.T) {
	eventlog.UseTimeouts(t, 100*time.Millisecond, 300*time.Millisecond)
	relay, log, reader := behindRelay(t)
	relay.dropResponses()

	a := newCommit("a", 1)
	_, err := log.Append(t.Context(), "w", a, 0)
	wantCode(t, err, eventlog.CodeUnknownOutcome)

	batch := newBatch(newCommit("b", 1), newCommit("b", 2))
	_, err = log.AppendAll(t.Context(), "w", batch)
	wantCode(t, err, eventlog.CodeUnknownOutcome)

	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()

	c := newCommit("c", 1)
	_, err = log.Append(ctx, "w", c, 0)
	wantCode(t, err, eventlog.CodeUnknownOutcome)

	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Append = %v, want it to wrap DeadlineExceeded", err)
	}

	waitForCommits(t, reader, 4) // the server stored all of them
	relay.hangUp()
	eventlog.SetTimeouts(5*time.Second, 12*time.Second)

	if seq := mustAppend(t, log, "w", a, 0); seq != 1 {
		t.Errorf("repeated Append = %d, want 1", seq)
	}
	if last, err := log.AppendAll(t.Context(), "w", batch); last != 3 || err != nil {
		t.Errorf("repeated AppendAll = %d, %v; want 3", last, err)
	}
	if seq := mustAppend(t, log, "w", c, 0); seq != 4 {
		t.Errorf("repeated Append of the last commit = %d, want 4", seq)
	}
	if got := readAll(t, reader, "w"); len(got) != 4 {
		t.Errorf("%d commits, want 4", len(got))
	}
}
