package main

import (
	"context"
	"slices"
	"strings"
	"text/tabwriter"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// userCmd lists the members of a department or of an initiative. With a name, it lists the devices on which that
// person is signed in.
type userCmd struct {
	Workspace      string `arg:"" help:"The department's id."`
	Name           string `arg:"" optional:"" help:"Somebody's name, as the list has it: then their devices are listed."`
	Initiative     string `help:"Only this initiative's id." placeholder:"ID"`
	SignOut        string `name:"sign-out" help:"Sign this person out of a device, by its id in the list, or of all of them: all. A stolen phone opens nothing then." placeholder:"DEVICE"`
	RemovePasskeys bool   `name:"remove-passkeys" help:"Remove this person's passkeys, if they lost all of them."`
	operatorClient
}

func (c *userCmd) Run(ctx context.Context, t *terminal) error {
	all := &apiv1.ListGrantsResponse{}
	if err := c.callMessage(
		ctx, "AccountService/ListGrants", &apiv1.ListGrantsRequest{Workspace: c.Workspace, Initiative: c.Initiative}, all,
	); err != nil {
		return err
	}

	if c.Name != "" {
		return c.devices(ctx, t, all.Grants)
	}

	if c.SignOut != "" {
		return refuse(
			"tavolo: --sign-out needs the name of the person: `tavolo user %s NAME --sign-out %s`.", c.Workspace, c.SignOut,
		)
	}

	w := tabwriter.NewWriter(t.out, 0, 0, 2, ' ', 0)
	for _, g := range all.Grants {
		may := ""
		for name, grant := range grants {
			if grant == g.Grant {
				may = name
			}
		}
		_, _ = say(w, "%s\t%s\t%s\n", g.Name, may, g.Participant)
	}

	return w.Flush()
}

// shownDeviceDigits is how many characters of a device id are shown: the last ones, because the first ones encode the time.
const shownDeviceDigits = 6

// devices lists the devices of one person, or signs them out if the operator asked for that.
func (c *userCmd) devices(ctx context.Context, t *terminal, people []*apiv1.GrantLine) error {
	people = slices.DeleteFunc(people, func(g *apiv1.GrantLine) bool { return !sameName(g.Name, c.Name) })
	switch {
	case len(people) == 0:
		return refuse(
			"tavolo: nobody called %q belongs there. `tavolo user %s` lists who does; with --initiative ID those of a group.",
			c.Name, c.Workspace,
		)
	case len(people) > 1:
		return refuse(
			"tavolo: more than one person is called %q. Whoever leads the group can tell them apart, in the meeting.", c.Name,
		)
	}

	if c.RemovePasskeys {
		if err := c.callMessage(
			ctx, "AccountService/RemovePasskey", &apiv1.RemovePasskeyRequest{Account: people[0].Account},
			&apiv1.ListPasskeysResponse{},
		); err != nil {
			return err
		}
		_, err := say(t.out, "%s has no passkey now, and can create another one on their own page.\n", people[0].Name)
		return err
	}

	all := &apiv1.ListDevicesResponse{}
	if err := c.callMessage(
		ctx, "AccountService/ListDevices", &apiv1.ListDevicesRequest{Account: people[0].Account}, all,
	); err != nil {
		return err
	}

	out := 0
	for _, d := range all.Devices {
		id := d.Id[max(0, len(d.Id)-shownDeviceDigits):]
		if c.SignOut != "all" && c.SignOut != id {
			if c.SignOut == "" {
				_, _ = say(
					t.out, "%s  %s, since %s, last seen %s\n", id, d.Kind, formatMinute(d.Since.AsTime()),
					formatMinute(d.SeenAt.AsTime()),
				)
			}
			continue
		}

		if err := c.callMessage(
			ctx, "AccountService/SignOut", &apiv1.SignOutRequest{Account: people[0].Account, Device: d.Id}, &apiv1.MeView{},
		); err != nil {
			return err
		}

		out++
	}

	switch {
	case len(all.Devices) == 0:
		_, _ = say(
			t.out, "%s is signed in nowhere. `tavolo reset` gives them their seat back on a new device.\n", people[0].Name,
		)
	case c.SignOut != "" && out == 0:
		return refuse("tavolo: %s has no device %s. Without --sign-out their devices are listed.", people[0].Name, c.SignOut)
	case out > 0:
		_, _ = say(t.out, "%s is signed out of %s. What they said and voted stays.\n", people[0].Name, count(out, "device"))
	}

	return nil
}

func sameName(a, b string) bool {
	return strings.EqualFold(strings.TrimSpace(a), strings.TrimSpace(b))
}

// resetCmd returns the seat of a person who lost their phone, when no facilitator can. The person asks for the seat
// on the new phone, and the operator confirms who they are.
type resetCmd struct {
	Workspace  string `arg:"" help:"The department's id."`
	Initiative string `arg:"" help:"Id of the initiative where they have a seat."`
	Name       string `arg:"" help:"Their name, as the group knows it."`
	operatorClient
}

func (c *resetCmd) Run(ctx context.Context, t *terminal) error {
	called := func(name string) bool { return sameName(name, c.Name) }
	all := &apiv1.ListGrantsResponse{}
	if err := c.callMessage(
		ctx, "AccountService/ListGrants", &apiv1.ListGrantsRequest{Workspace: c.Workspace, Initiative: c.Initiative}, all,
	); err != nil {
		return err
	}

	seats := slices.DeleteFunc(all.Grants, func(g *apiv1.GrantLine) bool { return g.Participant == "" || !called(g.Name) })
	waiting := slices.DeleteFunc(all.Returning, func(w *apiv1.Returning) bool { return !called(w.Name) })
	switch {
	case len(seats) == 0:
		return refuse(
			"tavolo: nobody called %q has a seat there. `tavolo user %s --initiative %s` lists who does.", c.Name, c.Workspace,
			c.Initiative,
		)
	case len(waiting) == 0:
		return refuse("tavolo: nobody waits as %q. On the new phone they open an invitation to the group and ask to be recognised; then write this again.", c.Name)
	case len(seats) > 1 || len(waiting) > 1:
		return refuse(
			"tavolo: more than one person is called %q. Whoever leads the group can tell them apart, in the meeting.", c.Name,
		)
	}

	if err := c.callMessage(
		ctx, "AccountService/ConfirmReturn",
		&apiv1.ConfirmReturnRequest{
			Workspace: c.Workspace, Initiative: c.Initiative, ReturnId: waiting[0].ReturnId, Participant: seats[0].Participant,
		},
		&apiv1.ConfirmReturnResponse{},
	); err != nil {
		return err
	}

	_, err := say(
		t.out,
		"%s has their seat back on the new phone. The record says that it was by your word, and their other devices ask them whether it is true.\n",
		seats[0].Name,
	)

	return err
}
