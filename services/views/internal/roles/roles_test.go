package views

import (
	"context"
	"fmt"
	"testing"

	"google.golang.org/protobuf/proto"

	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// The power of two thousand voters fits into a message. It equals the response that repeats all figures.
func TestPowerOfTwoThousandVotersFitsAMessage(t *testing.T) {
	t.Parallel()

	q := &apiv1.PowerRequest{Rule: halfOrMore}
	for i := range 2000 {
		weight := uint32(1)
		if i%500 == 0 {
			weight = 2
		}
		q.Electors = append(q.Electors, &eventv1.Elector{Participant: fmt.Sprint("p", i), Constituency: "user", Standing: binding, Weight: uint64(weight), Present: true})
	}

	whole, err := (&Views{}).power(context.Background(), q)
	if err != nil {
		t.Fatal(err)
	}

	q.Once = true
	once, err := (&Views{}).power(context.Background(), q)
	if err != nil {
		t.Fatal(err)
	}

	if size := proto.Size(once); size > 256<<10 {
		t.Errorf("%d bytes, where all figures take %d", size, proto.Size(whole))
	}

	for i, s := range once.Seats {
		has := s
		if s.SameAs > 0 {
			has = once.Seats[s.SameAs-1]
		}
		if s.Who != whole.Seats[i].Who || has.Power != whole.Seats[i].Power || has.Shapley != whole.Seats[i].Shapley {
			t.Fatalf("line %d: %v", i, s)
		}
	}
}
