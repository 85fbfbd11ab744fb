package operations

import (
	"flag"
	"fmt"
	"net/http"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	apiv1 "tavolo/proto/tavolo/api/v1"
	. "tavolo/tests/systemtest"
)

var (
	allMachineFaults = flag.Bool("machines", false, "let three machines fail in every way; otherwise kill one")
	machinesFaults   = flag.String("machines-faults", "", "only these faults, separated by commas")
	machinesReleased = flag.String("machines-released", "", "a released program, from which three machines are upgraded")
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
	// aloneDuration is how long one machine runs alone after a power cut.
	aloneDuration = 40 * time.Second
	// slowSync is how long each sync of a slow disk takes.
	slowSync = "200ms"
)

// fault is a way in which a machine fails.
type fault struct {
	name string
	// machines chooses each machine that fails in this way, when its turn comes.
	machines []func(*site) *machine
	// begin causes the fault, and returns what ends it.
	begin func(*site, *machine) (end func())
	// reported is what /status must say meanwhile, or "".
	reported string
}

func machineNumber(n int) func(*site) *machine {
	return func(s *site) *machine { return s.machines[n-1] }
}

func standbyNumber(n int) func(*site) *machine {
	return func(s *site) *machine {
		s.makeStandby(s.machines[n-1])
		return s.machines[n-1]
	}
}

var (
	everyMachine  = []func(*site) *machine{machineNumber(1), machineNumber(2), machineNumber(3)}
	theLeader     = []func(*site) *machine{(*site).leader}
	eachAsStandby = []func(*site) *machine{standbyNumber(1), standbyNumber(2)}
	// theProxysChoice is the machine to which the proxy sends everyone while it passes the check.
	theProxysChoice = everyMachine[:1]

	killed = fault{"killed", everyMachine, ending(syscall.SIGKILL), serverAwayText}
)

// The planned restart follows the broken disk of machine 3, because it stops all recording if that machine has a
// replica that never recovered.
var machineFaults = []fault{
	killed,
	{"paused", everyMachine, pauseMachine, serverAwayText},
	{"disconnected", everyMachine, cutting(func(w *wire, _ *machine) { w.cut() }), serverAwayText},
	{"cut off but for the proxy", theProxysChoice, cutting(cutBetweenMachines), serverAwayText},
	{"cut off in one direction", theProxysChoice, cutting(cutWhatItSends), serverAwayText},
	{"gateway killed", theProxysChoice, killGateway, gatewayAwayText},
	{"broken disk of the accounts", theLeader, breakingDisks(singleService), standbyAwayText},
	{"broken disk", append(theLeader[:1:1], machineNumber(3)), breakingDisks(natsService, frontService, singleService), serverAwayText},
	{"planned restart", theLeader, ending(syscall.SIGTERM), serverAwayText},
	{"slow disk", append(theLeader[:1:1], machineNumber(3)), slowDisk, ""},
	{"first after a power cut", theProxysChoice, startAloneAfterPowerCut, ""},
}

// linkFaults cut one link, so that the third machine still reaches both of its ends.
var linkFaults = []fault{
	{"standby cut off from the leader only", eachAsStandby, cutFromLeader, gatewayAwayText},
	{"machine 3 cut off from the leader only", everyMachine[2:], cutFromLeader, ""},
}

func ending(sig syscall.Signal) func(*site, *machine) func() {
	return func(_ *site, m *machine) func() {
		m.end(sig)
		return m.start
	}
}

func pauseMachine(_ *site, m *machine) func() {
	m.signal(syscall.SIGSTOP)
	return func() { m.signal(syscall.SIGCONT) }
}

func killGateway(_ *site, m *machine) func() {
	front := m.services[frontService]
	front.kill()
	return front.start
}

func cutting(cut func(*wire, *machine)) func(*site, *machine) func() {
	return func(_ *site, m *machine) func() {
		m.eachWire(func(w *wire) { cut(w, m) })
		return func() { m.eachWire((*wire).heal) }
	}
}

