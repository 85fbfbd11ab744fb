package main

import (
	"context"
	"fmt"
	"time"

	"github.com/nats-io/nats.go"

	"tavolo/services/tavolo/internal/idscan"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/node"
	"tavolo/services/tavolo/internal/terminal"
)

// idsCmd lists the ids in a log whose words may reveal a title or a name.
type idsCmd struct {
	Data string `help:"help/shared/stopped-data" default:"./tavolo-data" type:"path"`
}

func (c *idsCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	if err := localfile.RequireDataFolder(c.Data); err != nil {
		return err
	}

	var scan idscan.Result
	err := node.With(ctx, localOptions(c.Data, t.Err), func(nc *nats.Conn) (err error) {
		scan, err = idscan.Scan(ctx, nc)
		return err
	})
	if err != nil {
		return err
	}

	_ = t.Say("cli/ids-read", "folder", c.Data, "commits", terminal.Count("cli/n-commits", scan.Commits),
		"workspaces", terminal.Count("cli/n-workspaces", scan.Workspaces))
	if len(scan.Findings) == 0 {
		return t.Say("cli/ids-none")
	}

	table := terminal.NewTable(t.Out)
	_, _ = fmt.Fprintln(table, terminal.Text("cli/ids-columns"))
	for _, finding := range scan.Findings {
		day := finding.Since.UTC().Format(time.DateOnly)
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%d\n", finding.Workspace, finding.Kind, finding.ID, day, finding.Commits)
	}
	if err := table.Flush(); err != nil {
		return err
	}

	return t.Say("cli/ids-found", "n", len(scan.Findings))
}
