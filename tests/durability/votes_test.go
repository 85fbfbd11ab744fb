package durability

import (
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"

	"tavolo/cmd/tavolo/bench"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/eventlog"
	"tavolo/pkg/testkit/longrun"
	"tavolo/pkg/testkit/testport"
	. "tavolo/tests/systemtest"
)

// The server is killed again and again while a whole room votes. Every acknowledged ballot must be at the sequence in
// its receipt. Voters without a response send theirs again, and no ballot may be recorded twice.
func TestBallotsSurviveServerKillsUnderLoad(t *testing.T) {
	t.Parallel()

	const people = 150
	data := filepath.Join(t.TempDir(), "data")
	address := testport.Address(t)
	cmd, _ := Serve(t, "--data", data, "--listen", address)

	room := &bench.VotingMeeting{Address: address, OperatorToken: MustReadToken(t, data)}
	if err := room.Fill(t.Context(), people); err != nil {
		t.Fatal(err)
	}

	receipts := map[string]uint64{}
	voters := map[string]int{}

	// After so many responses some ballots are certainly unsent, because at most ConcurrentBallots are in flight.
	const last = people - bench.ConcurrentBallots - 16
	kills := longrun.Choose([]int64{1, last}, []int64{1, 10, 25, 40, 55, last})
	if n, err := strconv.Atoi(os.Getenv("TAVOLO_KILL_ROUNDS")); err == nil { // more kills, spread over the vote
		kills = nil
		for i := range n {
			kills = append(kills, 1+int64(i*last/n))
		}
	}

	for _, after := range kills {
		vote, err := room.OpenVote(t.Context(), false)
		if err != nil {
			t.Fatal(err)
		}

		ids := make([]string, people)
		for i := range ids {
			ids[i] = bench.NewCommandID()
		}

		var mu sync.Mutex
		var acknowledged atomic.Int64

		round := func(kill int64) {
			acknowledged.Store(0)
			if err := room.Connect(t.Context(), address); err != nil {
				t.Fatal(err)
			}

			_, _ = room.RunParallel(func(i int, d *bench.Device) error { // voters without a response retry below
				mu.Lock()
				_, done := receipts[ids[i]]
				mu.Unlock()

				if done {
					return nil
				}

				response, err := d.Call(apipath.DecisionServiceCastBallots, ids[i],
					bench.BallotRequest(vote, d.Participant, i))
				if err != nil {
					return err
				}

				sequence, err := strconv.ParseUint(bench.JSONString(response, "sequence"), 10, 64)
				if err != nil {
					return err
				}

				mu.Lock()
				receipts[ids[i]] = sequence
				mu.Unlock()

				if acknowledged.Add(1) == kill {
					_ = cmd.Process.Kill()
				}

				return nil
			})
		}

		round(after)
		if acknowledged.Load() == people {
			t.Errorf("killed after %d answers, and every voter had one: this proves little", after)
		}

		_ = cmd.Wait()
		cmd, _ = Serve(t, "--data", data, "--listen", address)
		round(-1)
		voters[vote] = people
	}

	if want := len(voters) * people; len(receipts) != want {
		t.Fatalf("%d ballots acknowledged in the end, want %d", len(receipts), want)
	}

	_ = cmd.Process.Kill()
	_ = cmd.Wait()

	restarted, err := StartNode(t.Context(), node.Options{
		Dir: data, Services: node.QueryServices, Logger: terminal.ErrorLogger(t.Output()),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := restarted.Close(); err != nil {
			t.Error(err)
		}
	}()

	nc, err := restarted.Dial(bus.Operator)
	if err != nil {
		t.Fatal(err)
	}

	log, err := eventlog.New(nc)
	if err != nil {
		t.Fatal(err)
	}

	t.Logf("killed %d times, %d ballots acknowledged", len(kills)+1, len(receipts))
	cast := map[string]int{}
	for r, err := range log.Read(t.Context(), bench.VotingWorkspace, 1, 0) {
		if err != nil {
			t.Fatal(err)
		}

		if sequence, ok := receipts[r.Commit.Id]; ok {
			if sequence != r.Seq {
				t.Errorf("a ballot is at %d, and its receipt says %d", r.Seq, sequence)
			}
			delete(receipts, r.Commit.Id)
		}

		for _, e := range r.Commit.Events {
			if b := e.GetBallotCast(); b != nil {
				if cast[r.Commit.AggregateId+b.Participant]++; cast[r.Commit.AggregateId+b.Participant] > 1 {
					t.Errorf("%s voted twice in %s", b.Participant, r.Commit.AggregateId)
				}
			}
		}
	}

	if len(receipts) > 0 || len(cast) != len(voters)*people {
		t.Errorf("%d acknowledged ballots are missing; %d are there, want %d", len(receipts), len(cast), len(voters)*people)
	}
}
