package main

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/terminal"
)

// userCmd lists the members of a department or of an initiative. With a name, it lists the devices on which that
// person is signed in, signs them out, or removes their passkeys.
type userCmd struct {
	Workspace      string `arg:"" help:"help/shared/workspace"`
	Name           string `arg:"" optional:""`
	Initiative     string `help:"help/shared/initiative" placeholder:"ID"`
	SignOut        string `name:"sign-out" placeholder:"DEVICE"`
	RemovePasskeys bool   `name:"remove-passkeys"`
	operatorFlags
}

func (c *userCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	list, err := listGrants(ctx, c.server(), c.Workspace, c.Initiative)
	if err != nil {
		return err
	}

	if c.Name == "" && c.SignOut != "" {
		return terminal.Refuse("cli/user-name-required", "workspace", c.Workspace, "device", c.SignOut)
	}
	if c.Name == "" {
		return printMembers(t.Out, list.Grants)
	}

	matches := slices.DeleteFunc(list.Grants, func(member *apiv1.GrantLine) bool { return !sameName(member.Name, c.Name) })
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

func listGrants(
	ctx context.Context, server apiclient.Server, workspace, initiative string,
) (*apiv1.ListGrantsResponse, error) {
	request := &apiv1.ListGrantsRequest{Workspace: workspace, Initiative: initiative}
	list := &apiv1.ListGrantsResponse{}
	return list, server.Call(ctx, apiv1connect.AccountServiceListGrantsProcedure, request, list)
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
	err := c.server().Call(ctx, apiv1connect.AccountServiceRemovePasskeyProcedure, request, &apiv1.ListPasskeysResponse{})
	if err != nil {
		return err
	}
	return t.Say("cli/user-passkeys-removed", "name", member.Name)
}

func (c *userCmd) listOrSignOutDevices(ctx context.Context, t *terminal.Terminal, member *apiv1.GrantLine) error {
	list := &apiv1.ListDevicesResponse{}
	request := &apiv1.ListDevicesRequest{Account: member.Account}
	if err := c.server().Call(ctx, apiv1connect.AccountServiceListDevicesProcedure, request, list); err != nil {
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

	signedOut := 0
	for _, device := range list.Devices {
		if c.SignOut != "all" && c.SignOut != shortDeviceID(device.Id) {
			continue
		}

		request := &apiv1.SignOutRequest{Account: member.Account, Device: device.Id}
		if err := c.server().Call(ctx, apiv1connect.AccountServiceSignOutProcedure, request, &apiv1.MeView{}); err != nil {
			return err
		}
		signedOut++
	}

	if signedOut == 0 {
		return terminal.Refuse("cli/user-device-unknown", "name", member.Name, "device", c.SignOut)
	}
	return t.Say("cli/user-signed-out", "name", member.Name, "devices", terminal.Count("cli/n-devices", signedOut))
}

// shortDeviceID returns the last six characters of an id, because the first ones encode the time.
func shortDeviceID(id string) string { return id[max(0, len(id)-6):] }
