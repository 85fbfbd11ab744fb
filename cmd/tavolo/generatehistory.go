package main

import (
	"context"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/importer"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/sampledata"
	"tavolo/cmd/tavolo/terminal"
)

// maxYears and maxGroups limit generated sample data to a few times the size of any real department.
const maxYears, maxGroups = 50, 99

func (c *generateCmd) generateHistory(ctx context.Context, t *terminal.Terminal) error {
	yearsInRange := *c.Years >= 1 && *c.Years <= maxYears
	groupsInRange := c.Groups >= 1 && c.Groups <= maxGroups
	if !yearsInRange || !groupsInRange {
		return terminal.Refuse("cli/generate-history-size", "years", maxYears, "groups", maxGroups)
	}
	if localfile.Exists(c.Data) {
		return terminal.Refuse("cli/generate-folder-exists", "folder", c.Data)
	}

	history := sampledata.History{Years: *c.Years, Groups: c.Groups, Seed: c.Seed, LastYear: c.Year}
	var meetingCount int
	err := node.With(ctx, localOptions(c.Data, t, node.QueryServices...), func(nc *nats.Conn) (err error) {
		meetingCount, err = importer.Importer{Conn: nc}.ImportHistory(ctx, t, history)
		return err
	})
	if err != nil {
		return err
	}

	return t.Say("cli/generate-done", "folder", c.Data, "decisions", meetingCount*sampledata.DecisionsPerMeeting,
		"sessions", terminal.Count("cli/n-sessions", meetingCount), "departments", terminal.Count("cli/n-departments", 1))
}
