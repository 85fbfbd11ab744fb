package bus_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// heldVote is a vote whose ledger holds the ballot of "first" until release is called. The sequence of a receipt is the
// length of the voter's name.
type heldVote struct {
	*bus.Recorder
	t       *testing.T
	release func()

	mu     sync.Mutex
	groups []string // the voters of each request with several ballots
}

// holdVote returns when the ledger holds the first ballot. With groupRefusal, it refuses requests with several ballots.
func holdVote(t *testing.T, stalls bool, groupRefusal error) *heldVote {
	s, held, released := start(t, natsserver.Options{}), make(chan struct{}), make(chan struct{})
	v := &heldVote{Recorder: bus.NewRecorder(connect(t, s, bus.Gateway)), t: t, release: sync.OnceFunc(func() { close(released) })}
	if !stalls {
		v.NeverStall()
	}

	hold := sync.OnceFunc(func() { close(held) })
	answer := func(_ context.Context, data []byte) ([]byte, error) {
		batch := &commandv1.CommandBatch{}
		if err := proto.Unmarshal(data, batch); err != nil {
			return nil, err
		}

		if len(batch.Ballots) > 0 {
			receipts, err := proto.Marshal(v.answerGroup(batch.Ballots))
			return receipts, errors.Join(groupRefusal, err)
		}
		if batch.Commands[0].Id == "first" {
			hold()
			<-released
		}
		return proto.Marshal(&commandv1.Receipt{Sequence: uint64(len(batch.Commands[0].Id))})
	}
	serve(t, connect(t, s, bus.Ledger), bus.Ledger, map[string]bus.Handler{"cmd.*": answer})
	t.Cleanup(v.release)

	v.cast(t.Context(), "first")
	<-held
	return v
}

func (v *heldVote) answerGroup(ballots []*commandv1.Command) *commandv1.BallotResults {
	response := &commandv1.BallotResults{}
	var voters []string
	for _, b := range ballots {
		voters = append(voters, b.Id)
		response.Results = append(response.Results, &commandv1.BallotResult{Receipt: &commandv1.Receipt{Sequence: uint64(len(b.Id))}})
	}

	v.mu.Lock()
	defer v.mu.Unlock()

	v.groups = append(v.groups, strings.Join(voters, " "))
	return response
}

// cast starts to record a ballot. The returned function waits for its error, and checks the receipt.
func (v *heldVote) cast(ctx context.Context, voter string) func() error {
	done := make(chan error, 1)
	go func() {
		receipt, err := v.Record(ctx, "w", &commandv1.Command{Id: voter, Of: &commandv1.Command_CastBallots{
			CastBallots: &commandv1.CastBallots{Decision: "d", Ballots: []*eventv1.BallotCast{{Participant: voter}}},
		}})
		if err == nil && receipt.Sequence != uint64(len(voter)) {
			err = errors.New("the receipt of another ballot")
		}
		done <- err
	}()

	return func() error { return <-done }
}

// queue is cast, and returns when the ballot waits in the recorder.
func (v *heldVote) queue(ctx context.Context, voter string) func() error {
	n := v.Waiting("w", "d")
	result := v.cast(ctx, voter)
	v.untilWaiting(n + 1)
	return result
}

func (v *heldVote) untilWaiting(n int) {
	for end := time.Now().Add(time.Minute); v.Waiting("w", "d") != n; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			v.t.Fatalf("%d ballots wait, want %d", v.Waiting("w", "d"), n)
		}
	}
}

func TestRecorder_SendsWaitingBallotsInOneRequest(t *testing.T) {
	t.Parallel()
	v := holdVote(t, false, nil)
	leaving, leave := context.WithCancel(t.Context())
	eva, ada, bruno := v.queue(leaving, "eva"), v.queue(t.Context(), "ada"), v.queue(t.Context(), "bruno")
	leave()

	if err := eva(); decider.CodeOf(err) != bus.CodeTimeout || !errors.Is(err, context.Canceled) {
		t.Errorf("a voter who stopped waiting got %v, want a timeout that wraps the cancellation", err)
	}

	v.release()
	if err := errors.Join(ada(), bruno()); err != nil || !slices.Equal(v.groups, []string{"ada bruno"}) {
		t.Errorf("got %v in the requests %q, want success in one request for ada and bruno", err, v.groups)
	}

	v.untilWaiting(-1)
}

func TestRecorder_KeepsUnusualBallotsApart(t *testing.T) {
	t.Parallel()
	v := holdVote(t, false, nil)
	if err := v.cast(t.Context(), strings.Repeat("long", 1<<10))(); err != nil {
		t.Errorf("a large ballot: got %v, want success", err)
	}
	if err := v.cast(t.Context(), "not UTF-8: \xff")(); err == nil {
		t.Error("a ballot that cannot be encoded was recorded")
	}
}

func TestRecorder_DoesNotWaitForAStalledRequest(t *testing.T) {
	t.Parallel()
	if err := holdVote(t, true, nil).cast(t.Context(), "ada")(); err != nil {
		t.Error(err)
	}
}

func TestRecorder_PassesOnARefusedRequest(t *testing.T) {
	t.Parallel()

	const refusal = "eventlog/no-room"
	v := holdVote(t, false, decider.Refuse(refusal))
	results := []func() error{v.queue(t.Context(), "ada"), v.queue(t.Context(), "bruno")}
	v.release()

	for _, result := range results {
		if err := result(); decider.CodeOf(err) != refusal {
			t.Errorf("got %v, want the code %q", err, refusal)
		}
	}
}
