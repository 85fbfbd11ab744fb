package publishing

import (
	"encoding/json"
	"maps"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"
	"go.yaml.in/yaml/v3"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/natsconfig"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/testkit/testport"
	. "tavolo/tests/systemtest"
)

// Tests with a NATS server that another party operates. It is a process of its own, started from what `tavolo
// nats-config` wrote. Each service is another process that has only its own passwords, and an association reads from
// this server.

// outsideTestServer is the whole system. The methods of NodeServer call its gateway.
type outsideTestServer struct {
	NodeServer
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

	server := &outsideTestServer{T: t, dir: t.TempDir(), running: map[string]*exec.Cmd{}}
	server.Options.Dir = filepath.Join(server.dir, bus.Gateway)
	server.nats = testport.Address(t)
	server.readers = server.nats
	args := []string{"nats-config", server.dir}

	if apart {
		args, server.readers = append(args, "--readers-apart"), testport.Address(t)
	}
	if printed := RunProgram(t, args...); !strings.Contains(printed,
		"nats-server -c "+filepath.Join(server.dir, "nats-server.conf")) ||
		strings.Contains(printed, "readers-server.conf") != apart {
		t.Errorf("nats-config printed %q, want the server's command, and that of a second one: %v", printed, apart)
	}

	secrets, err := natsconfig.ReadSecrets(filepath.Join(server.dir, "secrets.yaml"))
	if err != nil {
		t.Fatal(err)
	}

	for service, users := range servicePasswords {
		ownSecrets := map[string]string{}
		for _, u := range users {
			ownSecrets[u] = secrets[u]
		}

		data, err := yaml.Marshal(ownSecrets)
		if err == nil {
			err = os.WriteFile(filepath.Join(server.dir, service+".yaml"), data, 0o600)
		}

		if err != nil {
			t.Fatal(err)
		}
	}

	server.startNATS()
	server.startServices()
	return server
}

func (srv *outsideTestServer) startNATS() {
	srv.T.Helper()
	srv.startServer("nats-server", srv.nats, "-sd", filepath.Join(srv.dir, "store"))
	if srv.readers != srv.nats {
		srv.startServer("readers-server", srv.readers)
	}
}

func (srv *outsideTestServer) startServer(name, address string, args ...string) {
	srv.T.Helper()

	host, port, _ := net.SplitHostPort(address)
	cmd := HelperProgram(srv.T, "nats-server", append(
		args, "-c", filepath.Join(srv.dir, name+".conf"), "-a", host, "-p", port, "-l", filepath.Join(srv.dir, name+".log"),
	)...)
	if err := cmd.Start(); err != nil {
		srv.T.Fatal(err)
	}

	srv.running[name] = cmd
	srv.T.Cleanup(func() { srv.kill(name) })

	srv.until(name+" listens", func() bool {
		c, err := net.Dial("tcp", address)
		if err == nil {
			_ = c.Close()
		}
		return err == nil
	})
}

func (srv *outsideTestServer) startServices() {
	srv.T.Helper()
	for _, s := range []string{bus.People, bus.Ledger, bus.Views, bus.Clerk, bus.Feeds, bus.Gateway} {
		cmd, url := Serve(srv.T, srv.flags(s)...)
		srv.running[s] = cmd
		if url != "" {
			srv.URL = url
		}
	}
}

func (srv *outsideTestServer) flags(service string) []string {
	flags := []string{"--services", service, "--nats", "nats://" + srv.nats, "--nats-secrets",
		filepath.Join(srv.dir, service+".yaml"), "--data", filepath.Join(srv.dir, service),
		"--listen", "127.0.0.1:0", "--feeds-nats-url", "nats://" + srv.readers, "--keep-every", "200ms"}
	if srv.readers != srv.nats {
		flags = append(flags, "--nats-readers", "nats://"+srv.readers)
	}
	return flags
}

// kill ends processes without a shutdown, as a power cut does.
func (srv *outsideTestServer) kill(names ...string) {
	for _, n := range names {
		_ = srv.running[n].Process.Kill()
		_ = srv.running[n].Wait()
	}
}

func (srv *outsideTestServer) until(what string, condition func() bool) {
	srv.T.Helper()
	UntilWithin(srv.T, what, TestTimeout, condition)
}

func (srv *outsideTestServer) importFile(file string) {
	srv.T.Helper()
	ExpectTexts(srv.T, "import", RunProgram(srv.T, "import", "--server", srv.URL, "--data", srv.Options.Dir, file),
		"1 meeting recorded")
}

func (srv *outsideTestServer) connectReader(s Subscription) <-chan struct{} {
	srv.T.Helper()
	closed := make(chan struct{})

	nc, err := nats.Connect("nats://"+srv.readers, nats.Token(s.Token), nats.NoReconnect(), nats.Timeout(TestTimeout),
		nats.ClosedHandler(func(*nats.Conn) { close(closed) }))
	if err != nil {
		srv.T.Fatal(err)
	}
	srv.T.Cleanup(nc.Close)

	return closed
}

func (srv *outsideTestServer) revoke(s Subscription) {
	srv.T.Helper()
	var response map[string]any
	srv.CallJSON(apipath.FeedServiceRevokeSubscription, `{"subscription":"`+s.Subscription.ID+`"}`,
		&response)
}

