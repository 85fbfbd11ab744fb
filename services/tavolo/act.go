package main

import (
	"context"

	"tavolo/services/tavolo/internal/terminal"
)

// actCmd runs one command of the API in a running Tavolo as its operator, under the same rules as for every client.
// The server refuses acts that only a participant may do, and gives the reason.
type actCmd struct {
	Act    string   `arg:""`
	Fields []string `arg:"" optional:"" name:"field=value" help:"help/act/fields"`
	operatorFlags
}

func (c *actCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	receipt, err := c.server().Act(ctx, c.Act, c.Fields)
	switch {
	case err != nil:
		return err
	case receipt.GetAwaitsAnswer():
		return t.Say("cli/act-proposed", "sequence", receipt.Sequence)
	case receipt.Commits == 0:
		return t.Say("cli/unchanged")
	default:
		return t.Say("cli/act-done", "sequence", receipt.Sequence)
	}
}
