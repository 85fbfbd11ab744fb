package eventlog_test

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestMain(m *testing.M) {
	if os.Getenv(childEnv) != "" {
		runChild()
		return
	}
	slog.SetDefault(slog.New(slog.DiscardHandler)) // the tests provoke warnings on purpose
	os.Exit(m.Run())
}

// testEnv is a running server with the log as the ledger and as a reader see it.
type testEnv struct {
	server *natsserver.Server
	ledger *nats.Conn
	log    *eventlog.Log // the ledger's
	reader *eventlog.Log // the views'
}

func openTestEnv(t testing.TB, dir string) *testEnv {
	t.Helper()
	server, err := natsserver.Start(natsserver.Options{StoreDir: dir})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	env := &testEnv{server: server}
	env.ledger, env.log = connect(t, server, bus.Ledger)
	_, env.reader = connect(t, server, bus.Views)

	return env
}

func connect(t testing.TB, s *natsserver.Server, service string) (*nats.Conn, *eventlog.Log) {
	t.Helper()
	nc, err := s.Connect(service)
	if err != nil {
		t.Fatal(err)
	}
	return nc, newLog(t, nc)
}

func newLog(t testing.TB, nc *nats.Conn, options ...eventlog.Option) *eventlog.Log {
	t.Helper()
	l, err := eventlog.New(nc, options...)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

func mustCreate(t testing.TB, l *eventlog.Log, workspace string) {
	t.Helper()
	if err := l.Create(t.Context(), workspace); err != nil {
		t.Fatal(err)
	}
}

var serial atomic.Uint64

func newCommit(id string, version uint64) *eventv1.Commit {
	n := serial.Add(1)
	return &eventv1.Commit{
		Id: fmt.Sprintf("c%d", n), Aggregate: "decision", AggregateId: id, Version: version, Schema: 1,
		Actor:      &eventv1.Actor{Participant: "u1", Capacity: eventv1.Capacity_CAPACITY_PARTICIPANT},
		RecordedAt: &timestamppb.Timestamp{Seconds: int64(n)},
		Events:     []*eventv1.Event{ballot(fmt.Sprintf("u%d", n))},
	}
}

func ballot(participant string) *eventv1.Event {
	return &eventv1.Event{Fact: &eventv1.Event_BallotCast{BallotCast: &eventv1.BallotCast{Participant: participant, Choice: eventv1.Choice_CHOICE_FOR}}}
}

func sizedCommit(id string, version uint64, bytes int) *eventv1.Commit {
	c := newCommit(id, version)
	c.Events = append(c.Events, &eventv1.Event{Fact: &eventv1.Event_WorkspaceFounded{
		WorkspaceFounded: &eventv1.WorkspaceFounded{Name: &eventv1.Sealed{Ciphertext: make([]byte, bytes-proto.Size(c))}},
	}})
	return c
}

func wantCode(t testing.TB, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code {
		t.Fatalf("error = %v, want the refusal %s", err, code)
	}
}

func mustAppend(t testing.TB, l *eventlog.Log, workspace string, c *eventv1.Commit, after uint64) uint64 {
	t.Helper()
	seq, err := l.Append(t.Context(), workspace, c, after)
	if err != nil {
		t.Fatal(err)
	}
	return seq
}

// readAll reads a workspace from the beginning and checks that the sequences are 1..n.
func readAll(t testing.TB, l *eventlog.Log, workspace string) []eventlog.Recorded {
	t.Helper()
	var got []eventlog.Recorded
	for recorded, err := range l.Read(t.Context(), workspace, 0, 0) {
		if err != nil {
			t.Fatal(err)
		}
		if recorded.Seq != uint64(len(got)+1) {
			t.Fatalf("sequence = %d, want %d", recorded.Seq, len(got)+1)
		}
		got = append(got, recorded)
	}

	return got
}

func wantCommits(t testing.TB, got []eventlog.Recorded, want ...*eventv1.Commit) {
	t.Helper()
	if len(got) != len(want) {
		t.Fatalf("%d commits, want %d", len(got), len(want))
	}

	for i := range want {
		if !proto.Equal(got[i].Commit, want[i]) {
			t.Errorf("commit %d is %v, want %v", i, got[i].Commit, want[i])
		}
	}
}

func TestLog_ReadsAppendedCommits(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	a1, b1, a2 := newCommit("a", 1), newCommit("i:s:b", 1), newCommit("a", 2)
	s1 := mustAppend(t, env.log, "w", a1, 0)
	s2 := mustAppend(t, env.log, "w", b1, 0)
	s3 := mustAppend(t, env.log, "w", a2, s1)

	if s1 != 1 || s2 != 2 || s3 != 3 {
		t.Errorf("sequences %d %d %d, want 1 2 3", s1, s2, s3)
	}

	for _, l := range []*eventlog.Log{env.log, env.reader} {
		wantCommits(t, readAll(t, l, "w"), a1, b1, a2)

		load := func(id string, after uint64) []eventlog.Recorded {
			loaded, err := l.Load(t.Context(), "w", "decision", id, after)
			if err != nil {
				t.Fatal(err)
			}
			return loaded
		}
		wantCommits(t, load("a", 0), a1, a2)
		wantCommits(t, load("a", s1), a2)
		wantCommits(t, load("a", s3))
		wantCommits(t, load("missing", 0))

		if last, err := l.Last(t.Context(), "w"); last != 3 || err != nil {
			t.Errorf("Last = %d, %v; want 3", last, err)
		}
	}
}

func TestRead_RespectsBounds(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")

	for i := range uint64(10) {
		mustAppend(t, env.log, "w", newCommit(fmt.Sprint("d", i), 1), 0)
	}

	for _, tc := range []struct{ from, upTo, first, n uint64 }{{0, 0, 1, 10}, {1, 0, 1, 10}, {4, 0, 4, 7}, {4, 6, 4, 3}, {10, 10, 10, 1}, {11, 0, 0, 0}, {6, 5, 0, 0}} {
		var first, n uint64
		for recorded, err := range env.reader.Read(t.Context(), "w", tc.from, tc.upTo) {
			if err != nil {
				t.Fatal(err)
			}
			if n++; n == 1 {
				first = recorded.Seq
			}
		}

		if first != tc.first || n != tc.n {
			t.Errorf("from %d up to %d: %d commits from %d on, want %d from %d on", tc.from, tc.upTo, n, first, tc.n, tc.first)
		}
	}

	for _, tc := range []struct{ from, upTo uint64 }{{12, 0}, {1, 11}, {12, 20}} {
		for _, err := range env.reader.Read(t.Context(), "w", tc.from, tc.upTo) {
			wantCode(t, err, eventlog.CodeHole) // the caller has seen more commits than exist
		}
	}

	for recorded, err := range env.reader.Read(t.Context(), "w", 0, 0) {
		if err != nil || recorded.Seq > 3 {
			t.Fatalf("Read yielded %d, %v; want nothing after the break at 3", recorded.Seq, err)
		}
		if recorded.Seq == 3 {
			break
		}
	}
}

func TestRead_IgnoresCommitsAppendedMeanwhile(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	mustAppend(t, env.log, "w", newCommit("a", 1), 0)
	n := uint64(0)

	for _, err := range env.log.Read(t.Context(), "w", 0, 0) {
		if err != nil {
			t.Fatal(err)
		}
		n++
		mustAppend(t, env.log, "w", newCommit("a", n+1), n)
	}

	if n != 1 {
		t.Errorf("read %d commits, want the 1 that existed at the start", n)
	}
}

func TestLog_SeparatesWorkspaces(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	if names, err := env.reader.Workspaces(t.Context()); len(names) != 0 || err != nil {
		t.Errorf("Workspaces of an empty server = %v, %v; want none", names, err)
	}

	for _, name := range []string{"dsm-bologna", "ASL_1", "w"} {
		mustCreate(t, env.log, name)
	}

	names, err := env.reader.Workspaces(t.Context())
	if fmt.Sprint(names) != "[ASL_1 dsm-bologna w]" || err != nil {
		t.Errorf("Workspaces = %v, %v; want the three names, sorted", names, err)
	}

	mustAppend(t, env.log, "w", newCommit("a", 1), 0)
	if got := readAll(t, env.reader, "dsm-bologna"); len(got) != 0 {
		t.Errorf("commits of another workspace = %v, want none", got)
	}
	if seq := mustAppend(t, env.log, "ASL_1", newCommit("a", 1), 0); seq != 1 {
		t.Errorf("the first commit of a workspace has sequence %d, want 1", seq)
	}
}

func TestLog_RefusesUnknownWorkspace(t *testing.T) {
	t.Parallel()
	env := openTestEnv(t, t.TempDir())

	_, err := env.log.Append(t.Context(), "none", newCommit("a", 1), 0)
	wantCode(t, err, eventlog.CodeNoWorkspace)

	_, err = env.log.AppendAll(t.Context(), "none", []eventlog.Pending{{Commit: newCommit("a", 1)}, {Commit: newCommit("b", 1)}})
	wantCode(t, err, eventlog.CodeNoWorkspace)

	_, err = env.reader.Load(t.Context(), "none", "decision", "a", 0)
	wantCode(t, err, eventlog.CodeNoWorkspace)

	_, err = env.reader.Last(t.Context(), "none")
	wantCode(t, err, eventlog.CodeNoWorkspace)

	for _, err := range env.reader.Read(t.Context(), "none", 0, 0) {
		wantCode(t, err, eventlog.CodeNoWorkspace)
	}
}

func TestCreate_IsIdempotent(t *testing.T) {
	t.Parallel()
	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")
	mustAppend(t, env.log, "w", newCommit("a", 1), 0)
	mustCreate(t, env.log, "w")

	if got := readAll(t, env.reader, "w"); len(got) != 1 {
		t.Errorf("%d commits after the second Create, want 1", len(got))
	}
}

func TestCreate_RefusesStreamWithOtherSettings(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	js, err := jetstream.NewWithAPIPrefix(env.ledger, bus.LogAPI)
	if err != nil {
		t.Fatal(err)
	}

	mustCreate(t, env.log, "good")
	good, err := js.Stream(t.Context(), "LOG_good")
	if err != nil {
		t.Fatal(err)
	}

	for setting, change := range map[string]func(*jetstream.StreamConfig){
		"deny_delete":  func(c *jetstream.StreamConfig) { c.DenyDelete = false },
		"deny_purge":   func(c *jetstream.StreamConfig) { c.DenyPurge = false },
		"max_age":      func(c *jetstream.StreamConfig) { c.MaxAge = time.Hour },
		"max_msgs":     func(c *jetstream.StreamConfig) { c.MaxMsgs = 1000 },
		"discard":      func(c *jetstream.StreamConfig) { c.Discard = jetstream.DiscardOld },
		"storage":      func(c *jetstream.StreamConfig) { c.Storage = jetstream.MemoryStorage },
		"subjects":     func(c *jetstream.StreamConfig) { c.Subjects = append(c.Subjects, "more.>") },
		"allow_direct": func(c *jetstream.StreamConfig) { c.AllowDirect = false },
		"allow_atomic": func(c *jetstream.StreamConfig) { c.AllowAtomicPublish = false },
		"no_ack":       func(c *jetstream.StreamConfig) { c.NoAck = true },
	} {
		config := good.CachedInfo().Config
		config.Metadata = nil
		config.Name, config.Subjects = "LOG_drift-"+setting, []string{"log.drift-" + setting + ".>"}
		change(&config)

		stream, err := js.CreateStream(t.Context(), config)
		if err != nil {
			t.Fatalf("create stream with other %s: %v", setting, err)
		}

		err = env.log.Create(t.Context(), "drift-"+setting)
		var refusal *decider.Refusal
		if !errors.As(err, &refusal) || refusal.Code != eventlog.CodeDrift || refusal.Args["settings"] != setting {
			t.Errorf("Create = %v, want %s for %s", err, eventlog.CodeDrift, setting)
		}

		info, err := stream.Info(t.Context())
		if err != nil {
			t.Fatal(err)
		}

		if fmt.Sprint(info.Config) != fmt.Sprint(stream.CachedInfo().Config) {
			t.Errorf("%s: settings = %v, want them unchanged", setting, info.Config)
		}
	}
}

func TestAppend_RefusesMalformedCommits(t *testing.T) {
	t.Parallel()

	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")

	unknownFact := func(c *eventv1.Commit) {
		e := &eventv1.Event{}
		e.ProtoReflect().SetUnknown([]byte{0xfa, 0x7f, 0x00}) // field 2047, empty
		c.Events = append(c.Events, e)
	}

	for name, damage := range map[string]func(*eventv1.Commit){
		"no id":               func(c *eventv1.Commit) { c.Id = "" },
		"id with newline":     func(c *eventv1.Commit) { c.Id = "a\r\nNats-Rollup: all" },
		"no aggregate":        func(c *eventv1.Commit) { c.Aggregate = "" },
		"aggregate with dot":  func(c *eventv1.Commit) { c.Aggregate = "a.b" },
		"no aggregate id":     func(c *eventv1.Commit) { c.AggregateId = "" },
		"id with wildcard":    func(c *eventv1.Commit) { c.AggregateId = "*" },
		"id with rest":        func(c *eventv1.Commit) { c.AggregateId = ">" },
		"id with dot":         func(c *eventv1.Commit) { c.AggregateId = "a.b" },
		"id with space":       func(c *eventv1.Commit) { c.AggregateId = "a b" },
		"id too long":         func(c *eventv1.Commit) { c.AggregateId = string(make([]byte, 300)) },
		"version 0":           func(c *eventv1.Commit) { c.Version = 0 },
		"version 2 at first":  func(c *eventv1.Commit) { c.Version = 2 },
		"no events":           func(c *eventv1.Commit) { c.Events = nil },
		"event without fact":  func(c *eventv1.Commit) { c.Events = append(c.Events, &eventv1.Event{}) },
		"event that is nil":   func(c *eventv1.Commit) { c.Events = append(c.Events, nil) },
		"unknown fact":        unknownFact,
		"unknown enumeration": func(c *eventv1.Commit) { c.Actor.Capacity = 99 },
		"not UTF-8":           func(c *eventv1.Commit) { c.Correlation = "\xff" },
	} {
		c := newCommit("a", 1)
		damage(c)
		_, err := env.log.Append(t.Context(), "w", c, 0)
		if decider.CodeOf(err) != eventlog.CodeMalformed {
			t.Errorf("%s: Append = %v, want eventlog/malformed", name, err)
		}
		_, err = env.log.AppendAll(t.Context(), "w", []eventlog.Pending{{Commit: newCommit("b", 1)}, {Commit: c}})
		if decider.CodeOf(err) != eventlog.CodeMalformed {
			t.Errorf("%s: AppendAll = %v, want eventlog/malformed", name, err)
		}
	}

	_, err := env.log.Append(t.Context(), "w", nil, 0)
	wantCode(t, err, eventlog.CodeMalformed)
	_, err = env.log.Append(t.Context(), "w", newCommit("a", 1), 7)
	wantCode(t, err, eventlog.CodeMalformed)

	for _, workspace := range []string{"", "a.b", "*", ">", "a b", "../x", string(make([]byte, 65))} {
		_, err := env.log.Append(t.Context(), workspace, newCommit("a", 1), 0)
		wantCode(t, err, eventlog.CodeMalformed)
		wantCode(t, env.log.Create(t.Context(), workspace), eventlog.CodeMalformed)
		_, err = env.reader.Load(t.Context(), workspace, "decision", "a", 0)
		wantCode(t, err, eventlog.CodeMalformed)
		_, err = env.reader.Last(t.Context(), workspace)
		wantCode(t, err, eventlog.CodeMalformed)
	}

	if got := readAll(t, env.reader, "w"); len(got) != 0 {
		t.Errorf("%d commits in the log, want none of the refused ones", len(got))
	}
}

func TestAppend_RefusesTooLargeCommit(t *testing.T) {
	t.Parallel()
	env := openTestEnv(t, t.TempDir())
	mustCreate(t, env.log, "w")

	c := sizedCommit("a", 1, eventlog.MaxCommit+100)
	_, err := env.log.Append(t.Context(), "w", c, 0)
	wantCode(t, err, eventlog.CodeTooLarge)

	sealed := c.Events[1].GetWorkspaceFounded().Name
	sealed.Ciphertext = sealed.Ciphertext[:len(sealed.Ciphertext)-(proto.Size(c)-eventlog.MaxCommit)]

	if n := proto.Size(c); n != eventlog.MaxCommit {
		t.Fatalf("the test's commit has %d bytes, want %d", n, eventlog.MaxCommit)
	}

	seq := mustAppend(t, env.log, "w", c, 0)
	wantCommits(t, readAll(t, env.reader, "w")[seq-1:], c)
}

// startPermissiveServer starts a server without users, to create streams that the real configuration prevents.
func startPermissiveServer(t *testing.T) (*nats.Conn, jetstream.JetStream, *eventlog.Log) {
	t.Helper()

	opts := &server.Options{}
	if err := opts.ProcessConfigString(`jetstream {}
		accounts { X { jetstream: enabled, mappings { "` + bus.LogAPI + `.>": "$JS.API.>" }, users: [{user: x, password: x}] } }`); err != nil {
		t.Fatal(err)
	}

	opts.StoreDir, opts.DontListen, opts.NoSigs, opts.NoLog = t.TempDir(), true, true, true
	s, err := server.NewServer(opts)
	if err != nil {
		t.Fatal(err)
	}

	s.Start()
	t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })

	nc, err := nats.Connect("", nats.InProcessServer(s), nats.UserInfo("x", "x"))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)

	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}

	return nc, js, newLog(t, nc)
}
