package access

import (
	"context"
	"net/http"

	"tavolo/internal/figures/region"
	"tavolo/internal/transport/call/peoplecall"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// APITokenPrefix is the prefix of every API token. It distinguishes API tokens from the operator token and from feed
// subscription tokens.
const APITokenPrefix = "tavolo_"

// APITokenFeeds lists the paths below /v1/feeds/ that an API token with TOKEN_RIGHT_FEEDS may read. Streaming feeds are
// excluded, because an open connection would keep working after the token is revoked.
var APITokenFeeds = []string{"entries", "atom", "json", "calendar.ics"}

// grantByTokenRight maps each kind of API token to the grant (permission level) of its requests.
var grantByTokenRight = map[apiv1.TokenRight]apiv1.Grant{
	apiv1.TokenRight_TOKEN_RIGHT_FIGURES: apiv1.Grant_GRANT_READ,
	apiv1.TokenRight_TOKEN_RIGHT_MINUTES: apiv1.Grant_GRANT_FACILITATE,
}

// LookUpAPIToken looks up an API token by its hash and returns its current rights. It fails with
// account/token-unknown, token/withdrawn or token/expired.
func (g *Guard) LookUpAPIToken(ctx context.Context, hash []byte) (*apiv1.TokenView, error) {
	return bus.Call(ctx, g.Conn, peoplecall.IdentifyToken, &peoplev1.IdentifyTokenRequest{Secret: hash})
}

func (g *Guard) authenticateAPIToken(r *http.Request, hash []byte) (Caller, error) {
	token, err := g.LookUpAPIToken(r.Context(), hash)
	if err != nil {
		return Caller{}, err
	}

	method := g.Methods[r.URL.Path]
	acceptsTokens := method != nil && method.TokenRight != apiv1.TokenRight_TOKEN_RIGHT_UNSPECIFIED
	fetchesOwnFigures := token.Right == apiv1.TokenRight_TOKEN_RIGHT_FIGURES && r.URL.Path == region.FilePath(token.Workspace)
	if !fetchesOwnFigures && (!acceptsTokens || method.TokenRight != token.Right) {
		return Caller{}, decider.Refuse("token/not-allowed")
	}

	membership := &apiv1.Membership{
		Workspace: token.Workspace, Initiative: token.Initiative, Grant: grantByTokenRight[token.Right],
	}
	return Caller{APITokenID: token.Id, Memberships: []*apiv1.Membership{membership}}, nil
}
