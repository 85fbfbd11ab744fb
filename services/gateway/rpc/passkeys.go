package rpc

import (
	"context"
	"encoding/base64"
	"net/url"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// Passkeys of people. The people service verifies them; the gateway knows the page's origin, which is part of each one.

func originOf(v *access.RequestContext) string {
	u, err := url.Parse(v.Base)
	if err != nil {
		return ""
	}
	return access.BrowserOrigin(u)
}

func (api *API) askPasskey(
	ctx context.Context, v *access.RequestContext, q *apiv1.AskPasskeyRequest,
) (*apiv1.PasskeyChallenge, error) {
	made := &apiv1.PasskeyChallenge{}
	return made, api.People(ctx, "ask_passkey", &peoplev1.AskPasskeyRequest{
		Account: v.Account, Here: v.Device, Use: q.Use, Origin: originOf(v),
	}, made)
}

// usePasskey completes the use of a passkey. If it signs the device in, this works as with recovery words.
func (api *API) usePasskey(
	ctx context.Context, v *access.RequestContext, q *apiv1.UsePasskeyRequest,
) (*apiv1.MeView, error) {
	token := access.NewSecret(access.TokenBytes)
	ask := &peoplev1.UsePasskeyRequest{
		Said: q, Account: v.Account, Here: v.Device, Origin: originOf(v), NewToken: access.HashSecret(token), Kind: v.Kind,
	}

	if v.Token != "" {
		ask.Token = access.HashSecret(v.Token)
	}

	answer := &peoplev1.ComeBackResponse{}
	if err := api.LimitGuesses(ctx, v, func() error { return api.People(ctx, "use_passkey", ask, answer) }); err != nil {
		return nil, err
	}

	return api.signedBackIn(ctx, v, token, answer)
}

func (api *API) listPasskeys(
	ctx context.Context, v *access.RequestContext, _ *apiv1.ListPasskeysRequest,
) (*apiv1.ListPasskeysResponse, error) {
	if v.Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}

	all, err := api.Workspaces(ctx)
	if err != nil {
		return nil, err
	}

	q, names := &peoplev1.PasskeysRequest{Account: v.Account}, map[string]string{}
	for _, w := range all {
		if v.GrantIn(access.InitiativeRef{Workspace: w.Id}) == apiv1.Grant_GRANT_ADMINISTER {
			q.Workspaces, names[w.Id] = append(q.Workspaces, w.Id), w.Name
		}
	}

	answer := &apiv1.ListPasskeysResponse{}
	err = api.People(ctx, "passkeys", q, answer)

	for _, r := range answer.Rules {
		r.Name = names[r.Workspace]
	}

	return answer, err
}

// removePasskey removes a passkey of the caller. The operator can remove those of a person who lost theirs.
func (api *API) removePasskey(
	ctx context.Context, v *access.RequestContext, q *apiv1.RemovePasskeyRequest,
) (*apiv1.ListPasskeysResponse, error) {
	account, err := deviceAccount(v, q.Account)
	if err != nil {
		return nil, err
	}

	id, err := base64.RawURLEncoding.DecodeString(q.Id)
	if err != nil || len(id) == 0 && !v.Operator {
		return nil, decider.Refuse("account/wrong-passkey")
	}

	answer := &apiv1.ListPasskeysResponse{}
	if err := api.People(
		ctx, "remove_passkey", &peoplev1.RemovePasskeyRequest{Account: account, Here: v.Device, Id: id}, answer,
	); err != nil || v.Operator {
		return answer, err
	}

	return api.listPasskeys(ctx, v, nil)
}

func (api *API) requirePasskeys(
	ctx context.Context, v *access.RequestContext, q *apiv1.RequirePasskeysRequest,
) (*apiv1.ListPasskeysResponse, error) {
	if err := api.People(ctx, "check_passkey", &peoplev1.CheckPasskeyRequest{
		Account: v.Account, Here: v.Device, Workspace: q.Workspace, Required: proto.Bool(q.Required),
	}, &peoplev1.CheckPasskeyResponse{}); err != nil || v.Operator {
		return &apiv1.ListPasskeysResponse{}, err
	}
	return api.listPasskeys(ctx, v, nil)
}
