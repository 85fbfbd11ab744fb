package rpc

import (
	"context"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// This file tells the ledger which meetings still follow a side or a merge (docs/rules/agreements.md).

func (api *API) prepareSide(ctx context.Context, req *access.Request, cmd *commandv1.DeclareCapacity) error {
	if err := api.protectSide(ctx, req, cmd); err != nil {
		return err
	}

	target := req.Target()
	group, err := bus.Call(audience.ForProgram(ctx), api.Conn, query.GetInitiative, &apiv1.GetInitiativeRequest{
		Workspace: target.Workspace, Initiative: target.Initiative, People: []string{cmd.Participant},
		WithoutNamesakes: true, WithoutLists: true, Recent: true,
	})
	cmd.UnapprovedSessions = unapprovedSessions(group)
	return err
}

// unapprovedSessions returns the recent sessions that have begun. Older ones catch up at their approval.
func unapprovedSessions(group *apiv1.InitiativeView) (ids []string) {
	for _, session := range group.GetSessions() {
		if session.OpenedAt != nil && session.Approval.GetApprovedAt() == nil {
			ids = append(ids, session.Id)
		}
	}
	return ids
}
