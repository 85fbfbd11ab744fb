package rpc

import (
	"context"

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
	ctx context.Context, v *access.RequestContext, q *apiv1.AskLoginRequest,
) (*apiv1.AskLoginResponse, error) {
	secret := access.NewSecret(access.TokenBytes)
	ask := &peoplev1.AskLoginRequest{Browser: access.HashSecret(secret)}
	if q.Link {
		if v.Account == "" {
			return nil, decider.Refuse("account/signed-out")
		}
		if err := api.checkPasskey(ctx, v.Caller, ""); err != nil {
			return nil, err
		}
		ask.Account, ask.Here = v.Account, v.Device
	}

	made := &apiv1.AskLoginResponse{}
	if err := api.People(ctx, "ask_login", ask, made); err != nil {
		return nil, err
	}

	v.SetLoginSecret(secret)
	return made, nil
}

// useLogin completes it. It does not count as guessing: the codes are long, and a slow provider would delay the people
// who enter with a short one.
func (api *API) useLogin(ctx context.Context, v *access.RequestContext, q *apiv1.UseLoginRequest) (*apiv1.MeView, error) {
	token := access.NewSecret(access.TokenBytes)
	ask := &peoplev1.UseLoginRequest{
		Query: q.Query, Account: v.Account, Here: v.Device, Browser: access.HashSecret(v.LoginSecret),
		NewToken: access.HashSecret(token), Kind: v.Kind,
	}

	if v.Token != "" {
		ask.Token = access.HashSecret(v.Token)
	}

	answer := &peoplev1.ComeBackResponse{}
	if err := api.People(ctx, "use_login", ask, answer); err != nil {
		return nil, err
	}

	return api.signedBackIn(ctx, v, token, answer)
}

func (api *API) removeLogin(
	ctx context.Context, v *access.RequestContext, _ *apiv1.RemoveLoginRequest,
) (*apiv1.MeView, error) {
	if v.Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}
	if err := api.checkPasskey(ctx, v.Caller, ""); err != nil {
		return nil, err
	}

	if err := api.People(
		ctx, "remove_login", &peoplev1.RemoveLoginRequest{Account: v.Account}, &peoplev1.RemoveLoginResponse{},
	); err != nil {
		return nil, err
	}

	return api.GetMe(ctx, v, nil)
}
