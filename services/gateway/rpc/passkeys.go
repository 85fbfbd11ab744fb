package rpc

import (
	"context"
	"encoding/base64"
	"net/url"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// The people service verifies passkeys. The gateway supplies the page's origin, to which each passkey is bound.

// pageOrigin returns the web origin of the page that sent the request, or "" if it cannot be parsed. Passkeys are bound
// to this origin.
func pageOrigin(reqCtx *access.RequestContext) string {
	base, err := url.Parse(reqCtx.Base)
	if err != nil {
		return ""
	}
	return access.BrowserOrigin(base)
}

func (api *API) beginPasskey(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.AskPasskeyRequest,
) (*apiv1.PasskeyChallenge, error) {
	return api.CallPeople(ctx, peoplecall.BeginPasskey, &peoplev1.AskPasskeyRequest{
		Account: reqCtx.Account, Here: reqCtx.Device, Use: req.Use, Origin: pageOrigin(reqCtx),
	})
}

func (api *API) usePasskey(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.UsePasskeyRequest,
) (*apiv1.MeView, error) {
	newDeviceToken := NewToken()
	signIn, err := api.CallWithCode(ctx, peoplecall.UsePasskey, &peoplev1.UsePasskeyRequest{
		Said:    req,
		Account: reqCtx.Account, Here: reqCtx.Device, Origin: pageOrigin(reqCtx),
		Token: reqCtx.TokenHash(), NewToken: access.HashSecret(newDeviceToken), Kind: reqCtx.DeviceKind,
	})
	if err != nil {
		return nil, err
	}

	return api.completeSignIn(ctx, reqCtx, newDeviceToken, signIn)
}

func (api *API) listPasskeys(
	ctx context.Context, reqCtx *access.RequestContext, _ *apiv1.ListPasskeysRequest,
) (*apiv1.ListPasskeysResponse, error) {
	if reqCtx.Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}

	workspaces, err := api.Workspaces(ctx)
	if err != nil {
		return nil, err
	}

	req := &peoplev1.PasskeysRequest{Account: reqCtx.Account}
	namesByWorkspace := map[string]string{}
	for _, workspace := range workspaces {
		if reqCtx.AdministersWorkspace(workspace.Id) {
			req.Workspaces = append(req.Workspaces, workspace.Id)
			namesByWorkspace[workspace.Id] = workspace.Name
		}
	}

	list, err := api.CallPeople(ctx, peoplecall.ListPasskeys, req)
	if err != nil {
		return nil, err
	}

	for _, policy := range list.Rules {
		policy.Name = namesByWorkspace[policy.Workspace]
	}

	return list, nil
}

// removePasskey removes one of the caller's passkeys and returns the remaining ones. The operator may also remove
// another account's passkeys, for example after they were lost.
func (api *API) removePasskey(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.RemovePasskeyRequest,
) (*apiv1.ListPasskeysResponse, error) {
	account, err := selectAccount(reqCtx.Caller, req.Account)
	if err != nil {
		return nil, err
	}

	id, err := base64.RawURLEncoding.DecodeString(req.Id)
	isIDMissing := len(id) == 0 && !reqCtx.Operator // only the operator may omit the id, which removes all passkeys
	if err != nil || isIDMissing {
		return nil, decider.Refuse("account/wrong-passkey")
	}

	remaining, err := api.CallPeople(ctx, peoplecall.RemovePasskey, &peoplev1.RemovePasskeyRequest{
		Account: account, Here: reqCtx.Device, Id: id,
	})
	if err != nil || reqCtx.Operator {
		return remaining, err
	}

	// Unlike remaining, this list includes the passkey policies of the caller's workspaces.
	return api.listPasskeys(ctx, reqCtx, nil)
}

func (api *API) setPasskeyPolicy(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.RequirePasskeysRequest,
) (*apiv1.ListPasskeysResponse, error) {
	// This call checks the caller's passkey. Because Required is set, it then stores that value as the new policy.
	_, err := api.CallPeople(ctx, peoplecall.CheckPasskey, &peoplev1.CheckPasskeyRequest{
		Account: reqCtx.Account, Here: reqCtx.Device, Workspace: req.Workspace, Required: new(req.Required),
	})
	if err != nil || reqCtx.Operator { // the server's operator has no passkeys to list
		return &apiv1.ListPasskeysResponse{}, err
	}

	return api.listPasskeys(ctx, reqCtx, nil)
}
