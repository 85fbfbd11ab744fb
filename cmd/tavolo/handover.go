package main

import (
	"context"
	"errors"
	"slices"
	"strconv"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// handOverCmd implements `tavolo hand-over`, with which the operator acts for a facilitator who is gone.
type handOverCmd struct {
	Workspace    string `arg:"" help:"help/shared/workspace"`
	Initiative   string `arg:""`
	Name         string `arg:""`
	From         string `placeholder:"NAME"`
	Installation bool
	serverAccessFlags
}

// Run makes a member the facilitator. The person in From leaves the group, with her invitations and tokens.
func (c *handOverCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	list, err := listMembers(ctx, c.server(), c.Workspace, c.Initiative)
	if err != nil {
		return err
	}
	successor, err := c.find(list.Grants, c.Name)
	if err != nil {
		return err
	}

	request := &apiv1.HandOverRequest{
		Workspace: c.Workspace, Initiative: c.Initiative, Successor: successor.Participant, Administration: c.Installation,
	}
	if c.From != "" {
		giver, err := c.find(list.Grants, c.From)
		if err != nil {
			return err
		}
		request.Giver, request.Leave, request.EndInvitations = giver.Account, true, true
	}

	result := &apiv1.HandOverResponse{}
	if err := c.server().Call(ctx, apipath.AccountServiceHandOver, request, result); err != nil {
		return err
	}

	err = t.Say("cli/hand-over-done", "name", successor.Name)
	if c.Installation {
		err = errors.Join(err, t.Say("cli/hand-over-installation", "name", successor.Name))
	}
	if result.KeepsAccess {
		err = errors.Join(err, t.Say("cli/hand-over-keeps-access", "name", c.From))
	}
	return err
}

// find also accepts the pseudonym that `tavolo user` prints, which tells namesakes apart.
func (c *handOverCmd) find(members []*apiv1.GrantLine, name string) (*apiv1.GrantLine, error) {
	matches := slices.DeleteFunc(slices.Clone(members), func(member *apiv1.GrantLine) bool {
		return !sameName(member.Name, name) && member.Participant != name
	})
	if len(matches) != 1 {
		return nil, terminal.Refuse("cli/hand-over-who",
			"name", strconv.Quote(name), "workspace", c.Workspace, "initiative", c.Initiative)
	}
	return matches[0], nil
}
