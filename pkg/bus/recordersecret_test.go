package bus_test

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/ballotcall"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
	ballotsv1 "tavolo/proto/tavolo/ballots/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
)

// secretVote has a ballots service that holds the ballot of "first" until release is called, and no ledger. A ballot's
// receipt is the name of its voter.
type secretVote struct {
	*bus.Recorder
	t       *testing.T
	release func()

	mu       sync.Mutex
	requests []string // the voters of each request after the first
}

type castSeveral func(context.Context, *ballotsv1.SecretBallots) (*commandv1.BallotResults, error)

// holdSecretVote returns when the service holds the first ballot. Without several, the service is of version 1.3.
func holdSecretVote(t *testing.T, several castSeveral) *secretVote {
	s, held, released := start(t, natsserver.Options{}), make(chan struct{}), make(chan struct{})
	v := &secretVote{Recorder: bus.NewRecorder(connect(t, s, bus.Gateway)), t: t}
	v.release = sync.OnceFunc(func() { close(released) })
	v.NeverStall()

	hold := sync.OnceFunc(func() { close(held) })
	single := bus.Handle(ballotcall.Execute, func(_ context.Context, cmd *commandv1.Command) (*commandv1.Receipt, error) {
		if cmd.Id == "first" {
			hold()
			<-released
		} else {
			v.noteRequest(cmd)
		}
		return &commandv1.Receipt{Ballot: &cmd.Id}, nil
	})

	// The subject is spelt out, because released permissions files allow the gateway no new one.
	serve(t, connect(t, s, bus.Ballots), bus.Ballots, map[string]bus.Handler{
		"ballots.do": func(ctx context.Context, data []byte) ([]byte, error) {
			req := &ballotsv1.SecretBallots{}
			if err := proto.Unmarshal(data, req); err != nil || len(req.Ballots) == 0 {
				return single.Handler(ctx, data)
			}
			v.noteRequest(req.Ballots...)
			return bus.Handle(ballotcall.CastSeveral, several).Handler(ctx, data)
		},
	})
	t.Cleanup(v.release)

	go func() { _, _ = v.Record(t.Context(), "w", secretBallot("first")) }()
	<-held
	return v
}

func secretBallot(voter string) *commandv1.Command {
	return &commandv1.Command{Id: voter, Of: &commandv1.Command_CastSecretBallot{
		CastSecretBallot: &commandv1.CastSecretBallot{Workspace: "w", Decision: "d", Participant: voter},
	}}
}

func acceptAllButEva(_ context.Context, req *ballotsv1.SecretBallots) (*commandv1.BallotResults, error) {
	resp := &commandv1.BallotResults{}
	for _, cmd := range req.Ballots {
		result := &commandv1.BallotResult{Receipt: &commandv1.Receipt{Ballot: &cmd.Id}}
		if cmd.Id == "eva" {
			result = &commandv1.BallotResult{Code: "decision/own-ballot"}
		}
		resp.Results = append(resp.Results, result)
	}
	return resp, nil
}

func (v *secretVote) noteRequest(cmds ...*commandv1.Command) {
	var voters []string
	for _, cmd := range cmds {
		voters = append(voters, cmd.Id)
	}

	v.mu.Lock()
	defer v.mu.Unlock()
	v.requests = append(v.requests, strings.Join(voters, " "))
}

func (v *secretVote) wantRequests(want ...string) {
	v.t.Helper()
	v.mu.Lock()
	defer v.mu.Unlock()
	if diff := cmp.Diff(want, slices.Sorted(slices.Values(v.requests))); diff != "" {
		v.t.Errorf("voters of each request (-want +got):\n%s", diff)
	}
}

// queue returns when the ballot waits in the recorder. The returned function waits for its error.
func (v *secretVote) queue(ctx context.Context, voter string) func() error {
	before, done := v.WaitingSecret("w", "d"), make(chan error, 1)
	go func() {
		receipt, err := v.Record(ctx, "w", secretBallot(voter))
		if err == nil && receipt.GetBallot() != voter {
			err = errors.New("the receipt of another ballot")
		}
		done <- err
	}()

	for end := time.Now().Add(time.Minute); v.WaitingSecret("w", "d") == before; time.Sleep(time.Millisecond) {
		if time.Now().After(end) {
			v.t.Fatalf("the ballot of %s is not queued", voter)
		}
	}
	return func() error { return <-done }
}

func TestRecorder_SecretBallotsShareARequest(t *testing.T) {
	t.Parallel()
	v := holdSecretVote(t, acceptAllButEva)
	bruno, eva, ada := v.queue(t.Context(), "bruno"), v.queue(t.Context(), "eva"), v.queue(t.Context(), "ada")

	open := &commandv1.Command{Of: &commandv1.Command_CastBallots{CastBallots: &commandv1.CastBallots{Decision: "d"}}}
	_, err := v.Record(t.Context(), "w", open)
	if !errors.Is(err, decider.Refuse(bus.CodeUnavailable, "service", bus.Ledger)) {
		t.Errorf("an open ballot for the same vote got %v, want it sent to the absent ledger", err)
	}

	v.release()
	if err := errors.Join(bruno(), ada()); err != nil {
		t.Error(err)
	}
	if err := eva(); decider.CodeOf(err) != "decision/own-ballot" {
		t.Errorf("eva got %v, want her refusal", err)
	}
	v.wantRequests("bruno eva ada")
}

func TestRecorder_DoesNotResendAnAbandonedSecretBallot(t *testing.T) {
	t.Parallel()
	leaving, leave := context.WithCancel(t.Context())
	v := holdSecretVote(t, func(ctx context.Context, req *ballotsv1.SecretBallots) (*commandv1.BallotResults, error) {
		if req.Ballots[0].Id == "carla" { // the service stalls, and carla stops waiting
			leave()
			<-t.Context().Done()
		}
		return acceptAllButEva(ctx, req)
	})
	carla, ada, bruno := v.queue(leaving, "carla"), v.queue(t.Context(), "ada"), v.queue(t.Context(), "bruno")
	v.release()

	if err := carla(); !errors.Is(err, context.Canceled) {
		t.Errorf("carla got %v, want her cancellation", err)
	}
	if err := errors.Join(ada(), bruno()); err != nil {
		t.Error(err)
	}
	v.wantRequests("ada bruno", "carla ada bruno")
}
