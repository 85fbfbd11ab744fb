package access

import (
	"context"
	"net/http"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/formats/signedfigures/regioninbox"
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
	apiv1.TokenRight_TOKEN_RIGHT_FIGURES:    apiv1.Grant_GRANT_READ,
	apiv1.TokenRight_TOKEN_RIGHT_MINUTES:    apiv1.Grant_GRANT_FACILITATE,
	apiv1.TokenRight_TOKEN_RIGHT_FACILITATE: apiv1.Grant_GRANT_FACILITATE,
	apiv1.TokenRight_TOKEN_RIGHT_EVALUATE:   apiv1.Grant_GRANT_READ,
}

// servicesThatGiveAccess have the methods for devices, invitations, cards, rights, tokens and subscriptions. What these
// give would outlast the token that gave it.
var servicesThatGiveAccess = []protoreflect.Name{"AccountService", "FeedService"}

// dataFolders have the addresses that give the record to programs. Pages are elsewhere, and so are live connections,
// which would stay open after a token has ended.
var dataFolders = []string{"/v1/workspaces/", "/v1/export/", "/v1/citations/"}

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
	if !g.tokenOpens(token, r) {
		return Caller{}, decider.Refuse("token/not-allowed")
	}

	membership := &apiv1.Membership{
		Workspace: token.Workspace, Initiative: token.Initiative, Grant: grantByTokenRight[token.Right],
	}
	return Caller{APITokenID: token.Id, TokenRight: token.Right, Memberships: []*apiv1.Membership{membership}}, nil
}

// tokenOpens reports whether a token may be used at a request's address. Its grant then decides, as for a person.
func (g *Guard) tokenOpens(token *apiv1.TokenView, r *http.Request) bool {
	if method := g.Methods[r.URL.Path]; method != nil {
		return method.AcceptsToken(token.Right)
	}

	path := r.URL.Path
	isInDataFolder := slices.ContainsFunc(dataFolders, func(folder string) bool { return strings.HasPrefix(path+"/", folder) })
	isDownload := isInDataFolder && r.Method != http.MethodPost
	isUpload := isInDataFolder && strings.HasSuffix(path, "/documents")

	switch token.Right {
	case apiv1.TokenRight_TOKEN_RIGHT_FIGURES:
		return path == regioninbox.FilePath(token.Workspace)
	case apiv1.TokenRight_TOKEN_RIGHT_FACILITATE:
		return isDownload || isUpload
	case apiv1.TokenRight_TOKEN_RIGHT_EVALUATE:
		return isDownload
	}
	return false
}

// AcceptsToken reports whether a token with this right may call the method, if its grant suffices.
func (m *Method) AcceptsToken(right apiv1.TokenRight) bool {
	switch right {
	case apiv1.TokenRight_TOKEN_RIGHT_UNSPECIFIED:
		return false
	case apiv1.TokenRight_TOKEN_RIGHT_FACILITATE:
		return !m.refusesTokens()
	case apiv1.TokenRight_TOKEN_RIGHT_EVALUATE:
		return !m.refusesTokens() && m.ReadOnly()
	}
	return right == m.TokenRight
}

func (m *Method) refusesTokens() bool {
	return m.RefusesTokens || slices.Contains(servicesThatGiveAccess, m.Descriptor.Parent().Name())
}

// HasFiguresToken reports whether the caller is a program that may read only a department's figures.
func (c Caller) HasFiguresToken() bool { return c.TokenRight == apiv1.TokenRight_TOKEN_RIGHT_FIGURES }

func (c Caller) isFacilitatingProgram() bool {
	return c.TokenRight == apiv1.TokenRight_TOKEN_RIGHT_FACILITATE
}

func (c Caller) isEvaluatingProgram() bool {
	return c.TokenRight == apiv1.TokenRight_TOKEN_RIGHT_EVALUATE
}
