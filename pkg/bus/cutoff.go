package bus

import (
	"context"
	"sync"
	"time"

	"github.com/nats-io/nats.go"
)

// IsCutOffFrom reports whether a service runs, but does not respond on nc. A server forwards a request only to those
// that it reaches directly, so the service may still respond on a detour, which is a connection to another server. A
// service that responds nowhere is stopped, and no one is cut off from it.
//
// It returns within limit. All connections must be those of Operator.
func IsCutOffFrom(service string, nc *nats.Conn, detours []*nats.Conn, limit time.Duration) bool {
	responds := func(patience time.Duration, conns ...*nats.Conn) bool {
		ctx, cancel := context.WithTimeout(context.Background(), patience)
		defer cancel()

		var pings sync.WaitGroup
		responses := make(chan struct{}, len(conns))
		for _, conn := range conns {
			pings.Go(func() {
				if collect(ctx, conn, "$SRV.PING."+service, "", func(struct{}) bool { return true }) == nil {
					responses <- struct{}{}
					cancel()
				}
			})
		}
		pings.Wait()
		return len(responses) > 0
	}

	// The last attempt is the most patient, because the service may be slow, or have started just now.
	return !responds(limit/4, nc) && responds(limit/4, detours...) && !responds(limit/2, nc)
}
