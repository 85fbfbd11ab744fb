package signin

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"net/netip"
	"net/url"
	"strconv"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/safehttp"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/people/internal/accountdb"
	"tavolo/services/people/internal/valid"
)

// A department can offer its own single sign-on (OpenID Connect), called "login" here. A signed-in person links it to
// their existing account once, and can then use it to sign in on new devices. It creates no accounts, grants no
// permissions, and does not replace a passkey.
//
//	BeginLogin ──address──► browser ──► provider ──code──► browser ──UseLogin──► linked, or signed in

const (
	// loginAttemptLifetime is how long a person has to sign in at the OpenID provider.
	loginAttemptLifetime = 10 * time.Minute
	// clockTolerance is how far the OpenID provider's clock may lag behind this machine's clock.
	clockTolerance = 2 * time.Minute
	// providerTimeout limits the total time that one request may wait for the OpenID provider. It is shorter than
	// bus.RequestTimeout.
	providerTimeout = 5 * time.Second
	// maxProviderCalls limits how many requests may wait for the OpenID provider at once, so that a slow provider does
	// not delay other requests.
	maxProviderCalls = 16
)

// lookupByLogin finds the account that is linked to an OpenID identity.
var lookupByLogin = secretLookup{
	query:      `SELECT account FROM login WHERE person = ?`,
	errUnknown: decider.Refuse("account/login-unknown"),
	method:     apiv1.Returned_RETURNED_BY_LOGIN,
	proof:      accountdb.HolderLogin,
}

// Login configures the department's OpenID Connect provider.
type Login struct {
	// Issuer is the provider's URL, such as https://login.example.it. Label is the provider's name on buttons.
	Issuer, Label string
	// Client and Secret are Tavolo's OAuth client id and client secret.
	Client, Secret string
	// Internal lists the private-network addresses at which the provider may be contacted. Connections to all other
	// private addresses are refused.
	Internal []netip.AddrPort
}

// logins signs people in through the department's OpenID Connect provider. It fetches the provider's configuration on
// every request, so Tavolo can start while the provider is down, and changes at the provider need no restart.
type logins struct {
	db          *accountdb.DB
	provider    *Login // nil if no provider is configured
	redirectURL string
	client      *http.Client
	semaphore   chan struct{}
}

// LoginEndpoints returns the handlers for single sign-on with OpenID Connect. provider is nil if none is configured.
// loopback allows a provider on this machine. proxy is the outbound HTTP proxy, or nil.
func LoginEndpoints(db *accountdb.DB, provider *Login, publicURL string, loopback bool, proxy *url.URL) []bus.Endpoint {
	l := logins{
		db: db, provider: provider, redirectURL: publicURL + "/enter", semaphore: make(chan struct{}, maxProviderCalls),
	}
	if provider != nil {
		errNotPublic := errors.New("the OpenID provider's address is not a public IP address")
		// The client refuses to connect to private addresses, except those in provider.Internal.
		client := safehttp.NewClient(loopback, errNotPublic, provider.Internal...)
		l.client = safehttp.WithProxy(client, proxy)
	}

	return []bus.Endpoint{
		bus.Handle(peoplecall.BeginLogin, l.begin),
		bus.Handle(peoplecall.UseLogin, l.finish),
		bus.Handle(peoplecall.RemoveLogin, l.unlink),
	}
}

// withProvider fetches the OpenID provider's configuration and calls step with it. step must use the context that it is
// given, which carries the HTTP client and the timeout. withProvider fails with account/no-login or account/login-down.
func (l logins) withProvider(
	ctx context.Context, step func(context.Context, *oidc.Provider, *oauth2.Config) error,
) error {
	if l.provider == nil {
		return decider.Refuse("account/no-login")
	}

	select {
	case l.semaphore <- struct{}{}:
		defer func() { <-l.semaphore }()
	default:
		return l.failUnavailable(errors.New("too many concurrent requests to the OpenID provider"))
	}

	defer l.client.CloseIdleConnections() // sign-ins are rare, and no connection may outlast the service

	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, l.client), providerTimeout)
	defer cancel()

	provider, err := oidc.NewProvider(ctx, l.provider.Issuer)
	if err != nil {
		return l.failUnavailable(err)
	}

	return step(ctx, provider, &oauth2.Config{
		ClientID: l.provider.Client, ClientSecret: l.provider.Secret, Endpoint: provider.Endpoint(),
		RedirectURL: l.redirectURL, Scopes: []string{oidc.ScopeOpenID},
	})
}

