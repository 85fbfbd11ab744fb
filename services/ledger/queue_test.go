package ledger_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/aggregate"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Commands that queue for one aggregate are decided and stored together.

var theVote = aggregate.Key{Kind: aggregate.Decision, ID: "a:0:d"}

// pausableClock is a clock that a test can stop: the ledger blocks on it while it decides a command, and others queue up.
type pausableClock struct {
	gate atomic.Pointer[chan struct{}]
	n    atomic.Int64
}

func (h *pausableClock) now() time.Time {
	if gate := h.gate.Load(); gate != nil {
		<-*gate
	}
	return time.Date(2026, 3, 5, 16, 0, 0, int(h.n.Add(1))*1000, time.UTC)
}

// openLargeVote opens a vote with the given number of participants, named p0, p1 and so on, all present in the session.
func openLargeVote(d *testLedger, people int) {
	d.t.Helper()

	sealed := &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{}}}
	enrol := &commandv1.EnrolParticipants{Workspace: "dsm", Initiative: "a"}
	seat, open := &commandv1.SeatParticipants{Workspace: "dsm", Session: "a:0"}, &commandv1.OpenVoting{Workspace: "dsm", Decision: theVote.ID}
	for i := range people {
		who := fmt.Sprint("p", i)
		enrol.Enrolments = append(enrol.Enrolments, &commandv1.Enrolment{Participant: who, Constituency: "user"})
		seat.Seats = append(seat.Seats, &eventv1.ParticipantSeated{Participant: who})
		open.Electors = append(open.Electors, &eventv1.Elector{Participant: who, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true})
	}

	d.must(foundWorkspace())
	d.must(initiative("a"))
	d.must(
		newCommand(enrol), newCommand(&commandv1.ProposeItem{Workspace: "dsm", Item: "a:i", Title: sealed}), session("a:0"),
	)
	d.must(newCommand(&commandv1.OpenSession{Workspace: "dsm", Session: "a:0"}))
	d.must(newCommand(seat))
	d.must(newCommand(&commandv1.PoseDecision{Workspace: "dsm", Decision: theVote.ID, Item: "a:i", Question: sealed}))
	d.must(newCommand(open))
}

func ballot(who int) *commandv1.Command {
	return newCommand(&commandv1.CastBallots{
		Workspace: "dsm", Decision: theVote.ID,
		Ballots: []*eventv1.BallotCast{{Participant: fmt.Sprint("p", who), Choice: eventv1.Choice_CHOICE_FOR}},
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
func (d *testLedger) sendQueued(clock *pausableClock, commands ...*commandv1.Command) []commandResult {
	d.t.Helper()

	answers := make([]commandResult, len(commands))
	var all sync.WaitGroup

	ask := func(i int) {
		all.Go(func() {
			r, err := d.send(commands[i])
			answers[i] = commandResult{r.Sequence, r.Commits, decider.CodeOf(err)}
		})
	}

	gate := make(chan struct{})
	clock.gate.Store(&gate)

	for i := range commands {
		ask(i)
		for end := time.Now().Add(time.Minute); d.ledger.Waiting("dsm", theVote) != i; time.Sleep(time.Millisecond) {
			if time.Now().After(end) {
				d.t.Fatalf("%d wait, want %d", d.ledger.Waiting("dsm", theVote), i)
			}
		}
	}

	clock.gate.Store(nil)
	close(gate)
	all.Wait()

	return answers
}

func TestQueuedBallotsAreStoredTogetherWithSeparateReceipts(t *testing.T) {
	t.Parallel()

	clock := &pausableClock{}
	d := open(t, clock.now)
	const people = 40
	openLargeVote(d, people)
	before := uint64(len(d.commits()))
	var commands []*commandv1.Command

	for i := range people {
		commands = append(commands, ballot(i))
	}

	// a repeated ballot, and one of a participant who has no vote
	commands = append(commands, commands[7], ballot(people))
	answers := d.sendQueued(clock, commands...)
	log := d.commits()
	times := map[time.Time]int{}

	for i, a := range answers[:people] {
		if a != (commandResult{before + 1 + uint64(i), 1, ""}) || log[a.sequence-1].Commit.Id != commands[i].Id {
			t.Errorf("ballot %d was answered %v", i, a)
		}
		times[log[a.sequence-1].Commit.RecordedAt.AsTime()]++
	}

	if len(times) != 2 { // the first ballot, and all that queued behind it
		t.Errorf("stored in %d rounds, want 2", len(times))
	}
	if again := answers[people]; again != (commandResult{answers[7].sequence, 0, ""}) {
		t.Errorf("the same ballot again: %v, the first time %v", again, answers[7])
	}
	if answers[people+1].code != "decision/not-in-electorate" {
		t.Errorf("without a vote: %v", answers[people+1])
	}
	if len(log) != int(before)+people {
		t.Errorf("%d commits, want %d", len(log), int(before)+people)
	}
}

// The ledger decides queued commands in order of arrival, each on the result of those before it.
func TestBallotQueuedBehindTheCloseIsRefused(t *testing.T) {
	t.Parallel()

	clock := &pausableClock{}
	d := open(t, clock.now)
	openLargeVote(d, 20)
	closing := newCommand(&commandv1.CloseVoting{Workspace: "dsm", Decision: theVote.ID})
	answers := d.sendQueued(
		clock, ballot(0), ballot(1), ballot(2), closing, ballot(3), closing,
		newCommand(&commandv1.CloseVoting{Workspace: "dsm", Decision: theVote.ID}),
	)

	for i, want := range []string{"", "", "", "", "decision/not-open", "", ""} {
		if answers[i].code != want {
			t.Errorf("%d was answered %v, want %q", i, answers[i], want)
		}
	}

	if last := answers[3].sequence; answers[5] != (commandResult{last, 0, ""}) ||
		answers[6] != (commandResult{last, 0, ""}) {
		t.Errorf("closed at %d, and again: %v, %v", last, answers[5], answers[6])
	}

	var tally *eventv1.Tally
	for _, r := range d.commits() {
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

	d := open(t, nil)
	d.startSecondLedger()
	const people = 150
	openLargeVote(d, people)
	before := len(d.commits())
	var all sync.WaitGroup
	var sent [people]*commandv1.Command

	for i := range people {
		sent[i] = ballot(i)
		all.Go(func() {
			for { // the ledger reports a lasting conflict, and the client retries
				_, err := d.send(sent[i])
				if code := decider.CodeOf(err); code == "eventlog/conflict" {
					continue
				} else if err != nil {
					t.Errorf("ballot %d: %v", i, err)
				}
				return
			}
		})
	}

	all.Wait()
	seen := map[string]int{}
	for _, r := range d.commits()[before:] {
		seen[r.Commit.Id]++
	}

	for i, c := range sent {
		if seen[c.Id] != 1 {
			t.Errorf("ballot %d is there %d times", i, seen[c.Id])
		}
	}
}
