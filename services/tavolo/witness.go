package main

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"

	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/history"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// A witness is another department that keeps the checkpoints of this one. One file passes between them, by any way: a
// shared folder, a copy over the network, a USB stick. It contains hashes and no texts, so it needs no protection.
//
//	tavolo witness write FILE   here, each night     ──file──►   tavolo witness keep FILE   there, each night

// maxWitnessBytes limits the file of another department, and each part of it, in bytes: hashes of five million commits.
const maxWitnessBytes = 256 << 20

type witnessCmd struct {
	Write witnessWriteCmd `cmd:"" help:"Write the file that another department keeps for this one: hashes of everything recorded, no words."`
	Keep  witnessKeepCmd  `cmd:"" help:"Keep what another department sent, and say if its record does not continue what you have of it."`
	List  witnessListCmd  `cmd:"" help:"List whose checkpoints are kept here."`
}

type witnessWriteCmd struct {
	File string `arg:"" help:"File to write, such as /media/stick/tavolo-witness.zip." type:"path"`
	operatorClient
}

func (c *witnessWriteCmd) Run(ctx context.Context, t *terminal) error {
	all := &apiv1.ListWorkspacesResponse{}
	if err := c.callMessage(ctx, "WorkspaceService/ListWorkspaces", &apiv1.ListWorkspacesRequest{}, all); err != nil {
		return err
	}

	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for _, w := range all.Workspaces {
		data, err := c.file(ctx, "/v1/workspaces/"+w.Id+"/export/history.txt", maxWitnessBytes)
		if err != nil {
			return err
		}

		f, err := z.Create(w.Id + "-history.txt")
		if err == nil {
			_, err = f.Write(data)
		}

		if err != nil {
			return err
		}
	}

	if err := z.Close(); err != nil {
		return err
	}

	err := history.WriteWhole(c.File, b.String()) // written atomically: a concurrent reader gets the previous file
	if err == nil {
		err = os.Chmod(c.File, 0o644) // other users must be able to read it, and it contains no texts
	}

	if err != nil {
		return refuse(
			"%s: cannot be written (%v). Check the name and whether you may write there.", c.File, readErrorReason(err),
		)
	}

	_, err = say(t.out, "%s: what your record is now, of %s. Whoever keeps it sees later whether it was changed. They type `tavolo witness keep FILE`.\n", c.File, count(len(all.Workspaces), "workspace"))
	return err
}

type witnessKeepCmd struct {
	File string `arg:"" help:"File that the other department sent, or history.txt of one."`
	Data string `help:"Your own data folder, where it is kept." default:"./tavolo-data" type:"path"`
	Anew bool   `name:"after-restore" help:"Begin anew with a record that does not continue what is kept, because they told you of a restore. What was kept stays beside it."`
}

func (c *witnessKeepCmd) Run(_ context.Context, t *terminal) error {
	if _, err := os.Stat(c.Data); err != nil {
		return refuse("tavolo: there is nothing in %s. Name the data folder with --data DIR.", c.Data)
	}

	parts, err := readHistories(c.File)
	if err != nil {
		return err
	}

	dir := filepath.Join(c.Data, datadir.WitnessFolder)
	var broken error
	for _, data := range parts {
		k, more, err := history.Keep(dir, data, c.Anew)
		var why *decider.Refusal
		switch {
		case k.Other != "" && errors.As(err, &why):
			_, _ = say(t.err, "ATTENTION: the record of %s is not what it was. %s\n", k.Workspace, sentence(why.Code, language(), why.Args))
			_, _ = say(
				t.err, "Tell them, and keep both files: `tavolo verify %s --earlier %s` shows it to anybody.\n",
				datadir.ShellQuote(k.Other), datadir.ShellQuote(k.File),
			)
			broken = refuse("tavolo: a record does not continue what is kept of it. If they told you of a restore, write --after-restore.")
		case err != nil:
			return err
		case more:
			_, _ = say(
				t.out, "%s: continues what you had. Kept, with %s of %s.\n", k.Workspace, count(int(k.Newest.Size), "commit"),
				formatMinute(k.Newest.At),
			)
		default:
			_, _ = say(t.out, "%s: nothing new since %s.\n", k.Workspace, formatMinute(k.Newest.At))
		}
	}

	return errors.Join(broken, chownToOwner(c.Data, dir))
}

// readHistories returns the history files in the file that the other department sent.
func readHistories(name string) (all [][]byte, err error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, refuse("%s: cannot be read (%v). Check the name and whether you may read it.", name, readErrorReason(err))
	}

	all, err = history.Parts(data, maxWitnessBytes)
	if err == nil && len(all) == 0 {
		err = decider.Refuse(history.CodeNoCheckpoint, "file", name)
	}

	return all, err
}

type witnessListCmd struct {
	Data string `help:"Your own data folder." default:"./tavolo-data" type:"path"`
}

func (c *witnessListCmd) Run(_ context.Context, t *terminal) error {
	all, err := history.ReadKept(filepath.Join(c.Data, datadir.WitnessFolder))
	if err != nil {
		return err
	}

	if len(all) == 0 {
		_, err = say(t.out, "Nothing is kept here for anybody. `tavolo witness keep FILE` begins.\n")
		return err
	}

	for _, k := range all {
		_, _ = say(
			t.out, "%s: %s, of %s, in %s\n", k.Workspace, count(int(k.Newest.Size), "commit"), formatMinute(k.Newest.At), k.File,
		)
		if k.Other != "" {
			_, _ = say(t.out, "  ATTENTION: a later record does not continue it: %s\n", k.Other)
		}
	}

	return nil
}