// failUnavailable logs why the OpenID provider cannot be used, and returns the error account/login-down. err must not
// contain personal data.
func (l logins) failUnavailable(err error) error {
	l.db.Log.Warn("people: single sign-on with the OpenID provider failed", "error", err)
	return decider.Refuse("account/login-down")
}

// begin starts an OpenID Connect flow and returns the provider's authorization URL. The flow links the login to
// req.Account, or signs a person in if req.Account is empty. It fails with:
//   - account/no-login if no provider is configured, or account/login-down if the provider is unavailable;
//   - account/device-new if the account was recently recovered on the requesting device.
func (l logins) begin(ctx context.Context, req *peoplev1.AskLoginRequest) (*apiv1.AskLoginResponse, error) {
	if !valid.IsSHA256(req.Browser) { // the hash of a cookie that ties the flow to one browser
		return nil, valid.ErrMalformed
	}
	if err := l.db.Read(ctx).RequireFullRights(req.RequestingDevice(), req.Account); err != nil {
		return nil, err
	}

	state, nonce, verifier := rand.Text(), rand.Text(), oauth2.GenerateVerifier()
	resp := &apiv1.AskLoginResponse{}
	err := l.withProvider(ctx, func(_ context.Context, _ *oidc.Provider, config *oauth2.Config) error {
		alwaysPrompt := oauth2.SetAuthURLParam("prompt", "login") // another person may have used this browser before
		// With max_age, the provider must state when the person signed in.
		maxAge := oauth2.SetAuthURLParam("max_age", strconv.Itoa(int(loginAttemptLifetime.Seconds())))
		resp.Address = config.AuthCodeURL(
			state, oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier), alwaysPrompt, maxAge)
		return nil
	})
	if err != nil {
		return nil, err
	}

	return resp, l.db.Write(ctx, func(tx accountdb.Conn) error {
		if err := tx.Exec(`DELETE FROM login_attempt WHERE expires < ?`, l.db.Now().Unix()); err != nil {
			return err
		}
		return tx.Exec(
			`INSERT INTO login_attempt (state, browser, nonce, verifier, account, expires) VALUES (?, ?, ?, ?, ?, ?)`,
			state, req.Browser, nonce, verifier, req.Account, l.db.Now().Add(loginAttemptLifetime).Unix())
	})
}

// finish completes an OpenID Connect flow after the provider has redirected the browser back. It then links the login
// to the account that began the flow, or signs in the account that is already linked.
//
// Besides the errors of withProvider, it fails with:
//   - account/login-expired if the flow expired, or another browser or person began it;
//   - account/login-refused if the provider denied the sign-in;
//   - account/login-unknown if the login is not linked to any account;
//   - account/login-taken if the login is linked to another account.
func (l logins) finish(ctx context.Context, req *peoplev1.UseLoginRequest) (*peoplev1.ComeBackResponse, error) {
	params, err := url.ParseQuery(req.Query)
	if err != nil || !valid.IsSHA256(req.NewToken) {
		return nil, valid.ErrMalformed
	}

	// Fetch the stored attempt and delete it, so that it cannot be replayed.
	var nonce, verifier, accountToLink string
	var expires int64
	err = l.db.Write(ctx, func(tx accountdb.Conn) error {
		return tx.Query(`DELETE FROM login_attempt WHERE state = ? AND browser = ? AND expires >= ?
			RETURNING nonce, verifier, account, expires`, params.Get("state"), req.Browser, l.db.Now().Unix()).
			ScanOr(decider.Refuse("account/login-expired"), &nonce, &verifier, &accountToLink, &expires)
	})
	if err != nil {
		return nil, err
	}

	errorCode := params.Get("error")
	switch {
	case accountToLink != "" && accountToLink != req.Account:
		return nil, decider.Refuse("account/login-expired")
	case errorCode == "server_error" || errorCode == "temporarily_unavailable":
		return nil, l.failUnavailable(errors.New(errorCode))
	case errorCode != "":
		return nil, decider.Refuse("account/login-refused")
	}

	begunAt := time.Unix(expires, 0).Add(-loginAttemptLifetime)
	subjectHash, err := l.exchangeCode(ctx, params.Get("code"), nonce, verifier, begunAt)
	if err != nil {
		return nil, err
	}

	if accountToLink != "" {
		// The person stays signed in on the requesting device.
		device := req.RequestingDevice()
		return &peoplev1.ComeBackResponse{Device: device}, l.link(ctx, accountToLink, device, subjectHash)
	}

	client := accountdb.Client{NewToken: req.NewToken, Kind: req.Kind}
	return lookupByLogin.signIn(ctx, l.db, subjectHash, req.Token, client)
}

