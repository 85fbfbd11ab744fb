package rpc

import (
	"context"
	"maps"
	"slices"

	"tavolo/pkg/bus"
	"tavolo/pkg/bus/call/query"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/initiative"
	"tavolo/pkg/privacy/audience"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	"tavolo/services/gateway/access"
)

// This file keeps a further device from disclosing a member before she could object to it, because the facilitator who
// let it in could be holding it (docs/rules/admissions.md).

var errDeviceNew = decider.Refuse("account/device-new")

func isOnFirstDay(req *access.Request) bool {
	return req.Caller.OnFirstDay || req.Caller.MembershipIn(req.Target()).GetUnconfirmed()
}

// protectSupporter exists because a supporter reads the member's signals.
func (*API) protectSupporter(_ context.Context, req *access.Request, _ *commandv1.ChooseTutor) error {
	if isOnFirstDay(req) {
		return errDeviceNew
	}
	return nil
}

func (api *API) protectSide(ctx context.Context, req *access.Request, cmd *commandv1.DeclareCapacity) error {
	protected, err := api.protectedAnswers(ctx, req, cmd.Participant)
	if slices.Contains(protected, access.SideAnswer) {
		return errDeviceNew
	}
	return err
}

// protectConsents lets every no pass, because a member who has lost her phone must be able to withdraw at once.
func (api *API) protectConsents(ctx context.Context, req *access.Request, cmd *commandv1.StateConsents) error {
	protected, err := api.protectedAnswers(ctx, req, cmd.Participant)
	for _, consent := range cmd.Consents {
		isNo := !consent.Given && !consent.Unasked
		isProtected := slices.Contains(protected, consent.Consent)
		showsSide := consent.Given && consent.Consent == initiative.CapacityBesideName
		switch {
		case isProtected && isNo:
			req.GainsNoSecrets = true // or the device could next turn its own no into a yes
		case isProtected, showsSide && slices.Contains(protected, access.SideAnswer):
			return errDeviceNew
		}
	}
	return err
}

// protectedAnswers returns access.SideAnswer and the codes of consents, if the caller gave them on another device and
// this one is on its first day.
func (api *API) protectedAnswers(ctx context.Context, req *access.Request, participant string) ([]string, error) {
	if !isOnFirstDay(req) || participant != req.Participant() {
		return nil, nil
	}

	group, err := bus.Call(audience.ForProgram(ctx), api.Conn, query.GetInitiative, &apiv1.GetInitiativeRequest{
		Workspace: req.Target().Workspace, Initiative: req.Target().Initiative, People: []string{participant},
		WithoutNamesakes: true, WithoutLists: true, Recent: true,
	})
	if err != nil {
		return nil, err
	}

	codeByName := req.OwnAnswers(findParticipant(group, participant))
	entered, err := api.enteredSecrets(ctx, req.Caller, slices.Collect(maps.Keys(codeByName))...)
	if err != nil {
		return nil, err
	}

	for _, name := range entered {
		delete(codeByName, name)
	}
	return slices.Collect(maps.Values(codeByName)), nil
}
