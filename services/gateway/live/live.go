// Package live pushes changes of query results to browsers, over one WebSocket per page. The protocol calls a query
// result a document.
package live

import (
	"fmt"
	"log/slog"
	"runtime/debug"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Config has the dependencies of the hub.
type Config struct {
	Conn    *nats.Conn
	Logger  *slog.Logger
	Limits  Limits
	Replies *reply.Replies
	Guard   *access.Guard
	API     *rpc.API
	// Now is the clock of the gateway.
	Now func() time.Time
}

// The channel must have a buffer of one. Several signals that arrive before the receiver wakes up count as one.
func signal(wake chan struct{}) {
	select {
	case wake <- struct{}{}:
	default:
	}
}

// runRecovered calls run and logs a panic instead of propagating it, so that one faulty topic or socket does not crash
// the server. It reports whether run returned normally.
func (h *Hub) runRecovered(operation string, run func()) (ok bool) {
	defer func() {
		if cause := recover(); cause != nil {
			h.Logger.Error("gateway: a goroutine that serves WebSocket updates panicked",
				"while", operation, "panic", fmt.Sprintf("%T", cause), "stack", string(debug.Stack()))
		}
	}()

	run()
	return true
}
