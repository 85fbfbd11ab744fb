package rpc

import (
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/decision"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// This file ends a group, and keeps a working group from losing its last facilitator (docs/rules/ownership.md, "A group
// has a person in charge").

// listUnfinished tells the ledger which meetings and questionnaires to check before it ends a group.
func (api *API) listUnfinished(ctx context.Context, req *access.Request, cmd *commandv1.EndInitiative) error {
	group, err := api.queryGroup(ctx, req.Target())
	if err != nil {
		return err
	}
	list, err := bus.Call(ctx, api.Conn, query.ListQuestionnaires,
		&apiv1.ListQuestionnairesRequest{Workspace: cmd.Workspace, Initiative: cmd.Initiative})
	if err != nil {
		return err
	}

	cmd.Sessions, cmd.Questionnaires = unfinishedSessions(group), nil
	for _, questionnaire := range list.Questionnaires {
		if questionnaire.Phase == apiv1.QuestionnairePhase_QUESTIONNAIRE_PHASE_OPEN {
			cmd.Questionnaires = append(cmd.Questionnaires, questionnaire.Id)
		}
	}

	return nil
}

// unfinishedSessions may return an id more than once.
func unfinishedSessions(group *apiv1.InitiativeView) (ids []string) {
	for _, session := range group.GetSessions() {
		if session.ClosedAt == nil && session.CalledOffAt == nil {
			ids = append(ids, session.Id)
		}
	}

	for _, vote := range group.GetDecisions() {
		if vote.Phase == apiv1.DecisionPhase_DECISION_PHASE_OPEN {
			_, session, _ := decision.Split(vote.Id)
			ids = append(ids, session)
		}
	}

	return ids
}

// revokeInvitations only logs a failure, because the group has already ended and the ledger enrols no one in it.
func (api *API) revokeInvitations(ctx context.Context, req *access.Request) {
	target := req.Target()
	list, err := api.CallPeople(ctx, peoplecall.ListInvitations,
		&apiv1.ListInvitationsRequest{Workspace: target.Workspace, Initiative: target.Initiative})
	for _, invitation := range list.GetInvitations() {
		if err == nil {
			_, err = api.CallPeople(ctx, peoplecall.RevokeInvitation, &apiv1.RevokeInvitationRequest{
				Workspace: target.Workspace, Initiative: target.Initiative, Id: invitation.Id,
			})
		}
	}

	if err != nil {
		api.warn(ctx, "gateway: failed to revoke the invitations of an ended group", target.Workspace, err)
	}
}

// IsLastFacilitator reports whether a working group would have no facilitator without the accounts that leave. A person
// with a right in the whole department counts only while she is a member.
func IsLastFacilitator(group *apiv1.InitiativeView, grants []*apiv1.GrantLine, leaves func(*apiv1.GrantLine) bool) bool {
	facilitators := slices.DeleteFunc(slices.Clone(grants), func(line *apiv1.GrantLine) bool {
		member := findParticipant(group, resolveMerged(group, line.Participant))
		isOutside := line.WholeWorkspace && (member == nil || member.MembershipEnd != nil)
		return line.Grant < apiv1.Grant_GRANT_FACILITATE || isOutside
	})

	isWorking := group.GetInitiative().GetEndedAt() == nil
	return isWorking && len(facilitators) > 0 && len(slices.DeleteFunc(facilitators, leaves)) == 0
}

// requireOtherFacilitator lets a department's administrator withdraw another person's rights in any case, because that
// cannot wait. She is then in charge of the group herself.
func (api *API) requireOtherFacilitator(
	ctx context.Context, caller access.Caller, target access.InitiativeRef, leaves func(*apiv1.GrantLine) bool,
) error {
	list, err := bus.Call(ctx, api.Conn, peoplecall.ListGrants,
		&apiv1.ListGrantsRequest{Workspace: target.Workspace, Initiative: target.Initiative})
	if err != nil {
		return err
	}

	callerLeaves := slices.ContainsFunc(list.Grants, func(line *apiv1.GrantLine) bool {
		return line.Account == caller.Account && leaves(line)
	})
	if caller.AdministersWorkspace(target.Workspace) && !callerLeaves {
		return nil
	}

	group, err := api.queryGroup(ctx, target)
	if err == nil && IsLastFacilitator(group, list.Grants, leaves) {
		return decider.Refuse("initiative/last-facilitator")
	}
	return err
}

// AccountsOf returns a test for the accounts of a participant, including those of merged duplicates.
func AccountsOf(group *apiv1.InitiativeView, participant string) func(*apiv1.GrantLine) bool {
	person := resolveMerged(group, participant)
	return func(line *apiv1.GrantLine) bool {
		return line.Participant != "" && resolveMerged(group, line.Participant) == person
	}
}
