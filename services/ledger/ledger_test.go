package ledger_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"
	"uuid"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/ledger"
)

// fixture is a ledger on a real server, with access to its log.
type fixture struct {
	t    *testing.T
	send func(...*commandv1.Command) (*commandv1.Receipt, error)
	log  *eventlog.Log
	// probeWrite probes whether the ledger can record a command.
	probeWrite func() error
	ledger     *ledger.Ledger
	operator   *nats.Conn
	// second is nil without startTwoLedgers. The server distributes requests between both.
	second *ledger.Ledger
}

func startLedger(t *testing.T, clock func() time.Time) *fixture {
	t.Helper()
	return startLedgers(t, ledger.Options{Clock: clock})
}

func startTwoLedgers(t *testing.T) *fixture {
	t.Helper()
	return startLedgers(t, ledger.Options{SharesLog: true})
}

func startLedgers(t *testing.T, options ledger.Options) *fixture {
	t.Helper()

	server, err := natsserver.Start(natsserver.Options{StoreDir: t.TempDir(), Temporary: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	options.Version, options.Logger = "0.0.1", slog.New(slog.DiscardHandler)
	start := func() *ledger.Ledger {
		if options.Conn, err = server.Connect(bus.Ledger); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(options.Conn.Close)

		l, err := ledger.Start(options)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(l.Stop)
		return l
	}

	operator, err := server.Connect(bus.Operator)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(operator.Close)

	log, err := eventlog.New(operator)
	if err != nil {
		t.Fatal(err)
	}

	f := &fixture{t: t, log: log, ledger: start(), operator: operator}
	if options.SharesLog {
		f.second = start()
	}

	f.probeWrite = func() error {
		_, err := bus.Call(context.Background(), operator, ledgercall.Trial, &commandv1.CommandBatch{Trial: true})
		return err
	}

	f.send = func(commands ...*commandv1.Command) (*commandv1.Receipt, error) {
		batch := &commandv1.CommandBatch{Commands: commands}
		return bus.Call(context.Background(), operator, ledgercall.Commands("dsm"), batch)
	}

	return f
}

func (f *fixture) mustSend(commands ...*commandv1.Command) *commandv1.Receipt {
	f.t.Helper()
	receipt, err := f.send(commands...)
	if err != nil {
		f.t.Fatal(err)
	}
	return receipt
}

func (f *fixture) commits() (all []eventlog.Recorded) {
	f.t.Helper()
	for recorded, err := range f.log.Read(context.Background(), "dsm", 1, 0) {
		if err != nil {
			f.t.Fatal(err)
		}
		all = append(all, recorded)
	}

	return all
}

func newID() string { return uuid.NewV7().String() }

func foundWorkspace() *commandv1.Command {
	return newCommand(&commandv1.FoundWorkspace{Workspace: "dsm", Region: "Lazio"})
}

func initiative(id string) *commandv1.Command {
	return newCommand(&commandv1.OpenInitiative{Workspace: "dsm", Initiative: id})
}

func session(id string) *commandv1.Command {
	return newCommand(&commandv1.PrepareSession{Workspace: "dsm", Session: id})
}

func TestRepeatedCommandReturnsFirstSequence(t *testing.T) {
	t.Parallel()
	f := startLedger(t, nil)
	cmd := foundWorkspace()
	first := f.mustSend(cmd)

	again := f.mustSend(cmd)
	if first.Sequence != 1 || first.Commits != 1 || again.Sequence != 1 || again.Commits != 0 {
		t.Errorf("receipts %v, then %v; want sequence 1 twice, with one commit the first time", first, again)
	}
}

func TestBatchIsAcceptedOrRefusedAsAWhole(t *testing.T) {
	t.Parallel()

	f := startLedger(t, nil)
	f.mustSend(foundWorkspace())

	_, err := f.send(initiative("a"), session("a:1"), initiative("a"))
	if decider.CodeOf(err) != "initiative/already-open" {
		t.Fatalf("got %v, want initiative/already-open", err)
	}

	if n := len(f.commits()); n != 1 {
		t.Errorf("%d commits after a refused batch, want 1", n)
	}

	receipt := f.mustSend(initiative("a"), session("a:1"), session("a:2"))
	if receipt.Commits != 3 || receipt.Sequence != 4 {
		t.Errorf("receipt = %v, want 3 commits up to sequence 4", receipt)
	}
}

func TestRefusalNamesTheCommandOfTheBatch(t *testing.T) {
	t.Parallel()
	f := startLedger(t, nil)
	f.mustSend(foundWorkspace())
	_, err := f.send(initiative("a"), session("b:1"))

	var refusal *decider.Refusal
	if !errors.As(err, &refusal) || refusal.Args["command"] != "1" {
		t.Errorf("got %v, want a refusal of command 1", err)
	}
}

func TestLedgerRefusesTextInClear(t *testing.T) {
	t.Parallel()
	f := startLedger(t, nil)
	cmd := foundWorkspace()

	cmd.GetFoundWorkspace().Name = &commandv1.Text{Form: &commandv1.Text_Clear{Clear: "DSM"}}
	if _, err := f.send(cmd); !errors.Is(err, decider.Refuse("command/text-in-clear")) {
		t.Errorf("got %v, want command/text-in-clear", err)
	}

	batch := &commandv1.Command{Id: newID(), Of: &commandv1.Command_CorrectDecision{CorrectDecision: &commandv1.CorrectDecision{Workspace: "dsm", Decision: "a:1:d", Steps: []*commandv1.Command{
		{Of: &commandv1.Command_PoseDecision{PoseDecision: &commandv1.PoseDecision{Question: &commandv1.Text{Form: &commandv1.Text_Clear{Clear: "?"}}}}},
	}}}}
	if _, err := f.send(batch); !errors.Is(err, decider.Refuse("command/text-in-clear")) {
		t.Errorf("nested: got %v, want command/text-in-clear", err)
	}
}

func TestLedgerRefusesMalformedCommands(t *testing.T) {
	t.Parallel()

	f := startLedger(t, nil)
	f.mustSend(foundWorkspace())

	for code, cmd := range map[string]*commandv1.Command{
		"command/empty":                {Id: newID()},
		"command/without-id":           {Of: foundWorkspace().Of},
		"id/malformed":                 session("a.b:1"),
		"initiative/unknown":           session("nowhere:1"),
		"command/of-another-workspace": newCommand(&commandv1.OpenInitiative{Workspace: "elsewhere", Initiative: "a"}),
	} {
		commands := []*commandv1.Command{cmd}
		if code == "command/of-another-workspace" {
			commands = []*commandv1.Command{initiative("x"), cmd}
		}
		if _, err := f.send(commands...); !errors.Is(err, decider.Refuse(code)) {
			t.Errorf("want %s, refused with %v", code, err)
		}
	}

	if n := len(f.commits()); n != 1 {
		t.Errorf("%d commits, want 1", n)
	}
}

func TestRecordedTimeNeverDecreases(t *testing.T) {
	t.Parallel()

	now := time.Date(2026, 3, 5, 16, 0, 0, 0, time.UTC)
	var mu sync.Mutex

	clock := func() time.Time {
		mu.Lock()
		defer mu.Unlock()
		now = now.Add(-time.Hour) // a clock that runs backwards
		return now
	}

	f := startLedger(t, clock)
	f.mustSend(foundWorkspace())
	f.mustSend(initiative("a"))
	f.mustSend(session("a:1"))
	var last time.Time

	for _, recorded := range f.commits() {
		at := recorded.Commit.RecordedAt.AsTime()
		if at.Before(last) {
			t.Errorf("commit %d recorded at %v, want no earlier than %v", recorded.Seq, at, last)
		}
		last = at
	}
}

// Sixteen writers enrol people in one initiative: the log has every accepted command once.
func TestConcurrentCommandsToOneAggregateAreAllAccepted(t *testing.T) {
	t.Parallel()

	f := startLedger(t, nil)
	f.mustSend(foundWorkspace())
	f.mustSend(initiative("a"))
	const writers, each = 16, 20
	var wg sync.WaitGroup

	for w := range writers {
		wg.Go(func() {
			for n := range each {
				cmd := newCommand(&commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "a", Enrolments: []*commandv1.Enrolment{
					{Participant: fmt.Sprintf("%d-%d", w, n), Constituency: "user"},
				}})
				if _, err := f.send(cmd); err != nil {
					t.Error(err)
				}
			}
		})
	}

	wg.Wait()
	enrolled := map[string]bool{}
	for _, recorded := range f.commits() {
		for _, e := range recorded.Commit.Events {
			if p := e.GetParticipantEnrolled(); p != nil {
				if enrolled[p.Participant] {
					t.Errorf("%s is enrolled twice", p.Participant)
				}
				enrolled[p.Participant] = true
			}
		}
	}

	if len(enrolled) != writers*each {
		t.Errorf("%d enrolled, want %d", len(enrolled), writers*each)
	}
}

// The log may store concurrent commands in any order; their recorded times must still not decrease (INV-07).
func TestRecordedTimeNeverDecreasesUnderConcurrentCommands(t *testing.T) {
	t.Parallel()

	f := startLedger(t, nil)
	f.mustSend(foundWorkspace())
	f.mustSend(initiative("a"))
	const writers, each = 32, 25
	var wg sync.WaitGroup

	for w := range writers {
		wg.Go(func() {
			for n := range each {
				if _, err := f.send(session(fmt.Sprintf("a:s%d-%d", w, n))); err != nil {
					t.Error(err)
				}
			}
		})
	}

	wg.Wait()
	var last time.Time
	different := map[time.Time]bool{}
	for _, recorded := range f.commits() {
		at := recorded.Commit.RecordedAt.AsTime()
		if at.Before(last) {
			t.Errorf("commit %d recorded at %v, want no earlier than %v", recorded.Seq, at, last)
		}
		last = at
		different[at] = true
	}

	if len(different) < 3 {
		t.Errorf("%d different recorded times, want at least 3", len(different))
	}
}

// Either of two ledgers may get a repeated command: the log has it once, and every receipt names the same sequence.
func TestCommandRepeatedToAnotherLedgerIsAppendedOnce(t *testing.T) {
	t.Parallel()

	f := startTwoLedgers(t)
	f.mustSend(foundWorkspace())
	f.mustSend(initiative("a"))

	for n := range 40 {
		cmd := session(fmt.Sprintf("a:s%d", n))
		want := f.mustSend(cmd).Sequence
		var wg sync.WaitGroup
		for range 4 {
			wg.Go(func() {
				if receipt, err := f.send(cmd); err != nil || receipt.Sequence != want {
					t.Errorf("repeated: %v %v, want %d", receipt, err, want)
				}
			})
		}

		wg.Wait()
	}

	if n := len(f.commits()); n != 42 {
		t.Errorf("%d commits, want 42", n)
	}
}
