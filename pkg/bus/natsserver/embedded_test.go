package natsserver_test

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
)

func TestMain(m *testing.M) {
	slog.SetDefault(slog.New(slog.DiscardHandler)) // the tests provoke warnings on purpose
	os.Exit(m.Run())
}

func start(t testing.TB, o natsserver.Options) *natsserver.Server {
	t.Helper()
	if o.StoreDir == "" {
		o.StoreDir = t.TempDir()
	}

	s, err := natsserver.Start(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(s.Shutdown)

	return s
}

func connect(t testing.TB, s *natsserver.Server, service string) *nats.Conn {
	t.Helper()
	nc, err := s.Connect(service)
	if err != nil {
		t.Fatal(err)
	}
	return nc
}

func wantCode(t *testing.T, err error, code string) {
	t.Helper()
	if decider.CodeOf(err) != code {
		t.Fatalf("got %v, want the refusal %s", err, code)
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

	_, err := natsserver.Start(natsserver.Options{StoreDir: dir})
	wantCode(t, err, "bus/store-writable")
}

func TestStart_CreatesPrivateStoreDirectory(t *testing.T) {
	t.Parallel()
	dir := filepath.Join(t.TempDir(), "a", "store")
	start(t, natsserver.Options{StoreDir: dir})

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

	_, err = natsserver.Start(natsserver.Options{StoreDir: dir})
	wantCode(t, err, "bus/store-volatile")
	start(t, natsserver.Options{StoreDir: dir, Temporary: true})
}

func TestStart_RefusesStoreInUse(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s := start(t, natsserver.Options{StoreDir: dir})
	_, err := natsserver.Start(natsserver.Options{StoreDir: dir})
	wantCode(t, err, "bus/store-in-use")
	s.Shutdown()
	start(t, natsserver.Options{StoreDir: dir})
}

func TestStart_RefusesInvalidListenAddress(t *testing.T) {
	t.Parallel()
	for _, listen := range []string{"127.0.0.1", "127.0.0.1:x", "127.0.0.1:-1", "127.0.0.1:70000"} {
		_, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Listen: listen})
		wantCode(t, err, "bus/listen")
	}
}

func TestStart_ReportsServerFailureImmediately(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "jetstream"), []byte("a file where a directory should be"), 0o600); err != nil {
		t.Fatal(err)
	}

	_, err := natsserver.Start(natsserver.Options{StoreDir: dir})
	wantCode(t, err, "bus/not-started")

	// a timeout while waiting for the port would hide the reason
	if err == nil || !strings.Contains(err.Error(), "did not start") {
		t.Errorf("Start returned %v, want the server's own reason", err)
	}
}

func TestServer_DoesNotListenByDefault(t *testing.T) {
	t.Parallel()
	if url := start(t, natsserver.Options{}).URL(); url != "" {
		t.Errorf("URL() = %q, want none", url)
	}
}

func TestStart_GeneratesNewPasswords(t *testing.T) {
	t.Parallel()
	a, b := start(t, natsserver.Options{}), start(t, natsserver.Options{})
	seen := map[string]bool{}
	for _, s := range []*natsserver.Server{a, b} {
		for _, service := range bus.Services() {
			seen[s.Password(service)] = true
		}
	}

	if want := 2 * len(bus.Services()); len(seen) != want {
		t.Errorf("%d different passwords, want %d", len(seen), want)
	}
}

func TestServer_KeepsMessagesAcrossRestart(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()
	s := start(t, natsserver.Options{StoreDir: dir})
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

	s = start(t, natsserver.Options{StoreDir: dir})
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
		s, err := natsserver.Start(natsserver.Options{StoreDir: b.TempDir()})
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

// A service can rebuild its own streams from the logs, so a damaged one must not stop the server from creating it
// again.
func TestStart_DropsDamagedServiceStream(t *testing.T) {
	t.Parallel()

	dir := t.TempDir()

	createTimer := func(s *natsserver.Server) error {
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

		s, err := natsserver.Start(natsserver.Options{StoreDir: dir, Temporary: true})
		if err != nil {
			t.Fatal(err)
		}

		if err := createTimer(s); err != nil {
			t.Errorf("creating a timer after a flipped bit in %q: got %v, want success", file, err)
		}

		s.Shutdown()
	}
}
