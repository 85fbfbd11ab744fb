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

// askLogin begins a sign-in with the department's login, or links that login to the account. Linking needs a passkey,
// because a thief of the cookie could otherwise link their own login.
func (api *API) askLogin(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.AskLoginRequest,
) (*apiv1.AskLoginResponse, error) {
	secret := NewToken()
	attempt := &peoplev1.AskLoginRequest{Browser: access.HashSecret(secret)}
	if req.Link {
		if reqCtx.Account == "" {
			return nil, decider.Refuse("account/signed-out")
		}
		if err := api.checkPasskey(ctx, reqCtx.Caller, ""); err != nil {
			return nil, err
		}
		attempt.Account, attempt.Here = reqCtx.Account, reqCtx.Device
	}

	response, err := CallPeople(ctx, api, peoplecall.BeginLogin, attempt)
	if err != nil {
		return nil, err
	}

	reqCtx.SetLoginSecret(secret)

	return response, nil
}

// useLogin completes the attempt that askLogin began. It bypasses the limits for guessing: the codes are long, and a
// slow provider would block the people who enter with a short code.
func (api *API) useLogin(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.UseLoginRequest,
) (*apiv1.MeView, error) {
	token := NewToken()
	signIn, err := CallPeople(ctx, api, peoplecall.UseLogin, &peoplev1.UseLoginRequest{
		Query: req.Query, Account: reqCtx.Account, Here: reqCtx.Device, Browser: access.HashSecret(reqCtx.LoginSecret),
		Token: reqCtx.TokenHash(), NewToken: access.HashSecret(token), Kind: reqCtx.Kind,
	})
	if err != nil {
		return nil, err
	}

	return api.completeSignIn(ctx, reqCtx, token, signIn)
}

func (api *API) removeLogin(
	ctx context.Context, reqCtx *access.RequestContext, _ *apiv1.RemoveLoginRequest,
) (*apiv1.MeView, error) {
	if err := api.checkPasskey(ctx, reqCtx.Caller, ""); err != nil {
		return nil, err
	}
	return changeAccount(ctx, api, peoplecall.RemoveLogin, &peoplev1.RemoveLoginRequest{Account: reqCtx.Account})
}
