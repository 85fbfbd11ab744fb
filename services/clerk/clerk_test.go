package clerk_test

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/nats-io/nats.go/jetstream"
	"google.golang.org/protobuf/types/known/timestamppb"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decision"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/clerk"
)

// shortDeadline is a deadline that passes during the test. Tests send all that must precede it in one batch; slower
// preparations use retryWithMoreTime.
const shortDeadline = time.Second

func TestClerkClosesVoteAtItsDeadline(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	env.startClerk(nil)
	closesAt := time.Now().Add(shortDeadline)
	env.vote("dsm", closesAt, "a:1:d")
	env.waitUntil("the vote closes", env.closed("dsm", "a:1:d"))
	env.wantClosedOnce("dsm", "a:1:d", closesAt)
	closed := env.closings("dsm", "a:1:d")[0]
	t.Logf("closed %v after its deadline", closed.RecordedAt.AsTime().Sub(closesAt))

	if closed.event.Outcome != eventv1.Outcome_OUTCOME_ADOPTED {
		t.Errorf("outcome = %v, want adopted", closed.event.Outcome)
	}
	if closed.Correlation != "a-correlation" || closed.Causation != "timer.due.dsm.a:1:d@8" {
		t.Errorf("correlation %q, causation %q; want those of the opening and of its timer", closed.Correlation, closed.Causation)
	}

	env.waitUntil("the timer is gone", func() bool {
		return env.timerSequence("timer.due.dsm.a:1:d") == 0 && env.timerSequence("timer.at.dsm.a:1:d") == 0
	})
}

func TestVoteWithoutDeadlineStaysOpen(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	env.startClerk(nil)
	env.vote("dsm", time.Time{}, "a:1:open")
	env.vote("dsm", time.Date(2400, 1, 1, 0, 0, 0, 0, time.UTC), "a:1:far") // beyond the range of the server's timestamps
	env.vote("dsm", time.Now().Add(shortDeadline), "a:1:d")
	env.waitUntil("the vote with a deadline closes", env.closed("dsm", "a:1:d"))

	for _, decisionID := range []string{"a:1:open", "a:1:far"} {
		if len(env.closings("dsm", decisionID)) > 0 {
			t.Errorf("%s was closed, want it open", decisionID)
		}
		env.wantNoTimer(decisionID)
	}
}

// A correction may record a whole vote, from opening to close, in one commit.
func TestVoteClosedByACorrectionHasNoTimer(t *testing.T) {
	t.Parallel()
	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	env.startClerk(nil)
	env.vote("dsm", time.Time{}, "a:1:d1")
	far := time.Now().Add(time.Hour)
	env.mustSend("dsm", reopen("dsm", "a:1:d1", far, &commandv1.CloseVoting{Workspace: "dsm", Decision: "a:1:d1"}))
	env.vote("dsm", far, "a:1:d2")
	env.waitUntil("the vote after it has a timer", func() bool { return env.timerSequence("timer.at.dsm.a:1:d2") > 0 })
	env.wantNoTimer("a:1:d1")
}

func TestPastDeadlineClosesTheVoteAtOnce(t *testing.T) {
	t.Parallel()
	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")

	for decisionID, closesAt := range map[string]time.Time{"a:1:d1": time.Now().Add(-time.Hour), "a:1:d2": time.Date(1600, 1, 1, 0, 0, 0, 0, time.UTC)} {
		env.mustSend("dsm", openVoteCommands("dsm", decisionID, closesAt)...)
	}

	env.startClerk(nil)
	env.waitUntil("the votes close", func() bool { return env.closed("dsm", "a:1:d1")() && env.closed("dsm", "a:1:d2")() })
}

func TestBallotAfterTheDeadlineIsRefused(t *testing.T) {
	t.Parallel()
	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	env.mustSend("dsm", openVoteCommands("dsm", "a:1:d", time.Now().Add(-time.Second))...)
	wantCode(t, env.send("dsm", ballot("dsm", "a:1:d")), "decision/too-late") // no clerk has closed the vote yet
	env.startClerk(nil)
	env.waitUntil("the vote closes", env.closed("dsm", "a:1:d"))
	wantCode(t, env.send("dsm", ballot("dsm", "a:1:d")), "decision/not-open")
}

