package backups

import (
	"errors"

	"tavolo/cmd/tavolo/monitor"
	"tavolo/cmd/tavolo/terminal"
)

// formerFolders returns the folders of earlier backups that this backup leaves behind. Those of a copy under another
// address still belong to the original.
func (b Backup) formerFolders() monitor.FormerFolders {
	if monitor.IsAway(b.statusDir()) {
		return nil
	}
	return monitor.AllBackupFolders(b.statusDir()).Without(b.GiveUp...).Remaining(b.DataBackupDir, b.KeysDir)
}

func (b Backup) checkGivenUp() error {
	former := monitor.AllBackupFolders(b.statusDir()).Without(b.DataBackupDir, b.KeysDir)
	for _, dir := range b.GiveUp {
		if len(former.Without(dir)) == len(former) {
			return terminal.Refuse("cli/backup-not-former", "folder", dir)
		}
	}
	return nil
}

// noteFormerFolders must run before the present folders are noted. A folder that is given up also learns of the move.
func (b Backup) noteFormerFolders(keys *archive) error {
	if !monitor.IsAway(b.statusDir()) {
		monitor.AllBackupFolders(b.statusDir()).Remaining(b.DataBackupDir, b.KeysDir).PointTo(b.DataBackupDir, b.KeysDir)
	}
	return errors.Join(keys.store.ClearMove(), monitor.FormerFolders(keys.info.Former).Write(b.statusDir()))
}
