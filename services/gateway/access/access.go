// Package access authenticates the caller of a request and authorizes the request. It decides which methods the caller
// may call, on whose behalf the caller may act, and which parts of a response must be redacted.
package access

import (
	"log/slog"
	"net/netip"
	"net/url"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/services/gateway/reply"
)

// Guard authenticates and authorizes requests. The gateway sets the exported fields before the first request.
type Guard struct {
	Conn    *nats.Conn
	Logger  *slog.Logger
	Replies *reply.Replies
	// Now is the clock of the gateway.
	Now func() time.Time
	// Methods contains the API methods, keyed by procedure path.
	Methods map[string]*Method
	// OperatorToken is the bearer token of the server's operator. If it is empty, operator access is disabled.
	OperatorToken string
	// PublicURL is the server's public URL, or nil if none is configured. Proxies lists the reverse proxies whose
	// X-Forwarded-For header is trusted.
	PublicURL *url.URL
	Proxies   []netip.Prefix
	// OpenMeetings reports whether a user has a meeting open in a browser.
	OpenMeetings meetingTracker
	// OnTokenLookup is an optional hook that is called after a device token has been looked up.
	OnTokenLookup func(token string, isKnownDevice bool)

	callers         callerCache
	accessLog       accessLog
	recentLeaders   recentLeaders
	usedPermissions permissionsUsedToday
}

// meetingTracker is the part of live.Hub that this package uses.
type meetingTracker interface {
	// HasSessionOpen reports whether the account has a WebSocket connection that is subscribed to the session
	// (meeting).
	HasSessionOpen(account, workspace, session string) bool
}
