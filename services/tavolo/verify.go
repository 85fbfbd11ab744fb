package main

import (
	"cmp"
	"context"
	"os"
	"slices"

	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/history"
)

// verifyCmd checks that a record was not changed, from files alone.
type verifyCmd struct {
	File    string `arg:"" help:"File with a checkpoint: history.txt of a department (/v1/workspaces/ID/export/history.txt), saved minutes, a feed, a workbook, a data package, or the text of the code that is printed on minutes."`
	Earlier string `help:"Anything kept from an earlier day that has a checkpoint. Then it is checked that today's record begins with that one." placeholder:"FILE"`
	Key     string `help:"Public key that you were given. Default: the one that came with what you kept." placeholder:"tavolo+…"`
}

func (c *verifyCmd) Run(_ context.Context, t *terminal) error {
	key, kept := c.Key, history.Found{}
	if c.Earlier != "" {
		var err error
		if kept, err = checkpointIn(c.Earlier, key); err != nil {
			return err
		}
		if key == "" {
			key = kept.Key
		}
	}

	now, err := checkpointIn(c.File, key)
	if err != nil {
		return err
	}

	at := formatMinute(now.Checkpoint.At)
	switch {
	case c.Earlier != "":
		all := kept.Of(now.Checkpoint.Workspace)
		if len(all) == 0 {
			return now.Begins(kept.Checkpoint.Checkpoint)
		}
		if err := now.BeginsWith(all); err != nil {
			return err
		}
		newest := slices.MaxFunc(all, func(a, b history.Signed) int { return cmp.Compare(a.Size, b.Size) })
		_, _ = say(t.out, "Nothing was changed: the record of %s, with %s on %s, begins with the %s signed on %s.\n", now.Checkpoint.Workspace,
			count(int(now.Checkpoint.Size), "commit"), at, count(int(newest.Size), "commit"), formatMinute(newest.At))
	case now.Whole():
		_, _ = say(t.out, "Nothing is missing or changed: this is the record of %s with its %s, as it was signed on %s.\n", now.Checkpoint.Workspace, count(int(now.Checkpoint.Size), "commit"), at)
	default:
		for _, c := range now.All {
			_, _ = say(
				t.out, "The checkpoint is genuine: on %s the record of %s had %s.\n", formatMinute(c.At), c.Workspace,
				count(int(c.Size), "commit"),
			)
		}

		_, _ = say(
			t.out,
			"Keep it. With history.txt of a later day, `tavolo verify history.txt --earlier %s` says whether anything was changed since.\n",
			datadir.ShellQuote(c.File),
		)
	}

	for _, r := range now.Restores {
		_, _ = say(
			t.out, "On %s the record went on from a copy with %s; what came after that may be missing.\n", formatMinute(r.At),
			count(int(r.Kept), "commit"),
		)
		if r.Explanation != "" {
			_, _ = say(t.out, "Explained by the operator: %s\n", sentence("restore_explanation/"+r.Explanation, language(), nil))
		}
	}

	if c.Key == "" && (c.Earlier == "" || kept.Key == "") {
		_, err = say(t.out, "The key came with the file. Compare it with the one that whoever runs Tavolo gave you: %s\n", now.Key)
	}

	return err
}

func checkpointIn(name, key string) (f history.Found, err error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return f, refuse("%s: cannot be read (%v). Check the name and whether you may read it.", name, readErrorReason(err))
	}

	f, err = history.Find(data, key)
	if decider.CodeOf(err) == history.CodeNoCheckpoint {
		return f, decider.Refuse(history.CodeNoCheckpoint, "file", name)
	}

	return f, err
}
