package access

import (
	"context"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/domain/decider"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// AfterAllEntries is a feed cursor beyond every entry. A request with it only checks a token.
const AfterAllEntries = 1 << 62

func (g *Guard) authenticateSubscriber(ctx context.Context, tokenHash []byte) (Caller, error) {
	request := &feedv1.PullRequest{Token: tokenHash, After: AfterAllEntries, Limit: 1}
	page, err := bus.Call(ctx, g.Conn, feedcall.Pull, request)
	if decider.CodeOf(err) == "feeds/token-unknown" {
		return Caller{}, decider.Refuse("account/token-unknown")
	}
	return Caller{Subscription: page.Subscription}, err
}

// ManagesWebhooksOf reports whether the caller manages a subscription or holds its token.
func (c Caller) ManagesWebhooksOf(subscription *feedv1.Subscription) bool {
	return c.Subscription == subscription.Id || c.ManagesScope(subscription.Scope)
}
