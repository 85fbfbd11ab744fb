package operations

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/natsconfig"
	"tavolo/pkg/bus"
	. "tavolo/tests/systemtest"
)

// Eight machines on loopback run one process each: the three NATS servers that `tavolo nats-config --node` configures,
// two gateways behind HAProxy, two ledgers, and the services that run once. Every connection between two machines, and
// between the proxy and a gateway, passes a wire, which can be cut.

// machine is one process with its address.
type machine struct {
	*service
	address, data string
	wires         []*wire
}

func (m *machine) eachWire(do func(*wire)) {
	for _, w := range m.wires {
		do(w)
	}
}

// site is all machines, behind one address.
type site struct {
	t                          *testing.T
	servers, gateways, ledgers []*machine
	single                     *machine
	address, secretsFile       string
}

func (s *site) machines() []*machine {
	return slices.Concat(s.servers, s.gateways, s.ledgers, []*machine{s.single})
}

func startSite(t *testing.T) *site {
	t.Helper()

	subnet := newSubnet()
	s := &site{t: t, address: subnet + "100:8420"}
	s.installServers(subnet)
	for i := range 2 {
		s.gateways = append(s.gateways, s.install(fmt.Sprint("gateway ", i+1), fmt.Sprint(subnet, 11+i), bus.Gateway, i))
		s.ledgers = append(s.ledgers, s.install(fmt.Sprint("ledger ", i+1), fmt.Sprint(subnet, 21+i), bus.Ledger, i+1))
	}
	s.single = s.install("the other services", subnet+"31", singleServices, 0)
	t.Cleanup(func() {
		for _, m := range s.machines() {
			m.kill()
		}
		if t.Failed() {
			s.showLogs()
		}
	})

	s.startProxy()
	for _, m := range s.servers {
		m.start()
	}
	for _, m := range slices.Concat(s.ledgers, []*machine{s.single}, s.gateways) {
		if m == s.gateways[1] {
			copySigningKey(t, s.gateways[0].data, m.data)
		}
		m.start()
		s.until(m.name+" is ready", 2*time.Minute, func() bool { return m.output.Has(readyText) })
	}

	s.untilComplete()
	return s
}

// connect returns the address of a new wire, which takes the place of a port of the machine to.
func (s *site) connect(from, to *machine, port string) string {
	w := newWire(s.t, from, to, port)
	to.wires = append(to.wires, w)
	if from != nil {
		from.wires = append(from.wires, w)
	}
	return w.address()
}

func (s *site) installServers(subnet string) {
	hosts, secretsFile := writeCluster(s.t, ProgramPath(s.t), subnet)
	s.secretsFile = secretsFile
	for i, h := range hosts {
		process := &service{t: s.t, name: fmt.Sprint("NATS server ", i+1), program: h.program, args: h.nats.args}
		s.servers = append(s.servers, &machine{service: process, address: h.address, data: h.nats.data})
	}

	for i, server := range s.servers {
		// Servers tell each other their addresses, and a direct connection would bypass the wires.
		replacements := []string{"  name: tavolo\n", "  name: tavolo\n  advertise: \"127.0.0.1:1\"\n"}
		for _, other := range s.servers {
			if other != server {
				replacements = append(replacements, other.address+":6222", s.connect(server, other, "6222"))
			}
		}

		file := hosts[i].natsConfig()
		WriteFile(s.t, file, []byte(strings.NewReplacer(replacements...).Replace(string(ReadFile(s.t, file)))))
	}
}

// install returns a machine for some services. They prefer the NATS server with the index firstServer.
func (s *site) install(name, address, services string, firstServer int) *machine {
	m := &machine{
		service: &service{t: s.t, name: name, program: ProgramPath(s.t)},
		address: address, data: filepath.Join(s.t.TempDir(), "data"),
	}

	var servers []string
	for _, server := range slices.Concat(s.servers[firstServer:], s.servers[:firstServer]) {
		servers = append(servers, "tls://"+s.connect(m, server, "4222"))
	}

	m.args = []string{
		"serve", "--services", services, "--data", m.data, "--nats", strings.Join(servers, ","), "--nats-secrets", s.secretsFile,
		"--listen", address + ":8420", "--public-url", s.url(), "--trusted-proxy", "127.0.0.0/8",
	}
	return m
}

