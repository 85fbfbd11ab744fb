package main

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"tavolo/pkg/bus"
	"tavolo/pkg/eventlog"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	"tavolo/services/tavolo/bench"
	"tavolo/services/tavolo/internal/node"
	"tavolo/services/tavolo/internal/terminal"
)

// The server is killed again and again while a whole room votes. Every acknowledged ballot must be at the sequence in
// its receipt. Voters without a response send theirs again, and no ballot may be recorded twice.
func TestBallotsSurviveServerKillsUnderLoad(t *testing.T) {
	t.Parallel()

	const people = 150
	data := filepath.Join(t.TempDir(), "data")
	cmd, base := serve(t, "--data", data, "--listen", "127.0.0.1:0")
	address := strings.TrimPrefix(base, "http://")

	h := &bench.VotingRoom{Address: address, Operator: mustReadToken(t, data)}
	if err := h.Fill(t.Context(), people); err != nil {
		t.Fatal(err)
	}

	told := map[string]uint64{} // by command: the sequence in its receipt
	given := map[string]int{}   // by decision: the number of voters

	// After so many responses some ballots have certainly not been sent, because at most votersAtOnce are in flight.
	const last = people - bench.VotersAtOnce - 16
	kills := []int64{1, 10, 25, 40, 55, last}
	if n, err := strconv.Atoi(os.Getenv("TAVOLO_KILL_ROUNDS")); err == nil { // more kills, spread over the vote
		kills = nil
		for i := range n {
			kills = append(kills, 1+int64(i*last/n))
		}
	}

	for _, after := range kills {
		vote, err := h.OpenVote(t.Context())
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
			if err := h.Connect(t.Context(), address); err != nil {
				t.Fatal(err)
			}

			_, _ = h.RunParallel(func(i int, d *bench.Device) error { // voters without a response retry below
				mu.Lock()
				_, done := told[ids[i]]
				mu.Unlock()

				if done {
					return nil
				}

				answer, err := d.Call(apiv1connect.DecisionServiceCastBallotsProcedure, ids[i], bench.BallotRequest(vote, d.Participant, i))
				if err != nil {
					return err
				}

				sequence, err := strconv.ParseUint(bench.TextIn(answer, "sequence"), 10, 64)
				if err != nil {
					return err
				}

				mu.Lock()
				told[ids[i]] = sequence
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
		cmd, _ = serve(t, "--data", data, "--listen", address)
		round(-1)
		given[vote] = people
	}

	if want := len(given) * people; len(told) != want {
		t.Fatalf("%d ballots acknowledged in the end, want %d", len(told), want)
	}

	_ = cmd.Process.Kill()
	_ = cmd.Wait()

	house, err := startNode(t.Context(), node.Options{Dir: data, Services: node.QueryServices, Logger: terminal.ErrorLogger(t.Output())})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := house.Close(); err != nil {
			t.Error(err)
		}
	}()

	nc, err := house.Dial(bus.Operator)
	if err != nil {
		t.Fatal(err)
	}

	log, err := eventlog.New(nc)
	if err != nil {
		t.Fatal(err)
	}

	t.Logf("killed %d times, %d ballots acknowledged", len(kills)+1, len(told))
	cast := map[string]int{} // by decision and person
	for r, err := range log.Read(t.Context(), bench.HallWorkspace, 1, 0) {
		if err != nil {
			t.Fatal(err)
		}

		if sequence, ok := told[r.Commit.Id]; ok {
			if sequence != r.Seq {
				t.Errorf("a ballot is at %d, and its receipt says %d", r.Seq, sequence)
			}
			delete(told, r.Commit.Id)
		}

		for _, e := range r.Commit.Events {
			if b := e.GetBallotCast(); b != nil {
				if cast[r.Commit.AggregateId+b.Participant]++; cast[r.Commit.AggregateId+b.Participant] > 1 {
					t.Errorf("%s voted twice in %s", b.Participant, r.Commit.AggregateId)
				}
			}
		}
	}

	if len(told) > 0 || len(cast) != len(given)*people {
		t.Errorf("%d acknowledged ballots are missing; %d are there, want %d", len(told), len(cast), len(given)*people)
	}
}
