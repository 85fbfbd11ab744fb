package bus_test

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
)

func TestMain(m *testing.M) {
	slog.SetDefault(slog.New(slog.DiscardHandler)) // the tests provoke warnings on purpose
	os.Exit(m.Run())
}

func start(t testing.TB, o bus.Options) *bus.Server {
	t.Helper()
	if o.StoreDir == "" {
		o.StoreDir = t.TempDir()
	}

	s, err := bus.Start(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Shutdown)

	return s
}

func connect(t testing.TB, s *bus.Server, service string) *nats.Conn {
	t.Helper()
	nc, err := s.Connect(service)
	if err != nil {
		t.Fatal(err)
	}
	return nc
}

func captureLog(t *testing.T) *logBuffer {
	l := &logBuffer{}
	before := slog.Default()
	slog.SetDefault(slog.New(slog.NewTextHandler(l, nil)))
	t.Cleanup(func() { slog.SetDefault(before) })
	return l
}

type logBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *logBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *logBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

func wantCode(t *testing.T, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code {
		t.Fatalf("got %v, want the refusal %s", err, code)
	}
}

func waitFor(t *testing.T, what string, condition func() bool) {
	t.Helper()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()

	timeout := time.After(time.Minute)
	for !condition() {
		select {
		case <-tick.C:
		case <-timeout:
			t.Errorf("timed out waiting for %s", what)
			return
		}
	}
}

func TestStart_RefusesWorldWritableStore(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "store")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(dir, 0o777); err != nil {
		t.Fatal(err)
	}

	_, err := bus.Start(bus.Options{StoreDir: dir})
	wantCode(t, err, "bus/store-writable")
}

func TestStart_CreatesPrivateStoreDirectory(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "a", "store")
	start(t, bus.Options{StoreDir: dir})

	info, err := os.Stat(dir)
	if err != nil {
		t.Fatal(err)
	}

	if got := info.Mode().Perm(); got != 0o700 {
		t.Errorf("the store has mode %04o, want 0700", got)
	}
}

func TestStart_RefusesInMemoryStoreUnlessTemporary(t *testing.T) {
	t.Setenv("TAVOLO_TEST_IN_MEMORY", "") // `task test` sets it
	dir, err := os.MkdirTemp("/dev/shm", "tavolo")
	if err != nil {
		t.Skip("no tmpfs at /dev/shm on this machine: the rule was NOT tested")
	}
	t.Cleanup(func() { os.RemoveAll(dir) })

	_, err = bus.Start(bus.Options{StoreDir: dir})
	wantCode(t, err, "bus/store-volatile")
	start(t, bus.Options{StoreDir: dir, Temporary: true})
}

func TestStart_RefusesStoreInUse(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := start(t, bus.Options{StoreDir: dir})
	_, err := bus.Start(bus.Options{StoreDir: dir})
	wantCode(t, err, "bus/store-in-use")
	s.Shutdown()
	start(t, bus.Options{StoreDir: dir})
}

func TestStart_RefusesInvalidListenAddress(t *testing.T) {
	t.Parallel()
	for _, listen := range []string{"127.0.0.1", "127.0.0.1:x", "127.0.0.1:-1", "127.0.0.1:70000"} {
		_, err := bus.Start(bus.Options{StoreDir: t.TempDir(), Listen: listen})
		wantCode(t, err, "bus/listen")
	}
}

func TestStart_ReportsServerFailureImmediately(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "jetstream"), []byte("a file where a directory should be"), 0o600); err != nil {
		t.Fatal(err)
	}

	_, err := bus.Start(bus.Options{StoreDir: dir})
	wantCode(t, err, "bus/not-started")

	// a timeout while waiting for the port would hide the reason
	if err == nil || !strings.Contains(err.Error(), "did not start") {
		t.Errorf("Start returned %v, want the server's own reason", err)
	}
}

