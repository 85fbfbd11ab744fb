package access

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// Programs with a token of limited rights. Such a token is refused everywhere except for what the tables below allow.

// ProgramPrefix begins each token of a program, which distinguishes it from the operator's and those of subscriptions.
const ProgramPrefix = "tavolo_"

// ProgramMethods are the only methods that each right allows.
var ProgramMethods = map[apiv1.TokenRight][]string{
	apiv1.TokenRight_TOKEN_RIGHT_FIGURES: {
		"EvidenceService.CompareRoles", "EvidenceService.CompareShares", "EvidenceService.GetFigures",
		"EvidenceService.GetTable3", "EvidenceService.ListShares", "EvidenceService.ListTrends",
	},
	apiv1.TokenRight_TOKEN_RIGHT_MINUTES: {"MinutesService.ImportMinutes"},
}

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
	t := &apiv1.TokenView{}
	return t, bus.Request(ctx, g.Conn, "people.identify_token", &peoplev1.IdentifyTokenRequest{Secret: hash}, t)
}

// authenticateProgram authenticates a program for a method that its token allows. Refusal: token/not-allowed.
func (g *Guard) authenticateProgram(r *http.Request, hash []byte) (Caller, error) {
	t, err := g.IdentifyProgram(r.Context(), hash)
	if err != nil {
		return Caller{}, err
	}

	method, procedure := strings.CutPrefix(r.URL.Path, "/"+APIPrefix)
	if !procedure || !slices.Contains(ProgramMethods[t.Right], strings.Replace(method, "/", ".", 1)) {
		return Caller{}, decider.Refuse("token/not-allowed")
	}

	return Caller{Program: t.Id, Memberships: []*apiv1.Membership{{
		Workspace: t.Workspace, Initiative: t.Initiative, Grant: programGrants[t.Right],
	}}}, nil
}
