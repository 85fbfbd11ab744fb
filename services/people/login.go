package people

// The department's own login (OpenID Connect) proves that a person owns an account that exists here. They link it once
// while they are signed in, and can then sign in on new devices with it. It creates no accounts and no rights, and does
// not replace a passkey.
//
//	ask_login ──address──► browser ──► provider ──code──► browser ──use_login──► linked, or signed in

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"time"

	"github.com/coreos/go-oidc/v3/oidc"
	"golang.org/x/oauth2"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/pkg/outside"
	"tavolo/pkg/vault"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
)

// loginSchema of accounts.db. The tables are created if they are missing. Times are Unix seconds.
const loginSchema = `
CREATE TABLE IF NOT EXISTS login (
	account TEXT PRIMARY KEY REFERENCES account (id),
	person  BLOB NOT NULL UNIQUE  -- keyed hash of the provider and its id of the person
) STRICT, WITHOUT ROWID;

CREATE TABLE IF NOT EXISTS login_attempt (
	state    TEXT PRIMARY KEY,
	browser  BLOB NOT NULL,       -- SHA-256 of the secret in the browser's cookie
	nonce    TEXT NOT NULL,
	verifier TEXT NOT NULL,       -- of PKCE
	account  TEXT NOT NULL,       -- to link the login to; '': sign in
	expires  INTEGER NOT NULL
) STRICT, WITHOUT ROWID;
`

const (
	// loginAttemptTTL is how long a person has to sign in at the provider.
	loginAttemptTTL = 10 * time.Minute
	// providerTimeout limits all requests to the provider for one step. It is shorter than bus.RequestTimeout.
	providerTimeout = 5 * time.Second
	// maxProviderCalls limits the steps that wait for the provider, so that a slow one does not delay other requests.
	maxProviderCalls = 16
)

// Login is the OpenID provider of the department.
type Login struct {
	// Issuer is its address, such as https://login.example.it. Label is its name on buttons.
	Issuer, Label string
	// Client and Secret identify Tavolo there.
	Client, Secret string
	// Internal are addresses of the provider in the internal network. Others must be public.
	Internal []netip.AddrPort
}

// logins signs people in with the department's login. It reads the provider's configuration for each step. So Tavolo
// starts while the provider is down, and changes there need no restart.
type logins struct {
	*accounts
	provider Login
	redirect string
	client   *http.Client
	calls    chan struct{}
}

func openLogins(o Options, a *accounts) *logins {
	l := &logins{
		accounts: a, redirect: strings.TrimRight(o.PublicURL, "/") + "/enter", calls: make(chan struct{}, maxProviderCalls),
	}
	if o.Login != nil {
		l.provider = *o.Login
		l.client = outside.NewClient(o.Loopback, errors.New("the provider's address is not public"), o.Login.Internal...)
		a.loginLabel = o.Login.Label
	}

	return l
}

func (l *logins) endpoints() map[string]bus.Handler {
	return map[string]bus.Handler{
		"people.ask_login": typedHandler(l.ask), "people.use_login": typedHandler(l.use),
		"people.remove_login": typedHandler(l.remove),
	}
}

// withProvider reads the provider's configuration and runs do, whose requests to the provider need the context it gets.
// Refusals: account/no-login, account/login-down.
func (l *logins) withProvider(
	ctx context.Context, do func(context.Context, *oidc.Provider, *oauth2.Config) error,
) error {
	if l.client == nil {
		return decider.Refuse("account/no-login")
	}

	select {
	case l.calls <- struct{}{}:
		defer func() { <-l.calls }()
	default:
		return l.down(errors.New("too many sign-ins wait for the provider"))
	}

	ctx, cancel := context.WithTimeout(oidc.ClientContext(ctx, l.client), providerTimeout)
	defer cancel()

	provider, err := oidc.NewProvider(ctx, l.provider.Issuer)
	if err != nil {
		return l.down(err)
	}

	return do(ctx, provider, &oauth2.Config{
		ClientID: l.provider.Client, ClientSecret: l.provider.Secret, Endpoint: provider.Endpoint(), RedirectURL: l.redirect,
		Scopes: []string{oidc.ScopeOpenID},
	})
}

// down logs why the provider cannot be used. The error must not contain what the provider says about a person.
func (l *logins) down(err error) error {
	l.log.Warn("people: the department's login does not work", "error", err)
	return decider.Refuse("account/login-down")
}

