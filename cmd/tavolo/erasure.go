package main

import (
	"context"
	"strconv"
	"strings"
	"time"

	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	"tavolo/pkg/text/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// retentionCmd implements `tavolo retention`, which shows how long a department keeps personal data. Given a new
// period, it previews what that period would delete. It sets the period only if --basis gives the legal basis.
type retentionCmd struct {
	Workspace string `arg:"" help:"help/shared/workspace"`
	// What selects the kind of personal data: "words" (what people said or wrote), "documents", "people" or
	// "notes".
	What   string `arg:"" optional:"" enum:",words,documents,people,notes" default:""`
	Months uint32
	// Basis is the legal basis for the period. Without it, the command only previews.
	Basis string
	serverAccessFlags
}

// Run prints how long each kind of personal data is kept. If a kind of data (c.What) and a legal basis are given, Run
// first sets that kind's period. Given a kind but no legal basis, it only previews what the period would delete.
func (c *retentionCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	enumName := "PERSONAL_DATA_" + strings.ToUpper(c.What)
	kind := eventv1.PersonalData(eventv1.PersonalData_value[enumName]) // unspecified if no kind of data was given
	request := &apiv1.GetRetentionRequest{Workspace: c.Workspace, Data: kind, Months: c.Months}

	if c.What != "" && c.Basis != "" {
		setPeriod := &commandv1.StateRetention{
			Workspace: c.Workspace, Data: kind, Months: c.Months, Basis: importer.ClearText(c.Basis),
		}
		receipt := &commandv1.Receipt{}
		err := c.server().Call(ctx, apipath.WorkspaceServiceStateRetention, setPeriod, receipt)
		if err != nil {
			return err
		}

		request.Data = eventv1.PersonalData_PERSONAL_DATA_UNSPECIFIED // list the rules instead of previewing a period
		request.AtLeastSequence = receipt.Sequence
	}

	retention := &apiv1.RetentionView{}
	err := c.server().Call(ctx, apipath.WorkspaceServiceGetRetention, request, retention)
	if err != nil {
		return err
	}

	if preview := retention.Tried; preview != nil {
		return t.Say("cli/retention-preview", "due", preview.Due, "time", terminal.Minute(preview.BeginsAt.AsTime()))
	}

	return printRetentionRules(t, retention.Rules)
}

func printRetentionRules(t *terminal.Terminal, rules []*apiv1.RetentionRule) (err error) {
	for _, rule := range rules {
		_, kindName := catalogue.EnumCode(rule.Data)
		if rule.Months == 0 {
			err = t.Say("cli/retention-unlimited", "kind", kindName, "deleted", rule.Gone)
		} else {
			err = t.Say("cli/retention-limited", "kind", kindName, "months", rule.Months, "basis", rule.Basis,
				"time", terminal.Minute(rule.BeginsAt.AsTime()), "due", rule.Due, "deleted", rule.Gone)
		}
		if err != nil {
			return err
		}
	}

	return nil
}

// forgetCmd implements `tavolo forget`, with which the operator erases a person's name and texts. It is meant for
// people who asked on paper or have no device, and for the administrator of the whole installation.
type forgetCmd struct {
	Workspace  string `arg:"" help:"help/shared/workspace"`
	Initiative string `arg:""`
	Person     string `arg:""`
	Reason     string `required:""`
	AtOnce     bool   `name:"at-once"`
	serverAccessFlags
}

// erasureTimeout is how long the command waits for the erasure to finish.
const erasureTimeout = 2 * time.Minute

func (c *forgetCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	pseudonym, _, err := c.findParticipant(ctx, c.Person)
	if err != nil {
		return err
	}

	request := &apiv1.ForgetPersonRequest{
		Workspace: c.Workspace, Initiative: c.Initiative, Participant: pseudonym, Reason: c.Reason, AtOnce: c.AtOnce,
	}
	erasure := &apiv1.ForgetPersonResponse{}
	if err := c.server().Call(ctx, apipath.AccountServiceForgetPerson, request, erasure); err != nil {
		return err
	}

	if !c.AtOnce {
		return t.Say("cli/forget-scheduled", "time", terminal.Minute(erasure.DueAt.AsTime()))
	}
	if err := c.awaitErasure(ctx, pseudonym); err != nil {
		return err
	}

	return t.Say("cli/forget-done")
}

func (c *forgetCmd) awaitErasure(ctx context.Context, pseudonym string) error {
	ctx, cancel := context.WithTimeout(ctx, erasureTimeout)
	defer cancel()

	for {
		if _, isErased, err := c.findParticipant(ctx, pseudonym); err != nil || isErased {
			return err
		}

		select {
		case <-ctx.Done():
			return terminal.Fail("cli/forget-unfinished")
		case <-time.After(time.Second):
		}
	}
}

func (c *forgetCmd) findParticipant(ctx context.Context, id string) (pseudonym string, isErased bool, err error) {
	seats, err := listSeats(ctx, c.server(), c.Workspace, c.Initiative)
	if err != nil {
		return "", false, err
	}

	for _, member := range seats {
		if pseudonym := member.Participant; pseudonym == id || (member.Ref != "" && member.Ref == id) {
			return pseudonym, member.Forgotten, nil
		}
	}

	return "", false, terminal.Refuse("cli/forget-person-unknown",
		"id", strconv.Quote(id), "workspace", c.Workspace, "initiative", c.Initiative)
}
