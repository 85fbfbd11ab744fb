package main

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/history"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/terminal"
)

// verifyCmd implements `tavolo verify`. It checks the signed checkpoints in an exported file, without a server. With
// --earlier it also checks that the event log only grew since an earlier export.
type verifyCmd struct {
	File string `arg:""`
	// Earlier is a file with an older checkpoint, which the event log in File must continue.
	Earlier string `placeholder:"FILE"`
	// Key is the public key to trust. If it is empty, the key in the earlier file is used, or else the key in File.
	Key string `placeholder:"tavolo+…"`
}

// Run verifies the signed checkpoints of the event log in c.File, and prints what they prove.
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
		lastEarlier, err := checkContinues(current, earlier)
		if err != nil {
			return err
		}
		_ = t.Say("cli/verify-continues", "workspace", workspace, "commits", commits, "time", signedAt,
			"earlier_commits", countCommits(lastEarlier.Size), "earlier_time", terminal.Minute(lastEarlier.At))
	case current.Whole(): // the file has the hashes of all commits
		_ = t.Say("cli/verify-complete", "workspace", workspace, "commits", commits, "time", signedAt)
	default: // the file has only checkpoints
		for _, checkpoint := range current.All {
			_ = t.Say("cli/verify-genuine", "time", terminal.Minute(checkpoint.At),
				"workspace", checkpoint.Workspace, "commits", countCommits(checkpoint.Size))
		}
		_ = t.Say("cli/verify-keep-file", "file", datadir.ShellQuote(c.File))
	}

	for _, restore := range current.Restores { // the times that the log was restored from a backup
		_ = t.Say("cli/verify-restored", "time", terminal.Minute(restore.At), "commits", countCommits(restore.Kept))
		if restore.Explanation != "" {
			_ = t.Say("cli/verify-explanation", "explanation", terminal.Sentence("restore_explanation/"+restore.Explanation))
		}
	}

	if trustedKey == "" { // the key came from the file itself, so the user must check it
		return t.Say("cli/verify-compare-key", "key", current.Key)
	}
	return nil
}

// checkContinues returns an error unless the event log in the current file begins with the commits that the earlier
// file's checkpoints cover. It returns the earlier checkpoint that covers the most commits.
func checkContinues(current, earlier history.Found) (history.Signed, error) {
	earlierCheckpoints := earlier.Of(current.Checkpoint.Workspace)
	if len(earlierCheckpoints) == 0 {
		// The files are from different workspaces. Begins is called only to obtain the error for that.
		return history.Signed{}, current.Begins(earlier.Checkpoint.Checkpoint)
	}

	bySize := func(a, b history.Signed) int { return cmp.Compare(a.Size, b.Size) }
	return slices.MaxFunc(earlierCheckpoints, bySize), current.BeginsWith(earlierCheckpoints)
}

// countCommits formats n with the translated noun, as in "3 commits".
func countCommits(n uint64) string { return terminal.Count("cli/n-commits", int(n)) }

// readCheckpoints returns the checkpoints in a file, after verifying their signatures with publicKey. If publicKey is
// empty, it uses the key that the file contains.
func readCheckpoints(path, publicKey string) (history.Found, error) {
	data, err := localfile.Read(path)
	if err != nil {
		return history.Found{}, err
	}

	checkpoints, err := history.Find(data, publicKey)
	if decider.CodeOf(err) == history.CodeNoCheckpoint { // add the file name to the error
		return checkpoints, decider.Refuse(history.CodeNoCheckpoint, "file", path)
	}

	return checkpoints, err
}

// maxWitnessBytes limits the size of the checkpoint histories that `tavolo witness` downloads or reads. It is enough
// for the hashes of five million commits.
const maxWitnessBytes = 256 << 20

// witnessCmd implements `tavolo witness`. Another department (the witness) stores this department's signed checkpoints,
// so that a later rewrite of the event log can be proved. One file is transferred between them by any means, such as a
// shared folder or a USB stick. It contains only hashes, so it needs no protection.
//
//	tavolo witness write FILE   here, each night   ──file──►   tavolo witness keep FILE   there, each night
type witnessCmd struct {
	Write witnessWriteCmd `cmd:""`
	Keep  witnessKeepCmd  `cmd:""`
	List  witnessListCmd  `cmd:""`
}

// witnessWriteCmd implements `tavolo witness write`. It writes a ZIP file with the checkpoint history of every
// workspace, for another department to store.
type witnessWriteCmd struct {
	File string `arg:"" type:"path"`
	operatorFlags
}

