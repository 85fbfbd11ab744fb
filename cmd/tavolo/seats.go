package main

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/alphabet"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// printSeats begins each line with the group and the id that `tavolo forget` takes.
func (c *userCmd) printSeats(ctx context.Context, t *terminal.Terminal) error {
	groups, err := c.selectedGroups(ctx)
	if err != nil {
		return err
	}

	table, found := terminal.NewTable(t.Out), false
	for _, group := range groups {
		seats, err := listSeats(ctx, c.server(), c.Workspace, group)
		if err != nil {
			return err
		}

		for _, seat := range seats {
			if !seat.Forgotten && alphabet.Matches(seat.Name, c.Name) {
				_, _ = fmt.Fprintf(table, "%s\t%s\t%s\n", group, cmp.Or(seat.Ref, seat.Participant), numberedName(seat))
				found = true
			}
		}
	}

	if !found && c.Name != "" {
		return terminal.Refuse("cli/user-no-seat", "name", strconv.Quote(c.Name), "workspace", c.Workspace)
	}
	return table.Flush()
}

// numberedName tells namesakes apart by what their group sees, so that the operator can ask who is meant. Unlike the
// number, the day does not shift when one of them is erased.
func numberedName(seat *apiv1.ParticipantView) string {
	if seat.Namesake == 0 {
		return seat.Name
	}
	if seat.Guest || seat.MembershipEnd != nil { // no page shows when she joined
		return fmt.Sprintf("%s (%d)", seat.Name, seat.Namesake)
	}

	since := terminal.Text("cli/user-since", "day", italy.Day(seat.MemberSince.AsTime()))
	return fmt.Sprintf("%s (%d), %s", seat.Name, seat.Namesake, since)
}

func (c *userCmd) selectedGroups(ctx context.Context) (ids []string, err error) {
	if c.Initiative != "" {
		return []string{c.Initiative}, nil
	}

	workspaces, err := c.server().ListWorkspaces(ctx)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(workspaces, func(w *apiv1.WorkspaceView) bool { return w.Id == c.Workspace })
	if i < 0 {
		return nil, terminal.Refuse("cli/department-unknown", "workspace", c.Workspace)
	}

	for _, group := range workspaces[i].Initiatives {
		ids = append(ids, group.Id)
	}
	return ids, nil
}

// listSeats returns a group's members, former members and guests, with or without an account.
func listSeats(ctx context.Context, server apiclient.Server, workspace, initiative string) ([]*apiv1.ParticipantView, error) {
	request := &apiv1.GetInitiativeRequest{Workspace: workspace, Initiative: initiative}
	group := &apiv1.InitiativeView{}
	err := server.Call(ctx, apipath.InitiativeServiceGetInitiative, request, group)
	return slices.Concat(group.Participants, group.Guests), err
}
