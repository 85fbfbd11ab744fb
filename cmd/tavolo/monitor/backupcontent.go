package monitor

import (
	"context"
	"slices"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/health"
)

// backupReadTime limits how long a probe compares checksums. The nightly drill reads the rest of a larger backup.
const backupReadTime = 3 * time.Second

// backupDamage names the folders in which a probe found the backup damaged. The next backup writes the damaged parts
// again, so it holds only while newest is the last one.
type backupDamage struct {
	newest  string
	folders []string
}

// probeBackup gives up when ctx ends, because a network disk that is gone may never respond.
func (m *Monitor) probeBackup(ctx context.Context) {
	folders := ReadBackupFolders(m.Dir)
	if folders.DataBackupDir == "" || m.isReadingBackup.Swap(true) {
		return
	}

	done := make(chan struct{})
	go func() {
		defer close(done)
		defer m.isReadingBackup.Store(false)

		dirs := []string{folders.DataBackupDir, folders.KeysDir}
		m.backupDamage.Store(&backupDamage{folders.Newest, slices.DeleteFunc(dirs, func(dir string) bool {
			return !isDamaged(backupstore.Read(dir), folders.Newest) || !hasBackups(dir) // storage may vanish while it is read
		})})
	}()

	select {
	case <-done:
	case <-ctx.Done():
	}
}

// isDamaged is false for a folder that cannot be read, which the quick checks report.
func isDamaged(store *backupstore.Store, newest string) bool {
	lists, unreadable, _ := store.ReadableLists()
	if len(lists) == 0 || slices.Contains(unreadable, newest) {
		return len(unreadable) > 0
	}

	err := store.VerifyUntil(lists[0], time.Now().Add(backupReadTime))
	return decider.CodeOf(err) == "backup/damaged" && !store.IsBeingWritten()
}

func (m *Monitor) checkBackupContent() (findings []health.Matter) {
	damage := m.backupDamage.Load()
	if damage == nil || len(damage.folders) == 0 || damage.newest != ReadBackupFolders(m.Dir).Newest {
		return nil
	}

	for _, dir := range damage.folders {
		findings = append(findings, problem("backup", decider.Refuse("upkeep/backup-damaged", "folder", dir))...)
	}
	return findings
}
