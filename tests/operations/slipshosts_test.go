package operations

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	. "tavolo/tests/systemtest"
)

// Installations for the laboratory of slips. A host runs what systemd would, in a temporary folder, and has a loopback
// address of its own.

const readyText, asksDateText = "Tavolo is ready", "give today's date"

// singleServices run once in a cluster, in one process.
const singleServices = "people,ballots,views,clerk,feeds"

// host is one machine of an installation.
type host struct {
	t        *testing.T
	program  string
	address  string
	dir      string // has its settings, and what would be in /var/lib
	settings []string
	// front is the service tavolo. In a cluster it is a gateway with a ledger, and single has the other services. A unit
	// that the machine lacks is nil.
	nats, front, single *unit
}

// unit is a process of a host.
type unit struct {
	host   *host
	args   []string
	data   string
	cmd    *exec.Cmd
	output *LogBuffer
	ended  chan struct{}
}

func installOne(t *testing.T, program string) []*host {
	only := &host{t: t, program: program, address: newSubnet() + "1", dir: t.TempDir()}
	only.front = only.newUnit("tavolo", "serve")
	only.settings = []string{
		"TAVOLO_DATA=" + only.front.data, "TAVOLO_LISTEN=" + only.address + ":8420", "TAVOLO_PUBLIC_URL=" + only.url(),
	}
	only.saveSettings()
	return []*host{only}
}

// installThree returns three machines whose NATS servers run. The first two have a gateway and a ledger, and the first
// also has the other services.
func installThree(t *testing.T, program, subnet string) []*host {
	hosts, secrets := writeCluster(t, program, subnet)
	for i, h := range hosts[:2] {
		var servers []string
		for _, server := range slices.Concat(hosts[i:], hosts[:i]) {
			servers = append(servers, "tls://"+server.address+":4222")
		}

		h.front = h.newUnit("front", "serve", "--services", "gateway,ledger")
		h.settings = []string{
			"TAVOLO_DATA=" + h.front.data, "TAVOLO_LISTEN=" + h.address + ":8420", "TAVOLO_PUBLIC_URL=" + hosts[0].url(),
			"TAVOLO_NATS=" + strings.Join(servers, ","), "TAVOLO_NATS_SECRETS=" + secrets,
		}
		if i == 0 {
			h.single = h.newUnit("single", "serve", "--services", singleServices, "--data", filepath.Join(h.dir, "single"))
			h.settings = append(h.settings, "TAVOLO_DATA_OF="+singleServices+"="+h.single.data)
		}
		h.saveSettings()
	}

	startNATS(t, hosts)
	return hosts
}

func startNATS(t *testing.T, hosts []*host) {
	for _, h := range hosts {
		h.nats.start()
	}
	Until(t, "the NATS servers have a leader", func() bool {
		return slices.ContainsFunc(hosts, func(h *host) bool { return h.nats.output.Has("new metadata leader") })
	})
}

// writeCluster configures three NATS servers with `tavolo nats-config`.
func writeCluster(t *testing.T, program, subnet string) (hosts []*host, secretsFile string) {
	dir := filepath.Join(t.TempDir(), "cluster")
	command := []string{"nats-config", dir}
	for _, number := range []string{"1", "2", "3"} {
		h := &host{t: t, program: program, address: subnet + number, dir: filepath.Join(dir, "n"+number)}
		h.nats = h.newUnit("nats", "nats-server", "--config", h.natsConfig(), "--store", filepath.Join(h.dir, "nats"))
		hosts = append(hosts, h)
		command = append(command, "--node", "n"+number+"="+h.address)
	}

	hosts[0].expect(0, "tavolo serve", command...)
	return hosts, filepath.Join(dir, "secrets.yaml")
}

func (h *host) natsConfig() string { return filepath.Join(h.dir, "nats-server.conf") }

func (h *host) settingsFile() string { return filepath.Join(h.dir, "settings") }

func (h *host) saveSettings() {
	WriteFile(h.t, h.settingsFile(), []byte(strings.Join(h.settings, "\n")))
}

func newSubnet() string { return fmt.Sprintf("127.%d.%d.", 1+rand.N(250), rand.N(250)) }

func (h *host) url() string { return "http://" + h.address + ":8420" }

func (h *host) newUnit(data string, args ...string) *unit {
	u := &unit{host: h, args: args, data: filepath.Join(h.dir, data), output: &LogBuffer{}}
	h.t.Cleanup(func() {
		u.signal(syscall.SIGKILL)
		if text := u.output.String(); h.t.Failed() && text != "" {
			h.t.Logf("%s on %s:\n%s", data, h.address, text[max(0, len(text)-1000):])
		}
	})
	return u
}

// run types a command without naming any data folder.
func (h *host) run(args ...string) (status int, printed string) {
	cmd := exec.Command(h.program, args...)
	cmd.Env = append(os.Environ(), "TAVOLO_SETTINGS="+h.settingsFile())

	output, _ := cmd.CombinedOutput()
	return cmd.ProcessState.ExitCode(), string(output)
}

func (h *host) expect(wantStatus int, wantText string, args ...string) string {
	h.t.Helper()
	status, printed := h.run(args...)
	if status != wantStatus || !strings.Contains(printed, wantText) {
		h.t.Fatalf("tavolo %v = %d, %s\nwant %d, %q", args, status, printed, wantStatus, wantText)
	}
	return printed
}

func (u *unit) start(flags ...string) *unit {
	cmd := exec.Command(u.host.program, slices.Concat(u.args, flags)...)
	return u.launch(cmd, cmd.Start)
}

func (u *unit) launch(cmd *exec.Cmd, start func() error) *unit {
	ended := make(chan struct{})
	u.cmd, u.ended, u.output = cmd, ended, &LogBuffer{}
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), u.host.settings...), u.output, u.output
	if err := start(); err != nil {
		u.host.t.Fatal(err)
	}

	go func() { _ = cmd.Wait(); close(ended) }()
	return u
}

func (u *unit) hasEnded() bool {
	select {
	case <-u.ended:
		return true
	default:
		return false
	}
}

func (u *unit) await(texts ...string) *unit {
	u.host.t.Helper()
	hasPrinted := func() bool { return slices.ContainsFunc(texts, u.output.Has) }
	UntilWithin(u.host.t, strings.Join(texts, " or "), 2*time.Minute, func() bool { return hasPrinted() || u.hasEnded() })
	if !hasPrinted() {
		u.host.t.Fatalf("%v ended with %s\nwant %q", u.args, u.output, texts)
	}
	return u
}

func (u *unit) signal(sig syscall.Signal) {
	if u != nil && u.cmd != nil {
		_ = u.cmd.Process.Signal(sig)
		<-u.ended
	}
}

func (u *unit) stop() { u.signal(syscall.SIGTERM) }

// clone copies the unit's data folder as a snapshot of its disk would, and returns a unit that uses the copy.
func (u *unit) clone() *unit {
	u.host.t.Helper()
	twin := u.host.newUnit("clone-"+NewID(), u.args...)
	twin.args = append(slices.Clone(u.args), "--data", twin.data)

	_ = u.cmd.Process.Signal(syscall.SIGSTOP)
	output, err := exec.Command("cp", "-a", u.data, twin.data).CombinedOutput()
	_ = u.cmd.Process.Signal(syscall.SIGCONT)
	if err != nil {
		u.host.t.Fatalf("copy data folder: %v: %s", err, output)
	}

	return twin
}
