package backups

import (
	"context"
	"errors"
	"time"

	"tavolo/internal/erased"
	"tavolo/pkg/backup"
	"tavolo/pkg/bus"
	"tavolo/pkg/decider"
	"tavolo/services/tavolo/localfile"
	"tavolo/services/tavolo/monitor"
	"tavolo/services/tavolo/terminal"
)

// A restored folder is a test copy unless the operator confirms that it replaces the original. The address cannot
// decide that, because a copy may run under the original's, and the original may have none.

// address returns the name under which a data folder makes backups. Each test copy has its own.
func (l Layout) address() string {
	if restoredAt := monitor.TestCopy.ReadTime(l.statusDir()); !restoredAt.IsZero() {
		return "test copy of " + restoredAt.Format(time.RFC3339Nano)
	}
	return monitor.Address(monitor.ReadSettings(l.statusDir()).PublicURL)
}

// checkMayWrite refuses a destination in which a copy would hide the original's backups. Call it before the first write.
func (b Backup) checkMayWrite(dir string) error {
	if !monitor.IsAway(b.statusDir()) {
		return nil
	}

	lists, damaged, err := backup.Read(dir).ReadableLists()
	isOwn := len(lists)+len(damaged) == 0 || len(lists) > 0 && lists[0].Address == b.address()
	switch {
	case err != nil || isOwn:
		return err
	case monitor.IsTestCopy(b.statusDir()):
		return decider.Refuse("backup/test-copy", "folder", dir)
	}
	return decider.Refuse("backup/other-address", "address", b.address(), "folder", dir)
}

// mayWriteBeside is false for a backup that a test copy did not make itself.
func (l Layout) mayWriteBeside(a *archive) bool {
	return !monitor.IsTestCopy(l.statusDir()) || a.info.Address == l.address()
}

// isOriginal reports whether the destination holds the installation that makes its backups in r.KeysDir.
func (r Restore) isOriginal() bool {
	dir := r.statusDir()
	return !monitor.IsAway(dir) && localfile.IsSame(monitor.ReadBackupFolders(dir).KeysDir, r.KeysDir)
}

// askAboutTestErasures asks whether to keep what only the test copy in the destination has erased. Only the operator
// knows whether it was a trial, or whether people took that copy for the original.
func (r Restore) askAboutTestErasures(ctx context.Context, t *terminal.Terminal, s *sources) (keep bool, err error) {
	dir := r.DirOf(bus.People)
	if !t.CanAsk() || !r.Replacement || !monitor.IsTestCopy(dir) {
		return false, nil
	}

	// The restore reports a damaged list when it collects them.
	original, _ := erased.Read(s.erasureLists()...)
	if own, _ := erased.Read(monitor.ErasureList(dir)); !original.Lacks(own) {
		return false, nil
	}
	return t.Confirm(ctx, "cli/restore-ask-test-erasures", "folder", dir)
}

// TakeOver turns a test copy into the replacement of the original, with what it has recorded since its restore.
func (r Restore) TakeOver(ctx context.Context, t *terminal.Terminal) (err error) {
	defer func() { err = explainPermission(err, append(r.Dirs(), r.DataBackupDir, r.KeysDir)...) }()

	if !monitor.IsTestCopy(r.statusDir()) {
		return terminal.Refuse("cli/restore-no-test-copy", "folder", r.statusDir())
	}

	r.Name = ""
	data, keys, err := r.selectArchives()
	if err != nil {
		return err
	}
	own := Backup{Layout: r.Layout, DataBackupDir: r.DataBackupDir, KeysDir: r.KeysDir}
	if err := own.checkSameInstallation([]backup.List{data.info}, []backup.List{keys.info}); err != nil {
		return err
	}
	if !monitor.ReadRestored(r.statusDir()).Supersedes(data.info) {
		return terminal.Refuse("cli/restore-original-went-on", "time", terminal.Minute(data.info.TakenAt))
	}

	if err := r.stopService(ctx); err != nil {
		return err
	}
	former := monitor.AllBackupFolders(r.statusDir()).With(keys.info.Former...)
	if err := r.takeOverFolders(keys, data.info, former); err != nil {
		return err
	}
	for _, dir := range r.Dirs() {
		err = errors.Join(err, monitor.TestCopy.Remove(dir))
	}
	if err != nil {
		return err
	}

	_ = t.Say("cli/restore-is-replacement")
	return r.start(ctx, t)
}

// takeOverFolders makes the folders of the restore those of the restored installation. newest is their newest backup.
func (r Restore) takeOverFolders(keys *archive, newest backup.List, former monitor.FormerFolders) error {
	if !keys.hasDecryptionKeys() {
		return nil
	}

	dir := r.statusDir()
	return errors.Join(
		monitor.LastBackup.WriteTime(dir, newest.TakenAt),
		monitor.NoteBackupFolders(dir, r.DataBackupDir, r.KeysDir, newest.Name),
		monitor.NoteBackupFolders(r.DirOf(bus.People), r.DataBackupDir, r.KeysDir, newest.Name), // for the list of erasures
		former.Remaining(r.DataBackupDir, r.KeysDir).Write(dir),
	)
}