func cutBetweenMachines(w *wire, _ *machine) {
	if w.from != nil {
		w.cut()
	}
}

func cutFromLeader(s *site, m *machine) func() {
	leader := s.leader()
	return cutting(func(w *wire, _ *machine) {
		if w.from == leader || w.to == leader {
			w.cut()
		}
	})(s, m)
}

func cutWhatItSends(w *wire, m *machine) {
	if w.from != nil {
		w.cutFrom(m)
	}
}

func breakingDisks(services ...int) func(*site, *machine) func() {
	return func(_ *site, m *machine) func() {
		setBroken := func(broken bool) {
			for i, service := range m.services {
				if slices.Contains(services, i) {
					service.breakDisk(broken)
				}
			}
		}

		setBroken(true)
		return func() { setBroken(false) }
	}
}

// slowDisk lets strace delay each sync of the machine's services.
func slowDisk(s *site, m *machine) func() {
	args := []string{"-f", "-o", "/dev/null", "-e", "trace=fsync,fdatasync", "-e", "inject=fsync,fdatasync:delay_enter=" + slowSync}
	for _, service := range m.services {
		args = append(args, "-p", fmt.Sprint(service.pid()))
	}

	tracer, output := exec.CommandContext(s.t.Context(), "strace", args...), &LogBuffer{}
	tracer.Stderr = output
	if err := tracer.Start(); err != nil {
		s.t.Fatalf("start strace (on Debian: apt-get install strace): %v", err)
	}
	s.until("strace delays the services", time.Minute, func() bool {
		return strings.Count(output.String(), "attached") >= len(m.services)
	})

	return func() {
		_ = tracer.Process.Signal(syscall.SIGINT)
		_ = tracer.Wait()
	}
}

