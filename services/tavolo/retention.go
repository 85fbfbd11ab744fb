package main

import (
	"context"
	"strings"

	"tavolo/pkg/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/proto/tavolo/api/v1/apiv1connect"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/internal/importer"
	"tavolo/services/tavolo/internal/terminal"
)

// retentionCmd shows how long a department keeps personal data, and what another period would delete. It sets a
// period only together with its legal basis.
type retentionCmd struct {
	Workspace string `arg:"" help:"help/shared/workspace"`
	What      string `arg:"" optional:"" enum:",words,documents,people" default:""`
	Months    uint32
	Basis     string
	operatorFlags
}

func (c *retentionCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	kind := eventv1.PersonalData(eventv1.PersonalData_value["PERSONAL_DATA_"+strings.ToUpper(c.What)])
	request := &apiv1.GetRetentionRequest{Workspace: c.Workspace, Data: kind, Months: c.Months}

	if c.What != "" && c.Basis != "" {
		receipt := &commandv1.Receipt{}
		err := c.server().Call(ctx, apiv1connect.WorkspaceServiceStateRetentionProcedure, &commandv1.StateRetention{
			Workspace: c.Workspace, Data: kind, Months: c.Months, Basis: importer.ClearText(c.Basis),
		}, receipt)
		if err != nil {
			return err
		}

		request.Data = eventv1.PersonalData_PERSONAL_DATA_UNSPECIFIED // list the rules instead of trying a period
		request.AtLeastSequence = receipt.Sequence
	}

	retention := &apiv1.RetentionView{}
	err := c.server().Call(ctx, apiv1connect.WorkspaceServiceGetRetentionProcedure, request, retention)
	if err != nil {
		return err
	}

	if preview := retention.Tried; preview != nil {
		return t.Say("cli/retention-preview", "due", preview.Due, "time", terminal.Minute(preview.BeginsAt.AsTime()))
	}

	for _, rule := range retention.Rules {
		_, name := catalogue.Coded(rule.Data)
		if rule.Months == 0 {
			err = t.Say("cli/retention-unlimited", "kind", name, "deleted", rule.Gone)
		} else {
			err = t.Say("cli/retention-limited", "kind", name, "months", rule.Months, "basis", rule.Basis,
				"time", terminal.Minute(rule.BeginsAt.AsTime()), "due", rule.Due, "deleted", rule.Gone)
		}
		if err != nil {
			return err
		}
	}

	return nil
}
