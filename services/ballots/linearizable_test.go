package ballots_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/anishathalye/porcupine"

	"tavolo/pkg/decider"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Concurrent ballots and a close must be linearizable: each ballot takes effect at one moment, the last ballot of a
// participant stays, and no ballot follows the close.

type operation struct {
	kind   string // cast, close
	id     string
	choice eventv1.Choice
}

// operationResult is the result of an operation.
type operationResult struct {
	code string // empty if accepted
	// After a close: the counted votes of the one participant under test.
	for_, against uint64
}

// slot is the state of one participant's ballot, with the ids of all accepted ballots.
type slot struct {
	now    eventv1.Choice
	seen   string // ids, each followed by a comma
	closed bool
}

// boxModel is the expected behaviour. The service accepts a known ballot again, also after the close.
func boxModel() porcupine.Model {
	return porcupine.Model{
		Init: func() any { return slot{} },
		Step: func(state, in, out any) (bool, any) {
			s, q, a := state.(slot), in.(operation), out.(operationResult)
			known := false
			for id := range splitIDs(s.seen) {
				known = known || id == q.id
			}

			if q.kind == "close" {
				ok := a.for_ == countIf(s.now == yes) && a.against == countIf(s.now == no)
				s.closed = true
				return ok, s
			}

			switch {
			case a.code == "" && known:
				return true, s
			case a.code == "":
				if s.closed {
					return false, s
				}
				s.now, s.seen = q.choice, s.seen+q.id+","
				return true, s
			default:
				return s.closed, s
			}
		},
		Equal: func(a, b any) bool { return a == b },
	}
}

func splitIDs(list string) func(func(string) bool) {
	return func(yield func(string) bool) {
		for from, i := 0, 0; i < len(list); i++ {
			if list[i] == ',' {
				if !yield(list[from:i]) {
					return
				}
				from = i + 1
			}
		}
	}
}

func countIf(is bool) uint64 {
	if is {
		return 1
	}
	return 0
}

// Two services with separate caches accept ballots concurrently: only the server's sequence check keeps them
// consistent.
func TestBallotHistoriesAreLinearizable(t *testing.T) {
	t.Parallel()

	histories := 8
	if testing.Short() {
		histories = 2
	}

	w := open(t, 2)
	ok(t, w.openMeeting())

	for h := range histories {
		id := fmt.Sprintf("csm:s1:h%d", h)
		ok(t, w.openVote(id, majority))
		seed := rand.Uint64()
		t.Logf("seed %d", seed)
		random := rand.New(rand.NewPCG(seed, 0))
		var mu sync.Mutex
		var operations []porcupine.Operation
		var all sync.WaitGroup
		began := time.Now()

		note := func(client int, q operation, do func() operationResult) {
			call := time.Since(began).Nanoseconds()
			a := do()
			mu.Lock()
			defer mu.Unlock()
			operations = append(operations, porcupine.Operation{ClientId: client, Input: q, Output: a, Call: call, Return: time.Since(began).Nanoseconds()})
		}

		// Ten other participants vote five to five and keep their votes, so that the totals reveal the vote of the
		// participant under test.
		for i, who := range people()[1:] {
			_, err := w.castIn(id, newID(), who, []eventv1.Choice{yes, no}[i%2])
			ok(t, err)
		}

		ids := []string{newID(), newID(), newID()}
		for client := range 4 {
			q := make([]operation, 5)
			for i := range q { // repeated ballots have the same id and the same choice
				n := random.IntN(len(ids))
				q[i] = operation{"cast", ids[n], []eventv1.Choice{yes, no, yes}[n]}
			}

			all.Go(func() {
				for _, q := range q {
					note(client, q, func() operationResult {
						_, err := w.castIn(id, q.id, "u1", q.choice)
						return operationResult{code: decider.CodeOf(err)}
					})
				}
			})
		}

		pause := time.Duration(random.IntN(20)) * time.Millisecond
		all.Go(func() {
			time.Sleep(pause) // close at a random moment between the ballots
			note(9, operation{kind: "close"}, func() operationResult {
				err := w.closeVoteOn(id, newID())
				d, e := w.foldDecision(id)
				if err = errors.Join(err, e); err != nil || d.Tally == nil {
					t.Errorf("%v, %v", err, d.Tally)
					return operationResult{code: "failed"}
				}
				return operationResult{for_: d.Tally.For - 5, against: d.Tally.Against - 5}
			})
		})

		all.Wait()
		if result := porcupine.CheckOperationsTimeout(boxModel(), operations, time.Minute); result != porcupine.Ok {
			t.Errorf("no order explains this: %v\n%v", result, operations)
		}
	}
}
