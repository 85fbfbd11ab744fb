package rpc

import (
	"context"
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// GetMe returns the account that is signed in on this device. It first records pending seats and names; if that
// fails, it logs the error and still returns the account.
func (api *API) GetMe(ctx context.Context, v *access.RequestContext, _ *apiv1.GetMeRequest) (*apiv1.MeView, error) {
	return api.loadMe(ctx, v.Device, api.logUnrecorded(ctx))
}

// loadMe returns the account signed in on a device, after sending the commands that the ledger still lacks. The
// handler unpaid decides whether an error of such a command fails the request.
func (api *API) loadMe(ctx context.Context, device string, unpaid func(error) error) (*apiv1.MeView, error) {
	var answer peoplev1.MeResponse
	if err := api.People(ctx, "me", &peoplev1.MeRequest{Device: device}, &answer); err != nil {
		return nil, err
	}

	for _, o := range answer.Owed {
		if err := api.recordOwed(ctx, o); err != nil {
			if err := unpaid(err); err != nil {
				return nil, err
			}
		}
	}

	answer.Me.BlindVotes = api.BlindVotes
	if answer.Me.Administers {
		return answer.Me, api.addWorkspaces(ctx, answer.Me)
	}

	return answer.Me, nil
}

// addWorkspaces adds every workspace to the memberships of an administrator of the server, because readers of
// memberships expect them listed.
func (api *API) addWorkspaces(ctx context.Context, me *apiv1.MeView) error {
	all, err := api.Workspaces(ctx)
	for _, w := range all {
		i := slices.IndexFunc(me.Memberships, func(m *apiv1.Membership) bool {
			return m.Workspace == w.Id && m.Initiative == ""
		})
		if i < 0 {
			me.Memberships = append(me.Memberships, &apiv1.Membership{Workspace: w.Id, Grant: apiv1.Grant_GRANT_ADMINISTER})
		} else {
			me.Memberships[i].Grant = apiv1.Grant_GRANT_ADMINISTER
		}
	}

	return err
}
