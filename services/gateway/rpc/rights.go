package rpc

import (
	"context"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// A workspace-wide change requires the passkey check.
func (api *API) setGrant(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.SetGrantRequest,
) (*apiv1.ListGrantsResponse, error) {
	if req.Initiative == "" {
		if err := api.checkPasskey(ctx, reqCtx.Caller, req.Workspace); err != nil {
			return nil, err
		}
	}

	if req.Initiative != "" && req.Grant < apiv1.Grant_GRANT_FACILITATE {
		isLowered := func(line *apiv1.GrantLine) bool { return line.Account == req.Account }
		if err := api.requireOtherFacilitator(ctx, reqCtx.Caller, access.Target(req), isLowered); err != nil {
			return nil, err
		}
	}

	list, err := api.CallPeople(ctx, peoplecall.SetGrant, &peoplev1.SetGrantRequest{
		Change: req, Account: reqCtx.Account,
		// The caller's own grants limit what they may give or remove.
		Own:            reqCtx.GrantIn(access.Target(req)),
		OwnInWorkspace: reqCtx.GrantIn(access.InitiativeRef{Workspace: req.Workspace}),
	})
	if err != nil {
		return nil, err
	}

	return list, api.syncMembership(ctx, reqCtx.Caller, req, list.Grants)
}

// The caller must administer the whole workspace, because the response lists all of its rights. Administrators of a
// single group use SetGrant instead.
func (api *API) withdrawRight(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.WithdrawRightRequest,
) (*apiv1.ListRightsResponse, error) {
	if !reqCtx.AdministersWorkspace(req.Workspace) {
		return nil, access.NotPermitted(apipath.AccountServiceWithdrawRight)
	}
	if err := api.checkPasskey(ctx, reqCtx.Caller, req.Workspace); err != nil {
		return nil, err
	}

	return api.CallPeople(ctx, peoplecall.WithdrawRight, req)
}

// renewRight returns account/own-right if callers try to renew their own right.
func (api *API) renewRight(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.RenewRightRequest,
) (*apiv1.ListRightsResponse, error) {
	if reqCtx.Account != "" && req.Account == reqCtx.Account {
		return nil, decider.Refuse("account/own-right")
	}
	if err := api.checkPasskey(ctx, reqCtx.Caller, req.Workspace); err != nil {
		return nil, err
	}

	return api.CallPeople(ctx, peoplecall.RenewRight, &peoplev1.RenewRightRequest{Renewal: req, By: reqCtx.Account})
}

// createToken creates an API token. The secret is returned only in this response; the people service stores its hash.
func (api *API) createToken(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.CreateTokenRequest,
) (*apiv1.CreateTokenResponse, error) {
	if err := api.checkPasskey(ctx, reqCtx.Caller, req.Workspace); err != nil {
		return nil, err
	}

	if err := api.requireExists(ctx, req.Workspace, req.Initiative); err != nil {
		return nil, err
	}

	secret := access.APITokenPrefix + NewToken()
	token, err := api.CallPeople(ctx, peoplecall.StoreToken, &peoplev1.KeepTokenRequest{
		Token: req, Secret: access.HashSecret(secret), Account: reqCtx.Account,
	})

	return &apiv1.CreateTokenResponse{Token: token, Secret: secret}, err
}
