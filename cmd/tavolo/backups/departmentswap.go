package backups

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/backups/inventory"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/node"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/domain/decider"
	"tavolo/services/ballots"
	"tavolo/services/people"
)

// Accounts, subscriptions, published counts, checkpoints and answers without names stay as they are, except for the seats
// that the record lacks.
// The next start records the restore and repeats the erasures that the log has lost, and the feeds drop their lost entries.

// installDepartment returns the folder with the replaced data. Every step can be repeated, and until the last one a note
// keeps Tavolo from starting.
func (r Restore) installDepartment(
	ctx context.Context, t *terminal.Terminal, staged *filler, version string,
) (aside string, err error) {
	if err := staged.erased.CheckWorkspace(r.workspace); err != nil { // only the backup's copy of the list may say so
		return "", err
	}
	if err := r.checkDepartmentFits(staged, version); err != nil {
		return "", err
	}
	if t.CanAsk() && r.Systemctl != nil {
		_ = t.Say("cli/restore-stopping")
		if err := r.stopService(ctx); err != nil {
			return "", err
		}
	}

	lock, err := r.lockDataDir()
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, r.returnStoresToOwner(), lock.Close()) }()
	if err := checkKeys(r.path(datadir.KeysFolder)); err != nil {
		return "", err
	}

	note := monitor.RestoredDepartment{
		At: time.Now(), Newest: staged.newest.Name, Commits: staged.data.info.Commits(), Step: monitor.RestoreBegun,
	}
	if err := note.Write(r.DataDir, r.workspace); err != nil {
		return "", err
	}

	if err := r.reviveKeys(ctx, staged); err != nil {
		return "", err
	}
	seats, err := staged.readSeats()
	if err != nil {
		return "", err
	}
	if err := r.endLostSeats(ctx, staged, r.path(datadir.KeysFolder), seats); err != nil {
		return "", err
	}
	// A box may hold ballots whose voters, papers or codes the restored log does not know.
	if err := ballots.DestroyKeys(ctx, r.path(datadir.BallotsFolder), r.workspace); err != nil {
		return "", err
	}
	if aside, err = r.swapFolders(staged.dir); err != nil {
		return "", err
	}

	if whole := monitor.ReadRestored(r.DataDir); len(whole.Logs) > 0 { // a restore of everything still awaits its start
		whole.Logs[r.workspace] = note.Commits
		if err := whole.Write(r.DataDir); err != nil {
			return "", err
		}
	}

	note.Step = monitor.RestoreInPlace
	return aside, note.Write(r.DataDir, r.workspace)
}

func (r Restore) path(parts ...string) string {
	return filepath.Join(r.DataDir, filepath.Join(parts...))
}

// checkDepartmentFits also refuses a data folder that lacks a store of all departments. The restore would create that
// store, and so hide its loss from the next start.
func (r Restore) checkDepartmentFits(staged *filler, version string) error {
	for _, dir := range []string{r.DataDir, staged.dir} {
		if err := (node.Options{Dir: dir, Version: version}).CheckVersion(); err != nil {
			return err
		}
	}

	manifest := datadir.ReadManifest(r.path(datadir.LogFolder, datadir.ManifestFile))
	hadFiles := manifest != nil && slices.Contains(manifest.Parts, datadir.FilesFolder)
	if files := r.path(datadir.FilesFolder); hadFiles && !localfile.Exists(files) {
		return decider.Refuse("folder/files-missing", "file", files)
	}
	if !localfile.Exists(r.path(datadir.JetStreamFolder)) {
		return decider.Refuse("folder/log-missing", "folder", r.path(datadir.LogFolder))
	}
	return nil
}

// reviveKeys copies the keys that the staged record needs and the data folder lacks, unless they were erased. Most
// belong to wordings that were corrected since. The keys of a text's names show only once the text opens.
func (r Restore) reviveKeys(ctx context.Context, staged *filler) (err error) {
	keysDir := r.path(datadir.KeysFolder)
	if staged.erased, err = r.collectErasures(staged.sources, keysDir); err != nil { // Tavolo erased until it stopped
		return err
	}

	tried := map[string]bool{}
	for {
		found, err := inventory.TakeWithKeys(ctx, staged.dir, keysDir)
		if err != nil {
			return err
		}

		var ids [][]byte
		for _, gap := range found.Gaps {
			if !tried[string(gap.KeyID)] && !staged.isErased(gap) {
				ids, tried[string(gap.KeyID)] = append(ids, gap.KeyID), true
			}
		}
		if len(ids) == 0 {
			return nil
		}

		if _, _, err := people.FillInKeys(ctx, keysDir, staged.keysFolder(), ids); err != nil {
			return err
		}
	}
}

func (r Restore) swapFolders(stagedDir string) (aside string, err error) {
	if aside, err = os.MkdirTemp(r.DataDir, monitor.ReplacedPrefix+backupstore.Name(time.Now())+"-"); err != nil {
		return "", err
	}

	log, files := datadir.StreamFolder(r.workspace), filepath.Join(datadir.FilesFolder, r.workspace)
	views := "views/" + r.workspace + ".db"
	timers := datadir.TimersFolder // a timer that fired after the backup must fire again
	for _, entry := range []string{views + "-wal", views + "-shm", views, timers, files, log} {
		if err := moveEntry(entry, r.DataDir, aside); err != nil {
			return "", err
		}
	}

	for _, entry := range []string{files, log} {
		if err := moveEntry(entry, stagedDir, r.DataDir); err != nil {
			return "", err
		}
	}
	return aside, localfile.InheritOwner(aside, r.DataDir)
}

// returnStoresToOwner lets the service use what root has written.
func (r Restore) returnStoresToOwner() (err error) {
	for _, entry := range []string{
		datadir.LockFile, datadir.LogFolder, datadir.KeysFolder, datadir.BallotsFolder, datadir.FilesFolder,
	} {
		if path := r.path(entry); localfile.Exists(path) {
			err = errors.Join(err, localfile.InheritOwner(resolveLinks(path), resolveLinks(r.DataDir)))
		}
	}
	return err
}
