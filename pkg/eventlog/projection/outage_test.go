package projection_test

import (
	"bytes"
	"log/slog"
	"math/rand/v2"
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/eventlog/projection"
	"tavolo/pkg/testkit/testport"
)

// Tests with an external server that stops and returns at the same address while a view follows it.

func startExternalServer(t *testing.T, store string, port int) *server.Server {
	t.Helper()

	passwords := map[string]string{}
	for _, service := range bus.Services() {
		passwords[service] = password(service)
	}

	var text bytes.Buffer
	if err := bus.WriteConfig(&text, passwords); err != nil {
		t.Fatal(err)
	}

	opts := &server.Options{}
	if err := opts.ProcessConfigString(text.String()); err != nil {
		t.Fatal(err)
	}

	opts.Host, opts.Port, opts.StoreDir, opts.NoSigs, opts.NoLog = "127.0.0.1", port, store, true, true
	natsServer, err := server.NewServer(opts)
	if err != nil {
		t.Fatal(err)
	}

	natsServer.Start()
	t.Cleanup(func() { shutDown(natsServer) })

	if !natsServer.ReadyForConnections(time.Minute) {
		t.Fatal("the server did not start")
	}

	return natsServer
}

func password(service string) string { return service + strings.Repeat("x", 16) }

func shutDown(natsServer *server.Server) {
	natsServer.Shutdown()
	natsServer.WaitForShutdown()
}

func connectTestEnv(t *testing.T, natsServer *server.Server) *testEnv {
	t.Helper()

	env := &testEnv{TB: t, workspaces: map[string]*workspaceState{}}
	var err error
	env.ledger, err = bus.DialCluster(natsServer.ClientURL(), bus.Ledger, password(bus.Ledger), "")
	env.must(err)
	t.Cleanup(env.ledger.Close)

	env.views, err = bus.DialCluster(natsServer.ClientURL(), bus.Views, password(bus.Views), "")
	env.must(err)
	t.Cleanup(env.views.Close)

	env.writer, err = eventlog.New(env.ledger)
	env.must(err)
	env.reader, err = eventlog.New(env.views)
	env.must(err)

	return env
}

func port(natsServer *server.Server) int { return natsServer.Addr().(*net.TCPAddr).Port }

func (env *testEnv) waitReconnected() {
	env.Helper()
	for _, nc := range []*nats.Conn{env.ledger, env.views} {
		waitFor(env, "the server is back", func() bool { return nc.Stats().Reconnects > 0 && nc.IsConnected() })
	}
}

func TestView_ResumesAfterServerOutage(t *testing.T) {
	t.Parallel()

	store := t.TempDir()
	natsServer := startExternalServer(t, store, testport.Reserve(t))
	env := connectTestEnv(t, natsServer)
	env.createLog("w", 1)
	env.appendCommits("w", 50)
	db := newDB(t)
	runner := env.start(db, digestView, "w")
	env.waitApplied(runner, "w", 50)

	listenPort := port(natsServer)
	shutDown(natsServer)
	waitFor(t, "the connections notice", func() bool { return !env.views.IsConnected() && !env.ledger.IsConnected() })

	if seq, unverified := runner.Position("w"); seq != 50 || unverified != "" {
		t.Errorf("Position without a server = %d, %q; want 50, no code", seq, unverified)
	}

	startExternalServer(t, store, listenPort)
	env.waitReconnected()
	env.appendCommits("w", 50)
	env.waitApplied(runner, "w", 100)
	runner.Stop()

	if got, want := dump(t, db), env.referenceDump("w"); got != want {
		t.Errorf("after an outage:\n%s\nwant\n%s", got, want)
	}
}

// An outdated backup of the log is restored while a view follows it. Its sequences are then used again for other
// commits.
func TestView_StopsWhenOlderLogIsRestored(t *testing.T) {
	t.Parallel()

	oldStore := filepath.Join(t.TempDir(), "old")
	natsServer := startExternalServer(t, oldStore, testport.Reserve(t))
	env := connectTestEnv(t, natsServer)
	env.createLog("w", 1)
	env.appendCommits("w", 10)
	shutDown(natsServer)

	natsServer = startExternalServer(t, t.TempDir(), testport.Reserve(t))
	env = connectTestEnv(t, natsServer)
	env.createLog("w", 1)
	env.appendCommits("w", 20)
	db := newDB(t)
	runner := env.start(db, digestView, "w")
	env.waitApplied(runner, "w", 20)
	before := dump(t, db)

	listenPort := port(natsServer)
	shutDown(natsServer)
	startExternalServer(t, oldStore, listenPort)
	env.waitReconnected()
	env.createLog("w", 1)

	for range 10 {
		env.nextCommit("w") // exists already
	}

	env.workspaces["w"].random = rand.New(rand.NewPCG(2, 2)) // a different history from here on
	env.appendCommits("w", 15)
	env.waitStopped(runner, "w", 21, 20, projection.CodeRewritten)

	if got := dump(t, db); got != before {
		t.Errorf("tables:\n%s\nwant them unchanged:\n%s", got, before)
	}
}

// The server is either gone, or has returned without the log, which the client library then requests again and
// again.
func TestStop_DoesNotWaitForServer(t *testing.T) {
	t.Parallel()

	for _, comesBack := range []bool{false, true} {
		natsServer := startExternalServer(t, t.TempDir(), testport.Reserve(t))
		env := connectTestEnv(t, natsServer)
		env.createLog("w", 1)
		env.createLog("v", 1)
		output := &logBuffer{}
		runner := env.startLogging(slog.New(slog.NewTextHandler(output, nil)), newDB(t), digestView, "w", "v")
		env.waitApplied(runner, "w", env.appendCommits("w", 5))

		listenPort := port(natsServer)
		shutDown(natsServer)
		waitFor(t, "the connection notices", func() bool { return !env.views.IsConnected() })

		if comesBack {
			startExternalServer(t, t.TempDir(), listenPort)
			env.waitReconnected()
			received := env.views.Stats().InMsgs
			waitFor(t, "the consumer is requested again", func() bool { return env.views.Stats().InMsgs > received+1 })
		}

		runner.Stop()
		// Stop logs this line after its maximum wait.
		if text := output.String(); strings.Contains(text, "still runs after Stop") {
			t.Errorf("server restarted: %v; log:\n%s\nwant Stop to return without a timeout", comesBack, text)
		}
	}
}
