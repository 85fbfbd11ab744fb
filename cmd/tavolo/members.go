package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// userCmd implements `tavolo user`, which lists the members of a department or an initiative. Given a person's name, it
// lists their devices, signs them out, or removes their passkeys.
type userCmd struct {
	Workspace  string `arg:"" help:"help/shared/workspace"`
	Name       string `arg:"" optional:""`
	Initiative string `help:"help/shared/initiative" placeholder:"ID"`
	// SignOut is the short id of the device to sign out, or "all".
	SignOut        string `name:"sign-out" placeholder:"DEVICE" xor:"devices"`
	RemovePasskeys bool   `name:"remove-passkeys" xor:"passkeys"`
	Seats          bool   `xor:"devices,passkeys"`
	serverAccessFlags
}

// Run lists the members. Given a member's name, it manages that member's devices or passkeys instead.
func (c *userCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	if c.Seats {
		return c.printSeats(ctx, t)
	}

	list, err := listMembers(ctx, c.server(), c.Workspace, c.Initiative)
	if err != nil {
		return err
	}

	members := list.Grants
	if c.Name == "" && c.SignOut != "" {
		return terminal.Refuse("cli/user-name-required", "workspace", c.Workspace, "device", c.SignOut)
	}
	if c.Name == "" {
		if c.isUnknownDepartment(ctx, members) {
			return terminal.Refuse("cli/department-unknown", "workspace", c.Workspace)
		}
		if terminal.IsScreen(t.Out) {
			t.Warn("cli/user-only-accounts", "workspace", c.Workspace)
		}
		return printMembers(t.Out, members)
	}

	matches := slices.DeleteFunc(members, func(member *apiv1.GrantLine) bool { return !sameName(member.Name, c.Name) })
	switch {
	case len(matches) == 0:
		return terminal.Refuse("cli/user-unknown", "name", strconv.Quote(c.Name), "workspace", c.Workspace)
	case len(matches) > 1:
		return terminal.Refuse("cli/user-ambiguous", "name", strconv.Quote(c.Name))
	case c.RemovePasskeys:
		return c.removePasskeys(ctx, t, matches[0])
	default:
		return c.listOrSignOutDevices(ctx, t, matches[0])
	}
}

func (c *userCmd) isUnknownDepartment(ctx context.Context, members []*apiv1.GrantLine) bool {
	// Even an unknown department has one member in the list: the administrator of the whole installation.
	if len(members) > 1 {
		return false
	}

	workspaces, err := c.server().ListWorkspaces(ctx)
	if err != nil {
		return false // assume that it exists, so that the command still works while the views service is down
	}
	return !slices.ContainsFunc(workspaces, func(w *apiv1.WorkspaceView) bool { return w.Id == c.Workspace })
}

func listMembers(
	ctx context.Context, server apiclient.Server, workspace, initiative string,
) (*apiv1.ListGrantsResponse, error) {
	request := &apiv1.ListGrantsRequest{Workspace: workspace, Initiative: initiative}
	list := &apiv1.ListGrantsResponse{}
	err := server.Call(ctx, apipath.AccountServiceListGrants, request, list)
	return list, err
}

func sameName(a, b string) bool { return strings.EqualFold(strings.TrimSpace(a), strings.TrimSpace(b)) }

func printMembers(w io.Writer, members []*apiv1.GrantLine) error {
	grantNames := map[apiv1.Grant]string{}
	for name, grant := range grantsByName {
		grantNames[grant] = name
	}

	table := terminal.NewTable(w)
	for _, member := range members {
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\n", member.Name, grantNames[member.Grant], member.Participant)
	}

	return table.Flush()
}

func (c *userCmd) removePasskeys(ctx context.Context, t *terminal.Terminal, member *apiv1.GrantLine) error {
	request := &apiv1.RemovePasskeyRequest{Account: member.Account}
	err := c.server().Call(ctx, apipath.AccountServiceRemovePasskey, request, &apiv1.ListPasskeysResponse{})
	if err != nil {
		return err
	}
	return t.Say("cli/user-passkeys-removed", "name", member.Name)
}

