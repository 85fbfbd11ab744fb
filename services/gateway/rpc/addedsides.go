package rpc

import (
	"context"
	"slices"

	"tavolo/internal/privacy/audience"
	"tavolo/internal/transport/call/query"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/access"
)

// This file tells the ledger which meetings may wait for a person's side (docs/rules/agreements.md).

func (api *API) prepareSide(ctx context.Context, req *access.Request, cmd *commandv1.DeclareCapacity) (err error) {
	cmd.UnapprovedSessions, err = api.sessionsAwaitingSide(ctx, req.Target(), cmd.Participant)
	return err
}

// A member who prefers not to state a side answers only whether it may be shown.
func (api *API) prepareConsents(ctx context.Context, req *access.Request, cmd *commandv1.StateConsents) (err error) {
	cmd.UnapprovedSessions = nil
	isAboutSide := func(c *eventv1.ConsentStated) bool { return c.GetConsent() == initiative.CapacityBesideName }
	if slices.ContainsFunc(cmd.Consents, isAboutSide) {
		cmd.UnapprovedSessions, err = api.sessionsAwaitingSide(ctx, req.Target(), cmd.Participant)
	}
	return err
}

func (api *API) sessionsAwaitingSide(
	ctx context.Context, target access.InitiativeRef, participant string,
) ([]string, error) {
	group, err := bus.Call(audience.ForProgram(ctx), api.Conn, query.GetInitiative, &apiv1.GetInitiativeRequest{
		Workspace: target.Workspace, Initiative: target.Initiative, People: []string{participant},
		WithoutNamesakes: true, WithoutLists: true, Recent: true,
	})
	return unapprovedSessions(group), err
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