func TestDial_RefusesWrongPassword(t *testing.T) {
	t.Parallel()

	s := start(t, bus.Options{Listen: "127.0.0.1:0"})
	if nc, err := nats.Connect(s.URL()); err == nil {
		nc.Close()
		t.Error("connecting without a user succeeded, want an error")
	}

	if nc, err := bus.DialCluster(s.URL(), bus.Ledger, "not the password of it", ""); err == nil {
		nc.Close()
		t.Error("Dial with a wrong password succeeded, want an error")
	}

	if nc, err := bus.DialCluster(s.URL(), bus.Ledger, s.Password(bus.Views), ""); err == nil {
		nc.Close()
		t.Error("Dial with another service's password succeeded, want an error")
	}

	_, err := bus.DialCluster(s.URL(), "nobody", "", "")
	wantCode(t, err, "bus/no-such-service")
	_, err = s.Connect("nobody")
	wantCode(t, err, "bus/no-such-service")

	nc, err := bus.DialCluster(s.URL(), bus.Ledger, s.Password(bus.Ledger), "")
	if err != nil {
		t.Fatal(err)
	}

	nc.Close()
}

func TestServer_DoesNotListenByDefault(t *testing.T) {
	t.Parallel()
	if url := start(t, bus.Options{}).URL(); url != "" {
		t.Errorf("URL() = %q, want none", url)
	}
}

func TestStart_GeneratesNewPasswords(t *testing.T) {
	t.Parallel()
	a, b := start(t, bus.Options{}), start(t, bus.Options{})
	seen := map[string]bool{}
	for _, s := range []*bus.Server{a, b} {
		for _, service := range bus.Services() {
			seen[s.Password(service)] = true
		}
	}

	if want := 2 * len(bus.Services()); len(seen) != want {
		t.Errorf("%d different passwords, want %d", len(seen), want)
	}
}

func TestCheckServer_AcceptsEmbeddedServer(t *testing.T) {
	t.Parallel()
	s := start(t, bus.Options{})
	for _, service := range []string{bus.Ledger, bus.Operator} {
		if err := bus.CheckServer(connect(t, s, service)); err != nil {
			t.Errorf("CheckServer as %s = %v, want nil", service, err)
		}
	}
}

func TestCheckServer_RefusesServerWithoutSync(t *testing.T) {
	t.Parallel()
	text := serverConfig(t)
	nc := dialConfig(t, strings.Replace(text, "sync_interval: always", `sync_interval: "2m"`, 1), bus.Ledger)
	wantCode(t, bus.CheckServer(nc), "bus/sync-off")
}

func TestCheckServer_RefusesServerWithUnknownSync(t *testing.T) {
	t.Parallel()
	srv, err := server.NewServer(&server.Options{Host: "127.0.0.1", Port: server.RANDOM_PORT, JetStream: true, StoreDir: t.TempDir(), SyncAlways: true, NoSigs: true, NoLog: true})
	if err != nil {
		t.Fatal(err)
	}

	srv.Start()
	t.Cleanup(func() { srv.Shutdown(); srv.WaitForShutdown() })

	nc, err := bus.DialCluster(srv.ClientURL(), bus.Ledger, "", "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)

	wantCode(t, bus.CheckServer(nc), "bus/sync-unknown")
}

func TestAtLeast_ComparesVersionsNumerically(t *testing.T) {
	t.Parallel()
	for version, want := range map[string]bool{
		"2.14.6": true, "2.14.7": true, "2.15.2": true, "3.0.0": true, "2.100.0": true, "2.14.7-beta": true,
		"2.13.99": false, "2.9.20": false, "1.99.99": false, "2.14.5": false, "2.14.6-RC.1": false, "": false, "2.14": false, "new": false, "2.14.x": false,
	} {
		if got := bus.VersionAtLeast(version, bus.MinServer); got != want {
			t.Errorf("%q is new enough: %v, want %v", version, got, want)
		}
	}
}

func TestServer_KeepsMessagesAcrossRestart(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	s := start(t, bus.Options{StoreDir: dir})
	js, err := jetstream.NewWithAPIPrefix(connect(t, s, bus.Ledger), bus.LogAPI)
	if err != nil {
		t.Fatal(err)
	}

	if _, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "LOG_w", Subjects: []string{"log.w.>"}}); err != nil {
		t.Fatal(err)
	}
	if _, err := js.Publish(t.Context(), "log.w.session.s", []byte("kept")); err != nil {
		t.Fatal(err)
	}

	s.Shutdown()
	if _, err := js.Publish(t.Context(), "log.w.session.s", nil); !errors.Is(err, nats.ErrConnectionClosed) {
		t.Errorf("publishing after the shutdown returned %v, want a closed connection", err)
	}

	s = start(t, bus.Options{StoreDir: dir})
	js, err = jetstream.NewWithAPIPrefix(connect(t, s, bus.Views), bus.LogAPI)
	if err != nil {
		t.Fatal(err)
	}

	stream, err := js.Stream(t.Context(), "LOG_w")
	if err != nil {
		t.Fatal(err)
	}

	if n := stream.CachedInfo().State.Msgs; n != 1 {
		t.Errorf("%d messages after the restart, want 1", n)
	}
}

