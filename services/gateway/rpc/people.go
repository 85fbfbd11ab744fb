package rpc

import (
	"context"
	"crypto/rand"
	"math/big"
	"strings"
	"time"

	"golang.org/x/time/rate"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
)

// readsPeople are the requests that change no sign-in and no permission.
var readsPeople = map[string]bool{
	"me": true, "devices": true, "invitations": true, "grants": true, "look_at_invitation": true, "news": true,
	"passkeys": true, "ask_passkey": true, "check_passkey": true,
}

// People sends a request to the people service. If it may change a sign-in or a permission, the change holds from the
// next request on.
func (api *API) People(ctx context.Context, verb string, req, answer proto.Message) error {
	if !readsPeople[verb] {
		defer api.Guard.ForgetCallers()
	}
	return bus.Request(ctx, api.Conn, "people."+verb, req, answer)
}

// logUnrecorded returns the error handler with which loadMe logs the error and continues.
func (api *API) logUnrecorded(ctx context.Context) func(error) error {
	return func(err error) error {
		api.Logger.Warn(
			"gateway: a seat or a name is not in the record yet; it is tried again when the person comes back",
			"correlation", bus.Correlation(ctx), "error", api.Replies.RefusalFor(ctx, err),
		)
		return nil
	}
}

// failUnrecorded is the error handler with which loadMe fails.
func failUnrecorded(err error) error { return err }

// Workspaces returns all workspaces, without authorization.
func (api *API) Workspaces(ctx context.Context) ([]*apiv1.WorkspaceView, error) {
	var all apiv1.ListWorkspacesResponse
	err := bus.Request(ctx, api.Conn, "query.list_workspaces", &apiv1.ListWorkspacesRequest{}, &all)
	return all.Workspaces, err
}

func newCode() (string, error) {
	b := make([]byte, codeLength)
	for i := range b {
		n, err := rand.Int(rand.Reader, big.NewInt(int64(len(CodeAlphabet))))
		if err != nil {
			return "", err
		}
		b[i] = CodeAlphabet[n.Int64()]
	}

	return string(b), nil
}

// invitationLookup builds the lookup for a typed code or for the secret of a link, and hashes either.
func invitationLookup(secret string) *peoplev1.LookRequest {
	code := strings.ToUpper(strings.NewReplacer(" ", "", "-", "", "\u00a0", "").Replace(secret))
	if len(code) == codeLength && strings.Trim(code, CodeAlphabet) == "" {
		return &peoplev1.LookRequest{Secret: access.HashSecret(code), Code: true}
	}
	return &peoplev1.LookRequest{Secret: access.HashSecret(strings.TrimSpace(secret))}
}

// lookupWithLimit runs ask, a request to the people service about an invitation, and limits wrong
// codes by address and in total: there are only 900 million codes. It does not limit
// links: 128 bits cannot be guessed, and a limit would let an attacker lock out others.
func (api *API) lookupWithLimit(
	ctx context.Context, v *access.RequestContext, look *peoplev1.LookRequest, ask func() error,
) error {
	if !look.Code {
		return ask()
	}
	return api.LimitGuesses(ctx, v, ask)
}

// LimitGuesses runs ask, a request to the people service with a secret short
// enough to guess: a code or a recovery phrase. It counts failures.
func (api *API) LimitGuesses(ctx context.Context, v *access.RequestContext, ask func() error) error {
	select {
	case api.codeLimits.lookup <- struct{}{}:
		defer func() { <-api.codeLimits.lookup }()
	case <-ctx.Done():
		return ctx.Err()
	}

	if !api.codeLimits.allowed(v.Remote) {
		return decider.Refuse("account/too-many-tries")
	}

	err := ask()
	if code := decider.CodeOf(err); strings.HasPrefix(code, "account/invitation-") || code == "account/words-unknown" ||
		code == "ballots/code-unknown" {
		api.codeLimits.countFailure(v.Remote)
	}

	return err
}

// EnterLink returns the link of an invitation. The secret follows #, so browsers send it to no server or proxy.
func EnterLink(base, secret string) string { return strings.TrimRight(base, "/") + "/enter#" + secret }

// codeLimits limits wrong codes. It runs lookups one at a time, so that each sees the failures before it.
type codeLimits struct {
	lookup    chan struct{}
	byAddress *edge.Buckets
	all       *rate.Limiter
}

func newCodeLimits(addresses int) *codeLimits {
	return &codeLimits{lookup: make(chan struct{}, 1),
		byAddress: edge.NewBuckets(wrongCodesPerAddress/time.Minute.Seconds(), wrongCodesPerAddress, addresses),
		all:       rate.NewLimiter(rate.Limit(wrongCodesInTotal/time.Minute.Seconds()), wrongCodesInTotal)}
}

// allowed reports whether the address may try a code.
func (t *codeLimits) allowed(remote string) bool {
	return t.byAddress.Has(remote) && t.all.Tokens() >= 1
}

// countFailure counts a wrong code.
func (t *codeLimits) countFailure(remote string) {
	t.byAddress.Allow(remote)
	t.all.Allow()
}
