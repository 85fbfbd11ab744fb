package access

import (
	"context"
	"net/http"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Programs with a token of limited rights. Such a token is refused everywhere except for the methods whose
// Rules name its right, and for ProgramFeeds.

// ProgramPrefix begins each token of a program, which distinguishes it from the operator's and those of subscriptions.
const ProgramPrefix = "tavolo_"

// ProgramFeeds are the only feeds that TOKEN_RIGHT_FEEDS allows, below /v1/feeds/. Live connections are not among them,
// because they would outlast a withdrawal.
var ProgramFeeds = []string{"entries", "atom", "json", "calendar.ics"}

// programGrants are the grants in its department, or group, with which a program sends its requests.
var programGrants = map[apiv1.TokenRight]apiv1.Grant{
	apiv1.TokenRight_TOKEN_RIGHT_FIGURES: apiv1.Grant_GRANT_READ,
	apiv1.TokenRight_TOKEN_RIGHT_MINUTES: apiv1.Grant_GRANT_FACILITATE,
}

// IdentifyProgram returns what a token allows now. Refusals: account/token-unknown, token/withdrawn, token/expired.
func (g *Guard) IdentifyProgram(ctx context.Context, hash []byte) (*apiv1.TokenView, error) {
	return bus.Call(ctx, g.Conn, peoplecall.IdentifyToken, &peoplev1.IdentifyTokenRequest{Secret: hash})
}

// authenticateProgram authenticates a program for a method that its token allows. Refusal: token/not-allowed.
func (g *Guard) authenticateProgram(r *http.Request, hash []byte) (Caller, error) {
	token, err := g.IdentifyProgram(r.Context(), hash)
	if err != nil {
		return Caller{}, err
	}

	method := g.Methods[r.URL.Path]
	if method == nil || method.Token == apiv1.TokenRight_TOKEN_RIGHT_UNSPECIFIED || method.Token != token.Right {
		return Caller{}, decider.Refuse("token/not-allowed")
	}

	return Caller{Program: token.Id, Memberships: []*apiv1.Membership{{
		Workspace: token.Workspace, Initiative: token.Initiative, Grant: programGrants[token.Right],
	}}}, nil
}