func BenchmarkStart(b *testing.B) {
	for b.Loop() {
		s, err := bus.Start(bus.Options{StoreDir: b.TempDir()})
		if err != nil {
			b.Fatal(err)
		}

		nc, err := s.Connect(bus.Ledger)
		if err != nil {
			b.Fatal(err)
		}

		if err := bus.CheckServer(nc); err != nil {
			b.Fatal(err)
		}

		s.Shutdown()
	}
}

// If the process is killed between writing a stream's description and its checksum, later acknowledged messages
// must survive.
func TestStart_RepairsStreamWithoutChecksum(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()

	publishToLog := func(s *bus.Server) jetstream.Stream {
		t.Helper()

		nc, err := s.Connect(bus.Ledger)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(nc.Close)

		js, err := jetstream.New(nc)
		if err != nil {
			t.Fatal(err)
		}

		opened, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "LOG_dsm", Subjects: []string{"log.dsm.>"}})
		if err != nil && !errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) {
			t.Fatal(err)
		}

		if opened == nil {
			if opened, err = js.Stream(t.Context(), "LOG_dsm"); err != nil {
				t.Fatal(err)
			}
		}

		if _, err := js.Publish(t.Context(), "log.dsm.a", []byte("acknowledged")); err != nil {
			t.Fatal(err)
		}

		return opened
	}

	s, err := bus.Start(bus.Options{StoreDir: dir, Temporary: true})
	if err != nil {
		t.Fatal(err)
	}

	publishToLog(s)
	s.Shutdown()

	sums, err := filepath.Glob(filepath.Join(dir, "jetstream", "*", "streams", "LOG_dsm", "meta.sum"))
	if err != nil || len(sums) != 1 {
		t.Fatalf("checksum files = %v, %v; want one", sums, err)
	}

	if err := os.Remove(sums[0]); err != nil {
		t.Fatal(err)
	}

	s = start(t, bus.Options{StoreDir: dir, Temporary: true})
	if info, err := publishToLog(s).Info(t.Context()); err != nil || info.State.Msgs != 2 {
		t.Errorf("stream after the restart = %+v, %v; want both messages", info, err)
	}
}

// A service can rebuild its own streams from the logs, so a damaged one must not stop the server from creating it
// again.
func TestStart_DropsDamagedServiceStream(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()

	createTimer := func(s *bus.Server) error {
		nc, err := s.Connect(bus.Clerk)
		if err != nil {
			return err
		}
		defer nc.Close()

		js, err := jetstream.New(nc)
		if err != nil {
			return err
		}

		stream, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "TIMERS", Subjects: []string{"timer.>"}})
		if err != nil {
			return err
		}

		if _, err := stream.CreateOrUpdateConsumer(t.Context(), jetstream.ConsumerConfig{Durable: "clerk", FilterSubject: "timer.due.>", AckPolicy: jetstream.AckExplicitPolicy}); err != nil {
			return err
		}

		_, err = js.Publish(t.Context(), "timer.position.dsm", nil)
		return err
	}

	for _, file := range []string{"", "meta.inf", "meta.sum", "obs/clerk/meta.inf", "obs/clerk/meta.sum", "obs/clerk/o.dat"} {
		if file != "" {
			path := filepath.Join(dir, "jetstream", "SERVICES", "streams", "TIMERS", filepath.FromSlash(file))
			data, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			data[0] ^= 1
			if err := os.WriteFile(path, data, 0o600); err != nil {
				t.Fatal(err)
			}
		}

		s, err := bus.Start(bus.Options{StoreDir: dir, Temporary: true})
		if err != nil {
			t.Fatal(err)
		}

		if err := createTimer(s); err != nil {
			t.Errorf("creating a timer after a flipped bit in %q: got %v, want success", file, err)
		}

		s.Shutdown()
	}
}