func (c *userCmd) listOrSignOutDevices(ctx context.Context, t *terminal.Terminal, member *apiv1.GrantLine) error {
	list := &apiv1.ListDevicesResponse{}
	request := &apiv1.ListDevicesRequest{Account: member.Account}
	if err := c.server().Call(ctx, apipath.AccountServiceListDevices, request, list); err != nil {
		return err
	}

	if len(list.Devices) == 0 {
		return t.Say("cli/user-no-devices", "name", member.Name)
	}

	if c.SignOut == "" {
		for _, device := range list.Devices {
			_ = t.Say("cli/user-device", "id", shortDeviceID(device.Id), "kind", device.Kind,
				"since", terminal.Minute(device.Since.AsTime()), "seen", terminal.Minute(device.SeenAt.AsTime()))
		}
		return nil
	}

	signedOutCount := 0
	for _, device := range list.Devices {
		isSelected := c.SignOut == "all" || c.SignOut == shortDeviceID(device.Id)
		if !isSelected {
			continue
		}

		request := &apiv1.SignOutRequest{Account: member.Account, Device: device.Id}
		if err := c.server().Call(ctx, apipath.AccountServiceSignOut, request, &apiv1.MeView{}); err != nil {
			return err
		}
		signedOutCount++
	}

	if signedOutCount == 0 {
		return terminal.Refuse("cli/user-device-unknown", "name", member.Name, "device", c.SignOut)
	}
	return t.Say("cli/user-signed-out", "name", member.Name, "devices", terminal.Count("cli/n-devices", signedOutCount))
}

// shortDeviceID avoids the id's first characters, which encode the time and so are often the same.
func shortDeviceID(id string) string { return id[max(0, len(id)-6):] }

// inviteCmd implements `tavolo invite`, with which the operator creates an invitation. It is meant for a department's
// first facilitator, or for when all members are locked out.
type inviteCmd struct {
	Workspace  string `arg:"" help:"help/shared/workspace"`
	Initiative string `help:"help/shared/initiative" placeholder:"ID"`
	// May is the value of --may: what the invited person may do, for example "read" or "facilitate".
	May   string `enum:"read,take-part,facilitate,administer" default:"facilitate"`
	Uses  uint32 `default:"1"`
	Hours uint32 `default:"24"`
	serverAccessFlags
}

// grantsByName maps the command line's names for permissions to the API's values.
var grantsByName = map[string]apiv1.Grant{
	"read":       apiv1.Grant_GRANT_READ,
	"take-part":  apiv1.Grant_GRANT_TAKE_PART,
	"facilitate": apiv1.Grant_GRANT_FACILITATE,
	"administer": apiv1.Grant_GRANT_ADMINISTER,
}

func (c *inviteCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	request := &apiv1.InviteRequest{
		Workspace: c.Workspace, Initiative: c.Initiative, Grant: grantsByName[c.May], Uses: c.Uses, Hours: c.Hours,
	}
	invitation := &apiv1.InvitationMade{}
	if err := c.server().Call(ctx, apipath.AccountServiceInvite, request, invitation); err != nil {
		return err
	}

	baseURL, _, _ := strings.Cut(invitation.Link, "/enter") // people without the link type the code at this URL
	return t.Say("cli/invite-done", "time", terminal.Minute(invitation.ExpiresAt.AsTime()),
		"link", invitation.Link, "code", invitation.Code, "server", baseURL)
}

// recoverAccountCmd implements `tavolo reset`. A person who lost their phone requests account recovery on a new phone.
// If no facilitator can confirm who they are, the operator confirms it with this command.
type recoverAccountCmd struct {
	Workspace  string `arg:"" help:"help/shared/workspace"`
	Initiative string `arg:""`
	Name       string `arg:""`
	serverAccessFlags
}

// Run confirms a person's pending account recovery request, so that they can sign in on their new device.
func (c *recoverAccountCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	list, err := listMembers(ctx, c.server(), c.Workspace, c.Initiative)
	if err != nil {
		return err
	}

	participants := slices.DeleteFunc(list.Grants, func(member *apiv1.GrantLine) bool {
		return member.Participant == "" || !sameName(member.Name, c.Name)
	})
	recoveryRequests := slices.DeleteFunc(list.Returning, func(recovery *apiv1.Returning) bool {
		return !sameName(recovery.Name, c.Name)
	})

	switch name := strconv.Quote(c.Name); {
	case len(participants) == 0:
		return terminal.Refuse("cli/reset-no-seat", "name", name, "workspace", c.Workspace, "initiative", c.Initiative)
	case len(recoveryRequests) == 0:
		return terminal.Refuse("cli/reset-no-request", "name", name)
	case len(participants) > 1 || len(recoveryRequests) > 1:
		return terminal.Refuse("cli/user-ambiguous", "name", name)
	}

	request := &apiv1.ConfirmReturnRequest{
		Workspace: c.Workspace, Initiative: c.Initiative, ReturnId: recoveryRequests[0].ReturnId,
		Participant: participants[0].Participant,
	}
	err = c.server().Call(ctx, apipath.AccountServiceConfirmReturn, request, &apiv1.ConfirmReturnResponse{})
	if err != nil {
		return err
	}

	return t.Say("cli/reset-done", "name", participants[0].Name)
}
