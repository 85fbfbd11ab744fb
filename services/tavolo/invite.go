package main

import (
	"context"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	"tavolo/services/tavolo/internal/terminal"
)

// inviteCmd creates an invitation as the operator: for the first facilitator of a department, or when all members are
// locked out.
type inviteCmd struct {
	Workspace  string `arg:"" help:"help/shared/workspace"`
	Initiative string `help:"help/shared/initiative" placeholder:"ID"`
	May        string `enum:"read,take-part,facilitate,administer" default:"facilitate"`
	Uses       uint32 `default:"1"`
	Hours      uint32 `default:"24"`
	operatorFlags
}

var grantsByName = map[string]apiv1.Grant{
	"read":       apiv1.Grant_GRANT_READ,
	"take-part":  apiv1.Grant_GRANT_TAKE_PART,
	"facilitate": apiv1.Grant_GRANT_FACILITATE,
	"administer": apiv1.Grant_GRANT_ADMINISTER,
}

func (c *inviteCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	invitation := &apiv1.InvitationMade{}
	err := c.server().Call(ctx, apiv1connect.AccountServiceInviteProcedure, &apiv1.InviteRequest{
		Workspace: c.Workspace, Initiative: c.Initiative, Grant: grantsByName[c.May], Uses: c.Uses, Hours: c.Hours,
	}, invitation)
	if err != nil {
		return err
	}

	return t.Say("cli/invite-done", "time", terminal.Minute(invitation.ExpiresAt.AsTime()),
		"link", invitation.Link, "code", invitation.Code, "server", c.Server)
}
