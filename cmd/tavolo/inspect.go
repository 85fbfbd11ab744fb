package main

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/nats-io/nats.go"

	"tavolo/cmd/tavolo/apiclient"
	"tavolo/cmd/tavolo/idscan"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/italy"
	"tavolo/services/views"
)

// replayCmd implements `tavolo replay`, which rebuilds the views from the whole event log and compares them with the
// stored views.
type replayCmd struct {
	Data string `help:"help/shared/stopped-data" default:"./tavolo-data" type:"path"`
}

// Run rebuilds the views (read models) from the event log, and fails if they differ from the stored views.
func (c *replayCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	if err := localfile.RequireDataFolder(c.Data); err != nil {
		return err
	}
	if node.HasOutsideLog(c.Data) {
		return terminal.Refuse("cli/replay-log-outside", "folder", c.Data)
	}

	var report views.ReplayReport
	err := node.With(ctx, localOptions(c.Data, t, node.QueryServices...), func(nc *nats.Conn) (err error) {
		if err := apiclient.AwaitViews(ctx, nc); err != nil {
			return err
		}
		report, err = views.Replay(ctx, nc, filepath.Join(c.Data, "views"))
		return err
	})
	if err != nil {
		return err
	}

	for _, workspaceResult := range report.Workspaces {
		_ = t.Say("cli/replay-workspace", "workspace", workspaceResult.Workspace, "commits", workspaceResult.Commits)
	}
	if !report.Equal {
		return terminal.Fail("cli/replay-differs", "difference", report.Difference)
	}

	return t.Say("cli/replay-done", "commits", report.Commits)
}

// idsCmd implements `tavolo ids`. It lists the hand-chosen ids in the event log, because ids are not encrypted and may
// reveal a title or a name.
type idsCmd struct {
	Data string `help:"help/shared/stopped-data" default:"./tavolo-data" type:"path"`
}

// Run lists the hand-chosen ids in the event log, which may reveal a title or a name.
func (c *idsCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	if err := localfile.RequireDataFolder(c.Data); err != nil {
		return err
	}
	if node.HasOutsideLog(c.Data) {
		return terminal.Refuse("cli/ids-log-outside", "folder", c.Data)
	}

	var scan idscan.Result
	err := node.With(ctx, localOptions(c.Data, t), func(nc *nats.Conn) (err error) {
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
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%d\n",
			finding.Workspace, finding.Kind, finding.ID, italy.Day(finding.Since), finding.Occurrences)
	}
	if err := table.Flush(); err != nil {
		return err
	}

	return t.Say("cli/ids-found", "n", len(scan.Findings))
}
