package clerk_test

import (
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestRestartContinuesAtTheStoredPosition(t *testing.T) {
	t.Parallel()

	w := open(t, bus.Options{})
	w.ledger()
	w.foundWorkspace("dsm")
	stop := w.clerk(nil)
	far := time.Now().Add(time.Hour)
	w.vote("dsm", far, "a:1:d1")
	w.until("the position is kept", func() bool { return w.timerSequence("timer.position.dsm") > 0 })
	first := w.timerSequence("timer.at.dsm.a:1:d1")
	stop()
	w.clerk(nil)
	w.vote("dsm", far, "a:1:d2")
	w.until("the second timer is set", func() bool { return w.timerSequence("timer.at.dsm.a:1:d2") > 0 })

	if w.timerSequence("timer.at.dsm.a:1:d1") != first {
		t.Error("the first vote was read again")
	}
}

// Without timers the position is stored every thousand commits.
func TestPositionIsStoredWithoutTimers(t *testing.T) {
	t.Parallel()

	w := open(t, bus.Options{})
	w.ledger()
	w.foundWorkspace("dsm")
	w.clerk(nil)
	w.timerStream()

	for range 11 {
		var batch []any
		for range 100 {
			batch = append(batch, &commandv1.DescribeItem{Workspace: "dsm", Item: "a:i"})
		}
		w.must("dsm", batch...)
	}

	w.until("the position is kept", func() bool { return w.timerSequence("timer.position.dsm") > 0 })
}

// After a restore, the log may contain openings that the stored position claims to have passed.
func TestPositionOfAnotherLogIsIgnored(t *testing.T) {
	t.Parallel()

	for name, position := range map[string]string{
		"another commit there": `{"seq":6,"commit":"of-another-log"}`,
		"beyond the end":       `{"seq":4711,"commit":"of-another-log"}`,
		"unreadable":           `what`,
	} {
		t.Run(name, func(t *testing.T) {
			w := open(t, bus.Options{})
			w.ledger()
			w.foundWorkspace("dsm")
			w.clerk(nil)() // creates the stream, then stops
			w.put("timer.position.dsm", position)
			w.must("dsm", openVoteCommands("dsm", "a:1:d", time.Now())...)
			w.clerk(nil)
			w.until("the vote closes", w.closed("dsm", "a:1:d"))
		})
	}
}

// An unknown event or a hole stops the reading of this log only.
func TestDamagedLogStopsOnlyItsOwnReader(t *testing.T) {
	t.Parallel()

	w := open(t, bus.Options{})
	w.ledger()
	w.foundWorkspace("dsm")

	js, err := jetstream.NewWithAPIPrefix(w.connect(bus.Ledger), bus.LogAPI)
	if err != nil {
		t.Fatal(err)
	}

	for ws, publish := range map[string][]string{
		"holey":   {"log.holey.workspace.holey", "log.holey.workspace.holey"}, // the second message replaces the first
		"strange": {"log.strange.decision.a:1:d"},
	} {
		if _, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "LOG_" + ws, Subjects: []string{"log." + ws + ".>"}, MaxMsgsPerSubject: 1, AllowDirect: true}); err != nil {
			t.Fatal(err)
		}
		for _, subject := range publish {
			if _, err := js.Publish(t.Context(), subject, []byte("not a commit")); err != nil {
				t.Fatal(err)
			}
		}
	}

	w.clerk(nil)
	w.until("the hole is told", w.logged.contains("eventlog/hole expected=1 found=2 workspace=holey"))

	if !strings.Contains(w.logged.String(), "level=ERROR") {
		t.Error("the hole is no error")
	}

	w.until("the strange record is told", w.logged.contains("eventlog/unknown-event"))
	w.vote("dsm", time.Now().Add(shortDeadline), "a:1:d")
	w.until("the vote of a sound log closes", w.closed("dsm", "a:1:d"))

	for _, ws := range []string{"holey", "strange"} {
		if w.timerSequence("timer.position."+ws) > 0 {
			t.Errorf("%s was read on", ws)
		}
	}
}

func TestManyVotesInManyWorkspacesAllClose(t *testing.T) {
	t.Parallel()

	w := open(t, bus.Options{})
	w.ledger()
	workspaces, votes := []string{"w1", "w2", "w3", "w4", "w5"}, []string{"a:1:d1", "a:1:d2", "a:1:d3", "a:1:d4"}
	for _, ws := range workspaces {
		w.foundWorkspace(ws)
	}

	w.clerk(nil)
	closesAt := map[string]time.Time{}
	for _, ws := range workspaces {
		closesAt[ws] = time.Now().Add(shortDeadline)
		w.vote(ws, closesAt[ws], votes...)
	}

	var latest time.Duration
	for _, ws := range workspaces {
		for _, d := range votes {
			w.until(ws+" "+d+" closes", w.closed(ws, d))
			w.wantOnce(ws, d, closesAt[ws])
			c := w.closings(ws, d)[0]
			latest = max(latest, c.RecordedAt.AsTime().Sub(closesAt[ws]))
			if c.event.Outcome != eventv1.Outcome_OUTCOME_ADOPTED {
				t.Errorf("%s %s: %v", ws, d, c.event.Outcome)
			}
		}
	}

	t.Logf("the last of %d votes closed %v after the deadline", len(workspaces)*len(votes), latest)
}
