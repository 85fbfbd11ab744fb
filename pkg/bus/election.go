package bus

import (
	"context"
	"errors"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

// When a server of a cluster fails, the others need 4 to 9 seconds to elect new leaders for its streams. Meanwhile they
// drop or refuse requests about these streams, and they do not announce the end of an election. A caller that waited
// for its timeout would add that time to the election.

const (
	// leaderResendInterval is how long a request to a stream's leader waits before it is sent again in parallel.
	leaderResendInterval = 200 * time.Millisecond
	// leaderTimeout limits AwaitLeader if its context has no deadline. It covers one election.
	leaderTimeout = 12 * time.Second

	// Error codes of the server during an election.
	errCodeNotAvailable = 10008
	errCodeNotLeader    = 10009
)

// InCluster reports whether nc is a connection to a cluster, also while it changes to another server.
func InCluster(nc *nats.Conn) bool {
	return len(nc.Opts.Servers) > 1 || nc.ConnectedClusterName() != ""
}

// AwaitLeader returns the result of a JetStream request. In a cluster it repeats the request until a leader responds or
// ctx ends, so request must be idempotent and safe for concurrent use. With a single server it calls request once.
func AwaitLeader[T any](ctx context.Context, nc *nats.Conn, request func(context.Context) (T, error)) (T, error) {
	if !InCluster(nc) {
		return request(ctx)
	}

	if _, hasDeadline := ctx.Deadline(); !hasDeadline {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, leaderTimeout)
		defer cancel()
	}

	return repeat(ctx, leaderResendInterval, Leaderless, request)
}

// Leaderless reports whether a JetStream request failed because it reached no leader.
func Leaderless(err error) bool {
	if apiErr, ok := errors.AsType[*jetstream.APIError](err); ok {
		return apiErr.ErrorCode == errCodeNotAvailable || apiErr.ErrorCode == errCodeNotLeader
	}

	return errors.Is(err, nats.ErrNoResponders) || errors.Is(err, jetstream.ErrNoStreamResponse) ||
		errors.Is(err, nats.ErrReconnectBufExceeded)
}
