package rpc

import (
	"context"
	"strconv"
	"time"

	"tavolo/pkg/bus/call/peoplecall"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	peoplev1 "tavolo/proto/tavolo/people/v1"
	"tavolo/services/gateway/access"
)

// This file decides who may record a visit to a group, and signs it with what the accounts know
// (docs/rules/figures.md, "An evaluator's visit").

// MaxOrganisation is the number of characters that an evaluator's organisation may have, so that it fits on a report's
// first page.
const MaxOrganisation = 120

// Visitor returns the names under a visit that a caller makes on a day, or the reason why she may not record one.
func (api *API) Visitor(
	ctx context.Context, caller access.Caller, group access.InitiativeRef, day time.Time,
) (*peoplev1.VisitorResponse, error) {
	visitor, err := api.describeVisitor(ctx, caller, group)
	if err != nil {
		return nil, err
	}

	ledInCoveredYear := visitor.LedUntil != nil && visitor.LedUntil.AsTime().After(day.AddDate(-1, 0, 0))
	switch {
	case caller.AdministersWorkspace(group.Workspace):
		return nil, decider.Refuse("visit/administers")
	case caller.Facilitates(group) || ledInCoveredYear:
		return nil, decider.Refuse("visit/leads")
	case visitor.Seated: // every stand-in has a seat
		return nil, decider.Refuse("visit/member")
	case !caller.Evaluates(access.InitiativeRef{Workspace: group.Workspace}) ||
		caller.GrantIn(group) != apiv1.Grant_GRANT_READ:
		return nil, decider.Refuse("visit/not-evaluator")
	}

	return visitor, requireOwnDevice(caller)
}

func (api *API) describeVisitor(
	ctx context.Context, caller access.Caller, group access.InitiativeRef,
) (*peoplev1.VisitorResponse, error) {
	if caller.Account == "" {
		return nil, decider.Refuse("visit/not-evaluator")
	}
	return api.CallPeople(ctx, peoplecall.Visitor, &peoplev1.VisitorRequest{
		Account: caller.Account, Workspace: group.Workspace, Initiative: group.Initiative,
	})
}

// requireOwnDevice keeps the facilitator of another of the evaluator's groups from acting in her name.
func requireOwnDevice(caller access.Caller) error {
	switch {
	case caller.HoldsCard:
		return decider.Refuse("account/card-words")
	case caller.OnlyVouchedFor:
		return decider.Refuse("visit/device-new")
	}
	return nil
}

func (api *API) signVisit(ctx context.Context, req *access.Request, cmd *commandv1.RecordVisit) error {
	day, err := italy.ParseDay(cmd.Day)
	if err != nil {
		day = api.Now() // the ledger refuses the day
	}
	visitor, err := api.Visitor(ctx, req.Caller, req.Target(), day)
	if err != nil {
		return err
	}

	if cmd.Organisation.GetSealed() == nil { // sealing refuses a client's ciphertext
		organisation := usertext.Line(cmd.Organisation.GetClear())
		if usertext.Excess(organisation, MaxOrganisation) > 0 {
			return decider.Refuse("visit/organisation-too-long",
				"limit", strconv.Itoa(MaxOrganisation), "found", strconv.Itoa(usertext.Count(organisation)))
		}
		cmd.Organisation = ClearText(organisation)
	}

	cmd.By, cmd.Evaluator = visitor.Pseudonym, ClearText(visitor.Name)
	cmd.Giver, cmd.RightGivenBy = visitor.Giver, ClearText(visitor.GiverName)
	cmd.RightGivenByOperator = visitor.GivenByOperator
	return nil
}

func (api *API) signWithdrawal(ctx context.Context, req *access.Request, cmd *commandv1.WithdrawVisit) error {
	visitor, err := api.describeVisitor(ctx, req.Caller, req.Target())
	if err != nil {
		return err
	}

	cmd.By = visitor.Pseudonym
	return requireOwnDevice(req.Caller)
}

// restrictToOwnVisits lists nothing for a caller without an account, because every visit has an evaluator.
func (api *API) restrictToOwnVisits(ctx context.Context, req *access.Request, list *apiv1.ListOwnVisitsRequest) error {
	if list.By = ""; req.Caller.Account == "" {
		return nil
	}

	visitor, err := api.describeVisitor(ctx, req.Caller, req.Target())
	list.By = visitor.GetPseudonym()
	return err
}
