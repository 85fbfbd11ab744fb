package ledger_test

import (
	"fmt"
	"sync"
	"testing"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decider/decidertest"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// A meeting and its votes are separate aggregates. These tests check the rules between them when both change at the
// same moment, also with two ledgers that have separate caches.

func newCommand(body proto.Message) *commandv1.Command {
	cmd := decidertest.Command(body)
	cmd.Id = newID()
	return cmd
}

func (f *fixture) openMeetings(n int) {
	f.t.Helper()

	sealed := &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{}}}
	f.mustSend(foundWorkspace())
	f.mustSend(initiative("a"))
	f.mustSend(newCommand(&commandv1.EnrolParticipants{
		Workspace: "dsm", Initiative: "a",
		Enrolments: []*commandv1.Enrolment{{Participant: "u1", Constituency: "user"}, {
			Participant: "u2", Constituency: "user",
		}},
	}),
		newCommand(&commandv1.ProposeItem{Workspace: "dsm", Item: "a:i", Title: sealed}))

	for i := range n {
		s := fmt.Sprint("a:", i)
		f.mustSend(
			session(s), newCommand(&commandv1.OpenSession{Workspace: "dsm", Session: s}),
			newCommand(&commandv1.PoseDecision{Workspace: "dsm", Decision: s + ":d", Item: "a:i", Question: sealed}),
		)
	}
}

func openVoting(i int) *commandv1.Command {
	voter := func(id string) *eventv1.Elector {
		return &eventv1.Elector{Participant: id, Standing: eventv1.Standing_STANDING_BINDING_VOTE, Present: true}
	}
	return newCommand(&commandv1.OpenVoting{
		Workspace: "dsm", Decision: fmt.Sprintf("a:%d:d", i), Electors: []*eventv1.Elector{voter("u1"), voter("u2")},
	})
}

func closeSession(i int) *commandv1.Command {
	return newCommand(&commandv1.CloseSession{Workspace: "dsm", Session: fmt.Sprint("a:", i)})
}

// A repeated command returns the sequence of its last commit, also of one to another aggregate. Otherwise a client
// that retries could read the meeting as it was before.
func TestRepeatedCommandReturnsSequenceOfItsLastCommit(t *testing.T) {
	t.Parallel()
	f := startLedger(t, nil)
	f.openMeetings(2)

	for _, c := range []*commandv1.Command{openVoting(0), openVoting(1), closeSession(0)} {
		first := f.mustSend(c)
		f.mustSend(session("a:" + c.Id)) // other commits follow
		if again := f.mustSend(c); first.Commits != 2 || again.Sequence != first.Sequence || again.Commits != 0 {
			t.Errorf("%T: receipts %v, then %v; want 2 commits, then none at the same sequence", c.Of, first, again)
		}
	}
}

func (f *fixture) sendConcurrently(commands ...*commandv1.Command) []string {
	codes := make([]string, len(commands))
	var senders sync.WaitGroup
	for i, c := range commands {
		senders.Go(func() {
			if _, err := f.send(c); err != nil {
				codes[i] = decider.CodeOf(err)
			}
		})
	}

	senders.Wait()
	return codes
}

func (f *fixture) eventNames(decision string) (names []string) {
	for _, r := range f.commits() {
		if r.Commit.AggregateId == decision {
			for _, e := range r.Commit.Events {
				names = append(names, e.Name())
			}
		}
	}

	return names
}

const rounds = 25