func TestKilledClerkLosesNoDeadline(t *testing.T) {
	t.Parallel()

	retryWithMoreTime(t, func(within time.Duration) bool {
		env := newTestEnv(t, natsserver.Options{Listen: "127.0.0.1:0"})
		env.startLedger()
		env.foundWorkspace("dsm")
		kill := env.startProcess()
		closesAt := time.Now().Add(within)
		env.vote("dsm", closesAt, "a:1:d")
		env.waitUntil("the timer is set", func() bool { return env.timerSequence("timer.at.dsm.a:1:d") > 0 || passed(closesAt) })
		kill()

		if passed(closesAt) {
			return false
		}

		env.waitUntil("the timer fires without a clerk", func() bool { return env.timerSequence("timer.due.dsm.a:1:d") > 0 })
		if len(env.closings("dsm", "a:1:d")) > 0 {
			t.Fatal("the vote was closed without a clerk, want it open")
		}

		env.startClerk(nil)
		env.waitUntil("the vote closes", env.closed("dsm", "a:1:d"))
		env.wantClosedOnce("dsm", "a:1:d", closesAt)

		return true
	})
}

func TestTimerFiresAfterAServerOutage(t *testing.T) {
	t.Parallel()

	retryWithMoreTime(t, func(within time.Duration) bool {
		dir := t.TempDir()
		env := newTestEnv(t, natsserver.Options{StoreDir: dir, Temporary: true})
		stopLedger := env.startLedger()
		env.foundWorkspace("dsm")
		stop := env.startClerk(nil)
		closesAt := time.Now().Add(within)
		env.vote("dsm", closesAt, "a:1:d")
		env.waitUntil("the timer is set", func() bool { return env.timerSequence("timer.at.dsm.a:1:d") > 0 || passed(closesAt) })
		stop()
		stopLedger()
		env.server.Shutdown()

		if passed(closesAt) {
			return false
		}

		env.waitUntil("the deadline passes", func() bool { return passed(closesAt) })
		env = newTestEnv(t, natsserver.Options{StoreDir: dir, Temporary: true})
		env.startLedger()
		env.startClerk(nil)
		env.waitUntil("the vote closes", env.closed("dsm", "a:1:d"))
		env.wantClosedOnce("dsm", "a:1:d", closesAt)

		return true
	})
}

func TestTwoClerksCloseOnce(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	env.startClerk(nil)
	env.startClerk(nil)
	closesAt, votes := time.Now().Add(shortDeadline), []string{"a:1:d1", "a:1:d2", "a:1:d3", "a:1:d4"}
	env.vote("dsm", closesAt, votes...)

	env.waitUntil("every timer is acknowledged", func() bool {
		consumer := env.dueConsumer()
		return consumer.Delivered.Consumer >= 4 && consumer.NumPending == 0 && consumer.NumAckPending == 0
	})

	for _, decisionID := range votes {
		env.wantClosedOnce("dsm", decisionID, closesAt)
	}
}

func TestDeadlineWaitsForTheLedger(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	stop := env.startLedger()
	env.foundWorkspace("dsm")
	closesAt := time.Now().Add(shortDeadline)
	env.vote("dsm", closesAt, "a:1:d")
	stop()
	env.startClerk(nil) // started late, so that even on a slow machine there is no ledger at the deadline
	env.waitUntil("the timer is redelivered", func() bool { return env.dueConsumer().NumRedelivered > 0 })

	if len(env.closings("dsm", "a:1:d")) > 0 {
		t.Fatal("the vote was closed without a ledger, want it open")
	}

	env.startLedger()
	env.waitUntil("the vote closes", env.closed("dsm", "a:1:d"))
	env.wantClosedOnce("dsm", "a:1:d", closesAt)
}

