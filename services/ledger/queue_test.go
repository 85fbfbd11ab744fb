package ledger_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Commands that queue for one aggregate are decided and stored together.

var voteKey = aggregate.Key{Kind: aggregate.Decision, ID: "a:0:d"}

// pausableClock is a clock that a test can stop: the ledger blocks on it while it decides a command, and others queue up.
type pausableClock struct {
	gate  atomic.Pointer[chan struct{}]
	ticks atomic.Int64
}

func (c *pausableClock) now() time.Time {
	if gate := c.gate.Load(); gate != nil {
		<-*gate
	}
	return time.Date(2026, 3, 5, 16, 0, 0, int(c.ticks.Add(1))*1000, time.UTC)
}

func openLargeVote(f *fixture, people int) {
	f.t.Helper()

	sealed := &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{}}}
	enrol := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "a"}
	seat, open := &commandv1.SeatParticipants{Workspace: "dsm", Session: "a:0"}, &commandv1.OpenVoting{Workspace: "dsm", Decision: voteKey.ID}
	for i := range people {
		voter := fmt.Sprint("p", i)
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: voter, Constituency: "user"})
		seat.Seats = append(seat.Seats, &eventv1.ParticipantSeated{Participant: voter})
		open.Electors = append(open.Electors, &eventv1.Elector{Participant: voter, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true})
	}

	f.mustSend(foundWorkspace())
	f.mustSend(initiative("a"))
	f.mustSend(
		newCommand(enrol), newCommand(&commandv1.ProposeItem{Workspace: "dsm", Item: "a:i", Title: sealed}), session("a:0"),
	)
	f.mustSend(newCommand(&commandv1.OpenSession{Workspace: "dsm", Session: "a:0"}))
	f.mustSend(newCommand(seat))
	f.mustSend(newCommand(&commandv1.PoseDecision{Workspace: "dsm", Decision: voteKey.ID, Item: "a:i", Question: sealed}))
	f.mustSend(newCommand(open))
}

func ballot(voter int) *commandv1.Command {
	return newCommand(&commandv1.CastBallots{
		Workspace: "dsm", Decision: voteKey.ID,
		Ballots: []*eventv1.BallotCast{{Participant: fmt.Sprint("p", voter), Choice: eventv1.Choice_CHOICE_FOR}},
	})
}

// commandResult is the receipt or the error code that a client gets.
type commandResult struct {
	sequence uint64
	commits  uint32
	code     string
}

// sendQueued blocks the first command until all others queue behind it, and returns the results in the order of the
// commands.
func (f *fixture) sendQueued(clock *pausableClock, commands ...*commandv1.Command) []commandResult {
	f.t.Helper()

	results := make([]commandResult, len(commands))
	var senders sync.WaitGroup

	sendAsync := func(i int) {
		senders.Go(func() {
			r, err := f.send(commands[i])
			results[i] = commandResult{r.Sequence, r.Commits, decider.CodeOf(err)}
		})
	}

	gate := make(chan struct{})
	clock.gate.Store(&gate)

	for i := range commands {
		sendAsync(i)
		for end := time.Now().Add(time.Minute); f.ledger.Waiting("dsm", voteKey) != i; time.Sleep(time.Millisecond) {
			if time.Now().After(end) {
				f.t.Fatalf("%d wait, want %d", f.ledger.Waiting("dsm", voteKey), i)
			}
		}
	}

	clock.gate.Store(nil)
	close(gate)
	senders.Wait()

	return results
}

func TestQueuedBallotsAreStoredTogetherWithSeparateReceipts(t *testing.T) {
	t.Parallel()

	clock := &pausableClock{}
	f := startLedger(t, clock.now)
	const people = 40
	openLargeVote(f, people)
	before := uint64(len(f.commits()))
	var commands []*commandv1.Command

	for i := range people {
		commands = append(commands, ballot(i))
	}

	// a repeated ballot, and one of a participant who has no vote
	commands = append(commands, commands[7], ballot(people))
	results := f.sendQueued(clock, commands...)
	log := f.commits()
	times := map[time.Time]int{}

	for i, a := range results[:people] {
		if a != (commandResult{before + 1 + uint64(i), 1, ""}) || log[a.sequence-1].Commit.Id != commands[i].Id {
			t.Errorf("ballot %d got %v, want the sequence of its own commit", i, a)
		}
		times[log[a.sequence-1].Commit.RecordedAt.AsTime()]++
	}

	if len(times) != 2 { // the first ballot, and all that queued behind it
		t.Errorf("stored in %d rounds, want 2", len(times))
	}
	if again := results[people]; again != (commandResult{results[7].sequence, 0, ""}) {
		t.Errorf("the same ballot again got %v, want the sequence of %v", again, results[7])
	}
	if results[people+1].code != "decision/not-in-electorate" {
		t.Errorf("without a vote: got %v, want decision/not-in-electorate", results[people+1])
	}
	if len(log) != int(before)+people {
		t.Errorf("%d commits, want %d", len(log), int(before)+people)
	}
}

