package main

import (
	"cmp"
	"slices"

	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/history"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/terminal"
)

// verifyCmd checks that a record was not changed, from files alone.
type verifyCmd struct {
	File    string `arg:""`
	Earlier string `placeholder:"FILE"`
	Key     string `placeholder:"tavolo+…"`
}

func (c *verifyCmd) Run(t *terminal.Terminal) (err error) {
	var earlier history.Found
	if c.Earlier != "" {
		if earlier, err = readCheckpoints(c.Earlier, c.Key); err != nil {
			return err
		}
	}

	trustedKey := cmp.Or(c.Key, earlier.Key)
	current, err := readCheckpoints(c.File, trustedKey)
	if err != nil {
		return err
	}

	workspace := current.Checkpoint.Workspace
	commits, signedAt := countCommits(current.Checkpoint.Size), terminal.Minute(current.Checkpoint.At)
	switch {
	case c.Earlier != "":
		checkpoints := earlier.Of(workspace)
		if len(checkpoints) == 0 { // the files are of different departments, which Begins reports
			return current.Begins(earlier.Checkpoint.Checkpoint)
		}
		if err := current.BeginsWith(checkpoints); err != nil {
			return err
		}

		newest := slices.MaxFunc(checkpoints, func(a, b history.Signed) int { return cmp.Compare(a.Size, b.Size) })
		_ = t.Say("cli/verify-continues", "workspace", workspace, "commits", commits, "time", signedAt,
			"earlier_commits", countCommits(newest.Size), "earlier_time", terminal.Minute(newest.At))
	case current.Whole():
		_ = t.Say("cli/verify-complete", "workspace", workspace, "commits", commits, "time", signedAt)
	default:
		for _, checkpoint := range current.All {
			_ = t.Say("cli/verify-genuine", "time", terminal.Minute(checkpoint.At),
				"workspace", checkpoint.Workspace, "commits", countCommits(checkpoint.Size))
		}
		_ = t.Say("cli/verify-keep-file", "file", datadir.ShellQuote(c.File))
	}

	for _, restore := range current.Restores {
		_ = t.Say("cli/verify-restored", "time", terminal.Minute(restore.At), "commits", countCommits(restore.Kept))
		if restore.Explanation != "" {
			_ = t.Say("cli/verify-explanation", "explanation", terminal.Sentence("restore_explanation/"+restore.Explanation))
		}
	}

	if trustedKey == "" {
		return t.Say("cli/verify-compare-key", "key", current.Key)
	}
	return nil
}

func countCommits(n uint64) string { return terminal.Count("cli/n-commits", int(n)) }

// readCheckpoints finds the checkpoints in a file and checks their signatures. With an empty key it uses the file's.
func readCheckpoints(name, key string) (history.Found, error) {
	data, err := localfile.Read(name)
	if err != nil {
		return history.Found{}, err
	}

	found, err := history.Find(data, key)
	if decider.CodeOf(err) == history.CodeNoCheckpoint {
		return found, decider.Refuse(history.CodeNoCheckpoint, "file", name)
	}

	return found, err
}
