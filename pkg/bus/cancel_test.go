package bus_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/micro"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/natsserver"
)

func TestQuery_StopsWhenItsCallerHasGone(t *testing.T) {
	t.Parallel()
	s := start(t, natsserver.Options{})
	ctx, leave := context.WithTimeout(t.Context(), bus.AnswerWithin)
	defer leave()

	var reason error
	var first sync.Once
	stopped := make(chan struct{})
	for range 2 { // the cancellation must reach the instance that has the query
		serve(t, connect(t, s, bus.Views), bus.Views, map[string]bus.Handler{
			"query.slow": func(ctx context.Context, _ []byte) ([]byte, error) {
				leave()
				<-ctx.Done()
				first.Do(func() { reason = ctx.Err(); close(stopped) })
				return nil, ctx.Err()
			},
		})
	}

	_, _ = request(ctx, connect(t, s, bus.Gateway), "query.slow", "")

	if <-stopped; !errors.Is(reason, context.Canceled) {
		t.Errorf("the query ended with %v, want it to be cancelled before its timeout", reason)
	}
}

func TestQuery_CancelledInTheQueueNeverStarts(t *testing.T) {
	t.Parallel()
	s := start(t, natsserver.Options{})
	gateway := connect(t, s, bus.Gateway)
	var started atomic.Bool
	serve(t, connect(t, s, bus.Views), bus.Views, map[string]bus.Handler{
		"query.queued": func(context.Context, []byte) ([]byte, error) { started.Store(true); return nil, nil },
		"query.marker": func(ctx context.Context, _ []byte) ([]byte, error) { <-ctx.Done(); return nil, ctx.Err() },
	})
	for _, id := range []string{"queued", "marker"} {
		if err := gateway.Publish("query.cancel", []byte(id)); err != nil {
			t.Fatal(err)
		}
	}

	for _, id := range []string{"marker", "queued"} { // once the marker has ended, both cancellations have arrived
		msg := &nats.Msg{Subject: "query." + id, Header: nats.Header{"Tavolo-Query": {id}, "Tavolo-Timeout": {"100000"}}}
		response, err := gateway.RequestMsg(msg, bus.AnswerWithin)
		if err != nil {
			t.Fatal(err)
		}
		if code := response.Header.Get(micro.ErrorCodeHeader); code != bus.CodeTimeout {
			t.Errorf("error code of %s = %q, want %q", id, code, bus.CodeTimeout)
		}
	}

	if started.Load() {
		t.Error("the cancelled query has started")
	}
}
