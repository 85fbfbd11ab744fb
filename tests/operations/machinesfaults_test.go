package operations

import (
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	. "tavolo/tests/systemtest"
)

var (
	allMachineFaults = flag.Bool("machines", false, "let the machines of a cluster fail in every way; otherwise kill three")
	machinesFaults   = flag.String("machines-faults", "", "only these faults, separated by commas")
)

const (
	// resumeLimit is how long a ballot may wait. In the usual tests, which run beside others, a cluster may have to repeat
	// an election.
	resumeLimit, busyResumeLimit = 15 * time.Second, 25 * time.Second
	// linkResumeLimit holds while one link is cut, because NATS repeats its elections until the machine wins that reaches
	// both others.
	linkResumeLimit = 75 * time.Second
	// screenAllowance is how much longer a screen may wait, for one query that a failed machine never answers.
	screenAllowance = 15 * time.Second
	// faultDuration is how long a machine stays away with -machines, and returnDuration how long its return is observed.
	faultDuration, returnDuration = 15 * time.Second, 5 * time.Second
	// aloneDuration is how long the services run with one NATS server after a power cut.
	aloneDuration = 40 * time.Second
	// slowSync is how long each sync of a slow disk takes.
	slowSync = "200ms"
)

// fault is a way in which a machine fails.
type fault struct {
	name string
	// begin causes the fault, and returns what ends it.
	begin func(*site, *machine) (end func())
	// isReported says that /status must report a NATS server with this fault.
	isReported bool
}

var (
	killed = fault{"killed", killMachine, true}
	paused = fault{"paused", pauseMachine, true}
	cutOff = fault{"cut off", cutMachine, true}

	brokenDisk = fault{"broken disk", breakDisk, true}
	slowedDisk = fault{"slow disk", slowDisk, false}
	powerCut   = fault{"first after a power cut", startAloneAfterPowerCut, false}
	// cutLink leaves a third server that still reaches both ends of the link.
	cutLink = fault{"cut off from the first server only", cutFromFirstServer, false}
)

func killMachine(_ *site, m *machine) func() {
	m.kill()
	return m.start
}

func pauseMachine(_ *site, m *machine) func() {
	m.signal(syscall.SIGSTOP)
	return func() { m.signal(syscall.SIGCONT) }
}

func cutMachine(_ *site, m *machine) func() {
	m.eachWire((*wire).cut)
	return func() { m.eachWire((*wire).heal) }
}

func cutFromFirstServer(s *site, m *machine) func() {
	m.eachWire(func(w *wire) {
		if w.from == s.servers[0] || w.to == s.servers[0] {
			w.cut()
		}
	})
	return func() { m.eachWire((*wire).heal) }
}

func breakDisk(_ *site, m *machine) func() {
	m.breakDisk(true)
	return func() { m.breakDisk(false) }
}

// slowDisk lets strace delay each sync of the machine.
func slowDisk(s *site, m *machine) func() {
	args := []string{"-f", "-o", "/dev/null", "-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:delay_enter=" + slowSync}
	args = append(args, "-p", fmt.Sprint(m.pid()))

	tracer, output := exec.CommandContext(s.t.Context(), "strace", args...), &LogBuffer{}
	tracer.Stderr = output
	if err := tracer.Start(); err != nil {
		s.t.Fatalf("start strace (on Debian: apt-get install strace): %v", err)
	}
	s.until("strace delays the machine", time.Minute, func() bool { return output.Has("attached") })

	return func() {
		_ = tracer.Process.Signal(syscall.SIGINT)
		_ = tracer.Wait()
	}
}

// startAloneAfterPowerCut returns when the other NATS servers start, so the waits count from then.
func startAloneAfterPowerCut(s *site, first *machine) func() {
	for _, m := range s.machines() {
		m.kill()
	}

	isLate := func(m *machine) bool { return m != first && slices.Contains(s.servers, m) }
	for _, m := range slices.DeleteFunc(s.machines(), isLate) {
		m.start()
	}
	time.Sleep(aloneDuration)
	for _, m := range s.servers {
		if isLate(m) {
			m.start()
		}
	}
	return func() {}
}

// injectFault lets a machine fail and return, and measures what the phones notice. It observes the fault and the return
// for at least the given times.
func (v *vote) injectFault(m *machine, f fault, faultTime, returnTime time.Duration) outage {
	s := v.site
	s.t.Helper()

	result := outage{machine: m.name, fault: f.name}
	s.t.Logf("%s: %s, at commit %d", m.name, f.name, v.recorded.Load())
	end := f.begin(s, m)
	failed := time.Now()
	v.awaitResumed()
	time.Sleep(time.Until(failed.Add(faultTime)))
	v.awaitResumed()
	result.open, result.secret = v.openBallots.longestWait(failed), v.secretBallots.longestWait(failed)
	result.screen = v.screen.longestWait(failed)

	if f.isReported && slices.Contains(s.servers, m) {
		s.until("/status reports "+m.name, time.Minute, func() bool {
			return strings.Contains(s.status(s.gateways[0]), serverAwayText)
		})
	}

	returned := time.Now()
	end()
	s.untilComplete()
	time.Sleep(returnTime)
	v.awaitResumed()
	result.afterReturn = max(v.openBallots.longestWait(returned), v.secretBallots.longestWait(returned))
	result.screenAfterReturn = v.screen.longestWait(returned)
	s.t.Log(result.row())

	if testing.Verbose() {
		s.t.Logf("open ballots: %s\nsecret ballots: %s\nscreen: %s",
			v.openBallots.delays(failed), v.secretBallots.delays(failed), v.screen.delays(failed))
	}

	return result
}

