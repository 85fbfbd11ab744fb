package clerk_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"

	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/testkit/testport"
	"tavolo/services/clerk"
	"tavolo/services/ledger"
)

// startExternalServer starts a separate NATS server as an operator would. A test can stop it and start it again with
// the same address and passwords.
func startExternalServer(t *testing.T, dir string, port int) (stop func()) {
	t.Helper()

	passwords := map[string]string{}
	for _, service := range bus.Services() {
		passwords[service] = password(service)
	}

	var text bytes.Buffer
	if err := bus.WriteConfig(&text, passwords); err != nil {
		t.Fatal(err)
	}

	mainConfig := fmt.Sprintf("listen: \"127.0.0.1:%d\"\nstore_dir: %q\ninclude \"tavolo.conf\"\n", port, filepath.Join(dir, "store"))
	for name, content := range map[string]string{"tavolo.conf": text.String(), "nats-server.conf": mainConfig} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}

	opts, err := server.ProcessConfigFile(filepath.Join(dir, "nats-server.conf"))
	if err != nil {
		t.Fatal(err)
	}

	opts.NoSigs, opts.NoLog = true, true
	natsServer, err := server.NewServer(opts)
	if err != nil {
		t.Fatal(err)
	}

	natsServer.Start()
	stop = func() { natsServer.Shutdown(); natsServer.WaitForShutdown() }
	if !natsServer.ReadyForConnections(waitTimeout) {
		stop()
		t.Fatal("the server does not accept connections")
	}

	return stop
}

func password(service string) string { return "the-password-of-" + service }

// After a restart of an external server, the clerk still closes votes: those with earlier timers and those that
// open afterwards.
func TestClerkSurvivesAServerRestart(t *testing.T) {
	t.Parallel()

	dir, port := t.TempDir(), testport.Reserve(t)
	url := fmt.Sprintf("nats://127.0.0.1:%d", port)
	stop := startExternalServer(t, dir, port)
	defer func() { stop() }()

	env := &testEnv{T: t, output: &logBuffer{}}
	for _, service := range []string{bus.Operator, bus.Ledger, bus.Clerk} {
		nc, err := bus.DialCluster(url, service, password(service), "")
		if err != nil {
			t.Fatal(err)
		}
		defer nc.Close()

		switch service {
		case bus.Operator:
			env.operator = nc
			env.log, err = eventlog.New(nc)
		case bus.Ledger:
			var l *ledger.Ledger
			if l, err = ledger.Start(ledger.Options{Conn: nc, Version: "0.0.1", Logger: env.output.logger()}); err == nil {
				defer l.Stop()
			}
		case bus.Clerk:
			var c *clerk.Clerk
			if c, err = clerk.Start(t.Context(), clerk.Options{Conn: nc, Logger: env.output.logger()}); err == nil {
				defer c.Stop()
			}
		}

		if err != nil {
			t.Fatal(err)
		}
	}

	env.foundWorkspace("dsm")
	attempt := 0

	retryWithMoreTime(t, func(within time.Duration) bool {
		attempt++
		before, after := fmt.Sprint("a:1:before", attempt), fmt.Sprint("a:1:after", attempt)
		closesAt := time.Now().Add(within)
		env.vote("dsm", closesAt, before)
		env.waitUntil("its opening is read", env.output.contains("decision="+before))

		stop()
		stoppedInTime := !passed(closesAt)
		env.waitUntil("the deadline passes", func() bool { return passed(closesAt) })

		stop = startExternalServer(t, dir, port)
		restartedAt := time.Now()

		env.waitUntil("the ledger answers again", func() bool {
			return env.send("dsm", openVoteCommands("dsm", after, time.Now())...) == nil
		})

		for _, decisionID := range []string{before, after} {
			env.waitUntil(decisionID+" closes", env.closed("dsm", decisionID))
			t.Logf("%s closed %v after the server was back", decisionID, time.Since(restartedAt))
		}

		env.wantClosedOnce("dsm", before, closesAt)
		return stoppedInTime
	})
}
