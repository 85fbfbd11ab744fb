package main

import (
	"encoding/json"
	"flag"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats-server/v2/server"
	"github.com/nats-io/nats.go"
	"go.yaml.in/yaml/v3"

	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	"tavolo/services/tavolo/internal/natsconfig"
)

// Tests with a NATS server that another party operates. It is a process of its own, started from what `tavolo
// nats-config` wrote. Each service is another process that has only its own passwords, and an association reads from
// this server.

// natsServer runs the program nats-server, like its own main function.
func natsServer() {
	o, err := server.ConfigureOptions(flag.NewFlagSet("nats-server", flag.ExitOnError), os.Args[1:], nil, nil, nil)
	if err != nil {
		server.PrintAndDie(err.Error())
	}

	s, err := server.NewServer(o)
	if err != nil {
		server.PrintAndDie(err.Error())
	}

	s.ConfigureLogger()
	if err := server.Run(s); err != nil {
		server.PrintAndDie(err.Error())
	}

	s.WaitForShutdown()
}

// outsideTestServer is the whole system. The methods of feedTestServer call its gateway.
type outsideTestServer struct {
	feedTestServer
	// The data folder, and the addresses of the NATS servers: the same one, or a second one for readers.
	dir, nats, readers string
	running            map[string]*exec.Cmd
}

// servicePasswords lists the passwords that each service gets. According to the documentation it needs no others.
var servicePasswords = map[string][]string{
	bus.People: {bus.People}, bus.Ledger: {bus.Ledger}, bus.Views: {bus.Views, bus.Reader}, bus.Clerk: {bus.Clerk},
	bus.Feeds: {bus.Feeds, bus.Herald, bus.Issuer}, bus.Gateway: {bus.Gateway, bus.Operator},
}

func startOutsideTestServer(t *testing.T, apart bool) *outsideTestServer {
	t.Helper()

	h := &outsideTestServer{feedTestServer: feedTestServer{t: t}, dir: t.TempDir(), running: map[string]*exec.Cmd{}}
	h.plan.Dir = filepath.Join(h.dir, bus.Gateway)
	h.nats = freeAddress(t)
	h.readers = h.nats
	args := []string{"nats-config", h.dir}

	if apart {
		args, h.readers = append(args, "--readers-apart"), freeAddress(t)
	}
	if said := output(t, args...); !strings.Contains(said, "nats-server -c "+filepath.Join(h.dir, "nats-server.conf")) || strings.Contains(said, "readers-server.conf") != apart {
		t.Errorf("nats-config printed %q, want the server's command, and that of a second one: %v", said, apart)
	}

	all, err := natsconfig.ReadSecrets(filepath.Join(h.dir, "secrets.yaml"))
	if err != nil {
		t.Fatal(err)
	}

	for service, users := range servicePasswords {
		own := map[string]string{}
		for _, u := range users {
			own[u] = all[u]
		}

		data, err := yaml.Marshal(own)
		if err == nil {
			err = os.WriteFile(filepath.Join(h.dir, service+".yaml"), data, 0o600)
		}

		if err != nil {
			t.Fatal(err)
		}
	}

	h.startNATS()
	h.startServices()
	return h
}

// freeAddress returns an address of this machine with an unused port.
func freeAddress(t *testing.T) string {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = l.Close() }()
	return l.Addr().String()
}

func (h *outsideTestServer) startNATS() {
	h.t.Helper()
	h.startServer("nats-server", h.nats, "-sd", filepath.Join(h.dir, "store"))
	if h.readers != h.nats {
		h.startServer("readers-server", h.readers)
	}
}

func (h *outsideTestServer) startServer(name, address string, args ...string) {
	h.t.Helper()

	host, port, _ := net.SplitHostPort(address)
	cmd := testBinaryAs(h.t, "nats-server", append(
		args, "-c", filepath.Join(h.dir, name+".conf"), "-a", host, "-p", port, "-l", filepath.Join(h.dir, name+".log"),
	)...)
	if err := cmd.Start(); err != nil {
		h.t.Fatal(err)
	}

	h.running[name] = cmd
	h.t.Cleanup(func() { h.kill(name) })

	h.until(name+" listens", func() bool {
		c, err := net.Dial("tcp", address)
		if err == nil {
			_ = c.Close()
		}
		return err == nil
	})
}