// dial connects to a NATS server as the operator, until the test ends. It bypasses the wires.
func (s *site) dial() *nats.Conn {
	s.t.Helper()

	secrets, err := natsconfig.ReadSecrets(s.secretsFile)
	if err != nil {
		s.t.Fatal(err)
	}

	nc, err := bus.DialCluster("tls://"+s.servers[0].address+":4222", bus.Operator, secrets[bus.Operator], secrets[bus.CA])
	if err != nil {
		s.t.Fatal(err)
	}
	s.t.Cleanup(nc.Close)
	return nc
}

// startProxy runs HAProxy with the backend of the manual. All phones have one address, so the gateways take turns.
func (s *site) startProxy() {
	backend := regexp.MustCompile("(?s)backend tavolo\n[^`]*").Find(ReadFile(s.t, "../../docs/services.md"))
	onThisMachine := strings.NewReplacer("tavolo.example.it", s.address, "balance source", "balance roundrobin",
		"10.0.0.1:8420", s.connect(nil, s.gateways[0], "8420"), "10.0.0.2:8420", s.connect(nil, s.gateways[1], "8420"))

	frontend := "global\n maxconn 400\nfrontend phones\n mode http\n timeout client 60s\n bind " + s.address +
		"\n default_backend tavolo\n"
	config := WriteFile(s.t, filepath.Join(s.t.TempDir(), "haproxy.cfg"), []byte(frontend+onThisMachine.Replace(string(backend))))

	proxy, output := exec.Command("/usr/sbin/haproxy", "-db", "-f", config), &LogBuffer{}
	proxy.Stdout, proxy.Stderr = output, output
	if err := proxy.Start(); err != nil {
		s.t.Fatalf("start the proxy (on Debian: apt-get install haproxy): %v", err)
	}
	s.t.Cleanup(func() {
		_ = proxy.Process.Kill()
		if _ = proxy.Wait(); s.t.Failed() {
			s.t.Logf("haproxy:\n%s", output)
		}
	})
}

func (s *site) until(what string, limit time.Duration, condition func() bool) {
	s.t.Helper()
	UntilWithin(s.t, what, limit, condition)
}

// operator returns a client of one gateway, which bypasses the proxy.
func (s *site) operator(gateway *machine) *http.Client {
	direct := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", gateway.address+":8420")
	}}
	return &http.Client{Transport: withToken{ReadTokenOrEmpty(gateway.data), direct}, Timeout: 20 * time.Second}
}

type withToken struct {
	token string
	next  http.RoundTripper
}

func (b withToken) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+b.token)
	r.Header.Set("Accept-Language", "en")
	return b.next.RoundTrip(r)
}

func (s *site) url() string { return "http://" + s.address }

// How /status begins to report a NATS server that is away, and a replica that has stopped.
const serverAwayText, replicaText = "A NATS server of the cluster does not respond", "one of its copies has stopped"

// untilComplete waits until any machine may fail, and the proxy lets people in.
func (s *site) untilComplete() {
	s.t.Helper()

	for _, m := range s.gateways {
		s.until("the status of "+m.name+" is green", 2*time.Minute, func() bool {
			page := s.status(m)
			return s.passes(m, "/readyz") && page != "" && !strings.Contains(page, serverAwayText) && !strings.Contains(page, replicaText)
		})
	}

	observer := s.dial()
	defer observer.Close()
	s.until("both ledgers respond", time.Minute, func() bool { return countLedgers(observer) == len(s.ledgers) })

	s.until("the proxy reaches a gateway", time.Minute, func() bool {
		_, status := Get(NewPhone(), s.url()+"/livez")
		return status == http.StatusOK
	})
}

func countLedgers(nc *nats.Conn) (count int) {
	responses, err := nc.SubscribeSync(nc.NewRespInbox())
	if err != nil {
		return 0
	}
	defer func() { _ = responses.Unsubscribe() }()

	for err = nc.PublishRequest("$SRV.PING."+bus.Ledger, responses.Subject, nil); err == nil; count++ {
		if _, err = responses.NextMsg(500 * time.Millisecond); err != nil {
			break
		}
	}
	return count
}

func (s *site) passes(gateway *machine, probe string) bool {
	_, status := Get(s.operator(gateway), s.url()+probe)
	return status == http.StatusOK
}

func (s *site) status(m *machine) string {
	page, _ := Get(s.operator(m), s.url()+"/status")
	return page
}

func (s *site) showLogs() {
	for _, m := range s.machines() {
		lines := strings.Split(strings.TrimSpace(m.output.String()), "\n")
		s.t.Logf("%s (%d lines):\n%s", m.name, len(lines), strings.Join(lines[max(0, len(lines)-25):], "\n"))
	}
}
