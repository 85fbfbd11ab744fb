package bus_test

import (
	"bytes"
	"log/slog"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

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

func TestDial_RefusesWrongPassword(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{Listen: "127.0.0.1:0"})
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

func TestCheckServer_AcceptsEmbeddedServer(t *testing.T) {
	t.Parallel()
	s := start(t, natsserver.Options{})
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
