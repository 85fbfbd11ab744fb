package rpc

import (
	"context"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// checkPasskey refuses an action that concerns many people until the caller has used a passkey on this device, if they
// have one or the workspace requires it. Refusals: account/passkey-needed, account/passkey-missing.
func (api *API) checkPasskey(ctx context.Context, c access.Caller, workspace string) error {
	if c.Account == "" {
		return nil // programs have tokens
	}
	return api.People(ctx, "check_passkey", &peoplev1.CheckPasskeyRequest{
		Account: c.Account, Here: c.Device, Workspace: workspace,
	}, &peoplev1.CheckPasskeyResponse{})
}

// CheckNamesExport does the same for minutes with names. It concerns people who can export those of every group of a
// workspace that requires passkeys.
func (api *API) CheckNamesExport(ctx context.Context, c access.Caller, workspace string) error {
	if c.Account == "" || c.GrantIn(access.InitiativeRef{Workspace: workspace}) <= apiv1.Grant_GRANT_TAKE_PART {
		return nil
	}
	return api.People(ctx, "check_passkey", &peoplev1.CheckPasskeyRequest{
		Account: c.Account, Here: c.Device, Workspace: workspace, OnlyIfRequired: true,
	}, &peoplev1.CheckPasskeyResponse{})
}
