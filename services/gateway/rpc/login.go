package rpc

import (
	"context"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// This file implements single sign-on with the department's identity provider. The people service talks to the
// provider. The gateway ties each attempt to the browser that started it.

// beginLogin normally leads to signing the device in. If req.Link is set, it links the external login to the caller's
// account instead.
func (api *API) beginLogin(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.AskLoginRequest,
) (*apiv1.AskLoginResponse, error) {
	browserSecret := NewToken() // stored in a cookie, to tie the attempt to this browser
	attempt := &peoplev1.AskLoginRequest{Browser: access.HashSecret(browserSecret)}
	if req.Link {
		if reqCtx.Account == "" {
			return nil, decider.Refuse("account/signed-out")
		}
		// Without this check, someone with a stolen cookie could link their own login.
		if err := api.checkPasskey(ctx, reqCtx.Caller, noWorkspace); err != nil {
			return nil, err
		}
		attempt.Account, attempt.Here = reqCtx.Account, reqCtx.Device
	}

	response, err := api.CallPeople(ctx, peoplecall.BeginLogin, attempt)
	if err != nil {
		return nil, err
	}

	reqCtx.SetLoginSecret(browserSecret)

	return response, nil
}

// finishLogin completes a single sign-on attempt, when the browser returns from the identity provider.
//
// It deliberately avoids the rate limiter for guessed codes (CallWithCode). The provider's codes are too long to guess.
// Also, that limiter handles one request at a time, so a slow provider would block people who join with a short code.
func (api *API) finishLogin(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.UseLoginRequest,
) (*apiv1.MeView, error) {
	newDeviceToken := NewToken()
	signIn, err := api.CallPeople(ctx, peoplecall.UseLogin, &peoplev1.UseLoginRequest{
		Query: req.Query, Account: reqCtx.Account, Here: reqCtx.Device, Browser: access.HashSecret(reqCtx.LoginSecret),
		Token: reqCtx.TokenHash(), NewToken: access.HashSecret(newDeviceToken), Kind: reqCtx.DeviceKind,
	})
	if err != nil {
		return nil, err
	}

	return api.completeSignIn(ctx, reqCtx, newDeviceToken, signIn)
}

func (api *API) removeLogin(
	ctx context.Context, reqCtx *access.RequestContext, _ *apiv1.RemoveLoginRequest,
) (*apiv1.MeView, error) {
	if err := api.checkPasskey(ctx, reqCtx.Caller, noWorkspace); err != nil {
		return nil, err
	}
	return api.changeAccount(ctx, peoplecall.RemoveLogin, &peoplev1.RemoveLoginRequest{Account: reqCtx.Account})
}
