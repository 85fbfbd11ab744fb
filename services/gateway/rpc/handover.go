package rpc

import (
	"context"

	"google.golang.org/protobuf/proto"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// handOver records the giver's departure before the rights move. After a crash in between she still has them, and can
// repeat the request.
func (api *API) handOver(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.HandOverRequest,
) (*apiv1.HandOverResponse, error) {
	req = proto.CloneOf(req)
	if !reqCtx.Operator {
		if err := api.checkGiver(ctx, req); err != nil {
			return nil, err
		}
		req.Giver = reqCtx.Account
	}

	target := access.Target(req)
	group, err := api.queryGroup(ctx, target)
	if err != nil {
		return nil, err
	}
	giversSeat, err := api.giversSeat(ctx, req, group)
	if err != nil {
		return nil, err
	}

	req.Successor = resolveMerged(group, req.Successor)
	if !isCurrentPerson(findParticipant(group, req.Successor)) || req.Successor == giversSeat {
		return nil, decider.Refuse("account/handover-successor")
	}

	change := &peoplev1.HandOverRequest{Handover: req, Here: reqCtx.Device, Own: reqCtx.GrantIn(target), OnlyLook: true}
	if _, err := api.CallPeople(ctx, peoplecall.HandOver, change); err != nil {
		return nil, err
	}

	if req.Leave && isCurrentPerson(findParticipant(group, giversSeat)) {
		cmd := newCommand(ctx, reqCtx.Actor(target))
		cmd.Of = &commandv1.Command_EndMembership{EndMembership: &commandv1.EndMembership{
			Workspace: req.Workspace, Initiative: req.Initiative, Participant: giversSeat, AccessWithdrawn: true,
			Sessions: unfinishedSessions(group),
		}}
		receipt, err := bus.Record(ctx, api.Conn, req.Workspace, cmd)
		if err != nil {
			return nil, err
		}
		if _, err := api.queryGroupAfter(ctx, target, receipt.Sequence); err != nil { // her next page shows the departure
			return nil, err
		}
	}

	change.OnlyLook = false
	return api.CallPeople(ctx, peoplecall.HandOver, change)
}

// checkGiver needs a proven identity, or a facilitator could print a colleague's card and retire her with it.
func (api *API) checkGiver(ctx context.Context, req *apiv1.HandOverRequest) error {
	caller := access.CallerFrom(ctx)
	switch {
	case caller.Account == "", req.Giver != "" && req.Giver != caller.Account:
		return access.NotPermitted(apipath.AccountServiceHandOver)
	case caller.HoldsCard:
		return decider.Refuse("account/card-words")
	case hasUnprovenIdentity(api.newRequest(ctx, req)):
		return decider.Refuse("account/device-new")
	case req.Administration:
		return api.checkPasskey(ctx, caller, req.Workspace)
	}
	return api.checkPasskey(ctx, caller, noWorkspace)
}

func (api *API) giversSeat(ctx context.Context, req *apiv1.HandOverRequest, group *apiv1.InitiativeView) (string, error) {
	list, err := api.CallPeople(ctx, peoplecall.ListGrants,
		&apiv1.ListGrantsRequest{Workspace: req.Workspace, Initiative: req.Initiative})
	if err != nil || req.Giver == "" {
		return "", err
	}

	for _, line := range list.Grants {
		if line.Account == req.Giver {
			return resolveMerged(group, line.Participant), nil
		}
	}
	return "", decider.Refuse("account/person-unknown")
}

func (api *API) answerHandover(
	ctx context.Context, reqCtx *access.RequestContext, req *apiv1.AnswerHandoverRequest,
) (*apiv1.MeView, error) {
	if req.Accept {
		if err := api.checkPasskey(ctx, reqCtx.Caller, noWorkspace); err != nil {
			return nil, err
		}
	}

	return api.changeAccount(ctx, peoplecall.AnswerHandover, &peoplev1.AnswerHandoverRequest{
		Account: reqCtx.Account, Here: reqCtx.Device, Answer: req,
	})
}
