package main

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/logproof"
)

// verifyCmd implements `tavolo verify`. It checks the signed checkpoints in an exported file, without a server. With
// --earlier it also checks that the event log only grew since an earlier export.
type verifyCmd struct {
	File string `arg:""`
	// Earlier is the path of an older export. The event log in the newer export must begin with the same commits.
	Earlier string `placeholder:"FILE"`
	// Key is the public key that must have signed the checkpoints. By default it is read from the exported files,
	// preferably from the older export (--earlier).
	Key string `placeholder:"tavolo+…"`
}

// Run verifies the signed checkpoints of the event log in c.File, and prints what they prove.
func (c *verifyCmd) Run(t *terminal.Terminal) (err error) {
	var earlierFile logproof.Found
	if c.Earlier != "" {
		if earlierFile, err = readCheckpoints(c.Earlier, c.Key); err != nil {
			return err
		}
	}

	trustedKey := cmp.Or(c.Key, earlierFile.Key)
	currentFile, err := readCheckpoints(c.File, trustedKey)
	if err != nil {
		return err
	}

	workspace := currentFile.Checkpoint.Workspace
	commits, signedAt := countCommits(currentFile.Checkpoint.Size), terminal.Minute(currentFile.Checkpoint.At)
	switch {
	case c.Earlier != "":
		earlierCheckpoint, err := checkContinues(currentFile, earlierFile)
		if err != nil {
			return err
		}
		verdict := "cli/verify-continues"
		if !earlierFile.HasAllHashes() || !currentFile.HasAllHashes() {
			verdict = "cli/verify-record-continues"
		}
		_ = t.Say(verdict, "workspace", workspace, "commits", commits, "time", signedAt,
			"earlier_commits", countCommits(earlierCheckpoint.Size),
			"earlier_time", terminal.Minute(earlierCheckpoint.At))
	case currentFile.HasAllHashes():
		_ = t.Say("cli/verify-complete", "workspace", workspace, "commits", commits, "time", signedAt)
	default:
		for _, checkpoint := range currentFile.All {
			_ = t.Say("cli/verify-genuine", "time", terminal.Minute(checkpoint.At),
				"workspace", checkpoint.Workspace, "commits", countCommits(checkpoint.Size))
		}
		_ = t.Say("cli/verify-keep-file", "file", datadir.ShellQuote(c.File))
	}

	// A checkpoint signs the log, not the minutes or the tables in which it is printed.
	if c.Earlier != "" && !earlierFile.HasAllHashes() {
		_ = t.Say("cli/verify-content-unchecked", "file", datadir.ShellQuote(c.Earlier))
	}
	if !currentFile.HasAllHashes() {
		_ = t.Say("cli/verify-content-unchecked", "file", datadir.ShellQuote(c.File))
	}

	for _, restore := range currentFile.Restores {
		_ = t.Say("cli/verify-restored", "time", terminal.Minute(restore.At), "commits", countCommits(restore.Kept))
		if restore.Explanation != "" {
			_ = t.Say("cli/verify-explanation", "explanation", terminal.Sentence("restore_explanation/"+restore.Explanation))
		}
	}

	if trustedKey == "" { // the key came from the file itself, so the user must check it
		return t.Say("cli/verify-compare-key", "key", currentFile.Key)
	}
	return nil
}

// checkContinues checks that the event log only grew between two exports. BeginsWith does the check: the current log
// must begin with the commits that each earlier checkpoint signed. The result is the last earlier checkpoint.
func checkContinues(currentExport, earlierExport logproof.Found) (logproof.Signed, error) {
	earlierCheckpoints := earlierExport.ForWorkspace(currentExport.Checkpoint.Workspace)
	if len(earlierCheckpoints) == 0 {
		// The exports are from different workspaces. Begins, the form of BeginsWith for one checkpoint, reports that.
		return logproof.Signed{}, currentExport.Begins(earlierExport.Checkpoint.Checkpoint)
	}

	bySize := func(a, b logproof.Signed) int { return cmp.Compare(a.Size, b.Size) }
	return slices.MaxFunc(earlierCheckpoints, bySize), currentExport.BeginsWith(earlierCheckpoints)
}

func countCommits(n uint64) string { return terminal.Count("cli/n-commits", int(n)) }

// If publicKey is empty, readCheckpoints uses the key that the file contains.
func readCheckpoints(path, publicKey string) (logproof.Found, error) {
	data, err := localfile.Read(path)
	if err != nil {
		return logproof.Found{}, err
	}

	checkpoints, err := logproof.Find(data, publicKey)
	if decider.CodeOf(err) == logproof.CodeNoCheckpoint {
		return checkpoints, decider.Refuse(logproof.CodeNoCheckpoint, "file", path)
	}

	return checkpoints, err
}

// maxHistoryBytes limits the size of the checkpoint histories that `tavolo witness` downloads or reads. It is enough
// for the hashes of five million commits.
const maxHistoryBytes = 256 << 20