// compareChannels reads all entries over NATS, from the reader's cursor on, and over every other channel. Ids and order
// must be the same.
func (srv *outsideTestServer) compareChannels(s Subscription, m *readerStore, count int) {
	srv.T.Helper()

	var want, shown []string // shown: the entries in Atom and JSON Feed, which show an update together with its decision
	for _, raw := range srv.AwaitEntries(s.Token, count) {
		var n FeedEntry
		if err := json.Unmarshal([]byte(raw), &n); err != nil {
			srv.T.Fatal(err)
		}
		if !slices.Contains(want, n.Entry.About) {
			shown = append(shown, n.Entry.ID)
		}
		want = append(want, n.Entry.ID)
	}

	if err := followNATS(srv.T.Context(), "nats://"+srv.readers, s, m, len(want)); err != nil {
		srv.T.Fatal(err)
	}
	if m.missedEntry || !slices.Equal(m.ids, want) {
		srv.T.Errorf("NATS has %v, want %v", m.ids, want)
	}

	for path, read := range map[string]func(*readerStore, []byte) error{
		"/v1/feeds/atom": readAtom, "/v1/feeds/json": readJSONFeed,
	} {
		other := &readerStore{}
		if _, data := srv.Get(s.Token, path); read(other, data) != nil || !slices.Equal(other.ids, shown) {
			srv.T.Errorf("%s has %v, want %v", path, other.ids, shown)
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

func readOutside(t *testing.T, server *outsideTestServer) {
	server.importFile("../../examples/1-apertura-del-sabato.yaml")
	var receipt map[string]any
	server.CallJSON(apipath.InitiativeServiceSetPublication,
		`{"workspace":"`+DSM+`","initiative":"`+Orari+`","public":true,"withPast":true}`, &receipt)
	subscriber, other := server.Subscribe(`{}`), server.Subscribe(`{}`)

	if _, page := server.Get("", "/feeds"); strings.Count(string(page),
		"nats --server nats://"+server.readers+" --user association") != 1 {
		t.Errorf("the page of the feeds does not show %s: %s", server.readers, page)
	}
	_, entries := server.Get(subscriber.Token, "/v1/feeds/entries")
	ExpectTexts(t, "the entries", string(entries), `"subscription":"`+subscriber.Subscription.ID+`"`)

	reader := &readerStore{}
	server.compareChannels(subscriber, reader, 2)
	before := reader.count()

	server.kill(slices.Collect(maps.Keys(server.running))...)
	server.startNATS()
	server.startServices()
	server.importFile("../../examples/2-trasporto.yaml")
	server.compareChannels(subscriber, reader, before+2)

	nc, err := nats.Connect("nats://"+server.nats, nats.Token(subscriber.Token), nats.Timeout(TestTimeout))
	if got, want := err == nil, server.readers == server.nats; got != want {
		t.Errorf("the server with the log admits a reader: %v, want %v", got, want)
	} else if got {
		nc.Close()
	}

	revokedClosed, otherClosed := server.connectReader(subscriber), server.connectReader(other)
	server.revoke(subscriber)

	select {
	case <-revokedClosed:
	case <-time.After(TestTimeout):
		t.Error("a reader whose token was revoked is still connected")
	}

	if nc, err := nats.Connect("nats://"+server.readers, nats.Token(subscriber.Token),
		nats.Timeout(TestTimeout)); err == nil {
		nc.Close()
		t.Error("a revoked token can connect")
	}

	select {
	case <-otherClosed:
		t.Error("another reader was cut off too")
	default:
	}

	server.compareChannels(other, &readerStore{}, before+2)
}

// The log of a department is missing on the outside server, because it was deleted or a restore left it out. The
// ledger refuses to start, because it would create a new log, and so do the services that read the log. With the log
// back all of them start.
func TestStart_RefusesOutsideServerWithoutLog(t *testing.T) {
	t.Parallel()

	server := startOutsideTestServer(t, false)
	server.importFile("../../examples/1-apertura-del-sabato.yaml")
	stream := filepath.Join(server.dir, "store", "jetstream", "LOG", "streams", "LOG_"+DSM)

	hasLog := func(service string) bool {
		m := datadir.ReadManifest(filepath.Join(server.dir, service, datadir.OutsideFile))
		return m != nil && m.Logs[DSM] > 0
	}

	printed := RunProgram(t, "witness", "write", filepath.Join(server.dir, "witness.zip"), "--server", server.URL,
		"--data", server.Options.Dir)
	ExpectTexts(t, "witness write", printed, "1 workspace")

	server.until("both remember the log", func() bool { return hasLog(bus.Ledger) && hasLog(bus.Views) })
	server.kill(slices.Collect(maps.Keys(server.running))...)

	aside := filepath.Join(server.dir, "elsewhere")
	if err := os.Rename(stream, aside); err != nil {
		t.Fatal(err)
	}

	server.startNATS()
	for _, service := range []string{bus.Ledger, bus.Views} {
		printed, err := Program(t, append([]string{"serve"}, server.flags(service)...)...).CombinedOutput()
		if err == nil || !strings.Contains(string(printed), "folder/outside-log-missing") ||
			!strings.Contains(string(printed), "LOG_"+DSM) {
			t.Errorf("%s starts without the log of a department, or does not name it (%v): %s", service, err, printed)
		}
	}

	if printed, err := Program(t, append([]string{"serve"},
		server.flags(bus.Gateway)...)...).CombinedOutput(); err == nil ||
		!strings.Contains(string(printed), "folder/outside-log-changed") {
		t.Errorf("start of the gateway = %v, %s; want the refusal folder/outside-log-changed", err, printed)
	}

	server.kill("nats-server")
	if err := os.Rename(aside, stream); err != nil {
		t.Fatal(err)
	}

	server.startNATS()
	server.startServices()
	server.importFile("../../examples/2-trasporto.yaml")
}
