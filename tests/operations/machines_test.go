package operations

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/http"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/services/tavolo/natsconfig"
	. "tavolo/tests/systemtest"
)

// Three machines on loopback run what `tavolo cluster` writes, behind HAProxy with the generated backend:
//
//	1, 2: tavolo-nats · tavolo (gateway and ledger) · tavolo-single, of which one stands by
//	3:    tavolo-nats
//
// Every connection between two machines, and between the proxy and a machine, passes a wire, which can be cut.

// machine is one of the three.
type machine struct {
	*host
	number int // from 1
	wires  []*wire
	// services has tavolo-nats, and on machines 1 and 2 also tavolo and tavolo-single.
	services []*service
}

const natsService, frontService, singleService = 0, 1, 2

func (m *machine) start() {
	for _, s := range m.services {
		s.start()
	}
}

func (m *machine) signal(sig syscall.Signal) {
	for _, s := range m.services {
		s.signal(sig)
	}
}

func (m *machine) end(sig syscall.Signal) {
	for _, s := range slices.Backward(m.services) {
		s.signal(sig)
		if sig == syscall.SIGTERM {
			s.running.Wait()
		}
	}
	for _, s := range m.services {
		s.running.Wait()
	}
}

func (m *machine) eachWire(do func(*wire)) {
	for _, w := range m.wires {
		do(w)
	}
}

// dial connects to the machine's NATS server until the test ends.
func (m *machine) dial(secretsFile, user string) *nats.Conn {
	m.t.Helper()

	secrets, err := natsconfig.ReadSecrets(filepath.Join(m.dir, secretsFile))
	if err != nil {
		m.t.Fatal(err)
	}

	nc, err := bus.DialCluster("tls://"+m.address+":4222", user, secrets[user], secrets[bus.CA])
	if err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(nc.Close)
	return nc
}

// site is all three machines, behind one address.
type site struct {
	t        *testing.T
	machines []*machine
	address  string
}

// leader returns the machine that runs the services that run once, nil if none does.
func (s *site) leader() *machine {
	var leader *machine
	var since time.Time
	for _, m := range s.machines[:2] {
		for line := range strings.Lines(m.services[singleService].output.String()) {
			if strings.Contains(line, "now the leader") && logTime(line).After(since) {
				leader, since = m, logTime(line)
			}
		}
	}
	return leader
}

func (s *site) standby() *machine { return s.machines[2-s.leader().number] }

// makeStandby lets m hand over if it leads.
func (s *site) makeStandby(m *machine) {
	s.t.Helper()
	if s.leader() != m {
		return
	}

	single := m.services[singleService]
	single.stop()
	s.until("the other machine leads", time.Minute, func() bool { return s.leader() != m })
	single.start()
	s.untilComplete()
}

// startSite starts three machines that run a program, in the documented order.
func startSite(t *testing.T, program string) *site {
	t.Helper()

	subnet := newSubnet()
	s := &site{t: t, address: subnet + "100:8420"}
	for i, h := range writeCluster(t, program, subnet, "--public-url", s.url()) {
		s.machines = append(s.machines, &machine{host: h, number: i + 1})
	}

	s.startProxy()
	for _, m := range s.machines {
		s.install(m)
	}
	t.Cleanup(func() {
		for _, m := range s.machines {
			m.end(syscall.SIGKILL)
		}
		if t.Failed() {
			s.showLogs()
		}
	})

	for _, m := range s.machines {
		m.services[natsService].start()
	}
	for _, m := range s.machines[:2] {
		front, single := m.services[frontService], m.services[singleService]
		single.start()
		front.start()
		s.until(fmt.Sprint("machine ", m.number, " is ready"), time.Minute, func() bool {
			return front.output.Has(readyText) && (single.output.Has(readyText) || single.output.Has(standsByText))
		})
	}

	s.untilComplete()
	return s
}

// connect returns the address of a new wire, which takes the place of a port of the machine to.
func (s *site) connect(from, to *machine, port string) (original, wired string) {
	w := newWire(s.t, from, to, port)
	to.wires = append(to.wires, w)
	if from != nil {
		from.wires = append(from.wires, w)
	}
	return to.address + ":" + port, w.address()
}

