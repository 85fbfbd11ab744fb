package ledger_test

import (
	"fmt"
	"sync"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ledgercall"
	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

func (f *fixture) sendBatch(batch *commandv1.CommandBatch) ([]*commandv1.BallotResult, error) {
	response, err := bus.Call(f.t.Context(), f.operator, ledgercall.Ballots("dsm"), batch)
	return response.Results, err
}

func TestBallotsInOneRequestHaveSeparateResults(t *testing.T) {
	t.Parallel()

	f := startLedger(t, nil)
	openLargeVote(f, 3)
	before := uint64(len(f.commits()))
	first, withoutID := ballot(0), ballot(2)
	withoutID.Id = ""
	batch := &commandv1.CommandBatch{Ballots: []*commandv1.Command{withoutID, first, ballot(3), first, ballot(1)}}

	// The second time is the gateway's repetition after a lost response.
	for _, commits := range []uint32{1, 0} {
		results, err := f.sendBatch(batch)
		if err != nil || len(results) != len(batch.Ballots) {
			t.Fatalf("got %v, %v; want a result for each ballot", results, err)
		}

		for i, want := range []commandResult{
			{code: "command/without-id"}, {before + 1, commits, ""}, {code: "decision/not-in-electorate"}, {before + 1, 0, ""},
			{before + 2, commits, ""},
		} {
			r := results[i]
			if got := (commandResult{r.Receipt.GetSequence(), r.Receipt.GetCommits(), r.Code}); got != want {
				t.Errorf("ballot %d: got %v, want %v", i, got, want)
			}
		}

		if who := results[2].Args["participant"]; who != "p3" {
			t.Errorf("the refusal names %q, want p3", who)
		}
	}

	if n := uint64(len(f.commits())); n != before+2 {
		t.Errorf("%d commits, want %d", n, before+2)
	}
}

func TestRequestWithBallotsRefusesAnythingElse(t *testing.T) {
	t.Parallel()

	f := startLedger(t, nil)
	openLargeVote(f, 2)
	before := len(f.commits())
	elsewhere := ballot(1)
	elsewhere.GetCastBallots().Decision = "a:0:other"
	closing := newCommand(&commandv1.CloseVoting{Workspace: "dsm", Decision: voteKey.ID})

	for name, batch := range map[string]*commandv1.CommandBatch{
		"another vote":    {Ballots: []*commandv1.Command{ballot(0), elsewhere}},
		"another command": {Ballots: []*commandv1.Command{ballot(0), closing}},
		"both lists":      {Ballots: []*commandv1.Command{ballot(0)}, Commands: []*commandv1.Command{ballot(1)}},
	} {
		if _, err := f.sendBatch(batch); decider.CodeOf(err) != "command/unreadable" {
			t.Errorf("%s: got %v, want command/unreadable", name, err)
		}
	}

	if n := len(f.commits()); n != before {
		t.Errorf("%d commits, want %d", n, before)
	}
}

// Two gateways and two ledgers, and more voters than one request can hold.
func TestEveryVoterOfACrowdGetsTheReceiptOfTheirOwnBallot(t *testing.T) {
	t.Parallel()

	f := startTwoLedgers(t)
	const people = 600
	openLargeVote(f, people)
	before := len(f.commits())
	recorders := []*bus.Recorder{bus.NewRecorder(f.operator), bus.NewRecorder(f.operator)}
	ids, sequences := make([]string, people), make([]uint64, people)
	var voting sync.WaitGroup

	for i := range people + 20 {
		voting.Go(func() {
			cmd := ballot(i)
			receipt, err := recorders[i%2].Record(t.Context(), "dsm", cmd)
			if i < people && err == nil {
				ids[i], sequences[i] = cmd.Id, receipt.Sequence
			} else if r, ok := err.(*decider.Refusal); !ok || i < people || r.Args["participant"] != fmt.Sprint("p", i) {
				t.Errorf("voter %d: got %v, %v; want a receipt, or the voter's own refusal", i, receipt, err)
			}
		})
	}

	voting.Wait()
	log := f.commits()
	if t.Failed() || len(log) != before+people {
		t.Fatalf("%d commits, want %d", len(log), before+people)
	}

	for i, sequence := range sequences {
		if log[sequence-1].Commit.Id != ids[i] {
			t.Errorf("the receipt of voter %d names another ballot", i)
		}
	}
}
