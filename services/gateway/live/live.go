// Package live sends documents to browsers as they change, over one WebSocket for each page.
package live

import (
	"log/slog"
	"net/url"

	"github.com/nats-io/nats.go"

	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
	"tavolo/services/gateway/rpc"
)

// Config is what live documents need from the gateway.
type Config struct {
	Conn    *nats.Conn
	Logger  *slog.Logger
	Limits  Limits
	Replies *reply.Replies
	Guard   *access.Guard
	API     *rpc.API
	// Public is the public address; nil without one.
	Public *url.URL
}
