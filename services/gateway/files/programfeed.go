package files

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"tavolo/internal/call/feedcall"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/gateway/access"
)

// A program can have an API token that allows only reading feeds (access/programs.go). With it, the program reads the
// same routes as a subscriber, and gets the public decisions and meetings of the token's department.

// programScopeKey is the context key for the feed scope of an API token; see withProgramScope.
type programScopeKey struct{}

// withProgramScope authorizes a feed request that carries an API token (a "program" token) instead of a subscription
// token. It returns the request with the token's department stored in its context. It returns a request with a
// subscription token unchanged.
//
// Refusals: those of access.Guard.IdentifyProgram, and token/not-allowed.
func (fl *Files) withProgramScope(r *http.Request, tokenHash []byte) (*http.Request, error) {
	if token, err := readFeedToken(r); err != nil || !strings.HasPrefix(token, access.ProgramPrefix) {
		return r, err
	}

	program, err := fl.Guard.IdentifyProgram(r.Context(), tokenHash)
	if err != nil {
		return r, err
	}

	feedName := strings.TrimPrefix(r.URL.Path, "/v1/feeds/")
	isAllowed := program.Right == apiv1.TokenRight_TOKEN_RIGHT_FEEDS && slices.Contains(access.ProgramFeeds, feedName)
	if !isAllowed {
		return r, decider.Refuse("token/not-allowed")
	}

	scope := &feedv1.FeedScope{Places: []*feedv1.FeedPlace{{Workspace: program.Workspace}}}
	return r.WithContext(context.WithValue(r.Context(), programScopeKey{}, scope)), nil
}

// pull requests a page of feed entries from the feeds service. Normally the subscription token in req selects the
// entries. For an API token, the department that withProgramScope stored in ctx selects them instead.
func (fl *Files) pull(ctx context.Context, req *feedv1.PullRequest) (*feedv1.PullResponse, error) {
	scope, isAPIToken := ctx.Value(programScopeKey{}).(*feedv1.FeedScope)
	if !isAPIToken {
		return bus.Call(ctx, fl.Conn, feedcall.Pull, req)
	}

	page, err := bus.Call(ctx, fl.Conn, feedcall.Entries, &feedv1.EntriesRequest{
		Scope: scope, After: req.After, Limit: req.Limit, NewestFirst: req.NewestFirst,
	})
	// An API token has no subscription, so label the page as the department's public feed. page is never nil.
	page.Scope, page.Subscription = scope, "public/"+scope.Places[0].Workspace

	return page, err
}
