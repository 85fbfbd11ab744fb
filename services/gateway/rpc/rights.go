package rpc

import (
	"context"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/access"
)

// Rights in a department, for its administrators.

// ListRights lists who has which right in a department, and when it was last used.
func (api *API) ListRights(
	ctx context.Context, _ *access.RequestContext, q *apiv1.ListRightsRequest,
) (*apiv1.ListRightsResponse, error) {
	all := &apiv1.ListRightsResponse{}
	return all, api.People(ctx, "rights", q, all)
}

// WithdrawRight withdraws a right at once, also on open pages. The response lists the rights of the whole department, so
// administrators of a single group use SetGrant instead.
func (api *API) WithdrawRight(
	ctx context.Context, v *access.RequestContext, q *apiv1.WithdrawRightRequest,
) (*apiv1.ListRightsResponse, error) {
	if v.GrantIn(access.InitiativeRef{Workspace: q.Workspace}) < apiv1.Grant_GRANT_ADMINISTER {
		return nil, decider.Refuse("gateway/not-permitted", "method", "WithdrawRight")
	}
	if err := api.checkPasskey(ctx, v.Caller, q.Workspace); err != nil {
		return nil, err
	}

	all := &apiv1.ListRightsResponse{}
	return all, api.People(ctx, "withdraw_right", q, all)
}

// RenewRight sets the last day of another person's right. Refusal: account/own-right.
func (api *API) RenewRight(
	ctx context.Context, v *access.RequestContext, q *apiv1.RenewRightRequest,
) (*apiv1.ListRightsResponse, error) {
	if v.Account != "" && q.Account == v.Account {
		return nil, decider.Refuse("account/own-right")
	}
	if err := api.checkPasskey(ctx, v.Caller, q.Workspace); err != nil {
		return nil, err
	}

	all := &apiv1.ListRightsResponse{}
	return all, api.People(ctx, "renew_right", q, all)
}
