package rpc

import (
	"context"

	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// CreateToken creates a token for a program. Only this response has its secret.
func (api *API) CreateToken(
	ctx context.Context, v *access.RequestContext, q *apiv1.CreateTokenRequest,
) (*apiv1.CreateTokenResponse, error) {
	if err := api.checkPasskey(ctx, v.Caller, q.Workspace); err != nil {
		return nil, err
	}

	if q.Initiative != "" {
		if err := api.checkInitiative(ctx, access.InitiativeRef{
			Workspace: q.Workspace, Initiative: q.Initiative,
		}); err != nil {
			return nil, err
		}
	} else if all, err := api.Workspaces(ctx); err != nil {
		return nil, err
	} else if !has(all, q.Workspace) {
		return nil, decider.Refuse("workspace/unknown", "workspace", q.Workspace)
	}

	secret := access.ProgramPrefix + access.NewSecret(access.TokenBytes)
	made := &apiv1.CreateTokenResponse{Token: &apiv1.TokenView{}, Secret: secret}
	return made, api.People(
		ctx, "keep_token", &peoplev1.KeepTokenRequest{Token: q, Secret: access.HashSecret(secret)}, made.Token,
	)
}

func has(all []*apiv1.WorkspaceView, id string) bool {
	for _, w := range all {
		if w.Id == id {
			return true
		}
	}
	return false
}

// ListTokens lists the tokens of a department.
func (api *API) ListTokens(
	ctx context.Context, _ *access.RequestContext, q *apiv1.ListTokensRequest,
) (*apiv1.ListTokensResponse, error) {
	all := &apiv1.ListTokensResponse{}
	return all, api.People(ctx, "tokens", q, all)
}

// WithdrawToken withdraws a token. Its next request is refused.
func (api *API) WithdrawToken(
	ctx context.Context, _ *access.RequestContext, q *apiv1.WithdrawTokenRequest,
) (*apiv1.ListTokensResponse, error) {
	all := &apiv1.ListTokensResponse{}
	return all, api.People(ctx, "withdraw_token", q, all)
}
