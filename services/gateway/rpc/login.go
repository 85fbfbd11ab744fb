package rpc

import (
	"context"

	"tavolo/internal/call/peoplecall"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// The department's own login. The people service talks to the provider; the gateway binds each attempt to the browser
// that began it.

// askLogin begins to sign in, or to link the login. Linking needs a passkey like new recovery words, because a copied
// cookie could otherwise link the login of another person.
func (api *API) askLogin(
	ctx context.Context, visit *access.RequestContext, req *apiv1.AskLoginRequest,
) (*apiv1.AskLoginResponse, error) {
	secret := NewToken()
	attempt := &peoplev1.AskLoginRequest{Browser: access.HashSecret(secret)}
	if req.Link {
		if visit.Account == "" {
			return nil, decider.Refuse("account/signed-out")
		}
		if err := api.checkPasskey(ctx, visit.Caller, ""); err != nil {
			return nil, err
		}
		attempt.Account, attempt.Here = visit.Account, visit.Device
	}

	response, err := CallPeople(ctx, api, peoplecall.BeginLogin, attempt)
	if err != nil {
		return nil, err
	}

	visit.SetLoginSecret(secret)

	return response, nil
}

// useLogin completes what askLogin began. It does not count as guessing: the codes are long, and a slow provider would
// delay the people who enter with a short one.
func (api *API) useLogin(
	ctx context.Context, visit *access.RequestContext, req *apiv1.UseLoginRequest,
) (*apiv1.MeView, error) {
	token := NewToken()
	signIn, err := CallPeople(ctx, api, peoplecall.UseLogin, &peoplev1.UseLoginRequest{
		Query: req.Query, Account: visit.Account, Here: visit.Device, Browser: access.HashSecret(visit.LoginSecret),
		Token: visit.TokenHash(), NewToken: access.HashSecret(token), Kind: visit.Kind,
	})
	if err != nil {
		return nil, err
	}

	return api.completeSignIn(ctx, visit, token, signIn)
}

func (api *API) removeLogin(
	ctx context.Context, visit *access.RequestContext, _ *apiv1.RemoveLoginRequest,
) (*apiv1.MeView, error) {
	if err := api.checkPasskey(ctx, visit.Caller, ""); err != nil {
		return nil, err
	}
	return changeAccount(ctx, api, peoplecall.RemoveLogin, &peoplev1.RemoveLoginRequest{Account: visit.Account})
}
