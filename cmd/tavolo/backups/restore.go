package backups

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/eventlog/logproof"
	"tavolo/pkg/privacy/erasurelist"
	"tavolo/pkg/storage/shred"
	"tavolo/services/people"
)

// Restore describes which backup to restore, and where to. Keys and accounts come from the newest backup, so that later
// erasures hold, and other backups fill in what the chosen record needs.
type Restore struct {
	// Layout is the destination. Its data folders must be empty or missing, unless the operator can be asked.
	Layout
	// DataBackupDir and KeysDir are the folders that hold the data backups and the key backups.
	DataBackupDir, KeysDir string
	// Name selects the data backup. Empty means the newest.
	Name string
	// WithoutAnswers omits the anonymous answers to open questionnaires.
	WithoutAnswers bool
	// Replacement confirms that the restored data replace the original, and TestCopy that they do not. Without either,
	// the operator at a terminal decides, and a script is refused.
	Replacement, TestCopy bool
	// IsInstalled is set if the destination is the data folder of the installed systemd service.
	IsInstalled bool
	// InstalledDir is the data folder of that service, or "". It knows where the backups go now.
	InstalledDir string
	// Systemctl controls that service. It is nil if this process cannot.
	Systemctl func(ctx context.Context, args ...string) error

	// workspace is the only department to restore, or "" for all.
	workspace string
	// replacedFolder is the name of the subfolder to which the present data are moved. It is empty unless the operator
	// has agreed to that.
	replacedFolder string
	// keepsTestErasures is set if the operator has said that the erasures in the present test copy were meant.
	keepsTestErasures bool
}

// Run restores the backup. It extracts and verifies the backup in a staging folder before it changes anything else. An
// operator at a terminal is asked what the flags leave open.
func (r Restore) Run(ctx context.Context, t *terminal.Terminal) (err error) {
	defer func() { err = explainFileError(err, append(r.Dirs(), r.DataBackupDir, r.KeysDir)...) }()

	if r.NATS == "" && len(r.Dirs()) > 1 {
		return terminal.Refuse("cli/restore-needs-nats")
	}
	if t.CanAsk() {
		if err := r.askForBackup(ctx, t); err != nil {
			return err
		}
	}

	data, keys, err := r.selectArchives()
	if err != nil {
		return err
	}
	if !r.Replacement && !r.TestCopy {
		if !t.CanAsk() {
			return decider.Refuse("backup/replacement-unstated")
		}
		if r.Replacement, err = t.Confirm(ctx, "cli/restore-ask-replacement"); err != nil {
			return err
		}
	}

	backups, err := r.findSources(data, keys)
	if err != nil {
		return err
	}
	if err := r.reportMove(ctx, t, backups); err != nil {
		return err
	}
	r.DataBackupDir, r.KeysDir = backups.recordDir, backups.keysDir
	if t.CanAsk() && !r.Replacement && r.isOriginal() {
		return terminal.Refuse("cli/restore-over-original", "folder", r.statusDir())
	}
	if err := r.prepareFolders(ctx, t, data.info); err != nil {
		return err
	}
	if r.keepsTestErasures, err = r.askAboutTestErasures(ctx, t, backups); err != nil {
		return err
	}

	staged, err := r.stage(ctx, backups)
	if err != nil {
		return err
	}

	home := monitor.ReadHome(staged.dir)
	former := monitor.AllBackupFolders(r.statusDir()).With(backups.otherFolders()...)
	err = r.install(ctx, t, staged)
	_ = removeRestored(staged.dir)
	if err != nil {
		return err
	}
	if err := r.noteRestore(backups, home, former); err != nil {
		return err
	}

	r.reportSuccess(t, staged)
	return r.start(ctx, t)
}

func (r Restore) stage(ctx context.Context, backups *sources) (*filler, error) {
	dir, err := os.MkdirTemp(r.DirOf(bus.People), monitor.RestoringPrefix)
	if err != nil {
		return nil, err
	}

	answers := backups.data.answers()
	backups.data.omitAnswers()
	staged, err := r.extractAndFillIn(ctx, backups, dir)
	if err == nil {
		err = staged.extractAnswers(answers)
	}
	if err != nil {
		_ = removeRestored(dir)
		return nil, err
	}
	return staged, nil
}

func (r Restore) install(ctx context.Context, t *terminal.Terminal, staged *filler) (err error) {
	if r.replacedFolder != "" {
		if r.Systemctl != nil {
			_ = t.Say("cli/restore-stopping")
		}
		if err := r.stopService(ctx); err != nil {
			return err
		}
	}
	if staged.base.hasDecryptionKeys() { // Tavolo may have erased more until it stopped
		if staged.erased, err = r.collectErasures(staged.sources, staged.keysFolder()); err != nil {
			return err
		}
	}
	if r.replacedFolder != "" {
		r.keepReleases(ctx, t, staged.dir)
	}
	if r.NATS != "" {
		return r.restoreToExternalNATS(ctx, t, staged)
	}

	if staged.base.hasDecryptionKeys() && len(staged.data.info.Logs) > 0 {
		seats, err := staged.readSeats()
		if err != nil {
			return err
		}
		if err := r.endLostSeats(ctx, staged, staged.keysFolder(), seats); err != nil {
			return err
		}
	}
	if err := r.makeRoom(t); err != nil {
		return err
	}
	return r.moveIntoPlace(staged.dir, r.DataDir)
}

