package main

import (
	"context"
	"path/filepath"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/formats/signedfigures"
)

// figuresCmd implements `tavolo figures`. A department with its own server writes its aggregate figures to a signed
// file, and the server of a region or the country reads that file.
//
//	tavolo figures write FILE   there, each night   ──file──►   tavolo figures read FILE --key KEY   here, each night
type figuresCmd struct {
	Write figuresWriteCmd `cmd:""`
	Read  figuresReadCmd  `cmd:""`
}

// figuresWriteCmd writes the aggregate figures of this server's departments to a signed file.
type figuresWriteCmd struct {
	File string `arg:"" type:"path"`
	// Without lists the ids of the departments to leave out.
	Without []string `placeholder:"ID"`
	serverAccessFlags
}

func (c *figuresWriteCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	keyText, err := localfile.Read(filepath.Join(c.Data, datadir.KeysFolder, datadir.SigningKeyFile))
	if err != nil {
		return err
	}

	signingKey, err := logproof.ReadKey(string(keyText))
	if err != nil {
		return err
	}

	statistics, err := c.server().CollectFigures(ctx, c.Without)
	if err != nil {
		return err
	}

	signedFile, err := signedfigures.Sign(statistics, signingKey)
	if err != nil {
		return err
	}

	if err := localfile.WritePublic(c.File, signedFile); err != nil {
		return err
	}

	workspaceCount := terminal.Count("cli/n-workspaces", len(statistics.Departments))
	return t.Say("cli/figures-written", "file", c.File, "workspaces", workspaceCount, "key", signingKey.Public(),
		"words", signedfigures.Words(signingKey.Public(), terminal.Language()))
}

// figuresReadCmd verifies another server's file of figures and stores it in the data folder.
type figuresReadCmd struct {
	File string `arg:"" type:"path"`
	Key  string `required:"" placeholder:"tavolo+…"`
	Data string `help:"help/shared/own-data" default:"./tavolo-data" type:"path"`
}

// Run verifies the signature on a file with another server's participation statistics. It stores the file in the data
// folder, so that regional and national reports include that server's departments.
func (c *figuresReadCmd) Run(t *terminal.Terminal) error {
	if err := localfile.RequireDataFolder(c.Data); err != nil {
		return err
	}

	// An oversized file is cut off, and then fails the signature check in Receive, which also stores the file.
	signedFile, err := localfile.ReadAtMost(c.File, signedfigures.MaxVersion2Bytes)
	if err != nil {
		return err
	}

	statisticsDir := filepath.Join(c.Data, datadir.FiguresFolder)
	statistics, err := signedfigures.Receive(statisticsDir, string(signedFile), c.Key, t.Now())
	if err != nil {
		return err
	}

	for _, department := range statistics.Departments {
		if localfile.Exists(filepath.Join(c.Data, "views", department.ID+".db")) {
			_ = t.Say("cli/figures-own-department", "workspace", department.ID)
		} else {
			_ = t.Say("cli/figures-received", "workspace", department.ID, "time", terminal.Minute(statistics.AsOf))
		}
	}
	if len(statistics.Departments) == 0 {
		_ = t.Say("cli/figures-empty")
	}

	return localfile.InheritOwner(statisticsDir, c.Data)
}
