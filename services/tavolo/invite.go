package main

import (
	"context"

	"google.golang.org/protobuf/encoding/protojson"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// inviteCmd creates an invitation as the operator: for the first facilitator of a department, or when all members are
// locked out.
type inviteCmd struct {
	Workspace  string `arg:"" help:"The department's id."`
	Initiative string `help:"Only this initiative's id." placeholder:"ID"`
	May        string `help:"What whoever enters may do: read, take-part, facilitate, administer." enum:"read,take-part,facilitate,administer" default:"facilitate"`
	Uses       uint32 `help:"How many people may enter with it. 0: any number." default:"1"`
	Hours      uint32 `help:"For how many hours it holds, at most 1440." default:"24"`
	operatorClient
}

var grants = map[string]apiv1.Grant{
	"read": apiv1.Grant_GRANT_READ, "take-part": apiv1.Grant_GRANT_TAKE_PART, "facilitate": apiv1.Grant_GRANT_FACILITATE, "administer": apiv1.Grant_GRANT_ADMINISTER,
}

func (c *inviteCmd) Run(ctx context.Context, t *terminal) error {
	body, err := protojson.Marshal(&apiv1.InviteRequest{Workspace: c.Workspace, Initiative: c.Initiative, Grant: grants[c.May], Uses: c.Uses, Hours: c.Hours})
	if err != nil {
		return err
	}

	made := &apiv1.InvitationMade{}
	if err := c.call(ctx, "tavolo.api.v1.AccountService/Invite", body, made); err != nil {
		return err
	}

	_, err = say(
		t.out, "Whoever opens this link comes in, until %s:\n  %s\nOr the code %s, typed at %s/enter.\n",
		formatMinute(made.ExpiresAt.AsTime()), made.Link, made.Code, c.Server,
	)

	return err
}
