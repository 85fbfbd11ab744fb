// Package edge checks and limits every request before its handler runs: host, origin, rate, size and time. Each limit
// bounds memory or time that one client could take from the others.
package edge

import (
	"log/slog"
	"time"

	"tavolo/services/gateway/access"
	"tavolo/services/gateway/reply"
)

// Config has the dependencies of the edge.
type Config struct {
	Limits  Limits
	Replies *reply.Replies
	Guard   *access.Guard
	Logger  *slog.Logger
	// Now is the clock of the gateway.
	Now func() time.Time
	// ClientVersion is the version of the web client, which is sent as a header in every response. If it is empty, the
	// header is omitted.
	ClientVersion string
}