func (s *site) install(m *machine) {
	// Servers tell each other their addresses, and a direct connection would bypass the wires.
	replacements := []string{"  name: tavolo\n", "  name: tavolo\n  advertise: \"127.0.0.1:1\"\n"}
	for _, other := range s.machines {
		for _, port := range []string{"4222", "6222", "8430"} {
			if other != m {
				original, wired := s.connect(m, other, port)
				replacements = append(replacements, original, wired)
			}
		}
	}
	m.rewriteFiles(replacements...)

	m.readUnits()
	m.services = []*service{newService(m.nats, "tavolo-nats", m.read("tavolo-nats.service"))}
	if m.front != nil {
		m.services = append(m.services,
			newService(m.front, "tavolo", string(ReadFile(s.t, "../../deploy/package/tavolo.service"))),
			newService(m.single, "tavolo-single", m.read("tavolo-single.service")))
	}
}

func (s *site) startProxy() {
	backend := s.machines[0].read("haproxy.cfg")
	for _, m := range s.machines[:2] {
		original, wired := s.connect(nil, m, "8420")
		backend = strings.Replace(backend, original, wired, 1)
	}

	frontend := "global\n maxconn 400\nfrontend phones\n mode http\n timeout client 60s\n bind " + s.address +
		"\n default_backend tavolo\n"
	config := WriteFile(s.t, filepath.Join(s.t.TempDir(), "haproxy.cfg"), []byte(frontend+backend))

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

// operator returns a client of the gateway on a machine. For nil it goes through the proxy.
func (s *site) operator(m *machine) *http.Client {
	address := s.address
	if m != nil {
		address = m.address + ":8420"
	}

	direct := &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return (&net.Dialer{}).DialContext(ctx, "tcp", address)
	}}
	token := cmp.Or(ReadTokenOrEmpty(s.machines[0].front.data), ReadTokenOrEmpty(s.machines[1].front.data))
	return &http.Client{Transport: withToken{token, direct}, Timeout: 20 * time.Second}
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

// How /status begins to report a NATS server that is away, a replica that has stopped, a standby that cannot take over,
// and a gateway that is away.
const (
	serverAwayText  = "A NATS server of the cluster does not respond"
	replicaText     = "one of its copies has stopped"
	standbyAwayText = "has no complete copy"
	gatewayAwayText = "One of the two gateways"
)

// untilComplete waits until /status says on both machines that any machine may fail, and the proxy lets people in.
func (s *site) untilComplete() {
	s.t.Helper()

	for _, m := range s.machines[:2] {
		s.until(fmt.Sprint("the status of machine ", m.number, " is green"), 2*time.Minute, func() bool {
			page := s.status(m)
			says := func(text string) bool { return strings.Contains(page, text) }
			return says("can take over") && !slices.ContainsFunc([]string{serverAwayText, replicaText, gatewayAwayText}, says)
		})
	}

	s.until("the proxy reaches a gateway", time.Minute, func() bool {
		_, status := Get(s.operator(nil), s.url()+"/livez")
		return status == http.StatusOK
	})
}

func (s *site) status(m *machine) string {
	page, _ := Get(s.operator(m), s.url()+"/status")
	return page
}

func (s *site) showLogs() {
	for _, m := range s.machines {
		for _, service := range m.services {
			lines := strings.Split(strings.TrimSpace(service.output.String()), "\n")
			s.t.Logf("%s of machine %d (%d lines):\n%s", service.name, m.number, len(lines),
				strings.Join(lines[max(0, len(lines)-25):], "\n"))
		}
	}
}

// takeover lists what the machines logged about leaders since a fault, with the seconds after it.
func (s *site) takeover(fault time.Time) string {
	var list []string
	for _, m := range s.machines {
		for _, service := range m.services {
			for line := range strings.Lines(service.output.String()) {
				if at := logTime(line); leaderLine.MatchString(line) && at.After(fault) {
					list = append(list, fmt.Sprintf("%04.1f machine %d: %s", at.Sub(fault).Seconds(), m.number,
						leaderLine.FindString(line)))
				}
			}
		}
	}

	slices.Sort(list)
	return strings.Join(list, "\n")
}

var leaderLine = regexp.MustCompile(`(new metadata leader|new stream leader for '(BOX|LOG > LOG_dsm-esempio)|` +
	`this machine|lost the leader's lease|cannot write|failed to start|voting has resumed|lags behind the cluster).*`)

func logTime(line string) time.Time {
	if _, rest, found := strings.Cut(line, "] "); found && len(rest) > 26 {
		if at, err := time.ParseInLocation("2006/01/02 15:04:05.000000", rest[:26], time.Local); err == nil {
			return at
		}
	}

	text, _, _ := strings.Cut(strings.TrimPrefix(line, "time="), " ")
	at, _ := time.Parse(time.RFC3339, text)
	return at
}
