package backups

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/pkg/backup"
	"tavolo/pkg/bus"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/erase"
	"tavolo/pkg/history"
	"tavolo/services/ballots"
	"tavolo/services/people"
	"tavolo/services/tavolo/internal/localfile"
	"tavolo/services/tavolo/internal/monitor"
	"tavolo/services/tavolo/internal/terminal"
)

// restorePrefix begins the name of the temporary folder into which a restore extracts a backup.
const restorePrefix = ".restoring-"

// Restore describes which backup to restore, and where to. The keys always come from the newest backup, so that people
// who were erased after the chosen backup stay erased.
type Restore struct {
	// Layout is the destination. Its data folders must be empty or missing.
	Layout
	// DataBackupDir and KeysDir are the folders that hold the data backups and the key backups.
	DataBackupDir, KeysDir string
	// Name selects the data backup. Empty means the newest.
	Name string
	// WithoutAnswers omits the anonymous answers to open questionnaires.
	WithoutAnswers bool
	// IsInstalled is set if the destination is the data folder of the installed systemd service.
	IsInstalled bool
}

// Run restores the backup. It extracts and verifies the backup in a staging folder, moves the files into place, and
// tells the operator how to start the server.
func (r Restore) Run(ctx context.Context, t *terminal.Terminal) (err error) {
	defer func() { err = explainPermission(err, append(r.Dirs(), r.DataBackupDir, r.KeysDir)...) }()

	if r.NATS == "" && len(r.Dirs()) > 1 { // services with separate folders need an external NATS server
		return terminal.Refuse("cli/restore-needs-nats")
	}

	dataArchive, keyArchive, err := r.selectArchives()
	if err != nil {
		return err
	}

	for _, dir := range r.Dirs() {
		if err := prepareFolder(dir); err != nil {
			return err
		}
	}

	stagingDir, err := os.MkdirTemp(r.DirOf(bus.People), restorePrefix)
	if err != nil {
		return err
	}
	defer removeRestored(stagingDir)

	if err := extract(dataArchive, keyArchive, stagingDir); err != nil {
		return err
	}

	if r.NATS != "" {
		err = r.restoreToExternalNATS(ctx, t, dataArchive, keyArchive, stagingDir)
	} else {
		err = moveEntries(stagingDir, r.DataDir)
	}
	if err != nil {
		return err
	}

	commitsText, workspacesText := dataArchive.countsAsText()
	_ = t.Say("cli/restore-done", "time", terminal.Minute(dataArchive.info.TakenAt),
		"folder", strings.Join(r.Dirs(), ", "), "commits", commitsText, "workspaces", workspacesText)
	_ = t.Say("cli/backup-never-has")
	_ = t.Say("cli/restore-later-erasures")
	if !keyArchive.hasDecryptionKeys() {
		t.Warn("cli/restore-without-keys")
	} else if err := r.recordNewestBackup(); err != nil {
		t.Warn("cli/restore-not-noted", "error", err)
	}

	return r.printNextStep(t, dataArchive.info)
}

// recordNewestBackup writes the time of the newest backup into the restored data folder. Without it, the status page
// and `tavolo doctor` would say that no backup exists.
func (r Restore) recordNewestBackup() error {
	dataBackups, err := listBackups(r.DataBackupDir, kindData)
	if err != nil {
		return err
	}
	return monitor.LastBackup.WriteTime(r.statusDir(), dataBackups[0].TakenAt)
}

// prepareFolder creates the destination folder if needed, and removes the leftovers of a killed restore. It fails if
// the folder is not empty.
func prepareFolder(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}

	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}

	for _, entry := range entries {
		switch name := entry.Name(); {
		case strings.HasPrefix(name, restorePrefix):
			if err := removeRestored(filepath.Join(dir, name)); err != nil {
				return err
			}
		case name == datadir.CheckpointsFolder: // may stay, because it shows which commits the backup lacks
		case name == "lost+found": // exists if the folder is a mount point
		default:
			return decider.Refuse("backup/folder-not-empty", "folder", dir)
		}
	}

	return nil
}