// The ledger decides queued commands in order of arrival, each on the result of those before it.
func TestAnotherMethodUnderAUsedIDIsRefused(t *testing.T) {
	t.Parallel()

	clock := &pausableClock{}
	f := startLedger(t, clock.now)
	openLargeVote(f, 5)
	closeUnder := func(used *commandv1.Command) *commandv1.Command {
		closing := newCommand(&commandv1.CloseVoting{Workspace: "dsm", Decision: voteKey.ID})
		closing.Id = used.Id
		return closing
	}

	stored, queued := ballot(0), ballot(1)
	results := f.sendQueued(clock, stored, queued, closeUnder(stored), closeUnder(queued), queued, ballot(2))
	for i, want := range []string{"", "", "command/id-reused", "command/id-reused", "", ""} {
		if results[i].code != want {
			t.Errorf("%d was answered %v, want %q", i, results[i], want)
		}
	}

	if _, err := f.send(closeUnder(stored)); decider.CodeOf(err) != "command/id-reused" {
		t.Errorf("alone it was answered %v, want command/id-reused", err)
	}
}

func TestBallotQueuedBehindTheCloseIsRefused(t *testing.T) {
	t.Parallel()

	clock := &pausableClock{}
	f := startLedger(t, clock.now)
	openLargeVote(f, 20)
	closing := newCommand(&commandv1.CloseVoting{Workspace: "dsm", Decision: voteKey.ID})
	results := f.sendQueued(
		clock, ballot(0), ballot(1), ballot(2), closing, ballot(3), closing,
		newCommand(&commandv1.CloseVoting{Workspace: "dsm", Decision: voteKey.ID}),
	)

	for i, want := range []string{"", "", "", "", "decision/not-open", "", ""} {
		if results[i].code != want {
			t.Errorf("%d was answered %v, want %q", i, results[i], want)
		}
	}

	if last := results[3].sequence; results[5] != (commandResult{last, 0, ""}) ||
		results[6] != (commandResult{last, 0, ""}) {
		t.Errorf("closed at %d; closing again got %v and %v, want the same sequence", last, results[5], results[6])
	}

	var tally *eventv1.Tally
	for _, r := range f.commits() {
		for _, e := range r.Commit.Events {
			if c := e.GetVotingClosed(); c != nil {
				tally = c.Tally
			}
		}
	}

	if tally.GetFor() != 3 {
		t.Errorf("counted %v, want 3 for", tally)
	}
}

// After a conflict the slower of two ledgers reads the vote again: the log has every ballot exactly once.
func TestTwoLedgersAcceptBallotsOfOneVote(t *testing.T) {
	t.Parallel()

	f := startTwoLedgers(t)
	const people = 150
	openLargeVote(f, people)
	before := len(f.commits())
	var senders sync.WaitGroup
	var sent [people]*commandv1.Command

	for i := range people {
		sent[i] = ballot(i)
		senders.Go(func() {
			for { // the ledger reports a lasting conflict, and the client retries
				_, err := f.send(sent[i])
				if code := decider.CodeOf(err); code == "eventlog/conflict" {
					continue
				} else if err != nil {
					t.Errorf("ballot %d: %v", i, err)
				}
				return
			}
		})
	}

	senders.Wait()
	seen := map[string]int{}
	for _, r := range f.commits()[before:] {
		seen[r.Commit.Id]++
	}

	for i, c := range sent {
		if seen[c.Id] != 1 {
			t.Errorf("ballot %d is in the log %d times, want once", i, seen[c.Id])
		}
	}
}
