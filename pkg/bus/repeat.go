package bus

import (
	"context"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/internal/call"
	"tavolo/pkg/decider"
)

const (
	// repeatAfter is how long a request waits before it is sent again. An instance that was paused or disconnected keeps
	// its share of the requests until the server gives it up; the repetition reaches another one.
	repeatAfter = 3 * time.Second
	// repeatSoonAfter replaces it in a cluster for the services people and ballots, whose requests are short. A standby
	// can take over before the server has given up the former leader.
	repeatSoonAfter = time.Second
	// retryPause is the pause after a request found no service or no leader.
	retryPause = 100 * time.Millisecond
)

// repeatable reports whether a service may get the same request twice.
func repeatable(subject string) bool {
	service := handlers[serviceOf(subject)]
	if service == nil {
		return false
	}
	if service.Traits&call.Repeatable != 0 {
		return true
	}

	method, _ := service.Find(subject)

	return method.Has(call.Repeatable)
}

// requestRepeatedly sends a request again until the first response arrives. In a cluster it also waits
// for a service that is unavailable, because another machine is about to take it over.
func requestRepeatedly(ctx context.Context, nc *nats.Conn, m *nats.Msg) (*nats.Msg, error) {
	transient := func(err error) bool {
		return decider.CodeOf(err) == CodeUnavailable && InCluster(nc) && !nc.IsClosed()
	}

	patience := repeatAfter
	if service := serviceOf(m.Subject); (service == People || service == Ballots) && InCluster(nc) {
		patience = repeatSoonAfter
	}

	return repeat(ctx, patience, transient, func(ctx context.Context) (*nats.Msg, error) {
		return requestOnce(ctx, nc, &nats.Msg{Subject: m.Subject, Header: m.Header, Data: m.Data}) // the client sets Reply
	})
}

// repeat returns the first result of attempt that is not a transient error. It starts another attempt retryPause after a
// transient error, and after each patience without a result. Earlier attempts go on, so a slow response still counts.
//
// attempt must return when its context ends. When ctx ends, repeat returns the error of an attempt that was still
// waiting, or else the last transient error.
func repeat[T any](
	ctx context.Context, patience time.Duration, transient func(error) bool, attempt func(context.Context) (T, error),
) (T, error) {
	attempts, cancel := context.WithCancel(ctx)
	defer cancel()

	type result struct {
		value T
		err   error
	}
	results, returned := make(chan result), make(chan struct{})
	defer close(returned)

	start := func() {
		value, err := attempt(attempts)
		select {
		case results <- result{value, err}:
		case <-returned:
		}
	}

	go start()
	next := time.NewTimer(patience)
	defer next.Stop()

	var last result
	for running, ended := 1, ctx.Done(); running > 0 || ended != nil; {
		select {
		case last = <-results:
			if last.err == nil || !transient(last.err) {
				return last.value, last.err
			}
			running--
			next.Reset(retryPause)
		case <-next.C:
			// An attempt that starts at the deadline would turn a certain failure into an unknown outcome.
			if deadline, limited := ctx.Deadline(); ctx.Err() == nil && (!limited || time.Until(deadline) > retryPause) {
				running++
				go start()
				next.Reset(patience)
			}
		case <-ended:
			ended = nil
		}
	}

	return last.value, last.err
}
