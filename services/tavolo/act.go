package main

import (
	"context"

	"tavolo/proto/tavolo/api/v1/apiv1connect"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/tavolo/internal/terminal"
)

// actCmd implements `tavolo act`, which sends one API command to a running server as the operator. The server checks
// permissions as for any client, so it rejects commands that only a participant may send.
type actCmd struct {
	// Act is the name of the API command to send.
	Act    string   `arg:""`
	Fields []string `arg:"" optional:"" name:"field=value" help:"help/act/fields"`
	operatorFlags
}

func (c *actCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	receipt, err := c.server().Act(ctx, c.Act, c.Fields)
	switch {
	case err != nil:
		return err
	case receipt.GetAwaitsAnswer(): // the command was recorded only as a proposal; the other party of a dispute must agree
		return t.Say("cli/act-proposed", "sequence", receipt.Sequence)
	case receipt.Commits == 0: // nothing was appended to the event log
		return t.Say("cli/unchanged")
	default:
		return t.Say("cli/act-done", "sequence", receipt.Sequence)
	}
}

// explainCmd implements `tavolo explain-copy`. Every restore from a backup is recorded in the event log, and this
// command adds the operator's explanation to such an entry.
type explainCmd struct {
	Workspace string `arg:"" help:"help/shared/workspace"`
	// Because says what happened to the events that the restore entry reports as missing: none are missing ("mistake"),
	// they were recorded again, or they are lost.
	Because string `arg:"" enum:"mistake,recorded-again,lost"`
	// Entry is the number of the restore entry to explain. 0 means the latest.
	Entry uint64
	operatorFlags
}

// restoreExplanations maps the arguments of `tavolo explain-copy` to the explanations that are recorded in the event
// log.
var restoreExplanations = map[string]eventv1.RestoreExplanation{
	"mistake":        eventv1.RestoreExplanation_RESTORE_EXPLANATION_NOTHING_MISSING,
	"recorded-again": eventv1.RestoreExplanation_RESTORE_EXPLANATION_RECORDED_AGAIN,
	"lost":           eventv1.RestoreExplanation_RESTORE_EXPLANATION_LOST,
}

func (c *explainCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	explanation := restoreExplanations[c.Because]
	command := &commandv1.ExplainRestore{Workspace: c.Workspace, Entry: c.Entry, Explanation: explanation}
	receipt := &commandv1.Receipt{}
	if err := c.server().Call(ctx, apiv1connect.WorkspaceServiceExplainRestoreProcedure, command, receipt); err != nil {
		return err
	}

	if receipt.Commits == 0 {
		return t.Say("cli/unchanged")
	}
	return t.Say("cli/explain-done")
}
