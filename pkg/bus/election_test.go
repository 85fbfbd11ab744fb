package bus_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
	"tavolo/pkg/domain/decider"
)

func asCluster(nc *nats.Conn) *nats.Conn {
	nc.Opts.Servers = []string{"nats://127.0.0.1:1", "nats://127.0.0.1:2"}
	return nc
}

func TestAwaitLeader_EndsWithTheElection(t *testing.T) {
	t.Parallel()

	const election = 8750 * time.Millisecond
	for name, during := range map[string]func(context.Context) error{
		"dropped":       func(ctx context.Context) error { <-ctx.Done(); return ctx.Err() },
		"no responders": func(context.Context) error { return nats.ErrNoResponders },
		"refused":       func(context.Context) error { return &jetstream.APIError{Code: 503, ErrorCode: 10008} },
	} {
		synctest.Test(t, func(t *testing.T) {
			begun := time.Now()
			_, err := bus.AwaitLeader(t.Context(), asCluster(&nats.Conn{}), func(ctx context.Context) (int, error) {
				if time.Since(begun) < election {
					return 0, during(ctx)
				}
				return 1, nil
			})
			if late := time.Since(begun) - election; err != nil || late > 200*time.Millisecond {
				t.Errorf("%s: got %v, %v after the election; want success within 200ms", name, err, late)
			}
		})
	}
}

func TestAwaitLeader_AcceptsSlowResponse(t *testing.T) {
	t.Parallel()

	synctest.Test(t, func(t *testing.T) {
		begun := time.Now()

		_, err := bus.AwaitLeader(t.Context(), asCluster(&nats.Conn{}), func(ctx context.Context) (int, error) {
			select {
			case <-time.After(3 * time.Second):
				return 0, jetstream.ErrStreamNotFound
			case <-ctx.Done():
				return 0, ctx.Err()
			}
		})
		if !errors.Is(err, jetstream.ErrStreamNotFound) || time.Since(begun) != 3*time.Second {
			t.Errorf("got %v after %v, want the slow response after 3s", err, time.Since(begun))
		}
	})
}

// A caller may rely on "nothing was executed" only if no attempt is left without a response.
func TestAwaitLeader_ReportsUnansweredAttempt(t *testing.T) {
	t.Parallel()

	for dropped, want := range []error{nats.ErrNoResponders, context.DeadlineExceeded} {
		synctest.Test(t, func(t *testing.T) {
			var attempts atomic.Int64
			_, err := bus.AwaitLeader(t.Context(), asCluster(&nats.Conn{}), func(ctx context.Context) (int, error) {
				if attempts.Add(1) <= int64(dropped) {
					<-ctx.Done()
					return 0, ctx.Err()
				}
				return 0, nats.ErrNoResponders
			})
			if !errors.Is(err, want) {
				t.Errorf("%d dropped: got %v, want %v", dropped, err, want)
			}
		})
	}
}

func TestRequest_WaitsForServiceInCluster(t *testing.T) {
	t.Parallel()

	s := start(t, natsserver.Options{})
	var attempts atomic.Int64

	takingOver := func(_ context.Context, data []byte) ([]byte, error) {
		if attempts.Add(1)%3 != 0 {
			return nil, decider.Refuse(bus.CodeUnavailable, "service", bus.People)
		}
		return data, nil
	}

	serve(t, connect(t, s, bus.People), bus.People, map[string]bus.Handler{"people.seal": takingOver, "people.invite": takingOver})
	gateway := asCluster(connect(t, s, bus.Gateway))
	if got, err := request(t.Context(), gateway, "people.seal", "x"); got != "x" || err != nil {
		t.Errorf("repeatable request = %q, %v; want its echo", got, err)
	}

	_, err := request(t.Context(), gateway, "people.invite", "x") // a second one would create another invitation
	wantCode(t, err, bus.CodeUnavailable)
}
