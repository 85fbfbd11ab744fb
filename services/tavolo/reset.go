package main

import (
	"context"
	"slices"
	"strconv"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	"tavolo/services/tavolo/internal/terminal"
)

// resetCmd returns the seat of a person who lost their phone, when no facilitator can. The person asks for the seat
// on the new phone, and the operator confirms who they are.
type resetCmd struct {
	Workspace  string `arg:"" help:"help/shared/workspace"`
	Initiative string `arg:""`
	Name       string `arg:""`
	operatorFlags
}

func (c *resetCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	list, err := listGrants(ctx, c.server(), c.Workspace, c.Initiative)
	if err != nil {
		return err
	}

	seats := slices.DeleteFunc(list.Grants, func(member *apiv1.GrantLine) bool {
		return member.Participant == "" || !sameName(member.Name, c.Name)
	})
	requests := slices.DeleteFunc(list.Returning, func(r *apiv1.Returning) bool { return !sameName(r.Name, c.Name) })

	switch name := strconv.Quote(c.Name); {
	case len(seats) == 0:
		return terminal.Refuse("cli/reset-no-seat", "name", name, "workspace", c.Workspace, "initiative", c.Initiative)
	case len(requests) == 0:
		return terminal.Refuse("cli/reset-no-request", "name", name)
	case len(seats) > 1 || len(requests) > 1:
		return terminal.Refuse("cli/user-ambiguous", "name", name)
	}

	err = c.server().Call(ctx, apiv1connect.AccountServiceConfirmReturnProcedure, &apiv1.ConfirmReturnRequest{
		Workspace: c.Workspace, Initiative: c.Initiative, ReturnId: requests[0].ReturnId, Participant: seats[0].Participant,
	}, &apiv1.ConfirmReturnResponse{})
	if err != nil {
		return err
	}

	return t.Say("cli/reset-done", "name", seats[0].Name)
}
