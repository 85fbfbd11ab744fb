package main

import (
	"context"
	"strings"

	"tavolo/pkg/catalogue"
	apiv1 "tavolo/proto/tavolo/api/v1"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// retentionCmd shows how long a department keeps personal data, and what another period would delete. It sets a
// period only together with its legal basis.
type retentionCmd struct {
	Workspace string `arg:"" help:"The department's id."`
	What      string `arg:"" optional:"" help:"Try or decide a period for words, documents or people." enum:",words,documents,people" default:""`
	Months    uint32 `help:"For how many months, 6 to 600. 0: it is kept."`
	Basis     string `help:"Decide it: the legal basis, and where the department wrote it down. Without it nothing changes."`
	operatorClient
}

func (c *retentionCmd) Run(ctx context.Context, t *terminal) error {
	ask, view := &apiv1.GetRetentionRequest{Workspace: c.Workspace, Data: eventv1.PersonalData(eventv1.PersonalData_value["PERSONAL_DATA_"+strings.ToUpper(c.What)]), Months: c.Months}, &apiv1.RetentionView{}
	if c.What != "" && c.Basis != "" {
		receipt := &commandv1.Receipt{}
		if err := c.callMessage(
			ctx, "WorkspaceService/StateRetention",
			&commandv1.StateRetention{Workspace: c.Workspace, Data: ask.Data, Months: c.Months, Basis: clear(c.Basis)}, receipt,
		); err != nil {
			return err
		}
		ask.Data, ask.AtLeastSequence = eventv1.PersonalData_PERSONAL_DATA_UNSPECIFIED, receipt.Sequence
	}

	if err := c.callMessage(ctx, "WorkspaceService/GetRetention", ask, view); err != nil {
		return err
	}

	if r := view.Tried; r != nil {
		_, err := say(
			t.out, "Decided today, at most %d would be deleted on %s. Nothing was changed: add --basis to decide it.\n", r.Due,
			formatMinute(r.BeginsAt.AsTime()),
		)
		return err
	}

	for _, r := range view.Rules {
		_, name := catalogue.Coded(r.Data)
		var err error
		if r.Months == 0 {
			_, err = say(t.out, "%s: kept, nobody decided an end. Deleted so far: %d.\n", name, r.Gone)
		} else {
			_, err = say(
				t.out, "%s: kept for %d months (%s). On %s at most %d are deleted; so far it was %d.\n", name, r.Months, r.Basis,
				formatMinute(r.BeginsAt.AsTime()), r.Due, r.Gone,
			)
		}

		if err != nil {
			return err
		}
	}

	return nil
}

func clear(text string) *commandv1.Text {
	return &commandv1.Text{Form: &commandv1.Text_Clear{Clear: text}}
}