func TestClerkFollowsNewWorkspaces(t *testing.T) {
	t.Parallel()
	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.startClerk(nil)
	env.foundWorkspace("late")
	env.mustSend("late", openVoteCommands("late", "a:1:d", time.Now())...)
	env.waitUntil("the vote closes", env.closed("late", "a:1:d"))
}

func TestReopenedVoteHasOnlyItsNewDeadline(t *testing.T) {
	t.Parallel()

	retryWithMoreTime(t, func(within time.Duration) bool {
		env := newTestEnv(t, natsserver.Options{})
		env.startLedger()
		env.foundWorkspace("dsm")
		env.startClerk(nil)
		first := time.Now().Add(within)
		env.vote("dsm", first, "a:1:d")
		env.waitUntil("the timer is set", func() bool { return env.timerSequence("timer.at.dsm.a:1:d") > 0 || passed(first) })
		before := env.timerSequence("timer.at.dsm.a:1:d")
		second := first.Add(time.Second)
		err := env.send("dsm", reopen("dsm", "a:1:d", second))

		env.waitUntil("the timer is replaced", func() bool {
			return env.timerSequence("timer.at.dsm.a:1:d") > before || passed(first)
		})

		if passed(first) {
			return false
		}
		if err != nil {
			t.Fatal(err)
		}

		env.waitUntil("the vote closes", env.closed("dsm", "a:1:d"))
		env.wantClosedOnce("dsm", "a:1:d", second)
		return true
	})
}

// The second opening has no deadline, so it does not replace the first timer. That timer fires and must do nothing.
func TestTimerOfEarlierOpeningClosesNothing(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	env.startClerk(nil)

	// in one batch, so that even a slow machine is before the deadline
	env.mustSend("dsm", append(
		openVoteCommands("dsm", "a:1:d", time.Now().Add(shortDeadline)), reopen("dsm", "a:1:d", time.Time{}),
	)...)

	env.waitUntil("the timer is acknowledged", func() bool {
		consumer := env.dueConsumer()
		return consumer.Delivered.Consumer == 1 && consumer.NumAckPending == 0
	})

	if len(env.closings("dsm", "a:1:d")) > 0 {
		t.Error("a vote without a deadline was closed by an earlier timer, want it open")
	}
}

func TestTimerIgnoresClosedAndStruckVotes(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	env.startClerk(nil)
	closesAt := time.Now().Add(shortDeadline)

	// in one batch, before the deadline
	env.mustSend("dsm", append(openVoteCommands("dsm", "a:1:closed", closesAt), &commandv1.CloseVoting{
		Workspace: "dsm", Decision: "a:1:closed",
	})...)
	env.mustSend("dsm", append(openVoteCommands("dsm", "a:1:struck", closesAt), &commandv1.StrikeDecision{
		Workspace: "dsm", Decision: "a:1:struck", Reason: reopen("", "", closesAt).Reason,
	})...)

	env.waitUntil("both timers are acknowledged", func() bool {
		consumer := env.dueConsumer()
		return consumer.Delivered.Consumer == 2 && consumer.NumAckPending == 0
	})

	if closings := env.closings("dsm", "a:1:closed"); len(closings) != 1 || closings[0].event.ByDeadline {
		t.Errorf("closings = %v, want one, not by the deadline", closings)
	}
	if n := len(env.closings("dsm", "a:1:struck")); n != 0 {
		t.Errorf("a struck vote was closed %d times, want 0", n)
	}
}

