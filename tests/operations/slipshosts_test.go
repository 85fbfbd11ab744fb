package operations

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	. "tavolo/tests/systemtest"
)

// Installations for the laboratories of slips and of machines. A host runs what systemd would: the units and settings that `tavolo cluster`
// wrote, with their paths moved into a temporary folder. Each has a loopback address of its own.

const readyText, standsByText, asksDateText = "Tavolo is ready", "Tavolo stands by", "give today's date"

// host is one machine of an installation.
type host struct {
	t        *testing.T
	program  string
	address  string
	dir      string // has its settings and units, and what would be in /var/lib
	settings []string
	// front is the service tavolo. nats and single are nil on the only machine.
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
	WriteFile(t, filepath.Join(only.dir, "machine.env"), []byte(strings.Join(only.settings, "\n")))
	return []*host{only}
}

// installThree returns three machines whose NATS servers run. They will continue the record of a backup.
func installThree(t *testing.T, program, keysBackup string) []*host {
	subnet := newSubnet()
	hosts := writeCluster(t, program, subnet, "--public-url", "http://"+subnet+"1:8420", "--keys-from", keysBackup)
	for _, h := range hosts {
		h.readUnits()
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

func writeCluster(t *testing.T, program, subnet string, flags ...string) (hosts []*host) {
	dir := filepath.Join(t.TempDir(), "cluster")
	command := append([]string{"cluster", dir}, flags...)
	for _, number := range []string{"1", "2", "3"} {
		hosts = append(hosts, &host{t: t, program: program, address: subnet + number, dir: filepath.Join(dir, "n"+number)})
		command = append(command, "--node", "n"+number+"="+subnet+number)
	}

	hosts[0].expect(0, "install.sh", command...)
	for _, h := range hosts {
		h.rewriteFiles("/etc/tavolo/nats", h.dir, "/etc/tavolo", h.dir, "/var/lib", h.dir, "\\\n", "")
	}
	return hosts
}

func (h *host) rewriteFiles(oldAndNew ...string) {
	replacer := strings.NewReplacer(oldAndNew...)
	ForEachFile(h.t, h.dir, func(path string, text []byte) { WriteFile(h.t, path, []byte(replacer.Replace(string(text)))) })
}

func (h *host) readUnits() {
	h.nats = h.newUnit("tavolo-nats", h.execStart("tavolo-nats.service")...)
	if !strings.HasSuffix(h.address, ".3") {
		h.settings = regexp.MustCompile(`(?m)^TAVOLO_.*`).FindAllString(h.read("machine.env"), -1)
		h.front = h.newUnit("tavolo/front", "serve")
		h.single = h.newUnit("tavolo/single", h.execStart("tavolo-single.service")...)
	}
}

func newSubnet() string { return fmt.Sprintf("127.%d.%d.", 1+rand.N(250), rand.N(250)) }

func (h *host) url() string { return "http://" + h.address + ":8420" }

func (h *host) read(name string) string { return string(ReadFile(h.t, filepath.Join(h.dir, name))) }

func (h *host) execStart(unitFile string) []string {
	return strings.Fields(regexp.MustCompile(`ExecStart=/usr/bin/tavolo (.*)`).FindStringSubmatch(h.read(unitFile))[1])
}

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

// keepOldFolder gives a standby what an operator may forget to delete before a restore: the folder of the former
// standby, or the views of the only machine.
func (h *host) keepOldFolder(former *host) {
	from, to := filepath.Join(former.front.data, "views"), filepath.Join(h.single.data, "views")
	if former.single != nil {
		from, to = former.single.data, h.single.data
	}
	if err := errors.Join(os.MkdirAll(filepath.Dir(to), 0o700), os.Rename(from, to)); err != nil {
		h.t.Fatal(err)
	}
}

// run types a command without naming any data folder.
func (h *host) run(args ...string) (status int, printed string) {
	cmd := exec.Command(h.program, args...)
	cmd.Env = append(os.Environ(), "TAVOLO_SETTINGS="+filepath.Join(h.dir, "machine.env"))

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

func (u *unit) leads() bool { return u.output.Last(readyText) > u.output.Last(standsByText) }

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
