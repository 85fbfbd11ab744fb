package rpc

import (
	"context"
	"slices"

	"tavolo/internal/privacy/audience"
	"tavolo/internal/transport/call/query"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// This file tells the ledger which meetings may lack a person's side (docs/rules/agreements.md).

func (api *API) prepareSide(ctx context.Context, req *access.Request, cmd *commandv1.DeclareCapacity) error {
	target := req.Target()
	group, err := bus.Call(audience.ForProgram(ctx), api.Conn, query.GetInitiative, &apiv1.GetInitiativeRequest{
		Workspace: target.Workspace, Initiative: target.Initiative, People: []string{cmd.Participant},
		WithoutNamesakes: true, WithoutLists: true, Recent: true,
	})
	cmd.UnapprovedSessions = unapprovedSessions(group)
	return err
}

// unapprovedSessions returns the recent sessions with an outcome that had no vote. Older ones get their sides at the
// approval.
func unapprovedSessions(group *apiv1.InitiativeView) (ids []string) {
	for _, session := range group.GetSessions() {
		hadNoVote := func(outcome *apiv1.DecisionSummary) bool {
			_, sessionID, _ := decision.Split(outcome.Id)
			return sessionID == session.Id && outcome.Summary.GetWay() != ""
		}
		if session.Approval.GetApprovedAt() == nil && slices.ContainsFunc(group.Decisions, hadNoVote) {
			ids = append(ids, session.Id)
		}
	}
	return ids
}
