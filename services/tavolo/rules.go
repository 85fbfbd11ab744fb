package main

import (
	"cmp"

	"tavolo/services/tavolo/internal/printer"
	"tavolo/services/tavolo/internal/terminal"
)

// rulesCmd prints the role rules.
type rulesCmd struct {
	Lang string `enum:"it,en," default:""`
}

func (c *rulesCmd) Run(t *terminal.Terminal) error {
	return printer.Rules(t.Out, cmp.Or(c.Lang, terminal.Language()))
}
