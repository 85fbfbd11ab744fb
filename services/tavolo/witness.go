package main

import (
	"archive/zip"
	"context"
	"errors"
	"path/filepath"
	"strings"

	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/history"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/terminal"
)

// maxWitnessBytes limits the file of another department, and each part of it: hashes of five million commits.
const maxWitnessBytes = 256 << 20

// witnessCmd lets another department keep the checkpoints of this one. One file passes between them, by any way: a
// shared folder, a copy over the network, a USB stick. It contains hashes and no texts, so it needs no protection.
//
//	tavolo witness write FILE   here, each night   ──file──►   tavolo witness keep FILE   there, each night
type witnessCmd struct {
	Write witnessWriteCmd `cmd:""`
	Keep  witnessKeepCmd  `cmd:""`
	List  witnessListCmd  `cmd:""`
}

type witnessWriteCmd struct {
	File string `arg:"" type:"path"`
	operatorFlags
}

func (c *witnessWriteCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	workspaces, err := c.server().ListWorkspaces(ctx)
	if err != nil {
		return err
	}

	var content strings.Builder
	archive := zip.NewWriter(&content)
	for _, workspace := range workspaces {
		data, err := c.server().Download(ctx, "/v1/workspaces/"+workspace.Id+"/export/history.txt", maxWitnessBytes)
		if err != nil {
			return err
		}

		entry, err := archive.Create(workspace.Id + "-history.txt")
		if err != nil {
			return err
		}
		if _, err := entry.Write(data); err != nil {
			return err
		}
	}

	if err := archive.Close(); err != nil {
		return err
	}
	if err := localfile.WritePublic(c.File, content.String()); err != nil {
		return err
	}

	return t.Say("cli/witness-written", "file", c.File, "workspaces", terminal.Count("cli/n-workspaces", len(workspaces)))
}

type witnessKeepCmd struct {
	File         string `arg:""`
	Data         string `help:"help/shared/own-data" default:"./tavolo-data" type:"path"`
	AfterRestore bool   `name:"after-restore"`
}

func (c *witnessKeepCmd) Run(t *terminal.Terminal) error {
	if err := localfile.RequireDataFolder(c.Data); err != nil {
		return err
	}

	histories, err := readHistories(c.File)
	if err != nil {
		return err
	}

	dir := filepath.Join(c.Data, datadir.WitnessFolder)
	var divergedErr error
	for _, data := range histories {
		record, extended, err := history.Keep(dir, data, c.AfterRestore)
		var refusal *decider.Refusal
		switch {
		case record.Other != "" && errors.As(err, &refusal):
			t.Warn("cli/witness-diverged", "workspace", record.Workspace, "reason", terminal.Explain(refusal))
			t.Warn("cli/witness-how-to-prove",
				"file", datadir.ShellQuote(record.Other), "earlier", datadir.ShellQuote(record.File))
			divergedErr = terminal.Refuse("cli/witness-refused")
		case err != nil:
			return err
		case extended:
			_ = t.Say("cli/witness-extended", "workspace", record.Workspace,
				"commits", countCommits(record.Newest.Size), "time", terminal.Minute(record.Newest.At))
		default:
			_ = t.Say("cli/witness-unchanged", "workspace", record.Workspace, "time", terminal.Minute(record.Newest.At))
		}
	}

	return errors.Join(divergedErr, localfile.InheritOwner(dir, c.Data))
}

// readHistories returns the history files in the file that the other department sent.
func readHistories(name string) ([][]byte, error) {
	data, err := localfile.Read(name)
	if err != nil {
		return nil, err
	}

	histories, err := history.Parts(data, maxWitnessBytes)
	if err == nil && len(histories) == 0 {
		return nil, decider.Refuse(history.CodeNoCheckpoint, "file", name)
	}

	return histories, err
}

type witnessListCmd struct {
	Data string `default:"./tavolo-data" type:"path"`
}

func (c *witnessListCmd) Run(t *terminal.Terminal) error {
	records, err := history.ReadKept(filepath.Join(c.Data, datadir.WitnessFolder))
	if err != nil {
		return err
	}

	if len(records) == 0 {
		return t.Say("cli/witness-none")
	}

	for _, record := range records {
		_ = t.Say("cli/witness-line", "workspace", record.Workspace,
			"commits", countCommits(record.Newest.Size), "time", terminal.Minute(record.Newest.At), "file", record.File)
		if record.Other != "" {
			_ = t.Say("cli/witness-line-diverged", "file", record.Other)
		}
	}

	return nil
}
