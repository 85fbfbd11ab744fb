package eventlog_test

import (
	"bytes"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/testkit/testport"
)

// cluster consists of three nats-servers with the configuration that the bus writes, each with the lines that an
// operator adds.
type cluster struct {
	servers   []*server.Server
	passwords map[string]string
}

func startCluster(t *testing.T) *cluster {
	t.Helper()

	c := &cluster{passwords: map[string]string{}}
	for _, s := range bus.Services() {
		c.passwords[s] = "the-password-of-" + s
	}

	var text bytes.Buffer
	if err := bus.WriteConfig(&text, c.passwords); err != nil {
		t.Fatal(err)
	}

	var addresses, routes []string
	for range 3 {
		address := testport.Address(t)
		addresses = append(addresses, address)
		routes = append(routes, "nats://"+address)
	}

	for i, address := range addresses {
		opts := &server.Options{}
		serverConfig := fmt.Sprintf("\nserver_name: n%d\nlisten: \"127.0.0.1:-1\"\nstore_dir: %q\ncluster { name: test, listen: %q, routes: [%s] }\n",
			i, t.TempDir(), address, strings.Join(routes, ", "))
		if err := opts.ProcessConfigString(text.String() + serverConfig); err != nil {
			t.Fatal(err)
		}

		opts.NoSigs, opts.NoLog = true, true
		s, err := server.NewServer(opts)
		if err != nil {
			t.Fatal(err)
		}

		s.Start()
		t.Cleanup(func() { s.Shutdown(); s.WaitForShutdown() })

		c.servers = append(c.servers, s)
	}

	return c
}

func (c *cluster) dial(t *testing.T, service string) *nats.Conn {
	t.Helper()

	var urls []string
	for _, s := range c.servers {
		if !s.ReadyForConnections(10 * time.Second) {
			t.Fatal("a server of the cluster did not start")
		}
		urls = append(urls, s.ClientURL())
	}

	nc, err := bus.DialCluster(strings.Join(urls, ","), service, c.passwords[service], "")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)

	return nc
}

// eventually retries until try succeeds, because a cluster needs time for elections.
func eventually(t *testing.T, what string, try func() error) {
	t.Helper()

	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()

	for timeout := time.After(30 * time.Second); ; {
		err := try()
		if err == nil {
			return
		}
		select {
		case <-tick.C:
		case <-timeout:
			t.Fatalf("timed out waiting for %s: %v", what, err)
		}
	}
}

// An operator set up a cluster without replicas: each log is on one server. Raising the number keeps the record, and
// the ledger still accepts the log.
func TestRaiseLogReplicas_StoresExistingLogOnThreeServers(t *testing.T) {
	t.Parallel()

	cluster := startCluster(t)
	log := newLog(t, cluster.dial(t, bus.Ledger))
	operator := newLog(t, cluster.dial(t, bus.Operator))
	eventually(t, "a log on one server", func() error { return log.Create(t.Context(), "w") })
	mustAppend(t, log, "w", newCommit("a", 1), 0)

	if single, err := operator.SingleCopy(t.Context()); err != nil || !single {
		t.Errorf("SingleCopy = %v, %v; want true", single, err)
	}

	box, err := jetstream.New(cluster.dial(t, bus.Box))
	if err != nil {
		t.Fatal(err)
	}

	sealed := jetstream.StreamConfig{Name: "BOX", Subjects: []string{"box.>"}, Replicas: 1}
	if _, err := box.CreateStream(t.Context(), sealed); err != nil {
		t.Fatal(err)
	}

	eventually(t, "the write probe's stream, which is no log", func() error { return log.Try(t.Context()) })

	dial := func(name string) (*nats.Conn, error) { return cluster.dial(t, name), nil }
	eventually(t, "three copies", func() error {
		if logs, err := bus.RaiseReplicas(t.Context(), dial, 3); err != nil || logs != 1 {
			return fmt.Errorf("%d logs, %w", logs, err)
		}
		if single, err := operator.SingleCopy(t.Context()); err != nil || single {
			return fmt.Errorf("one copy: %v, %w", single, err)
		}
		return nil
	})

	sealed.Replicas = 3
	// the server refuses other settings than the existing ones
	if _, err := box.CreateStream(t.Context(), sealed); err != nil {
		t.Errorf("CreateStream of the ballots with three replicas = %v, want success", err)
	}

	for _, replicas := range []int{1, 3} {
		if err := newLog(t, cluster.dial(t, bus.Ledger), eventlog.Replicated(replicas)).Create(t.Context(), "w"); err != nil {
			t.Errorf("Create with %d replicas = %v, want success", replicas, err)
		}
	}

	if last, err := log.Last(t.Context(), "w"); err != nil || last != 1 {
		t.Errorf("Last = %d, %v; want 1", last, err)
	}
}