func (h *outsideTestServer) startServices() {
	h.t.Helper()
	for _, s := range []string{bus.People, bus.Ledger, bus.Views, bus.Clerk, bus.Feeds, bus.Gateway} {
		cmd, at := serve(h.t, h.flags(s)...)
		h.running[s] = cmd
		if at != "" {
			h.url = at
		}
	}
}

// flags returns the options that start a service.
func (h *outsideTestServer) flags(service string) []string {
	flags := []string{"--services", service, "--nats", "nats://" + h.nats, "--nats-secrets", filepath.Join(h.dir, service+".yaml"), "--data", filepath.Join(h.dir, service),
		"--listen", "127.0.0.1:0", "--feeds-nats-url", "nats://" + h.readers, "--keep-every", "200ms"}
	if h.readers != h.nats {
		flags = append(flags, "--nats-readers", "nats://"+h.readers)
	}
	return flags
}

// kill ends processes without a shutdown, as a power cut does.
func (h *outsideTestServer) kill(names ...string) {
	for _, n := range names {
		_ = h.running[n].Process.Kill()
		_ = h.running[n].Wait()
	}
}

func (h *outsideTestServer) until(what string, holds func() bool) {
	h.t.Helper()
	untilWithin(h.t, what, testTimeout, holds)
}

func (h *outsideTestServer) record(file string) {
	h.t.Helper()
	expectTexts(h.t, "import", output(h.t, "import", "--server", h.url, "--data", h.plan.Dir, file), "1 session recorded")
}

// connectReader connects a reader, and returns a channel that is closed when the server disconnects it.
func (h *outsideTestServer) connectReader(s subscribed) <-chan struct{} {
	h.t.Helper()
	out := make(chan struct{})

	nc, err := nats.Connect("nats://"+h.readers, nats.Token(s.Token), nats.NoReconnect(), nats.Timeout(testTimeout),
		nats.ClosedHandler(func(*nats.Conn) { close(out) }))
	if err != nil {
		h.t.Fatal(err)
	}
	h.t.Cleanup(nc.Close)

	return out
}

func (h *outsideTestServer) revoke(s subscribed) {
	h.t.Helper()
	var answer map[string]any
	h.call(apiv1connect.FeedServiceRevokeSubscriptionProcedure, `{"subscription":"`+s.Subscription.ID+`"}`, &answer)
}

// compare reads all entries over NATS, from the cursor of m on, and over every other channel. Ids and order must be
// the same.
func (h *outsideTestServer) compare(s subscribed, m *readerStore, many int) {
	h.t.Helper()

	var want, told []string // told: the entries in Atom and JSON Feed, which show an update together with its decision
	for _, raw := range h.await(s.Token, many) {
		var n numbered
		if err := json.Unmarshal([]byte(raw), &n); err != nil {
			h.t.Fatal(err)
		}
		if !slices.Contains(want, n.Entry.About) {
			told = append(told, n.Entry.ID)
		}
		want = append(want, n.Entry.ID)
	}

	if err := followNATS(h.t.Context(), "nats://"+h.readers, s, m, len(want)); err != nil {
		h.t.Fatal(err)
	}
	if m.missedEntry || !slices.Equal(m.ids, want) {
		h.t.Errorf("NATS has %v, want %v", m.ids, want)
	}

	for path, read := range map[string]func(*readerStore, []byte) error{
		"/v1/feeds/atom": readAtom, "/v1/feeds/json": readJSONFeed,
	} {
		other := &readerStore{}
		if _, data := h.get(s.Token, path); read(other, data) != nil || !slices.Equal(other.ids, told) {
			h.t.Errorf("%s has %v, want %v", path, other.ids, told)
		}
	}
}

// An association reads the same over an outside NATS server as over any other channel. After all processes were
// killed and restarted, it continues from its cursor.
func TestFeedReaderUsesOutsideNATSServer(t *testing.T) {
	t.Parallel()
	t.Run("one for all", func(t *testing.T) { readOutside(t, startOutsideTestServer(t, false)) })
	t.Run("one for readers", func(t *testing.T) { readOutside(t, startOutsideTestServer(t, true)) })
}

