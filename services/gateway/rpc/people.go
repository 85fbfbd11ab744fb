package rpc

import (
	"context"
	"slices"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// readOnlyPeopleCalls lists the NATS subjects of the requests to the people service that never change a sign-in or a
// permission. After these requests, the gateway keeps its cache of who is signed in.
var readOnlyPeopleCalls = []string{
	peoplecall.Me.Subject, peoplecall.ListDevices.Subject, peoplecall.ListInvitations.Subject,
	peoplecall.ListGrants.Subject, peoplecall.ViewInvitation.Subject, peoplecall.News.Subject,
	peoplecall.ListPasskeys.Subject, peoplecall.BeginPasskey.Subject, peoplecall.CheckPasskey.Subject,
}

// CallPeople sends a request to the people service, without authorization. After a request that may change a sign-in or
// a permission, it clears the cache of callers, so that the change applies to the next request.
func (api *API) CallPeople[Req, Resp proto.Message](
	ctx context.Context, method call.Method[Req, Resp], req Req,
) (Resp, error) {
	if !slices.Contains(readOnlyPeopleCalls, method.Subject) {
		defer api.Guard.ForgetCallers()
	}
	return bus.Call(ctx, api.Conn, method, req)
}

func viaPeopleService[Req, Resp proto.Message](method call.Method[Req, Resp]) handler[Req, Resp] {
	return func(api *API, ctx context.Context, _ *access.RequestContext, req Req) (Resp, error) {
		return api.CallPeople(ctx, method, req)
	}
}

// noWorkspace tells checkPasskey that an action concerns only the caller's account, so no workspace's policy applies.
const noWorkspace = ""

// checkPasskey guards a sensitive action: the caller must recently have used a passkey on this device. A caller who has
// no passkey passes too, unless the workspace requires one. The errors are account/passkey-needed and
// account/passkey-missing.
func (api *API) checkPasskey(ctx context.Context, caller access.Caller, workspace string) error {
	if caller.APITokenID != "" {
		return decider.Refuse("token/not-allowed")
	}
	if caller.Account == "" {
		return nil // the operator has no passkey
	}

	_, err := api.CallPeople(ctx, peoplecall.CheckPasskey, &peoplev1.CheckPasskeyRequest{
		Account: caller.Account, Here: caller.Device, Workspace: workspace,
	})

	return err
}

// CheckNamesExport checks that the caller has used a passkey, before they export minutes that contain names. The check
// applies only if the caller facilitates the whole workspace and the workspace requires passkeys.
func (api *API) CheckNamesExport(ctx context.Context, caller access.Caller, workspace string) error {
	if caller.Account == "" || !caller.Facilitates(access.InitiativeRef{Workspace: workspace}) {
		return nil
	}

	_, err := api.CallPeople(ctx, peoplecall.CheckPasskey, &peoplev1.CheckPasskeyRequest{
		Account: caller.Account, Here: caller.Device, Workspace: workspace, OnlyIfRequired: true,
	})

	return err
}
