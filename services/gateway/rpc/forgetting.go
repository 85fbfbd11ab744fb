package rpc

import (
	"context"

	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// Forgetting a person: the people service waits until the period for
// objections has passed, then the clerk service redacts the data.

func (api *API) askToBeForgotten(
	ctx context.Context, v *access.RequestContext, _ *apiv1.AskToBeForgottenRequest,
) (*apiv1.MeView, error) {
	if v.Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}

	if err := api.People(
		ctx, "ask_to_forget", &peoplev1.AskToForgetRequest{Account: v.Account, Here: v.Device},
		&peoplev1.AskToForgetResponse{},
	); err != nil {
		return nil, err
	}

	return api.GetMe(ctx, v, nil)
}

func (api *API) cancelForgetting(
	ctx context.Context, v *access.RequestContext, _ *apiv1.StayRequest,
) (*apiv1.MeView, error) {
	if v.Account == "" {
		return nil, decider.Refuse("account/signed-out")
	}
	if err := api.People(ctx, "stay", &peoplev1.StayRequest{Account: v.Account}, &peoplev1.StayResponse{}); err != nil {
		return nil, err
	}
	return api.GetMe(ctx, v, nil)
}

// forgetPerson requests that a participant be forgotten. Only administrators of the department may do so, not
// facilitators of a group, and only the operator may skip the days in which the participant can object.
func (api *API) forgetPerson(
	ctx context.Context, v *access.RequestContext, q *apiv1.ForgetPersonRequest,
) (*apiv1.ForgetPersonResponse, error) {
	if v.GrantIn(access.InitiativeRef{Workspace: q.Workspace}) < apiv1.Grant_GRANT_ADMINISTER || q.AtOnce && !v.Operator {
		return nil, decider.Refuse("gateway/not-permitted", "method", "ForgetPerson")
	}
	if err := api.checkPasskey(ctx, v.Caller, q.Workspace); err != nil {
		return nil, err
	}

	view := &apiv1.InitiativeView{}
	if err := bus.Request(
		ctx, api.Conn, "query.get_initiative", &apiv1.GetInitiativeRequest{Workspace: q.Workspace, Initiative: q.Initiative},
		view,
	); err != nil {
		return nil, err
	}

	for _, p := range view.Participants {
		if p.Participant != q.Participant {
			continue
		}
		if p.Forgotten {
			return nil, decider.Refuse("initiative/forgotten")
		}

		var answer peoplev1.AskToForgetResponse
		err := api.People(ctx, "ask_to_forget", &peoplev1.AskToForgetRequest{Workspace: q.Workspace, Initiative: q.Initiative,
			Participant: q.Participant, Reason: q.Reason, AtOnce: q.AtOnce,
			Actor: v.Actor(access.InitiativeRef{Workspace: q.Workspace, Initiative: q.Initiative})}, &answer)

		return &apiv1.ForgetPersonResponse{DueAt: answer.DueAt}, err
	}

	return nil, decider.Refuse("account/person-unknown")
}
