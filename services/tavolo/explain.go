package main

import (
	"context"

	"tavolo/proto/tavolo/api/v1/apiv1connect"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/internal/terminal"
)

// explainCmd adds an explanation to an entry in the record which says that it went on from a copy.
type explainCmd struct {
	Workspace string `arg:"" help:"help/shared/workspace"`
	Because   string `arg:"" enum:"mistake,recorded-again,lost"`
	Entry     uint64
	operatorFlags
}

var restoreExplanations = map[string]eventv1.RestoreExplanation{
	"mistake":        eventv1.RestoreExplanation_RESTORE_EXPLANATION_NOTHING_MISSING,
	"recorded-again": eventv1.RestoreExplanation_RESTORE_EXPLANATION_RECORDED_AGAIN,
	"lost":           eventv1.RestoreExplanation_RESTORE_EXPLANATION_LOST,
}

func (c *explainCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	command := &commandv1.ExplainRestore{Workspace: c.Workspace, Entry: c.Entry, Explanation: restoreExplanations[c.Because]}
	receipt := &commandv1.Receipt{}
	if err := c.server().Call(ctx, apiv1connect.WorkspaceServiceExplainRestoreProcedure, command, receipt); err != nil {
		return err
	}

	if receipt.Commits == 0 {
		return t.Say("cli/unchanged")
	}
	return t.Say("cli/explain-done")
}