// extract writes the files of both archives into dir and verifies them. It also writes a manifest, so that the next
// start checks the folder against the backup.
func extract(dataArchive, keyArchive *archive, dir string) error {
	if err := errors.Join(dataArchive.store.Restore(dataArchive.info, dir),
		keyArchive.store.Restore(keyArchive.info, dir)); err != nil {
		return err
	}

	// The keys may be much newer than the data, so check that they still decrypt the questionnaire answers.
	if keyArchive.hasDecryptionKeys() {
		kek, err := people.ReadKEK(filepath.Join(dir, datadir.KeysFolder))
		if err != nil {
			return err
		}
		if err := ballots.CheckAnswers(filepath.Join(dir, datadir.AnswersFolder), kek); err != nil {
			return err
		}
	}

	if len(dataArchive.info.Logs) == 0 { // the backup has no event log
		return nil
	}

	manifestPath := filepath.Join(dir, datadir.LogFolder, datadir.ManifestFile)
	manifest := datadir.Manifest{Stopped: true, Logs: dataArchive.info.Logs, Parts: datadir.ExistingParts(dir)}
	if backedUpManifest := datadir.ReadManifest(manifestPath); backedUpManifest != nil {
		manifest.Unreadable = backedUpManifest.Unreadable // commits whose lost keys the operator has accepted
	}
	if err := manifest.Write(manifestPath); err != nil {
		return err
	}

	// Check that the extracted folder has everything that the manifest lists.
	contents, err := datadir.Survey(dir, people.HasEncryptedTexts) // Survey scans the folder
	if err != nil {
		return err
	}

	_, err = contents.Verify(dir, &manifest, datadir.AcceptedLosses{LostKeys: !keyArchive.hasDecryptionKeys()})
	return err
}

// moveEntries moves all entries of sourceDir into targetDir, and gives them targetDir's owner.
func moveEntries(sourceDir, targetDir string) error {
	if err := localfile.InheritOwner(sourceDir, targetDir); err != nil {
		return err
	}

	entries, err := os.ReadDir(sourceDir)
	if err != nil {
		return err
	}

	// Move the event log last. If the move is interrupted, the server then sees that the folder is incomplete.
	logFolderPosition := slices.IndexFunc(entries, func(e fs.DirEntry) bool { return e.Name() == datadir.LogFolder })
	if logFolderPosition >= 0 {
		last := len(entries) - 1
		entries[logFolderPosition], entries[last] = entries[last], entries[logFolderPosition]
	}

	for _, entry := range entries {
		if err := os.Rename(filepath.Join(sourceDir, entry.Name()), filepath.Join(targetDir, entry.Name())); err != nil {
			return err
		}
	}

	return nil
}

// printNextStep prints the command that starts Tavolo on the restored folder. Checkpoints that were signed before the
// restore may show that the backup lacks the latest commits. The command then has a flag that accepts this loss.
func (r Restore) printNextStep(t *terminal.Terminal, restored backup.List) error {
	checkpoints, err := history.ReadLast(filepath.Join(r.DirOf(bus.Gateway), datadir.CheckpointsFolder))
	if err != nil {
		return err
	}

	hasLostCommits := false
	if checkpoints != nil {
		for workspace, checkpoint := range checkpoints.Of { // each workspace's last signed checkpoint
			if restoredCommits := restored.Logs[workspace]; checkpoint.Size > restoredCommits {
				hasLostCommits = true
			}
		}
	}

	hasExternalNATS := r.NATS != ""
	if r.IsInstalled && hasExternalNATS { // IsInstalled: the folder belongs to the systemd service
		_ = t.Say("cli/restore-second-machine")
	}

	switch {
	case r.IsInstalled && hasLostCommits:
		return t.Say("cli/restore-start-installed-with-loss")
	case r.IsInstalled:
		return t.Say("cli/restore-start-installed")
	case hasExternalNATS && hasLostCommits:
		return t.Say("cli/restore-start-services-with-loss")
	case hasExternalNATS:
		return t.Say("cli/restore-start-services")
	case hasLostCommits:
		return t.Say("cli/restore-next-step", "arguments", datadir.ShellQuote(r.DataDir)+" --accept-lost-log")
	}
	return t.Say("cli/restore-next-step", "arguments", datadir.ShellQuote(r.DataDir))
}

// removeRestored removes a temporary folder with an extracted backup. It overwrites the key files before deleting them.
func removeRestored(dir string) error {
	return errors.Join(erase.RemoveAll(filepath.Join(dir, datadir.KeysFolder)), os.RemoveAll(dir))
}
