package main

import (
	"context"
	"path/filepath"

	"github.com/nats-io/nats.go"

	"tavolo/services/tavolo/internal/apiclient"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/node"
	"tavolo/services/tavolo/internal/terminal"
	"tavolo/services/views"
)

// replayCmd replays the whole log and compares the result with the views in use.
type replayCmd struct {
	Data string `help:"help/shared/stopped-data" default:"./tavolo-data" type:"path"`
}

func (c *replayCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	if err := localfile.RequireDataFolder(c.Data); err != nil {
		return err
	}

	var report views.ReplayReport
	err := node.With(ctx, localOptions(c.Data, t.Err, node.QueryServices...), func(nc *nats.Conn) (err error) {
		if err := apiclient.AwaitViews(ctx, nc); err != nil {
			return err
		}
		report, err = views.Replay(ctx, nc, filepath.Join(c.Data, "views"))
		return err
	})
	if err != nil {
		return err
	}

	for _, replayed := range report.Workspaces {
		_ = t.Say("cli/replay-workspace", "workspace", replayed.Workspace, "commits", replayed.Commits)
	}
	if !report.Equal {
		return terminal.Fail("cli/replay-differs", "difference", report.Difference)
	}

	return t.Say("cli/replay-done", "commits", report.Commits)
}
