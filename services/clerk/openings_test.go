package clerk_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

func TestRestartContinuesAtTheStoredPosition(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	stop := env.startClerk(nil)
	far := time.Now().Add(time.Hour)
	env.vote("dsm", far, "a:1:d1")
	env.waitUntil("the position is stored", func() bool { return env.timerSequence("timer.position.dsm") > 0 })
	first := env.timerSequence("timer.at.dsm.a:1:d1")
	stop()
	env.startClerk(nil)
	env.vote("dsm", far, "a:1:d2")
	env.waitUntil("the second timer is set", func() bool { return env.timerSequence("timer.at.dsm.a:1:d2") > 0 })

	if env.timerSequence("timer.at.dsm.a:1:d1") != first {
		t.Error("the first timer was set again after the restart, want it unchanged")
	}
}

// Without timers the position is stored every thousand commits.
func TestPositionIsStoredWithoutTimers(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	env.startClerk(nil)
	env.timerStream()

	for i := range 11 {
		item := fmt.Sprint("a:many-", i) // one item takes at most a thousand descriptions
		batch := []any{&commandv1.ProposeItem{Workspace: "dsm", Item: item}}
		for range 99 {
			batch = append(batch, &commandv1.DescribeItem{Workspace: "dsm", Item: item})
		}
		env.mustSend("dsm", batch...)
	}

	env.waitUntil("the position is stored", func() bool { return env.timerSequence("timer.position.dsm") > 0 })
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
			env := newTestEnv(t, natsserver.Options{})
			env.startLedger()
			env.foundWorkspace("dsm")
			env.startClerk(nil)() // creates the stream, then stops
			env.publishTimer("timer.position.dsm", position)
			env.mustSend("dsm", openVoteCommands("dsm", "a:1:d", time.Now())...)
			env.startClerk(nil)
			env.waitUntil("the vote closes", env.closed("dsm", "a:1:d"))
		})
	}
}

// An unknown event or a hole stops the reading of this log only.
func TestDamagedLogStopsOnlyItsOwnReader(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")

	js, err := jetstream.NewWithAPIPrefix(env.connect(bus.Ledger), bus.LogAPI)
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

	env.startClerk(nil)
	env.waitUntil("the hole is logged", env.output.contains("eventlog/hole expected=1 found=2 workspace=holey"))

	if !strings.Contains(env.output.String(), "level=ERROR") {
		t.Error("the log has no line of level ERROR, want one for the hole")
	}

	env.waitUntil("the strange record is logged", env.output.contains("eventlog/unknown-event"))
	env.vote("dsm", time.Now().Add(shortDeadline), "a:1:d")
	env.waitUntil("the vote of a sound log closes", env.closed("dsm", "a:1:d"))

	for _, ws := range []string{"holey", "strange"} {
		if env.timerSequence("timer.position."+ws) > 0 {
			t.Errorf("%s has a stored position, want none before the damage", ws)
		}
	}
}

func TestManyVotesInManyWorkspacesAllClose(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	workspaces, votes := []string{"w1", "w2", "w3", "w4", "w5"}, []string{"a:1:d1", "a:1:d2", "a:1:d3", "a:1:d4"}
	for _, ws := range workspaces {
		env.foundWorkspace(ws)
	}

	env.startClerk(nil)
	closesAt := map[string]time.Time{}
	for _, ws := range workspaces {
		closesAt[ws] = time.Now().Add(shortDeadline)
		env.vote(ws, closesAt[ws], votes...)
	}

	var latest time.Duration
	for _, ws := range workspaces {
		for _, decisionID := range votes {
			env.waitUntil(ws+" "+decisionID+" closes", env.closed(ws, decisionID))
			env.wantClosedOnce(ws, decisionID, closesAt[ws])
			closed := env.closings(ws, decisionID)[0]
			latest = max(latest, closed.RecordedAt.AsTime().Sub(closesAt[ws]))
			if closed.event.Outcome != eventv1.Outcome_OUTCOME_ADOPTED {
				t.Errorf("outcome of %s %s = %v, want adopted", ws, decisionID, closed.event.Outcome)
			}
		}
	}

	t.Logf("the last of %d votes closed %v after the deadline", len(workspaces)*len(votes), latest)
}