// The person must have signed in at the provider after begunAt.
func (l logins) exchangeCode(
	ctx context.Context, code, nonce, verifier string, begunAt time.Time,
) (subjectHash []byte, err error) {
	err = l.withProvider(ctx, func(ctx context.Context, provider *oidc.Provider, config *oauth2.Config) error {
		tokens, err := config.Exchange(ctx, code, oauth2.VerifierOption(verifier))
		var refusal *oauth2.RetrieveError
		switch {
		case errors.As(err, &refusal) && refusal.ErrorCode == "invalid_grant":
			return decider.Refuse("account/login-expired")
		case errors.As(err, &refusal): // log only the status, because the error text contains the response body
			return l.failUnavailable(errors.New("OAuth code exchange was rejected: " + refusal.Response.Status))
		case err != nil:
			return l.failUnavailable(err)
		}

		rawToken, _ := tokens.Extra("id_token").(string)
		token, err := provider.VerifierContext(ctx, &oidc.Config{ClientID: l.provider.Client}).Verify(ctx, rawToken)
		if err != nil {
			return l.failUnavailable(err)
		}
		if token.Nonce != nonce || token.Subject == "" {
			return l.failUnavailable(errors.New("the provider's ID token has the wrong nonce or no subject"))
		}
		if err := l.checkAuthTime(token, begunAt); err != nil {
			return err
		}

		subjectHash = l.db.Keys.Hash("login "+token.Issuer, token.Subject)
		return nil
	})

	return subjectHash, err
}

// checkAuthTime rejects an ID token if the person signed in at the provider before this flow began (begunAt), because
// that session may be someone else's. Sending prompt=login is not enough, because anyone at the browser can remove it
// from the URL.
func (l logins) checkAuthTime(token *oidc.IDToken, begunAt time.Time) error {
	var claims struct {
		AuthTime float64 `json:"auth_time"`
	}
	if err := token.Claims(&claims); err != nil || claims.AuthTime == 0 {
		return l.failUnavailable(errors.New("the OpenID provider's ID token has no auth_time claim"))
	}
	if time.Unix(int64(claims.AuthTime), 0).Before(begunAt.Add(-clockTolerance)) {
		return decider.Refuse("account/login-expired")
	}

	return nil
}

// link fails with account/login-taken if the identity is linked to another account.
func (l logins) link(ctx context.Context, account, device string, subjectHash []byte) error {
	return l.db.Write(ctx, func(tx accountdb.Conn) error {
		err := tx.Query(`SELECT 1 FROM login WHERE person = ? AND account <> ?`, subjectHash, account).
			RequireNoRow(decider.Refuse("account/login-taken"))
		if err != nil {
			return err
		}
		if err := tx.Inherit(account, accountdb.DeviceHolder(device), accountdb.HolderLogin); err != nil {
			return err
		}

		return tx.Exec(`INSERT INTO login (account, person) VALUES (?, ?)
			ON CONFLICT (account) DO UPDATE SET person = excluded.person`, account, subjectHash)
	})
}

func (l logins) unlink(ctx context.Context, req *peoplev1.RemoveLoginRequest) (*peoplev1.RemoveLoginResponse, error) {
	return &peoplev1.RemoveLoginResponse{}, l.db.Exec(ctx, `DELETE FROM login WHERE account = ?`, req.Account)
}
