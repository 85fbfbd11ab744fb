package main

import (
	"context"

	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus/call/apipath"
	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// sendCommandCmd implements `tavolo act`, which sends one API command to a running server as the operator. The server
// checks permissions as for any client, so it rejects commands that only a participant may send.
type sendCommandCmd struct {
	// Act is the name of the API command to send, for example "CancelVoting".
	Act    string   `arg:""`
	Fields []string `arg:"" optional:"" name:"field=value" help:"help/act/fields"`
	serverAccessFlags
}

func (c *sendCommandCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	receipt, err := c.server().SendCommand(ctx, c.Act, c.Fields)
	switch {
	case err != nil:
		return err
	case receipt == nil:
		return t.Say("cli/act-removed")
	case receipt.GetAwaitsAnswer(): // the command was recorded only as a proposal; the other party of a dispute must agree
		return t.Say("cli/act-proposed", "sequence", receipt.Sequence)
	case receipt.Commits == 0:
		return t.Say("cli/unchanged")
	default:
		return t.Say("cli/act-done", "sequence", receipt.Sequence)
	}
}

// explainRestoreCmd implements `tavolo explain-copy`, where "copy" means a backup. Every restore from a backup leaves
// an entry in the event log. This command adds the operator's explanation to that entry.
type explainRestoreCmd struct {
	Workspace string `arg:"" help:"help/shared/workspace"`
	// Because is the operator's explanation of the events that a restore from a backup seems to have lost: nothing is
	// missing ("mistake"), the events were "recorded-again", or they are "lost".
	Because string `arg:"" enum:"mistake,recorded-again,lost"`
	// Entry is the number of the event log entry that reports a restore from a backup. 0 means the latest restore.
	Entry uint64
	serverAccessFlags
}

// restoreExplanations maps the words with which the operator explains a restore from a backup to their enum values.
var restoreExplanations = map[string]eventv1.RestoreExplanation{
	"mistake":        eventv1.RestoreExplanation_RESTORE_EXPLANATION_NOTHING_MISSING,
	"recorded-again": eventv1.RestoreExplanation_RESTORE_EXPLANATION_RECORDED_AGAIN,
	"lost":           eventv1.RestoreExplanation_RESTORE_EXPLANATION_LOST,
}

func (c *explainRestoreCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	explanation := restoreExplanations[c.Because]
	command := &commandv1.ExplainRestore{Workspace: c.Workspace, Entry: c.Entry, Explanation: explanation}
	receipt := &commandv1.Receipt{}
	if err := c.server().Call(ctx, apipath.WorkspaceServiceExplainRestore, command, receipt); err != nil {
		return err
	}

	if receipt.Commits == 0 {
		return t.Say("cli/unchanged")
	}
	return t.Say("cli/explain-done")
}
