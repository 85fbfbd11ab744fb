package rpc

import (
	"context"
	"crypto/rand"
	"math/big"
	"strings"

	"golang.org/x/time/rate"
	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
	"tavolo/services/gateway/edge"
)

// This file generates the short invitation codes that people type, and rate-limits attempts to guess them.

const (
	// CodeAlphabet contains the characters used in typed codes. It omits characters that look alike: 0 and O, 1, I and
	// L.
	CodeAlphabet = "23456789ABCDEFGHJKMNPQRSTUVWXYZ"
	codeLength   = 6
	// maxCodeAttempts is the maximum number of tries to generate a random code that is not yet in use. With a thousand
	// codes in use, about one try in a million collides.
	maxCodeAttempts = 5
	// Maximum number of wrong codes per minute, from one IP address and from all addresses together.
	maxWrongCodesPerAddress, maxWrongCodesInTotal = 10, 100
)

func newCode() string {
	code := make([]byte, codeLength)
	for i := range code {
		n, _ := rand.Int(rand.Reader, big.NewInt(int64(len(CodeAlphabet)))) // rand.Reader never fails
		code[i] = CodeAlphabet[n.Int64()]
	}

	return string(code)
}

func retryWhileTaken[T any](create func() (T, error)) (T, error) {
	for attempt := 1; ; attempt++ {
		created, err := create()
		if decider.CodeOf(err) != "account/code-taken" || attempt == maxCodeAttempts {
			return created, err
		}
	}
}

// The secret is a short code that a person typed, or the long secret from a link. Spaces, hyphens and letter case in a
// typed code are ignored.
func invitationLookup(secret string) *peoplev1.LookRequest {
	separatorRemover := strings.NewReplacer(" ", "", "-", "", "\u00a0", "")
	code := strings.ToUpper(separatorRemover.Replace(secret))
	if len(code) == codeLength && strings.Trim(code, CodeAlphabet) == "" {
		return &peoplev1.LookRequest{Secret: access.HashSecret(code), Code: true}
	}
	return &peoplev1.LookRequest{Secret: access.HashSecret(strings.TrimSpace(secret))}
}

// Typed codes are rate-limited, because there are only 900 million of them. Link secrets are not: 128 bits cannot be
// guessed, and a limit would let an attacker lock other people out.
func (api *API) callWithInvitation[Req, Resp proto.Message](
	ctx context.Context, lookup *peoplev1.LookRequest, method call.Method[Req, Resp], req Req,
) (Resp, error) {
	if !lookup.Code {
		return api.CallPeople(ctx, method, req)
	}
	return api.CallWithCode(ctx, method, req)
}

// CallWithCode sends a request that contains a guessable secret, such as a short code or a recovery phrase. Wrong
// guesses are rate-limited per IP address and overall. Once a limit is reached, it returns account/too-many-tries.
func (api *API) CallWithCode[Req, Resp proto.Message](
	ctx context.Context, method call.Method[Req, Resp], req Req,
) (response Resp, err error) {
	limits, clientAddress := api.codeLimits, access.FromContext(ctx).Remote
	// Handle one guess at a time, so that parallel guesses cannot exceed the limits.
	select {
	case limits.lookupSlot <- struct{}{}:
		defer func() { <-limits.lookupSlot }()
	case <-ctx.Done():
		return response, ctx.Err()
	}

	if !limits.wrongGuessesByIP.HasToken(clientAddress) || limits.total.Tokens() < 1 {
		return response, decider.Refuse("account/too-many-tries")
	}

	if method.Service == peoplecall.Service {
		response, err = api.CallPeople(ctx, method, req)
	} else {
		response, err = bus.Call(ctx, api.Conn, method, req)
	}

	errorCode := decider.CodeOf(err)
	isWrongGuess := strings.HasPrefix(errorCode, "account/invitation-") || errorCode == "account/words-unknown" ||
		errorCode == "ballots/code-unknown"
	if isWrongGuess {
		limits.wrongGuessesByIP.Allow(clientAddress)
		limits.total.Allow()
	}

	return response, err
}

// codeLimits holds the rate limiters for wrong guesses of codes and recovery phrases.
type codeLimits struct {
	lookupSlot chan struct{} // a semaphore that serializes lookups, so that parallel guesses cannot exceed the limits
	// wrongGuessesByIP limits the wrong guesses of invitation codes and other secrets, with a token bucket per IP
	// address.
	wrongGuessesByIP *edge.Buckets
	total            *rate.Limiter
}

func newCodeLimits(maxAddresses int) *codeLimits {
	const secondsPerMinute = 60.0 // the limits are per minute, but the limiters take a rate per second
	return &codeLimits{
		lookupSlot:       make(chan struct{}, 1),
		wrongGuessesByIP: edge.NewBuckets(maxWrongCodesPerAddress/secondsPerMinute, maxWrongCodesPerAddress, maxAddresses),
		total:            rate.NewLimiter(maxWrongCodesInTotal/secondsPerMinute, maxWrongCodesInTotal),
	}
}

// NewInvitation returns a random secret for an invitation link, and the hash of the secret for the people service to
// store.
func NewInvitation() (secret string, hash []byte) {
	secret = access.NewSecret(access.SecretBytes)
	return secret, access.HashSecret(secret)
}

// NewToken returns a random 256-bit token for a device, a feed subscription or a program.
func NewToken() string { return access.NewSecret(access.TokenBytes) }
