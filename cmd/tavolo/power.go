package main

import (
	"os"

	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/printer"
	"tavolo/cmd/tavolo/terminal"
)

// powerCmd implements `tavolo power`, which computes each voter's voting power under a voting rule, before any vote
// takes place.
type powerCmd struct {
	File      string `arg:"" optional:""`
	Weights   []int64
	Threshold int64
	Options   int    // how many alternatives the voters choose from; 0 for a yes/no vote
	Method    string `enum:"one,approval,dots,ranked" default:"approval"`
	Voters    int
	// Side is a number of voters who all vote alike. With --options, the command computes the power of this bloc.
	Side   int
	Format string `help:"help/shared/format" enum:"table,json" default:"table"`
}

// Run prints the voting power for one of three inputs: voters' weights, a vote among options, or the voting rules
// (charter) in a minutes file.
func (c *powerCmd) Run(t *terminal.Terminal) error {
	asJSON := c.Format == "json"
	switch {
	case c.File != "" && len(c.Weights) > 0:
		return terminal.Refuse("cli/power-two-inputs")
	case len(c.Weights) > 0:
		return printer.WeightedPower(t.Out, c.Weights, c.Threshold, asJSON)
	case c.Options > 0:
		vote := printer.MultiOptionVote{Method: c.Method, OptionCount: c.Options, Voters: c.Voters, BlocSize: c.Side}
		return printer.MultiOptionPower(t.Out, vote, asJSON)
	case c.File == "":
		return terminal.Refuse("cli/power-no-input")
	}

	data, err := os.ReadFile(c.File)
	if err != nil {
		return err
	}

	minutesFile, err := importer.Parse(c.File, data)
	if err != nil {
		return err
	}

	return printer.CharterPower(t.Out, c.File, minutesFile, asJSON)
}