func TestBallotRacingWithEndOfMeeting(t *testing.T) {
	t.Parallel()

	f := startTwoLedgers(t)
	f.openMeetings(rounds)
	inTime, late := 0, 0

	for i := range rounds {
		f.mustSend(openVoting(i))
		vote := fmt.Sprintf("a:%d:d", i)
		codes := f.sendConcurrently(
			closeSession(i),
			newCommand(&commandv1.CastBallots{
				Workspace: "dsm", Decision: vote,
				Ballots: []*eventv1.BallotCast{{Participant: "u1", Choice: eventv1.Choice_CHOICE_FOR}},
			}),
		)

		got := fmt.Sprint(codes, f.eventNames(vote)[2:])
		switch got {
		case "[ ] [ballot_cast voting_stopped]":
			inTime++
		case "[ decision/meeting-over] [voting_stopped]":
			late++
		default:
			t.Fatalf("round %d: got %s, want the ballot before the stop, or refused", i, got)
		}

		if _, err := f.send(newCommand(&commandv1.CastBallots{
			Workspace: "dsm", Decision: vote,
			Ballots: []*eventv1.BallotCast{{Participant: "u2", Choice: eventv1.Choice_CHOICE_FOR}},
		})); decider.CodeOf(err) != "decision/meeting-over" {
			t.Fatalf("round %d: a ballot after the end got %v, want decision/meeting-over", i, err)
		}
	}

	t.Logf("%d ballots came before the end and %d after it", inTime, late)
}

func TestOpenVotingRacingWithEndOfMeeting(t *testing.T) {
	t.Parallel()
	f := startTwoLedgers(t)
	f.openMeetings(rounds)

	for i := range rounds {
		vote := fmt.Sprintf("a:%d:d", i)
		codes := f.sendConcurrently(closeSession(i), openVoting(i))
		got := fmt.Sprint(codes, f.eventNames(vote))
		if got != "[ ] [decision_posed voting_opened voting_stopped]" && got != "[ decision/meeting-over] [decision_posed]" {
			t.Fatalf("round %d: got %s, want the vote stopped, or its opening refused", i, got)
		}
	}
}

func TestOpenVotingIsRecordedInTheSessionOnce(t *testing.T) {
	t.Parallel()
	f := startLedger(t, nil)
	f.openMeetings(1)
	vote := openVoting(0)

	first, again := f.mustSend(vote), f.mustSend(vote)
	if first.Commits != 2 || again.Commits != 0 {
		t.Errorf("receipts %v, then %v; want 2 commits, then none", first, again)
	}

	commits := f.commits()
	note := commits[len(commits)-1].Commit
	if note.Events[0].GetVoteBegun().GetDecision() != "a:0:d" || note.Causation != vote.Id || note.Id == vote.Id {
		t.Errorf("the session's commit is %v, want VoteBegun caused by the opening", note)
	}
}

// A settlement that the facilitator proposes waits for the participant who raised the dispute. If that participant
// settles it, nothing is left to wait for.
func TestReceiptReportsThatASettlementAwaitsItsAnswer(t *testing.T) {
	t.Parallel()

	f := startLedger(t, nil)
	f.openMeetings(1)
	sealed := &commandv1.Text{Form: &commandv1.Text_Sealed{Sealed: &eventv1.Sealed{}}}

	contest := func(by string) *commandv1.Command {
		return newCommand(&commandv1.ContestMinutes{Workspace: "dsm", Decision: "a:0:d", By: by, Text: sealed})
	}

	settle := func(by string) *commandv1.Command {
		c := newCommand(&commandv1.SettleDispute{
			Workspace: "dsm", Decision: "a:0:d", By: by, ContestedBy: "u1", Text: sealed,
		})
		c.Actor = &eventv1.Actor{Participant: by, Capacity: eventv1.Capacity_CAPACITY_FACILITATOR}
		return c
	}

	f.mustSend(openVoting(0), newCommand(&commandv1.CloseVoting{Workspace: "dsm", Decision: "a:0:d"}), contest("u1"))
	proposal := settle("u2")
	for range 2 { // a repeated command gets the same receipt
		if r, err := f.send(proposal); err != nil || !r.GetAwaitsAnswer() {
			t.Errorf("proposed settlement: got %v, %v; want it to await an answer", r, err)
		}
	}

	if r, err := f.send(settle("u1")); err != nil || r.GetAwaitsAnswer() {
		t.Errorf("settlement by the disputant: got %v, %v; want it final", r, err)
	}
}