// noteRestore tells the first start that a loss is deliberate, and the next backup that it begins a new line.
func (r Restore) noteRestore(backups *sources, home string, former monitor.FormerFolders) error {
	restored := monitor.Restored{At: time.Now(), Newest: backups.newest.Name, Logs: backups.data.info.Logs}
	err := restored.Write(r.statusDir())
	for _, serviceDir := range r.Dirs() {
		err = errors.Join(err, monitor.WriteHome(serviceDir, home))
	}

	if r.Replacement {
		return errors.Join(err, r.takeOverDirs(takeover{keys: backups.keys[0], newest: backups.newest, former: former}))
	}
	return err
}

func (r Restore) reportSuccess(t *terminal.Terminal, staged *filler) {
	data := staged.data
	when, folders := terminal.Minute(data.info.TakenAt), strings.Join(r.Dirs(), ", ")
	if commits, workspaces := data.countsAsText(); data.info.Commits() > 0 {
		_ = t.Say("cli/restore-done", "time", when, "folder", folders, "commits", commits, "workspaces", workspaces)
	} else {
		_ = t.Say("cli/restore-done-without-log", "time", when, "folder", folders)
	}

	if lost := r.lostCommits(data.info); lost > 0 {
		_ = t.Say("cli/restore-lost", "commits", terminal.Count("cli/n-commits", lost))
	}
	_ = t.Say("cli/backup-never-has")
	if staged.base.hasDecryptionKeys() {
		staged.report(t)
		r.reportAnswers(t, staged)
	} else {
		t.Warn("cli/restore-without-keys")
	}

	if r.Replacement {
		_ = t.Say("cli/restore-is-replacement")
	} else {
		_, _ = fmt.Fprintln(t.Err, terminal.Explain(decider.Refuse("upkeep/test-copy")))
	}
}

// lostCommits returns how many signed commits a backup lacks, or 0 if the checkpoints are gone too.
func (r Restore) lostCommits(list backupstore.List) (lost int) {
	last, _ := logproof.ReadLast(filepath.Join(r.DirOf(bus.Gateway), datadir.CheckpointsFolder))
	if last == nil {
		return 0
	}

	erased, _ := erasurelist.Read(erasurelist.In(r.KeysDir)) // the restore reports a damaged copy
	for workspace, checkpoint := range last.Of {
		isRestored := r.workspace == "" || r.workspace == workspace
		if isRestored && !erased.HasWorkspace(workspace) {
			lost += max(0, int(checkpoint.Size)-int(list.Logs[workspace]))
		}
	}
	return lost
}

// extract writes the files of both archives into dir, as they are, and verifies them.
func extract(dataArchive, keyArchive *archive, dir string) error {
	if err := errors.Join(dataArchive.store.Restore(dataArchive.info, dir),
		keyArchive.store.Restore(keyArchive.info, dir)); err != nil {
		return err
	}
	return checkExtracted(dataArchive, keyArchive, dir)
}

// checkExtracted also writes a manifest, so that the next start checks the folder against the backup.
func checkExtracted(dataArchive, keyArchive *archive, dir string) error {
	if len(dataArchive.info.Logs) == 0 {
		return checkNoRecordIsNeeded(dataArchive, keyArchive, dir)
	}

	manifestPath := filepath.Join(dir, datadir.LogFolder, datadir.ManifestFile)
	manifest := datadir.Manifest{Stopped: true, Logs: dataArchive.info.Logs, Parts: datadir.ExistingParts(dir)}
	if backedUpManifest := datadir.ReadManifest(manifestPath); backedUpManifest != nil {
		manifest.Unreadable = backedUpManifest.Unreadable
	}
	if err := manifest.Write(manifestPath); err != nil {
		return err
	}

	// Check that the extracted folder has everything that the manifest lists.
	contents, err := datadir.Scan(dir, people.HasEncryptedTexts)
	if err != nil {
		return err
	}

	_, err = contents.Verify(dir, &manifest, datadir.AcceptedLosses{LostKeys: !keyArchive.hasDecryptionKeys()})
	return err
}

// checkNoRecordIsNeeded refuses the backup of a single machine whose keys prove that it once had a record.
func checkNoRecordIsNeeded(data, keys *archive, dir string) error {
	isOfSingleMachine := data.has(datadir.ReleasesPart) && keys.has(signingKeyPath) && !data.has(datadir.OutsideFile)
	if !isOfSingleMachine || !keys.hasDecryptionKeys() {
		return nil
	}

	hadRecord, err := people.HasEncryptedTexts(filepath.Join(dir, datadir.KeysFolder))
	if hadRecord {
		return decider.Refuse("backup/without-record", "name", data.info.Name)
	}
	return err
}

// moveIntoPlace marks a test copy first, so that an interrupted restore leaves no second original.
func (r Restore) moveIntoPlace(sourceDir, targetDir string) error {
	if !r.Replacement {
		if err := monitor.TestCopy.WriteTime(sourceDir, time.Now()); err != nil {
			return err
		}
	}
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

func (r Restore) start(ctx context.Context, t *terminal.Terminal) error {
	if r.Systemctl != nil && t.CanAsk() {
		if agrees, _ := t.Confirm(ctx, "cli/restore-ask-start"); agrees {
			if err := r.Systemctl(ctx, "enable", "--now", "tavolo"); err != nil {
				return terminal.Fail("cli/restore-start-failed")
			}
			return t.Say("cli/restore-started")
		}
	}

	switch {
	case r.IsInstalled:
		return t.Say("cli/restore-start-installed")
	case r.NATS != "":
		return t.Say("cli/restore-start-services")
	}
	return t.Say("cli/restore-next-step", "arguments", datadir.ShellQuote(r.DataDir))
}

// removeRestored overwrites the key files before deleting them.
func removeRestored(dir string) error {
	return errors.Join(shred.RemoveAll(filepath.Join(dir, datadir.KeysFolder)), os.RemoveAll(dir))
}
