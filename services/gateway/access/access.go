// Package access authenticates the caller of a request. It decides what they may do, for whom they may speak, and what
// they may read of a response.
package access

import (
	"log/slog"
	"net/netip"
	"net/url"

	"github.com/nats-io/nats.go"

	"tavolo/services/gateway/reply"
)

// Guard authenticates and authorizes requests. The gateway sets the exported fields before the first request.
type Guard struct {
	Conn    *nats.Conn
	Logger  *slog.Logger
	Replies *reply.Replies
	// Methods are the methods of the API by procedure.
	Methods map[string]*Method
	// OperatorToken authenticates programs of the operator; "" disables it.
	OperatorToken string
	// Public is the public address; nil without one. Proxies are the proxies whose X-Forwarded-For counts.
	Public  *url.URL
	Proxies []netip.Prefix
	// Sockets knows which sessions are open on a screen.
	Sockets sockets
	// Identified is called after the people service has looked up a token. device reports that the token is valid.
	Identified func(token string, device bool)

	callers       callerCache
	accessLog     accessLog
	recentLeaders recentLeaders
	rightUses     rightUses
}

// sockets is the part of live.Hub that this package uses.
type sockets interface {
	// HasOpen reports whether a device of the account shows a session.
	HasOpen(account, workspace, session string) bool
}
