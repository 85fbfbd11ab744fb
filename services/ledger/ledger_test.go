package ledger_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/eventlog"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/ledger"
)

// testLedger is a ledger on a real server, with access to its log.
type testLedger struct {
	t    *testing.T
	send func(...*commandv1.Command) (*commandv1.Receipt, error)
	log  *eventlog.Log
	// probeWrite probes whether the ledger can record a command.
	probeWrite func() error
	ledger     *ledger.Ledger
	operator   *nats.Conn
	// startSecondLedger starts another ledger on the same server. The server distributes requests between both.
	startSecondLedger func()
}

func open(t *testing.T, clock func() time.Time) *testLedger {
	t.Helper()

	server, err := bus.Start(bus.Options{StoreDir: t.TempDir(), Temporary: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Shutdown)

	nc, err := server.Connect(bus.Ledger)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(nc.Close)

	l, err := ledger.Start(ledger.Options{Conn: nc, Clock: clock, Version: "0.0.1", Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Stop)

	operator, err := server.Connect(bus.Operator)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(operator.Close)

	log, err := eventlog.New(operator)
	if err != nil {
		t.Fatal(err)
	}

	d := &testLedger{t: t, log: log, ledger: l, operator: operator}
	d.startSecondLedger = func() {
		other, err := server.Connect(bus.Ledger)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(other.Close)
		more, err := ledger.Start(ledger.Options{Conn: other, Clock: clock, Version: "0.0.1", Logger: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(more.Stop)
	}

	d.probeWrite = func() error {
		return bus.Request(context.Background(), operator, "cmd.trial", &commandv1.CommandBatch{Trial: true}, &commandv1.Receipt{})
	}

	d.send = func(commands ...*commandv1.Command) (*commandv1.Receipt, error) {
		r := &commandv1.Receipt{}
		return r, bus.Request(context.Background(), operator, "cmd.dsm", &commandv1.CommandBatch{Commands: commands}, r)
	}

	return d
}

func (d *testLedger) must(commands ...*commandv1.Command) *commandv1.Receipt {
	d.t.Helper()
	r, err := d.send(commands...)
	if err != nil {
		d.t.Fatal(err)
	}
	return r
}

func (d *testLedger) commits() (all []eventlog.Recorded) {
	d.t.Helper()
	for r, err := range d.log.Read(context.Background(), "dsm", 1, 0) {
		if err != nil {
			d.t.Fatal(err)
		}
		all = append(all, r)
	}

	return all
}

func newID() string { return uuid.Must(uuid.NewV7()).String() }

func foundWorkspace() *commandv1.Command {
	return &commandv1.Command{Id: newID(), Of: &commandv1.Command_FoundWorkspace{FoundWorkspace: &commandv1.FoundWorkspace{Workspace: "dsm", Region: "Lazio"}}}
}

func initiative(id string) *commandv1.Command {
	return &commandv1.Command{Id: newID(), Of: &commandv1.Command_OpenInitiative{OpenInitiative: &commandv1.OpenInitiative{Workspace: "dsm", Initiative: id}}}
}

func session(id string) *commandv1.Command {
	return &commandv1.Command{Id: newID(), Of: &commandv1.Command_PrepareSession{PrepareSession: &commandv1.PrepareSession{Workspace: "dsm", Session: id}}}
}

func TestRepeatedCommandReturnsFirstSequence(t *testing.T) {
	t.Parallel()
	d := open(t, nil)
	c := foundWorkspace()
	first := d.must(c)

	again := d.must(c)
	if first.Sequence != 1 || first.Commits != 1 || again.Sequence != 1 || again.Commits != 0 {
		t.Errorf("first %v, again %v", first, again)
	}
}

func TestBatchIsAcceptedOrRefusedAsAWhole(t *testing.T) {
	t.Parallel()

	d := open(t, nil)
	d.must(foundWorkspace())

	if _, err := d.send(
		initiative("a"), session("a:1"), initiative("a"),
	); !errors.Is(err, decider.Refuse("initiative/already-open")) {
		t.Fatalf("refused with %v", err)
	}

	if n := len(d.commits()); n != 1 {
		t.Errorf("%d commits after a refused batch, want 1", n)
	}

	r := d.must(initiative("a"), session("a:1"), session("a:2"))
	if r.Commits != 3 || r.Sequence != 4 {
		t.Errorf("receipt %v", r)
	}
}

func TestRefusalNamesTheCommandOfTheBatch(t *testing.T) {
	t.Parallel()
	d := open(t, nil)
	d.must(foundWorkspace())
	_, err := d.send(initiative("a"), session("b:1"))

	var r *decider.Refusal
	if !errors.As(err, &r) || r.Args["command"] != "1" {
		t.Errorf("refused with %v", err)
	}
}

func TestLedgerRefusesTextInClear(t *testing.T) {
	t.Parallel()
	d := open(t, nil)
	c := foundWorkspace()

	c.GetFoundWorkspace().Name = &commandv1.Text{Form: &commandv1.Text_Clear{Clear: "DSM"}}
	if _, err := d.send(c); !errors.Is(err, decider.Refuse("command/text-in-clear")) {
		t.Errorf("refused with %v", err)
	}

	batch := &commandv1.Command{Id: newID(), Of: &commandv1.Command_CorrectDecision{CorrectDecision: &commandv1.CorrectDecision{Workspace: "dsm", Decision: "a:1:d", Steps: []*commandv1.Command{
		{Of: &commandv1.Command_PoseDecision{PoseDecision: &commandv1.PoseDecision{Question: &commandv1.Text{Form: &commandv1.Text_Clear{Clear: "?"}}}}},
	}}}}
	if _, err := d.send(batch); !errors.Is(err, decider.Refuse("command/text-in-clear")) {
		t.Errorf("nested: refused with %v", err)
	}
}

func TestLedgerRefusesMalformedCommands(t *testing.T) {
	t.Parallel()

	d := open(t, nil)
	d.must(foundWorkspace())

	for code, c := range map[string]*commandv1.Command{
		"command/empty":                {Id: newID()},
		"command/without-id":           {Of: foundWorkspace().Of},
		"id/malformed":                 session("a.b:1"),
		"initiative/unknown":           session("nowhere:1"),
		"command/of-another-workspace": {Id: newID(), Of: &commandv1.Command_OpenInitiative{OpenInitiative: &commandv1.OpenInitiative{Workspace: "elsewhere", Initiative: "a"}}},
	} {
		commands := []*commandv1.Command{c}
		if code == "command/of-another-workspace" {
			commands = []*commandv1.Command{initiative("x"), c}
		}
		if _, err := d.send(commands...); !errors.Is(err, decider.Refuse(code)) {
			t.Errorf("want %s, refused with %v", code, err)
		}
	}

	if n := len(d.commits()); n != 1 {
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

	d := open(t, clock)
	d.must(foundWorkspace())
	d.must(initiative("a"))
	d.must(session("a:1"))
	var last time.Time

	for _, r := range d.commits() {
		at := r.Commit.RecordedAt.AsTime()
		if at.Before(last) {
			t.Errorf("commit %d recorded at %v, after %v", r.Seq, at, last)
		}
		last = at
	}
}

// Sixteen writers enrol people in one initiative: the log has every accepted command once.
func TestConcurrentCommandsToOneAggregateAreAllAccepted(t *testing.T) {
	t.Parallel()

	d := open(t, nil)
	d.must(foundWorkspace())
	d.must(initiative("a"))
	const writers, each = 16, 20
	var wg sync.WaitGroup

	for w := range writers {
		wg.Go(func() {
			for n := range each {
				c := &commandv1.Command{Id: newID(), Of: &commandv1.Command_EnrolParticipants{EnrolParticipants: &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "a", Enrolments: []*commandv1.Enrolment{{Participant: fmt.Sprintf("%d-%d", w, n), Constituency: "user"}}}}}
				if _, err := d.send(c); err != nil {
					t.Error(err)
				}
			}
		})
	}

	wg.Wait()
	enrolled := map[string]bool{}
	for _, r := range d.commits() {
		for _, e := range r.Commit.Events {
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

	d := open(t, nil)
	d.must(foundWorkspace())
	d.must(initiative("a"))
	const writers, each = 32, 25
	var wg sync.WaitGroup

	for w := range writers {
		wg.Go(func() {
			for n := range each {
				if _, err := d.send(session(fmt.Sprintf("a:s%d-%d", w, n))); err != nil {
					t.Error(err)
				}
			}
		})
	}

	wg.Wait()
	var last time.Time
	different := map[time.Time]bool{}
	for _, r := range d.commits() {
		at := r.Commit.RecordedAt.AsTime()
		if at.Before(last) {
			t.Errorf("commit %d recorded at %v, after %v", r.Seq, at, last)
		}
		last = at
		different[at] = true
	}

	if len(different) < 3 {
		t.Errorf("only %d different times: the clock stood still", len(different))
	}
}

// Either of two ledgers may get a repeated command: the log has it once, and every receipt names the same sequence.
func TestCommandRepeatedToAnotherLedgerIsAppendedOnce(t *testing.T) {
	t.Parallel()

	d := open(t, nil)
	d.startSecondLedger()
	d.must(foundWorkspace())
	d.must(initiative("a"))

	for n := range 40 {
		c := session(fmt.Sprintf("a:s%d", n))
		want := d.must(c).Sequence
		var wg sync.WaitGroup
		for range 4 {
			wg.Go(func() {
				if r, err := d.send(c); err != nil || r.Sequence != want {
					t.Errorf("repeated: %v %v, want %d", r, err, want)
				}
			})
		}

		wg.Wait()
	}

	if n := len(d.commits()); n != 42 {
		t.Errorf("%d commits, want 42", n)
	}
}
