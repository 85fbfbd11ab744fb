package bus

import (
	"context"
	"sync"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/pkg/bus/call"
	"tavolo/pkg/domain/decider"
)

const (
	// resendInterval is how long an idempotent request waits for a response before it is sent again. A paused or
	// disconnected instance of a service keeps receiving requests until the server drops it, and a second attempt can
	// reach another instance.
	resendInterval = 3 * time.Second
	// retryPause is the pause before retrying a request that reached no service or no stream leader.
	retryPause = 100 * time.Millisecond
)

// isRepeatable reports whether requests on subject are declared idempotent (call.Repeatable), so that they can safely
// be sent twice.
func isRepeatable(subject string) bool {
	serviceAPI := apiByServiceName[serviceForSubject(subject)]
	if serviceAPI == nil {
		return false
	}
	if serviceAPI.Flags&call.Repeatable != 0 {
		return true
	}

	method, _ := serviceAPI.Find(subject)
	return method.Has(call.Repeatable)
}

// requestRepeatedly sends an idempotent request, and resends it periodically until a response arrives. In a cluster it
// also retries while the service is unavailable, because a service whose server has failed reconnects to another.
func requestRepeatedly(ctx context.Context, nc *nats.Conn, msg *nats.Msg) (*nats.Msg, error) {
	isTransient := func(err error) bool {
		return decider.CodeOf(err) == CodeUnavailable && InCluster(nc) && !nc.IsClosed()
	}

	return repeat(ctx, resendInterval, isTransient, func(ctx context.Context) (*nats.Msg, error) {
		msgCopy := &nats.Msg{Subject: msg.Subject, Header: msg.Header, Data: msg.Data} // attempts can overlap
		return requestOnce(ctx, nc, msgCopy)
	})
}

// repeat calls attempt until it succeeds or fails with an error that is not transient, and returns that result. It
// starts a new attempt retryPause after a transient error, and also whenever resendAfter passes without a result.
// Attempts can therefore overlap, and the first final result wins.
//
// attempt must return when its context ends, because repeat waits for all attempts. If ctx ends, repeat returns the
// error of an attempt that was still running, or else the last transient error.
func repeat[T any](
	ctx context.Context, resendAfter time.Duration, isTransient func(error) bool, attempt func(context.Context) (T, error),
) (T, error) {
	var attempts sync.WaitGroup
	defer attempts.Wait()
	attemptCtx, cancel := context.WithCancel(ctx)
	defer cancel()

	type result struct {
		value T
		err   error
	}
	results := make(chan result)
	stopReporting := make(chan struct{}) // closed on return, so that late attempts do not block on sending their result
	defer close(stopReporting)

	runAttempt := func() {
		value, err := attempt(attemptCtx)
		select {
		case results <- result{value, err}:
		case <-stopReporting:
		}
	}

	attempts.Go(runAttempt)
	resendTimer := time.NewTimer(resendAfter)
	defer resendTimer.Stop()

	var lastResult result
	runningAttempts := 1
	ctxDone := ctx.Done() // set to nil once ctx has ended; the loop then only waits for the running attempts
	for runningAttempts > 0 || ctxDone != nil {
		select {
		case lastResult = <-results:
			if lastResult.err == nil || !isTransient(lastResult.err) {
				return lastResult.value, lastResult.err
			}
			runningAttempts--
			resendTimer.Reset(retryPause)
		case <-resendTimer.C:
			// Do not start an attempt just before the deadline. It would time out, and the caller could no longer be
			// sure that the request was not executed.
			deadline, hasDeadline := ctx.Deadline()
			hasTimeLeft := !hasDeadline || time.Until(deadline) > retryPause
			if ctx.Err() == nil && hasTimeLeft {
				runningAttempts++
				attempts.Go(runAttempt)
				resendTimer.Reset(resendAfter)
			}
		case <-ctxDone:
			ctxDone = nil
		}
	}

	return lastResult.value, lastResult.err
}