// ask begins to link the login to an account, or to sign in. Refusals: those of withProvider; account/device-new.
func (l *logins) ask(ctx context.Context, req *peoplev1.AskLoginRequest) (*apiv1.AskLoginResponse, error) {
	if len(req.Browser) != hashBytes {
		return nil, decider.Refuse("people/request-unreadable")
	}
	if err := l.requireKnownDevice(ctx, l.db.Read(), req.Here, req.Account); err != nil {
		return nil, err
	}

	state, nonce, verifier := rand.Text(), rand.Text(), oauth2.GenerateVerifier()
	resp := &apiv1.AskLoginResponse{}

	err := l.withProvider(ctx, func(_ context.Context, _ *oidc.Provider, config *oauth2.Config) error {
		resp.Address = config.AuthCodeURL(
			state, oidc.Nonce(nonce), oauth2.S256ChallengeOption(verifier),
			oauth2.SetAuthURLParam("prompt", "login"), // another person may have used this browser before
		)
		return nil
	})
	if err != nil {
		return nil, err
	}

	return resp, l.db.Write(ctx, func(tx *sql.Tx) error {
		if _, err := tx.Exec(`DELETE FROM login_attempt WHERE expires < ?`, l.now().Unix()); err != nil {
			return err
		}
		_, err := tx.Exec(
			`INSERT INTO login_attempt (state, browser, nonce, verifier, account, expires) VALUES (?, ?, ?, ?, ?, ?)`,
			state, req.Browser, nonce, verifier, req.Account, l.now().Add(loginAttemptTTL).Unix(),
		)
		return err
	})
}

// use completes an attempt.
//
// Refusals: those of withProvider; account/login-expired, also for another browser or person; account/login-refused by
// the provider; account/login-unknown if it is linked to no account; account/login-taken if it is linked to another one.
func (l *logins) use(ctx context.Context, req *peoplev1.UseLoginRequest) (*peoplev1.ComeBackResponse, error) {
	query, err := url.ParseQuery(req.Query)
	if err != nil || len(req.NewToken) != hashBytes {
		return nil, decider.Refuse("people/request-unreadable")
	}

	var nonce, verifier, account string
	err = l.db.Write(ctx, func(tx *sql.Tx) error {
		return tx.QueryRow(
			`DELETE FROM login_attempt WHERE state = ? AND browser = ? AND expires >= ? RETURNING nonce, verifier, account`,
			query.Get("state"), req.Browser, l.now().Unix(),
		).Scan(&nonce, &verifier, &account)
	})
	if errors.Is(err, sql.ErrNoRows) || err == nil && account != "" && account != req.Account {
		return nil, decider.Refuse("account/login-expired")
	}

	if err != nil {
		return nil, err
	}

	switch reason := query.Get("error"); reason {
	case "":
	case "server_error", "temporarily_unavailable":
		return nil, l.down(errors.New(reason))
	default:
		return nil, decider.Refuse("account/login-refused")
	}

	person, err := l.personOf(ctx, query.Get("code"), nonce, verifier)
	if err != nil {
		return nil, err
	}

	if account != "" {
		return &peoplev1.ComeBackResponse{Device: req.Here}, l.link(ctx, account, person)
	}

	return l.signInBySecret(
		ctx, &peoplev1.ComeBackRequest{Token: req.Token, NewToken: req.NewToken, Kind: req.Kind},
		apiv1.Returned_RETURNED_BY_LOGIN, decider.Refuse("account/login-unknown"),
		`SELECT account FROM login WHERE person = ?`, person,
	)
}

// personOf exchanges a code for the keyed hash of a person. Nothing else of what the provider says is used.
func (l *logins) personOf(ctx context.Context, code, nonce, verifier string) (person []byte, err error) {
	return person, l.withProvider(ctx, func(ctx context.Context, provider *oidc.Provider, config *oauth2.Config) error {
		tokens, err := config.Exchange(ctx, code, oauth2.VerifierOption(verifier))
		var refused *oauth2.RetrieveError
		switch {
		case errors.As(err, &refused) && refused.ErrorCode == "invalid_grant":
			return decider.Refuse("account/login-expired")
		case errors.As(err, &refused): // its text has the whole response
			return l.down(errors.New("the provider refused the code: " + refused.Response.Status))
		case err != nil:
			return l.down(err)
		}

		signed, _ := tokens.Extra("id_token").(string)
		token, err := provider.VerifierContext(ctx, &oidc.Config{ClientID: l.provider.Client}).Verify(ctx, signed)
		if err != nil {
			return l.down(err)
		}

		if token.Nonce != nonce || token.Subject == "" {
			return l.down(errors.New("the provider answered for another sign-in"))
		}

		person = vault.BlindIndex(l.keys.index, "", "login "+token.Issuer, token.Subject)
		return nil
	})
}

// link links a login to an account, instead of an earlier one.
func (l *logins) link(ctx context.Context, account string, person []byte) error {
	return l.db.Write(ctx, func(tx *sql.Tx) error {
		var taken bool
		if err := tx.QueryRow(
			`SELECT EXISTS (SELECT 1 FROM login WHERE person = ? AND account <> ?)`, person, account,
		).Scan(&taken); err != nil {
			return err
		}

		if taken {
			return decider.Refuse("account/login-taken")
		}

		_, err := tx.Exec(`INSERT INTO login (account, person) VALUES (?, ?)
			ON CONFLICT (account) DO UPDATE SET person = excluded.person`, account, person)
		return err
	})
}

// remove removes the link between the login and an account.
func (l *logins) remove(
	ctx context.Context, req *peoplev1.RemoveLoginRequest,
) (*peoplev1.RemoveLoginResponse, error) {
	return &peoplev1.RemoveLoginResponse{}, l.db.Write(ctx, func(tx *sql.Tx) error {
		_, err := tx.Exec(`DELETE FROM login WHERE account = ?`, req.Account)
		return err
	})
}
