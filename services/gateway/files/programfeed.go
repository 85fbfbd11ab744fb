package files

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/feedcall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
)

// A program can have an API token that allows only reading feeds (access/programs.go). With it, the program reads the
// same routes as a subscriber, and gets the public decisions and meetings of the token's department.

// apiTokenScopeKey is the context key for the feed scope of an API token; see withAPITokenScope.
type apiTokenScopeKey struct{}

// withAPITokenScope authorizes a feed request that carries an API token, and stores the token's department in the
// request's context. A request with a subscription token is returned unchanged.
//
// Refusals: those of access.Guard.LookUpAPIToken, and token/not-allowed.
func (fl *Files) withAPITokenScope(r *http.Request, tokenHash []byte) (*http.Request, error) {
	if token, err := readFeedToken(r); err != nil || !strings.HasPrefix(token, access.APITokenPrefix) {
		return r, err
	}

	apiToken, err := fl.Guard.LookUpAPIToken(r.Context(), tokenHash)
	if err != nil {
		return r, err
	}

	feedName := strings.TrimPrefix(r.URL.Path, "/v1/feeds/")
	mayReadFeed := apiToken.Right == apiv1.TokenRight_TOKEN_RIGHT_FEEDS &&
		slices.Contains(access.APITokenFeeds, feedName)
	if !mayReadFeed {
		return r, decider.Refuse("token/not-allowed")
	}

	departmentFilter := &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: apiToken.Workspace}}}
	return r.WithContext(context.WithValue(r.Context(), apiTokenScopeKey{}, departmentFilter)), nil
}

// Normally the subscription token in req selects the entries. For a request with an API token, the department stored in
// ctx selects them (see withAPITokenScope).
func (fl *Files) fetchFeedPage(ctx context.Context, req *feedv1.PullRequest) (*feedv1.PullResponse, error) {
	scope, isAPIToken := ctx.Value(apiTokenScopeKey{}).(*feedv1.FeedScope)
	if !isAPIToken {
		return bus.Call(ctx, fl.Conn, feedcall.Pull, req)
	}

	page, err := bus.Call(ctx, fl.Conn, feedcall.Entries, &feedv1.EntriesRequest{
		Scope: scope, After: req.After, Limit: req.Limit, NewestFirst: req.NewestFirst,
	})
	// An API token has no subscription, so label the page as the department's public feed. This is safe after an
	// error too, because bus.Call always returns a non-nil response.
	page.Scope, page.Subscription = scope, "public/"+scope.Places[0].Workspace

	return page, err
}