// startAloneAfterPowerCut returns when the other machines start, so the waits count from then.
func startAloneAfterPowerCut(s *site, first *machine) func() {
	for _, m := range s.machines {
		m.signal(syscall.SIGKILL)
	}
	for _, m := range s.machines {
		m.end(syscall.SIGKILL)
	}

	first.start()
	time.Sleep(aloneDuration)
	for _, m := range s.machines {
		if m != first {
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

	result := outage{machine: m.number, wasLeader: s.leader() == m, fault: f.name}
	s.t.Logf("machine %d: %s, at commit %d", m.number, f.name, v.recorded.Load())
	end := f.begin(s, m)
	failed := time.Now()
	v.awaitResumed()
	time.Sleep(time.Until(failed.Add(faultTime)))
	v.awaitResumed()
	result.open, result.secret = v.openBallots.longestWait(failed), v.secretBallots.longestWait(failed)
	result.screen = v.screen.longestWait(failed)

	s.until("/status reports "+f.reported, time.Minute, func() bool {
		return strings.Contains(s.status(s.machines[m.number%2]), f.reported)
	})

	returned := time.Now()
	end()
	s.untilComplete()
	time.Sleep(returnTime)
	v.awaitResumed()
	result.afterReturn = max(v.openBallots.longestWait(returned), v.secretBallots.longestWait(returned))
	result.screenAfterReturn = v.screen.longestWait(returned)
	s.t.Log(result.row())

	if testing.Verbose() {
		s.t.Logf("open ballots: %s\nsecret ballots: %s\nscreen: %s\n%s",
			v.openBallots.delays(failed), v.secretBallots.delays(failed), v.screen.delays(failed), s.takeover(failed))
	}

	return result
}

// A machine fails during a vote. Nothing confirmed is lost, every ballot counts once, and voting goes on. With
// -machines the machines fail in each way, and every waiting ballot must be confirmed within its limit.
func TestVoteSurvivesLossOfMachine(t *testing.T) {
	t.Parallel()
	cluster := startSite(t, Program(t).Path)
	if *allMachineFaults {
		measureMachines(cluster)
		return
	}

	voting := cluster.openVote(phonesUsual)
	voting.run()

	if o := voting.injectFault(cluster.leader(), killed, 0, 0); o.longest() > busyResumeLimit {
		t.Errorf("voting was interrupted for %v, want at most %v", o.longest(), busyResumeLimit)
	}

	voting.check()
}

func measureMachines(s *site) {
	s.foundDepartments(otherDepartments)
	voting := s.openVote(phonesMeasured)
	voting.run()
	var outages []outage
	defer func() { s.t.Logf("the longest waits:\n%s", outageTable(outages)) }()

	measure := func(f fault, limit time.Duration) {
		if *machinesFaults != "" && !slices.Contains(strings.Split(*machinesFaults, ","), f.name) {
			return
		}
		for _, choose := range f.machines {
			o := voting.injectFault(choose(s), f, faultDuration, returnDuration)
			if outages = append(outages, o); o.longest() > limit {
				s.t.Errorf("voting was interrupted for too long: %s", o.row())
			}
			if max(o.screen, o.screenAfterReturn) > limit+screenAllowance {
				s.t.Errorf("a screen waited too long: %s", o.row())
			}
		}
	}
	for _, f := range machineFaults {
		measure(f, resumeLimit)
	}
	for _, f := range linkFaults {
		measure(f, linkResumeLimit)
	}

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
	voting := startSite(t, Program(t).Path).openVote(phonesMeasured)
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

	s := startSite(t, Program(t).Path)
	third, server := s.machines[2], s.machines[2].services[natsService]
	third.end(syscall.SIGTERM)
	server.program = HelperProgram(t, "nats-server").Path
	server.args = []string{"-c", third.dir + "/nats-server.conf", "-sd", third.nats.data}
	third.start()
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
	s.until("/status reports "+want, time.Minute, func() bool { return strings.Contains(s.status(s.machines[0]), want) })
	t.Log("/status reports: ", want)
	voting.check()
}

// The machines are upgraded in the documented order, while the standby is the machine that the proxy prefers.
func TestUpgradeKeepsPagesWorking(t *testing.T) {
	if *machinesReleased == "" {
		t.Skip("runs with -machines-released")
	}

	s := startSite(t, *machinesReleased)
	voting := s.openVote(phonesUsual)
	voting.run()
	voting.injectFault(s.machines[0], fault{begin: ending(syscall.SIGTERM), name: "planned restart"}, 0, 0)

	upgrade := func(m *machine) {
		m.end(syscall.SIGTERM)
		for _, service := range m.services {
			service.program = Program(t).Path
		}
		m.start()

		s.until("the standby can take over", time.Minute, func() bool {
			page, _ := Get(s.operator(nil), s.url()+"/status")
			return strings.Contains(page, "can take over") && !strings.Contains(page, serverAwayText)
		})
		voting.awaitResumed()
		for range 20 {
			phone := voting.voters[0].client
			page, status := Get(phone, s.url()+"/w/"+DSM+"/i/"+Orari+"/meetings")
			if code, ok := Call(phone, s.url(), &apiv1.GetHomeRequest{}, &apiv1.HomeView{}); !ok || status != http.StatusOK {
				t.Fatalf("after machine %d, home gives %q and the group's page %d: %.300s", m.number, code, status, page)
			}
			time.Sleep(250 * time.Millisecond)
		}
	}

	begun := time.Now()
	for _, m := range []*machine{s.machines[2], s.standby(), s.leader()} {
		upgrade(m)
	}
	s.untilComplete()
	ExpectTexts(t, "the log of the first new gateway", s.machines[0].services[frontService].output.String(), "older version")

	if wait := voting.openBallots.longestWait(begun); wait > busyResumeLimit {
		t.Errorf("a ballot waited %v, want at most %v", wait, busyResumeLimit)
	}
	t.Logf("the longest wait of a ballot was %v", voting.openBallots.longestWait(begun))
	voting.check()
}