func (c *witnessWriteCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	workspaces, err := c.server().ListWorkspaces(ctx)
	if err != nil {
		return err
	}

	var zipBytes strings.Builder
	archive := zip.NewWriter(&zipBytes)
	for _, workspace := range workspaces {
		historyText, err := c.server().Download(ctx, "/v1/workspaces/"+workspace.Id+"/export/history.txt", maxWitnessBytes)
		if err != nil {
			return err
		}

		entry, err := archive.Create(workspace.Id + "-history.txt")
		if err != nil {
			return err
		}
		if _, err := entry.Write(historyText); err != nil {
			return err
		}
	}

	if err := archive.Close(); err != nil {
		return err
	}
	if err := localfile.WritePublic(c.File, zipBytes.String()); err != nil {
		return err
	}

	return t.Say("cli/witness-written", "file", c.File, "workspaces", terminal.Count("cli/n-workspaces", len(workspaces)))
}

// witnessKeepCmd stores another department's checkpoints, after checking that they continue the ones stored before.
type witnessKeepCmd struct {
	File string `arg:""`
	Data string `help:"help/shared/own-data" default:"./tavolo-data" type:"path"`
	// AfterRestore accepts a history that does not continue the stored one, because the other department restored a
	// backup.
	AfterRestore bool `name:"after-restore"`
}

// Run stores the checkpoint histories that another department sent. It fails if a history contradicts the stored one.
func (c *witnessKeepCmd) Run(t *terminal.Terminal) error {
	if err := localfile.RequireDataFolder(c.Data); err != nil {
		return err
	}

	histories, err := readHistories(c.File)
	if err != nil {
		return err
	}

	witnessDir := filepath.Join(c.Data, datadir.WitnessFolder)
	var divergedErr error
	for _, received := range histories {
		stored, extended, err := history.Keep(witnessDir, received, c.AfterRestore)
		conflictingFile := stored.Other // a received history that contradicts the stored checkpoints, saved as evidence
		var refusal *decider.Refusal
		switch {
		case conflictingFile != "" && errors.As(err, &refusal):
			t.Warn("cli/witness-diverged", "workspace", stored.Workspace, "reason", terminal.Explain(refusal))
			t.Warn("cli/witness-how-to-prove",
				"file", datadir.ShellQuote(conflictingFile), "earlier", datadir.ShellQuote(stored.File))
			divergedErr = terminal.Refuse("cli/witness-refused") // continue with the other workspaces
		case err != nil:
			return err
		case extended:
			_ = t.Say("cli/witness-extended", "workspace", stored.Workspace,
				"commits", countCommits(stored.Newest.Size), "time", terminal.Minute(stored.Newest.At))
		default:
			_ = t.Say("cli/witness-unchanged", "workspace", stored.Workspace, "time", terminal.Minute(stored.Newest.At))
		}
	}

	return errors.Join(divergedErr, localfile.InheritOwner(witnessDir, c.Data))
}

// readHistories reads a file that `tavolo witness write` created, and returns the checkpoint history of each workspace
// in it.
func readHistories(path string) ([][]byte, error) {
	data, err := localfile.Read(path)
	if err != nil {
		return nil, err
	}

	histories, err := history.Parts(data, maxWitnessBytes) // unpacks the ZIP file
	if err == nil && len(histories) == 0 {
		return nil, decider.Refuse(history.CodeNoCheckpoint, "file", path)
	}

	return histories, err
}

// witnessListCmd implements `tavolo witness list`, which lists the checkpoints that are stored for other departments.
type witnessListCmd struct {
	Data string `default:"./tavolo-data" type:"path"`
}

// Run lists the event logs of other departments whose checkpoints this installation stores as their witness.
func (c *witnessListCmd) Run(t *terminal.Terminal) error {
	witnessedLogs, err := history.ReadKept(filepath.Join(c.Data, datadir.WitnessFolder))
	if err != nil {
		return err
	}

	if len(witnessedLogs) == 0 {
		return t.Say("cli/witness-none")
	}

	for _, witnessed := range witnessedLogs {
		_ = t.Say("cli/witness-line", "workspace", witnessed.Workspace,
			"commits", countCommits(witnessed.Newest.Size), "time", terminal.Minute(witnessed.Newest.At), "file", witnessed.File)
		if conflictingFile := witnessed.Other; conflictingFile != "" { // it contradicts the stored checkpoints
			_ = t.Say("cli/witness-line-diverged", "file", conflictingFile)
		}
	}

	return nil
}