// After the text changed, the group has not voted on the new text yet. The clerk must not close the vote, and must
// not retry the timer.
func TestClerkLeavesAmendedVotesOpen(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	env.startClerk(nil)
	const decisionID = "a:1:d"
	closesAt := time.Now().Add(shortDeadline)
	commands := openVoteCommands("dsm", decisionID, closesAt)
	commands[1] = &commandv1.WriteCharter{Workspace: "dsm", Decision: decisionID, Charter: &eventv1.Charter{Rule: &eventv1.Rule{Method: eventv1.Method_METHOD_CONSENT}}}
	objection := ballot("dsm", decisionID)
	objection.Ballots[0].Choice = eventv1.Choice_CHOICE_AGAINST
	env.mustSend("dsm", append(commands, objection, &commandv1.AmendProposal{Workspace: "dsm", Decision: decisionID, Text: reopen("", "", closesAt).Reason})...)

	env.waitUntil("the timer is acknowledged", func() bool {
		consumer := env.dueConsumer()
		return consumer.Delivered.Consumer == 1 && consumer.NumAckPending == 0
	})

	if n := len(env.closings("dsm", decisionID)); n != 0 {
		t.Errorf("the amended vote was closed %d times, want 0", n)
	}
	if late := time.Since(closesAt); late < 0 {
		t.Errorf("the timer was acknowledged %v before the deadline, want after it", -late)
	}

	env.mustSend("dsm", &commandv1.BeginRound{Workspace: "dsm", Decision: decisionID, Round: eventv1.Round_ROUND_CONSENT}, ballot("dsm", decisionID))
	env.mustSend("dsm", &commandv1.CloseVoting{Workspace: "dsm", Decision: decisionID})

	if closings := env.closings("dsm", decisionID); len(closings) != 1 || closings[0].event.ByDeadline {
		t.Errorf("closings = %v, want one, not by the deadline", closings)
	}
}

func TestClerkWaitsForItsOwnClock(t *testing.T) {
	t.Parallel()
	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	const slow = 1500 * time.Millisecond
	env.startClerk(func() time.Time { return time.Now().Add(-slow) })
	closesAt := time.Now().Add(shortDeadline)
	env.vote("dsm", closesAt, "a:1:d")
	env.waitUntil("the vote closes", env.closed("dsm", "a:1:d"))
	env.wantClosedOnce("dsm", "a:1:d", closesAt.Add(slow))
}

func TestClerkKeepsDeadlinesOfAFastClock(t *testing.T) {
	t.Parallel()
	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	fastClock := func() time.Time { return time.Now().Add(24 * time.Hour) }
	env.startClerk(fastClock)

	env.vote("dsm", fastClock().Add(shortDeadline), "a:1:d")
	env.waitUntil("the vote closes", env.closed("dsm", "a:1:d"))
}

// A timer for an opening that the log does not have is retried, and an unreadable one is dropped. Neither may delay
// other timers.
func TestFailingTimerDelaysNoOther(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	env.startClerk(nil)
	env.publishTimer("timer.due.dsm.a:1:ghost", `{"opened":4711}`)
	env.publishTimer("timer.due.nowhere.a:1:d", `{"opened":1}`)
	env.publishTimer("timer.due.dsm.a:1:odd", `what`)
	env.waitUntil("the failing timer is redelivered", func() bool { return env.dueConsumer().NumRedelivered > 0 })
	closesAt := time.Now().Add(shortDeadline)
	env.vote("dsm", closesAt, "a:1:d")
	env.waitUntil("the vote closes", env.closed("dsm", "a:1:d"))
	env.wantClosedOnce("dsm", "a:1:d", closesAt)

	if env.timerSequence("timer.due.dsm.a:1:ghost") == 0 {
		t.Error("the failing timer is gone, want it kept for a retry")
	}

	for _, gone := range []string{"timer.due.nowhere.a:1:d", "timer.due.dsm.a:1:odd"} {
		env.waitUntil(gone+" is dropped", func() bool { return env.timerSequence(gone) == 0 })
	}
}

func TestStartRefusesTimersWithOtherSettings(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	nc := env.connect(bus.Clerk)
	js, err := jetstream.New(nc)
	if err != nil {
		t.Fatal(err)
	}

	if _, err := js.CreateStream(t.Context(), jetstream.StreamConfig{Name: "TIMERS", Subjects: []string{"timer.>"}, MaxAge: time.Hour}); err != nil {
		t.Fatal(err)
	}

	started, err := clerk.Start(t.Context(), clerk.Options{Conn: nc, Logger: env.output.logger()})
	wantCode(t, err, clerk.CodeTimersMisconfigured)

	if started != nil {
		t.Error("Start returned a clerk with its error, want nil")
	}
}