// A NATS server, a gateway and a ledger fail during a vote. Nothing confirmed is lost, every ballot counts once, and
// voting goes on. With -machines each of them fails in each way, and every waiting ballot must be confirmed within its limit.
func TestVoteSurvivesLossOfMachine(t *testing.T) {
	t.Parallel()
	cluster := startSite(t)
	if *allMachineFaults {
		measureMachines(cluster)
		return
	}

	voting := cluster.openVote(phonesUsual)
	voting.run()

	for _, m := range []*machine{cluster.servers[0], cluster.gateways[0], cluster.ledgers[0]} {
		if o := voting.injectFault(m, killed, 0, 0); o.longest() > busyResumeLimit {
			t.Errorf("voting was interrupted for too long: %s", o.row())
		}
	}

	voting.check()
}

func measureMachines(s *site) {
	s.foundDepartments(otherDepartments)
	voting := s.openVote(phonesMeasured)
	voting.run()
	var outages []outage
	defer func() { s.t.Logf("the longest waits:\n%s", outageTable(outages)) }()

	measure := func(f fault, limit time.Duration, machines ...*machine) {
		if *machinesFaults != "" && !slices.Contains(strings.Split(*machinesFaults, ","), f.name) {
			return
		}
		for _, m := range machines {
			o := voting.injectFault(m, f, faultDuration, returnDuration)
			if outages = append(outages, o); o.longest() > limit {
				s.t.Errorf("voting was interrupted for too long: %s", o.row())
			}
			if max(o.screen, o.screenAfterReturn) > limit+screenAllowance {
				s.t.Errorf("a screen waited too long: %s", o.row())
			}
		}
	}
	for _, f := range []fault{killed, paused, cutOff} {
		measure(f, resumeLimit, slices.Concat(s.servers, s.gateways, s.ledgers)...)
	}
	measure(brokenDisk, resumeLimit, s.servers[2])
	measure(slowedDisk, resumeLimit, s.servers[0])
	measure(powerCut, resumeLimit, s.servers[0])
	measure(cutLink, linkResumeLimit, s.servers[1])

	voting.check()
	ballots := voting.openBallots.confirmed() + voting.secretBallots.confirmed()
	s.t.Logf("%d ballots confirmed", ballots)
}

// Each phone casts its next ballot as soon as the last one is confirmed.
func TestSecretBallotsPerSecond(t *testing.T) {
	if !*allMachineFaults {
		t.Skip("runs with -machines")
	}

	const ballotsPerPhone = 30
	voting := startSite(t).openVote(phonesMeasured)
	decision, begun := voting.secretIDs[0], time.Now()
	for _, p := range voting.voters {
		voting.running.Go(func() {
			for range ballotsPerPhone {
				voting.castSecret(p, decision)
			}
		})
	}
	voting.running.Wait()

	ballots := voting.secretBallots.confirmed()
	t.Logf("%.0f secret ballots a second (%d ballots of %d phones; %s)",
		float64(ballots)/time.Since(begun).Seconds(), ballots, phonesMeasured, voting.secretBallots.delays(begun))
	voting.expectWholeCount(decision)
}

// An operator's own nats-server lives on after a failed write, with the replica stopped.
func TestStatusReportsStoppedReplica(t *testing.T) {
	if !*allMachineFaults {
		t.Skip("runs with -machines")
	}

	s := startSite(t)
	server := s.servers[2]
	server.stop()
	server.program = HelperProgram(t, "nats-server").Path
	server.args = []string{"-c", filepath.Join(server.data, "..", "nats-server.conf"), "-sd", server.data}
	server.start()
	s.untilComplete()

	voting := s.openVote(phonesUsual)
	voting.run()
	server.breakDisk(true)
	s.until("a write fails", time.Minute, func() bool { return server.output.Has("ritical write error") })
	server.breakDisk(false)

	// If the write that failed was for the cluster's own state, the whole server counts as away.
	want := replicaText
	if server.output.Has("_meta_] Critical write error") {
		want = serverAwayText
	}
	s.until("/status reports "+want, time.Minute, func() bool { return strings.Contains(s.status(s.gateways[0]), want) })
	t.Log("/status reports: ", want)
	voting.check()
}
