package ballots_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"tavolo/pkg/domain/aggregate"
	"tavolo/pkg/domain/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Concurrent ballots and a close must be linearizable: each ballot takes effect at one moment, the last ballot of a
// participant stays, and no ballot follows the close.

// castOperation is a ballot of the participant under test. Its output is the refusal code, or "".
type castOperation struct {
	id     string
	choice eventv1.Choice
}

// closeOperation closes the vote. Its output is the participant's choice as the totals show it.
type closeOperation struct{}

// boxState is the state of the participant's ballot.
type boxState struct {
	choice      eventv1.Choice
	acceptedIDs string // each followed by a comma
	closed      bool
}

// boxModel is the expected behaviour. The service accepts a stored ballot again, also after the close.
var boxModel = porcupine.Model{
	Init: func() any { return boxState{} },
	Step: func(state, input, output any) (possible bool, next any) {
		box := state.(boxState)
		ballot, isCast := input.(castOperation)

		switch {
		case !isCast:
			box.closed = true
			return output == box.choice, box
		case output != "":
			return box.closed, box
		case strings.Contains(box.acceptedIDs, ballot.id+","):
			return true, box
		default:
			return !box.closed, boxState{ballot.choice, box.acceptedIDs + ballot.id + ",", box.closed}
		}
	},
}

// Two services with separate caches accept ballots concurrently: only the server's sequence check keeps them
// consistent.
func TestBallotHistoriesAreLinearizable(t *testing.T) {
	t.Parallel()

	histories := 8
	if testing.Short() {
		histories = 2
	}

	s := startServer(t, serverOptions{secondService: true})
	noError(t, s.openMeeting())
	for i := range histories {
		seed := rand.Uint64()
		history := recordHistory(t, s, fmt.Sprint("csm:s1:h", i), rand.New(rand.NewPCG(seed, 0)))
		if got := porcupine.CheckOperationsTimeout(boxModel, history, time.Minute); got != porcupine.Ok {
			t.Errorf("seed %d: linearizability = %v, want %v, for %v", seed, got, porcupine.Ok, history)
		}
	}
}

// recordHistory runs a vote in which four clients cast ballots of u1 while a fifth closes it.
func recordHistory(t *testing.T, s *testServer, voteID string, random *rand.Rand) (history []porcupine.Operation) {
	// Ten other participants vote five to five, so that the totals reveal the vote of u1.
	noError(t, s.openVote(voteID))
	for i, voter := range participants[1:] {
		must(s.castIn(voteID, newID(), voter, []eventv1.Choice{yes, no}[i%2]))(t)
	}

	var mu sync.Mutex
	start := time.Now()
	record := func(client int, input any, run func() (output any)) {
		operation := porcupine.Operation{ClientId: client, Input: input, Call: int64(time.Since(start))}
		operation.Output = run()
		operation.Return = int64(time.Since(start))

		mu.Lock()
		defer mu.Unlock()
		history = append(history, operation)
	}

	var clients sync.WaitGroup
	possible := []castOperation{{newID(), yes}, {newID(), no}, {newID(), yes}} // a repetition has the same choice
	for client := range 4 {
		var ballots []castOperation
		for range 5 {
			ballots = append(ballots, possible[random.IntN(len(possible))])
		}

		clients.Go(func() {
			for _, ballot := range ballots {
				record(client, ballot, func() any {
					return decider.CodeOf(errorOf(s.castIn(voteID, ballot.id, "u1", ballot.choice)))
				})
			}
		})
	}

	time.Sleep(time.Duration(random.IntN(20)) * time.Millisecond) // close at a random moment between the ballots
	record(4, closeOperation{}, func() any {
		noError(t, s.closeVote(voteID, newID()))
		state, _ := s.replay(t, aggregate.Decision, voteID)
		totals := [2]uint64{state.Decision.Tally.GetFor(), state.Decision.Tally.GetAgainst()}
		return map[[2]uint64]any{{5, 5}: eventv1.Choice_CHOICE_UNSPECIFIED, {6, 5}: yes, {5, 6}: no}[totals]
	})
	clients.Wait()

	return history
}