func TestClerkCannotStartWithoutAServer(t *testing.T) {
	t.Parallel()
	env := newTestEnv(t, natsserver.Options{})
	nc := env.connect(bus.Clerk)
	env.server.Shutdown()
	_, err := clerk.Start(t.Context(), clerk.Options{Conn: nc, Logger: env.output.logger()})
	wantCode(t, err, clerk.CodeTimersUnavailable)
}

// Stopping once, stopping twice and ending the context all end the clerk without errors. Timers that are due then
// wait for the next clerk.
func TestStoppedClerkTakesNoTimers(t *testing.T) {
	t.Parallel()

	retryWithMoreTime(t, func(within time.Duration) bool {
		env := newTestEnv(t, natsserver.Options{})
		env.startLedger()
		env.foundWorkspace("dsm")
		stop := env.startClerk(nil)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()

		other, err := clerk.Start(ctx, clerk.Options{Conn: env.connect(bus.Clerk), Logger: env.output.logger()})
		if err != nil {
			t.Fatal(err)
		}

		closesAt := time.Now().Add(within)
		env.mustSend("dsm", openVoteCommands("dsm", "a:1:d", closesAt)...)
		env.waitUntil("the timer is set", func() bool { return env.timerSequence("timer.at.dsm.a:1:d") > 0 || passed(closesAt) })
		stop()
		stop()
		cancel()
		other.Stop()

		if passed(closesAt) {
			return false
		}

		env.waitUntil("the timer fires", func() bool { return env.timerSequence("timer.due.dsm.a:1:d") > 0 })
		if n := env.dueConsumer().Delivered.Consumer; n != 0 {
			t.Errorf("%d timers were delivered to stopped clerks, want 0", n)
		}
		if s := env.output.String(); strings.Contains(s, "level=ERROR") || strings.Contains(s, "level=WARN") {
			t.Errorf("log of stopped clerks:\n%s\nwant no warning or error", s)
		}

		return true
	})
}

// A dispute ends when the participant who raised it does not answer a proposed settlement within 30 days.
func TestADisputeWithoutAnAnswerLapses(t *testing.T) {
	t.Parallel()

	env := newTestEnv(t, natsserver.Options{})
	env.startLedger()
	env.foundWorkspace("dsm")
	env.startClerk(nil)

	propose := func(decisionID string, ago time.Duration) *commandv1.Command {
		settle := command(&commandv1.SettleDispute{Workspace: "dsm", Decision: decisionID})
		settle.OccurredAt = timestamppb.New(time.Now().Add(-ago))
		return settle
	}

	for _, decisionID := range []string{"a:1:d1", "a:1:d2"} {
		env.vote("dsm", time.Time{}, decisionID)
		env.mustSend("dsm", &commandv1.CloseVoting{Workspace: "dsm", Decision: decisionID}, &commandv1.ContestMinutes{Workspace: "dsm", Decision: decisionID, By: "p1"})
	}

	env.mustSend("dsm", propose("a:1:d1", 24*time.Hour)) // recent enough to wait for an answer
	env.mustSend("dsm", propose("a:1:d2", decision.LapsesAfter-shortDeadline))

	lastCommit := func(decisionID string) *eventv1.Commit {
		commits, err := env.log.Load(t.Context(), "dsm", "decision", decisionID, 0)
		if err != nil {
			t.Fatal(err)
		}
		return commits[len(commits)-1].Commit
	}

	env.waitUntil("the dispute lapses", func() bool { return lastCommit("a:1:d2").Events[0].GetDisputeSettled() != nil })
	if lapse := lastCommit("a:1:d2"); lapse.Events[0].GetDisputeSettled().End != eventv1.DisputeEnd_DISPUTE_END_LAPSED || lapse.Actor.GetCapacity() != eventv1.Capacity_CAPACITY_CLERK {
		t.Errorf("last commit = %v, want a lapse by the clerk", lapse)
	}
	if lastCommit("a:1:d1").Events[0].GetSettlementProposed() == nil {
		t.Error("the recent settlement has a later commit, want it to wait for its answer")
	}
}