func readOutside(t *testing.T, h *outsideTestServer) {
	h.record("../../examples/1-apertura-del-sabato.yaml")
	var receipt map[string]any
	h.call(apiv1connect.InitiativeServiceSetPublicationProcedure, `{"workspace":"`+dsm+`","initiative":"`+orari+`","public":true}`, &receipt)
	s, other := h.subscribe(`{}`), h.subscribe(`{}`)

	if _, page := h.get("", "/feeds"); strings.Count(string(page), "nats --server nats://"+h.readers+" --user association") != 1 {
		t.Errorf("the page of the feeds does not show %s: %s", h.readers, page)
	}
	_, entries := h.get(s.Token, "/v1/feeds/entries")
	expectTexts(t, "the entries", string(entries), `"subscription":"`+s.Subscription.ID+`"`)

	m := &readerStore{}
	h.compare(s, m, 2)
	before := m.has()

	h.kill(slices.Collect(maps.Keys(h.running))...)
	h.startNATS()
	h.startServices()
	h.record("../../examples/2-trasporto.yaml")
	h.compare(s, m, before+2)

	nc, err := nats.Connect("nats://"+h.nats, nats.Token(s.Token), nats.Timeout(testTimeout))
	if got, want := err == nil, h.readers == h.nats; got != want {
		t.Errorf("the server with the log admits a reader: %v, want %v", got, want)
	} else if got {
		nc.Close()
	}

	gone, stays := h.connectReader(s), h.connectReader(other)
	h.revoke(s)

	select {
	case <-gone:
	case <-time.After(testTimeout):
		t.Error("a reader whose token was revoked is still connected")
	}

	if nc, err := nats.Connect("nats://"+h.readers, nats.Token(s.Token), nats.Timeout(testTimeout)); err == nil {
		nc.Close()
		t.Error("a revoked token can connect")
	}

	select {
	case <-stays:
		t.Error("another reader was cut off too")
	default:
	}

	h.compare(other, &readerStore{}, before+2)
}

// The log of a department is missing on the outside server, because it was deleted or a restore left it out. The
// ledger refuses to start, because it would create a new log, and so do the services that read the log. With the log
// back all of them start.
func TestStart_RefusesOutsideServerWithoutLog(t *testing.T) {
	t.Parallel()

	h := startOutsideTestServer(t, false)
	h.record("../../examples/1-apertura-del-sabato.yaml")
	stream := filepath.Join(h.dir, "store", "jetstream", "LOG", "streams", "LOG_"+dsm)

	known := func(service string) bool {
		m := datadir.ReadManifest(filepath.Join(h.dir, service, datadir.OutsideFile))
		return m != nil && m.Logs[dsm] > 0
	}

	said := output(t, "witness", "write", filepath.Join(h.dir, "witness.zip"), "--server", h.url, "--data", h.plan.Dir)
	expectTexts(t, "witness write", said, "1 workspace")

	h.until("both remember the log", func() bool { return known(bus.Ledger) && known(bus.Views) })
	h.kill(slices.Collect(maps.Keys(h.running))...)

	aside := filepath.Join(h.dir, "elsewhere")
	if err := os.Rename(stream, aside); err != nil {
		t.Fatal(err)
	}

	h.startNATS()
	for _, service := range []string{bus.Ledger, bus.Views} {
		said, err := program(t, append([]string{"serve"}, h.flags(service)...)...).CombinedOutput()
		if err == nil || !strings.Contains(string(said), "folder/outside-log-missing") || !strings.Contains(string(said), "LOG_"+dsm) {
			t.Errorf("%s starts without the log of a department, or does not name it (%v): %s", service, err, said)
		}
	}

	if said, err := program(t, append([]string{"serve"}, h.flags(bus.Gateway)...)...).CombinedOutput(); err == nil || !strings.Contains(string(said), "folder/outside-log-changed") {
		t.Errorf("start of the gateway = %v, %s; want the refusal folder/outside-log-changed", err, said)
	}

	h.kill("nats-server")
	if err := os.Rename(aside, stream); err != nil {
		t.Fatal(err)
	}

	h.startNATS()
	h.startServices()
	h.record("../../examples/2-trasporto.yaml")
}
