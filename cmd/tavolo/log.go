package main

import (
	"context"
	"encoding/json"

	"google.golang.org/protobuf/encoding/protojson"

	"tavolo/cmd/tavolo/backups"
	"tavolo/cmd/tavolo/terminal"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// logCmd implements `tavolo log`. It has no HTTP route, because commits hold what the gateway redacts.
type logCmd struct {
	Workspace string `arg:"" help:"help/shared/workspace"`
	From      uint64 `default:"1"`
	Limit     uint64 `placeholder:"N"`
	Follow    bool   `short:"f"`
	Data      string `help:"help/backup/data" default:"./tavolo-data" type:"path"`
	natsFlags
}

// logLine is the published format of a line.
type logLine struct {
	Sequence uint64          `json:"sequence"`
	Commit   json.RawMessage `json:"commit"`
}

func (c *logCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()

	out, printed := json.NewEncoder(t.Out), uint64(0)
	printCommit := func(seq uint64, commit *eventv1.Commit) error {
		data, err := protojson.Marshal(commit)
		if err != nil {
			return err
		}
		if printed == 0 {
			t.Warn("cli/log-warning")
		}
		if err := out.Encode(logLine{seq, data}); err != nil {
			return err
		}

		if printed++; printed == c.Limit {
			stop()
		}
		return ctx.Err()
	}

	err := backups.LogReader{
		DataDir: c.Data, NATS: c.NATS, NATSSecrets: c.NATSSecrets,
		Workspace: c.Workspace, From: max(1, c.From), Follow: c.Follow, Each: printCommit,
	}.Run(ctx)

	reachedLimit := c.Limit > 0 && printed == c.Limit
	if reachedLimit || c.Follow && ctx.Err() != nil {
		return nil
	}
	return err
}
