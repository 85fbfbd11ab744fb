package main

import (
	"context"

	commandv1 "tavolo/proto/tavolo/command/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// explainCmd adds an explanation to an entry in the record which says that it went on from a copy.
type explainCmd struct {
	Workspace string `arg:"" help:"The department's id."`
	Because   string `arg:"" help:"What happened: mistake (the entry was made by mistake), recorded-again, or lost." enum:"mistake,recorded-again,lost"`
	Entry     uint64 `help:"Number of the entry in the record, as on the department's page of the record. Default: the last one that says so."`
	operatorClient
}

func (c *explainCmd) Run(ctx context.Context, t *terminal) error {
	receipt := &commandv1.Receipt{}
	if err := c.callMessage(ctx, "WorkspaceService/ExplainRestore", &commandv1.ExplainRestore{
		Workspace: c.Workspace, Entry: c.Entry,
		Explanation: map[string]eventv1.RestoreExplanation{
			"mistake":        eventv1.RestoreExplanation_RESTORE_EXPLANATION_NOTHING_MISSING,
			"recorded-again": eventv1.RestoreExplanation_RESTORE_EXPLANATION_RECORDED_AGAIN,
			"lost":           eventv1.RestoreExplanation_RESTORE_EXPLANATION_LOST,
		}[c.Because],
	}, receipt); err != nil {
		return err
	}

	if receipt.Commits == 0 {
		_, err := say(t.out, "It was so already.\n")
		return err
	}

	_, err := say(t.out, "Explained. The entry stays, and readers see the explanation beside it.\n")
	return err
}
