package backups

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/bus"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/privacy/erasurelist"
)

// A restored folder is a test copy until the operator says that it replaces the original. No start changes that, because
// a copy may run under the original's address.

const testCopyAddressPrefix = "test copy of "

func (a *archive) isOfTestCopy() bool {
	return strings.HasPrefix(a.info.Address, testCopyAddressPrefix)
}

// address returns the name under which a data folder makes backups. Each test copy has its own.
func (l Layout) address() string {
	if restoredAt := monitor.TestCopy.ReadTime(l.statusDir()); !restoredAt.IsZero() {
		return testCopyAddressPrefix + restoredAt.Format(time.RFC3339Nano)
	}
	return monitor.Address(monitor.ReadSettings(l.statusDir()).PublicURL)
}

// checkMayWrite refuses a destination in which a copy would hide the original's backups. Call it before the first write.
func (b Backup) checkMayWrite(dir string) error {
	if !monitor.IsAway(b.statusDir()) {
		return nil
	}

	lists, damaged, err := backupstore.Read(dir).ReadableLists()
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
	original, _ := erasurelist.Read(s.erasureLists()...)
	if own, _ := erasurelist.Read(monitor.ErasureList(dir)); !original.Lacks(own) {
		return false, nil
	}
	return t.Confirm(ctx, "cli/restore-ask-test-erasures", "folder", dir)
}

// TakeOver turns a test copy into the replacement of the original, with what it has recorded since its restore.
func (r Restore) TakeOver(ctx context.Context, t *terminal.Terminal) (err error) {
	defer func() { err = explainFileError(err, append(r.Dirs(), r.DataBackupDir, r.KeysDir)...) }()

	if !slices.ContainsFunc(r.Dirs(), monitor.IsTestCopy) {
		return terminal.Refuse("cli/restore-no-test-copy", "folder", r.statusDir())
	}

	restored := monitor.ReadRestored(r.statusDir())
	if r.isOriginal() { // the gateway's folder has taken over, and that of a separate service has not
		restored.Newest = monitor.ReadBackupFolders(r.statusDir()).Newest
	}
	plan, err := r.planTakeover(restored)
	if err != nil {
		return err
	}

	if err := r.stopService(ctx); err != nil {
		return err
	}
	if err := r.takeOverDirs(plan); err != nil {
		return err
	}

	_ = t.Say("cli/restore-is-replacement")
	return r.start(ctx, t)
}

// takeover is what a replacement inherits: the newest backups in the folders of the restore, and the former folders.
type takeover struct {
	keys   *archive
	newest backupstore.List
	former monitor.FormerFolders
}

// planTakeover refuses folders that have the backups of another installation, or one that is newer than the restore.
func (r Restore) planTakeover(restored monitor.Restored) (takeover, error) {
	r.Name = ""
	data, keys, err := r.selectArchives()
	if err != nil {
		return takeover{}, err
	}

	own := Backup{Layout: r.Layout, DataBackupDir: r.DataBackupDir, KeysDir: r.KeysDir}
	if err := own.checkSameInstallation([]backupstore.List{data.info}, []backupstore.List{keys.info}); err != nil {
		return takeover{}, err
	}
	if !restored.Supersedes(data.info) {
		return takeover{}, terminal.Refuse("cli/restore-original-went-on", "time", terminal.Minute(data.info.TakenAt))
	}

	former := monitor.AllBackupFolders(r.statusDir()).With(keys.info.Former...)
	return takeover{keys: keys, newest: data.info, former: former}, nil
}

func (r Restore) takeOverDirs(plan takeover) error {
	for _, dir := range r.Dirs() {
		if err := r.takeOverDir(plan, dir); err != nil {
			return err
		}
	}
	return nil
}

// takeOverDir removes the mark of a test copy last, so that an interrupted takeover can be repeated.
func (r Restore) takeOverDir(plan takeover, dir string) (err error) {
	hasStatusPage, hasErasureList := dir == r.DirOf(bus.Gateway), dir == r.DirOf(bus.People)
	if plan.keys.hasDecryptionKeys() && (hasStatusPage || hasErasureList) {
		err = monitor.NoteBackupFolders(dir, r.DataBackupDir, r.KeysDir, plan.newest.Name)
	}
	if plan.keys.hasDecryptionKeys() && hasStatusPage {
		err = errors.Join(err, monitor.LastBackup.WriteTime(dir, plan.newest.TakenAt),
			plan.former.Remaining(r.DataBackupDir, r.KeysDir).Write(dir))
	}
	if err != nil {
		return err
	}

	return monitor.TestCopy.Remove(dir)
}