// witnessCmd implements `tavolo witness`. Another department (the witness) stores this department's signed checkpoints,
// so that a later rewrite of the event log can be proved. One file is transferred between them by any means, such as a
// shared folder or a USB stick. It contains only hashes, so it needs no protection.
//
//	tavolo witness write FILE   here, each night   ──file──►   tavolo witness keep FILE   there, each night
type witnessCmd struct {
	Write witnessWriteCmd     `cmd:""`
	Keep  storeCheckpointsCmd `cmd:""`
	List  listCheckpointsCmd  `cmd:""`
}

// witnessWriteCmd implements `tavolo witness write`. It writes a ZIP file with the checkpoint history of every
// workspace, for another department to store.
type witnessWriteCmd struct {
	File string `arg:"" type:"path"`
	serverAccessFlags
}

// Run writes a ZIP file with each workspace's signed checkpoints and commit hashes. Another department stores that file
// as a witness, so that a later rewrite of the event log can be proved.
func (c *witnessWriteCmd) Run(ctx context.Context, t *terminal.Terminal) error {
	workspaces, err := c.server().ListWorkspaces(ctx)
	if err != nil {
		return err
	}

	var zipBytes strings.Builder
	archive := zip.NewWriter(&zipBytes)
	for _, workspace := range workspaces {
		historyText, err := c.server().Download(ctx,
			"/v1/workspaces/"+workspace.Id+"/export/history.txt", maxHistoryBytes)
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

// storeCheckpointsCmd implements `tavolo witness keep`. It stores another department's signed checkpoints, after
// checking that they continue the checkpoints stored before.
type storeCheckpointsCmd struct {
	File string `arg:""`
	Data string `help:"help/shared/own-data" default:"./tavolo-data" type:"path"`
	// AfterRestore accepts a history that does not continue the stored one, because the other department restored a
	// backup.
	AfterRestore bool `name:"after-restore"`
}

// Run stores the checkpoint histories that another department sent. It fails if a history contradicts the stored one.
func (c *storeCheckpointsCmd) Run(t *terminal.Terminal) error {
	if err := localfile.RequireDataFolder(c.Data); err != nil {
		return err
	}

	histories, err := readHistories(c.File)
	if err != nil {
		return err
	}

	checkpointsDir := filepath.Join(c.Data, datadir.WitnessFolder)
	var divergedErr error
	for _, received := range histories {
		// Other is the path of a saved file that contradicts the checkpoints, or "".
		storedLog, hasNewCheckpoint, err := logproof.Keep(checkpointsDir, received, c.AfterRestore)
		conflictingFile := storedLog.Other
		var refusal *decider.Refusal
		switch {
		case conflictingFile != "" && errors.As(err, &refusal):
			t.Warn("cli/witness-diverged", "workspace", storedLog.Workspace, "reason", terminal.Explain(refusal))
			t.Warn("cli/witness-how-to-prove",
				"file", datadir.ShellQuote(conflictingFile), "earlier", datadir.ShellQuote(storedLog.File))
			divergedErr = terminal.Refuse("cli/witness-refused") // continue with the other workspaces
		case err != nil:
			return err
		case hasNewCheckpoint:
			_ = t.Say("cli/witness-extended", "workspace", storedLog.Workspace,
				"commits", countCommits(storedLog.Newest.Size), "time", terminal.Minute(storedLog.Newest.At))
		default:
			_ = t.Say("cli/witness-unchanged", "workspace", storedLog.Workspace,
				"time", terminal.Minute(storedLog.Newest.At))
		}
	}

	return errors.Join(divergedErr, localfile.InheritOwner(checkpointsDir, c.Data))
}

func readHistories(path string) ([][]byte, error) {
	data, err := localfile.Read(path)
	if err != nil {
		return nil, err
	}

	histories, err := logproof.Parts(data, maxHistoryBytes)
	if err == nil && len(histories) == 0 {
		return nil, decider.Refuse(logproof.CodeNoCheckpoint, "file", path)
	}

	return histories, err
}

// listCheckpointsCmd implements `tavolo witness list`, which lists the checkpoints stored for other departments.
type listCheckpointsCmd struct {
	Data string `default:"./tavolo-data" type:"path"`
}

// Run prints one line for each event log whose signed checkpoints another department has deposited here.
func (c *listCheckpointsCmd) Run(t *terminal.Terminal) error {
	otherLogs, err := logproof.ListWitnessed(filepath.Join(c.Data, datadir.WitnessFolder))
	if err != nil {
		return err
	}

	if len(otherLogs) == 0 {
		return t.Say("cli/witness-none")
	}

	for _, log := range otherLogs {
		_ = t.Say("cli/witness-line", "workspace", log.Workspace,
			"commits", countCommits(log.Newest.Size), "time", terminal.Minute(log.Newest.At), "file", log.File)
		if conflictingFile := log.Other; conflictingFile != "" {
			_ = t.Say("cli/witness-line-diverged", "file", conflictingFile)
		}
	}

	return nil
}
