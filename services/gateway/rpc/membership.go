package rpc

import (
	"context"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// Group membership is stored in the event log, and access rights are stored in the people service (see
// docs/rules/ownership.md, section 9). This file keeps the two in sync. If the process crashes between the two updates,
// repeating the request completes the change.

// prepareEndMembership sets AccessWithdrawn if all of the person's accounts have already lost access. It sets Sessions
// to the group's unfinished meetings, because the departure affects them.
func (api *API) prepareEndMembership(ctx context.Context, req *access.Request, cmd *commandv1.EndMembership) error {
	group, err := api.queryGroup(ctx, req.Target())
	if err != nil {
		return err
	}

	accounts, err := api.listParticipantAccounts(ctx, req.Target(), group, cmd.Participant)
	if err != nil {
		return err
	}

	cmd.AccessWithdrawn = len(accounts) > 0 && !slices.ContainsFunc(accounts, hasAccess)
	cmd.Sessions = unfinishedSessions(group)

	return api.requireOtherFacilitator(ctx, req.Caller, req.Target(), AccountsOf(group, cmd.Participant))
}

func hasAccess(account *apiv1.GrantLine) bool { return account.Grant != apiv1.Grant_GRANT_UNSPECIFIED }

// Administrators may readmit anyone. Facilitators may readmit only people who left or were removed by a facilitator, so
// that they cannot undo an administrator's decision.
func (api *API) checkMayReadmit(ctx context.Context, req *access.Request, cmd *commandv1.ResumeMembership) error {
	if req.Caller.GrantIn(req.Target()) >= apiv1.Grant_GRANT_ADMINISTER {
		return nil
	}

	group, err := api.queryGroup(ctx, req.Target())
	if err != nil {
		return err
	}

	person := findParticipant(group, resolveMerged(group, cmd.Participant))
	if person.GetGuest() {
		return nil
	}

	departure := person.GetMembershipEnd()
	// ACCESS_WITHDRAWN means that the person's access was revoked, rather than that they left or were removed.
	if departure == nil || departure.End == eventv1.MembershipEnd_MEMBERSHIP_END_ACCESS_WITHDRAWN {
		return access.NotPermitted(req.Method.Procedure)
	}

	return nil
}

// withdrawAccess only logs a failure, because the command is already recorded.
func (api *API) withdrawAccess(ctx context.Context, req *access.Request) {
	participant := req.Message.(*commandv1.EndMembership).Participant
	if err := api.setAccess(ctx, req, participant, apiv1.Grant_GRANT_UNSPECIFIED); err != nil {
		api.warn(ctx, "gateway: failed to withdraw the access of a former member", req.Target().Workspace, err)
	}
}

// restoreAccess only logs a failure, because the command is already recorded.
func (api *API) restoreAccess(ctx context.Context, req *access.Request) {
	participant := req.Message.(*commandv1.ResumeMembership).Participant
	if err := api.setAccess(ctx, req, participant, apiv1.Grant_GRANT_TAKE_PART); err != nil {
		api.warn(ctx, "gateway: failed to restore the access of a member", req.Target().Workspace, err)
	}
}

// setAccess revokes access if the grant is GRANT_UNSPECIFIED. Department-wide rights are not changed.
func (api *API) setAccess(ctx context.Context, req *access.Request, participant string, grant apiv1.Grant) error {
	target := req.Target()
	group, err := api.queryGroup(ctx, target)
	if err != nil {
		return err
	}

	accounts, err := api.listParticipantAccounts(ctx, target, group, participant)
	if err != nil {
		return err
	}

	for _, account := range accounts {
		if grant != apiv1.Grant_GRANT_UNSPECIFIED && account.Grant >= grant {
			continue // restoring access must not lower a grant
		}

		_, err := api.CallPeople(ctx, peoplecall.SetGrant, &peoplev1.SetGrantRequest{
			Own: req.Caller.GrantIn(target), // callers cannot give or remove more than their own grant
			Change: &apiv1.SetGrantRequest{
				Workspace: target.Workspace, Initiative: target.Initiative, Account: account.Account, Grant: grant,
			},
		})
		if code := decider.CodeOf(err); code == "account/grant-beyond-own" || code == "account/last-administrator" {
			continue // an account that outranks the caller, or is the last administrator, keeps its grant
		}
		if err != nil {
			return err
		}
	}

	return nil
}

func (api *API) listParticipantAccounts(
	ctx context.Context, target access.InitiativeRef, group *apiv1.InitiativeView, participant string,
) ([]*apiv1.GrantLine, error) {
	list, err := bus.Call(ctx, api.Conn, peoplecall.ListGrants, &apiv1.ListGrantsRequest{
		Workspace: target.Workspace, Initiative: target.Initiative,
	})
	if err != nil {
		return nil, err
	}

	isOwn := AccountsOf(group, participant)
	return slices.DeleteFunc(list.Grants, func(line *apiv1.GrantLine) bool { return !isOwn(line) }), nil
}

// syncMembership makes a person's membership in the event log match their access rights, after a grant changed. The
// membership is resumed if any of the person's accounts may take part, and ended otherwise. grants lists all grants in
// the initiative after the change.
func (api *API) syncMembership(
	ctx context.Context, caller access.Caller, change *apiv1.SetGrantRequest, grants []*apiv1.GrantLine,
) error {
	i := slices.IndexFunc(grants, func(line *apiv1.GrantLine) bool { return line.Account == change.Account })
	if change.Initiative == "" || i < 0 || grants[i].Participant == "" {
		return nil
	}

	target := access.Target(change)
	group, err := api.queryGroup(ctx, target)
	if err != nil {
		return err
	}

	person := resolveMerged(group, grants[i].Participant)
	mayTakePart := slices.ContainsFunc(grants, func(line *apiv1.GrantLine) bool {
		return line.Grant >= apiv1.Grant_GRANT_TAKE_PART && resolveMerged(group, line.Participant) == person
	})

	cmd := newCommand(ctx, caller.Actor(target))
	if mayTakePart {
		cmd.Of = &commandv1.Command_ResumeMembership{ResumeMembership: &commandv1.ResumeMembership{
			Workspace: target.Workspace, Initiative: target.Initiative, Participant: person,
		}}
	} else {
		cmd.Of = &commandv1.Command_EndMembership{EndMembership: &commandv1.EndMembership{
			Workspace: target.Workspace, Initiative: target.Initiative, Participant: person, AccessWithdrawn: true,
			Sessions: unfinishedSessions(group),
		}}
	}

	_, err = bus.Record(ctx, api.Conn, target.Workspace, cmd)
	if code := decider.CodeOf(err); code == "initiative/not-enrolled" || code == "initiative/forgotten" {
		return nil // the log has no membership to change
	}

	return err
}
