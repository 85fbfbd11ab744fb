package rpc

import (
	"context"
	"slices"

	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// This file handles requests to erase a person's data (the right to be forgotten). The people service waits for a grace
// period in which the request can be cancelled. The clerk service then redacts the data.

func (api *API) requestOwnErasure(
	ctx context.Context, reqCtx *access.RequestContext, _ *apiv1.AskToBeForgottenRequest,
) (*apiv1.MeView, error) {
	return api.changeAccount(ctx, peoplecall.RequestErasure, &peoplev1.AskToForgetRequest{
		Account: reqCtx.Account, Here: reqCtx.Device,
	})
}

func (api *API) cancelOwnErasure(
	ctx context.Context, reqCtx *access.RequestContext, _ *apiv1.StayRequest,
) (*apiv1.MeView, error) {
	stay, err := api.CallPeople(ctx, peoplecall.CancelErasure, &peoplev1.StayRequest{Account: reqCtx.Account})
	if err != nil {
		return nil, err
	}

	for _, seat := range stay.MergedSeats {
		target := access.InitiativeRef{Workspace: seat.Workspace, Initiative: seat.Initiative}
		if err := api.splitFromAll(ctx, target, participantActor(seat.Participant), seat.Participant); err != nil {
			return nil, err
		}
	}
	return api.getMe(ctx, access.FromContext(ctx), nil)
}

// The caller must administer the workspace; facilitating the group is not enough.
func (api *API) forgetPerson(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.ForgetPersonRequest,
) (*apiv1.ForgetPersonResponse, error) {
	// AtOnce skips the grace period in which the participant can object, so only the server's operator may set it.
	skipsGraceUnauthorized := req.AtOnce && !reqCtx.Operator
	if !reqCtx.AdministersWorkspace(req.Workspace) || skipsGraceUnauthorized {
		return nil, access.NotPermitted(apipath.AccountServiceForgetPerson)
	}
	if err := api.checkPasskey(ctx, reqCtx.Caller, req.Workspace); err != nil {
		return nil, err
	}

	group, err := api.queryInitiative(ctx, req.Workspace, req.Initiative)
	if err != nil {
		return nil, err
	}

	person := findParticipant(group, req.Participant)
	if person == nil {
		return nil, decider.Refuse("account/person-unknown")
	}
	if person.Forgotten {
		return nil, decider.Refuse("initiative/forgotten")
	}

	erasure, err := api.CallPeople(ctx, peoplecall.RequestErasure, &peoplev1.AskToForgetRequest{
		Workspace: req.Workspace, Initiative: req.Initiative, Participant: req.Participant, Reason: req.Reason,
		AtOnce: req.AtOnce, Actor: reqCtx.Actor(access.Target(req)),
	})

	return &apiv1.ForgetPersonResponse{DueAt: erasure.DueAt}, err
}

func (api *API) listErasures(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.ListErasuresRequest,
) (*apiv1.ListErasuresResponse, error) {
	if !reqCtx.AdministersWorkspace(req.Workspace) {
		return nil, access.NotPermitted(apipath.AccountServiceListErasures)
	}
	return api.CallPeople(ctx, peoplecall.ListErasures, req)
}

// cancelErasure needs no passkey, because it destroys nothing.
func (api *API) cancelErasure(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.CancelErasureRequest,
) (*apiv1.ListErasuresResponse, error) {
	if !reqCtx.AdministersWorkspace(req.Workspace) {
		return nil, access.NotPermitted(apipath.AccountServiceCancelErasure)
	}

	list := &apiv1.ListErasuresRequest{Workspace: req.Workspace, Initiative: req.Initiative}
	planned, err := api.CallPeople(ctx, peoplecall.ListErasures, list)
	if err != nil {
		return nil, err
	}

	i := slices.IndexFunc(planned.Erasures, func(erasure *apiv1.PlannedErasure) bool { return erasure.Id == req.Id })
	if i < 0 || !planned.Erasures[i].Merged {
		return api.CallPeople(ctx, peoplecall.CancelOthersErasure, req)
	}

	target := access.InitiativeRef{Workspace: req.Workspace, Initiative: req.Initiative}
	if err := api.splitFromAll(ctx, target, reqCtx.Actor(target), planned.Erasures[i].Participant); err != nil {
		return nil, err
	}
	return api.CallPeople(ctx, peoplecall.ListErasures, list)
}