// The guarantees of a single server also hold on three servers, and after one of them fails.
func TestLog_ClusterSurvivesServerFailure(t *testing.T) {
	t.Parallel()

	cluster := startCluster(t)
	ledger := cluster.dial(t, bus.Ledger)
	log := newLog(t, ledger, eventlog.Replicated(3))
	reader := newLog(t, cluster.dial(t, bus.Views))
	eventually(t, "a log on three servers", func() error { return log.Create(t.Context(), "w") })
	eventually(t, "a second log", func() error { return log.Create(t.Context(), "latest") })
	eventually(t, "the check of all three servers", func() error { return bus.CheckServer(ledger) })

	a1 := newCommit("a", 1)
	first := mustAppend(t, log, "w", a1, 0)
	if again := mustAppend(t, log, "w", a1, 0); again != first {
		t.Errorf("repeated Append = %d, want %d", again, first)
	}

	_, err := log.Append(t.Context(), "w", newCommit("a", 1), 0)
	wantCode(t, err, eventlog.CodeConflict)

	reused := newCommit("b", 1)
	reused.Id = a1.Id
	_, err = log.Append(t.Context(), "w", reused, 0)
	wantCode(t, err, eventlog.CodeIDReused)

	for version, after := uint64(1), uint64(0); version <= 20; version++ {
		next := mustAppend(t, log, "latest", newCommit("a", version), after)
		if got, err := log.LoadLatest(t.Context(), "latest", "decision", "a", after); len(got) != 1 || err != nil {
			t.Fatalf("LoadLatest after version %d = %d commits, %v; want 1", version, len(got), err)
		}
		after = next
	}

	batch := newBatch(newCommit("m", 1), newCommit("m", 2), newCommit("n", 1))
	for range 2 {
		if last, err := log.AppendAll(t.Context(), "w", batch); last != 4 || err != nil {
			t.Errorf("AppendAll = %d, %v; want 4", last, err)
		}
	}

	if _, err := log.AppendEach(t.Context(), "latest", newBatch(newCommit("b", 1), newCommit("b", 2))); err != nil {
		t.Errorf("AppendEach = %v, want success", err)
	}
	if !log.HasSentBatch("latest") {
		t.Error("AppendEach sent two commits one by one, want one batch")
	}

	// Two ledgers compete for one aggregate while other goroutines write their own, and one server fails in
	// between.
	other := newLog(t, cluster.dial(t, bus.Ledger), eventlog.Replicated(3))
	const versions, writers, commitsPerWriter = 15, 20, 15
	var wg sync.WaitGroup
	var stored atomic.Int64

	wg.Go(func() {
		after := uint64(0)
		for version := uint64(1); version <= versions; version++ {
			var won atomic.Int64
			var seq atomic.Uint64
			var ledgers sync.WaitGroup
			for _, l := range []*eventlog.Log{log, other} {
				ledgers.Go(func() {
					switch storedSeq, err := l.Append(t.Context(), "w", newCommit("contested", version), after); {
					case err == nil:
						won.Add(1)
						seq.Store(storedSeq)
					case decider.CodeOf(err) != eventlog.CodeConflict:
						t.Errorf("Append of version %d = %v, want success or a conflict", version, err)
					}
				})
			}

			ledgers.Wait()
			if won.Load() != 1 {
				t.Errorf("version %d was won %d times, want once", version, won.Load())
				return
			}

			after = seq.Load()
		}
	})

	for i := range writers {
		wg.Go(func() {
			after := uint64(0)
			for version := range uint64(commitsPerWriter) {
				seq, err := log.Append(t.Context(), "w", newCommit(fmt.Sprint("d", i), version+1), after)
				if err != nil {
					t.Errorf("writer %d: Append of version %d = %v, want success", i, version+1, err)
					return
				}
				after = seq
				stored.Add(1)
			}
		})
	}

	eventually(t, "half of the commits", func() error {
		if n := stored.Load(); n < writers*commitsPerWriter/2 {
			return fmt.Errorf("%d are stored", n)
		}
		return nil
	})

	cluster.servers[0].Shutdown()
	wg.Wait()

	want := 4 + versions + writers*commitsPerWriter
	eventually(t, "all commits at the reader", func() error {
		last, err := reader.Last(t.Context(), "w")
		if err == nil && last < uint64(want) {
			err = fmt.Errorf("the last is %d", last)
		}
		return err
	})

	if got := readAll(t, reader, "w"); len(got) != want {
		t.Errorf("%d commits, want %d", len(got), want)
	}

	for i := range writers {
		if got, err := reader.Load(t.Context(), "w", "decision", fmt.Sprint("d", i), 0); len(got) != commitsPerWriter || err != nil {
			t.Errorf("writer %d has %d versions, %v; want %d", i, len(got), err, commitsPerWriter)
		}
	}
}
