package monitor

import (
	"os"
	"path/filepath"
	"testing"
)

func TestOnlyAStandbyAcceptsAnEmptiedBackupFolder(t *testing.T) {
	t.Parallel()

	m, emptied := &Monitor{Dir: t.TempDir()}, t.TempDir()
	isReported := func(mount string) bool {
		return len(m.inspectBackupFolder(BackupFolders{Mounts: map[string]string{emptied: mount}}, emptied)) > 0
	}
	if !isReported(MountPoint(emptied)) {
		t.Error("a leader does not report that its backups are gone")
	}

	if err := os.WriteFile(filepath.Join(m.Dir, "standby-copy"), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if isReported(MountPoint(emptied)) {
		t.Error("a standby reports a folder from which the backups have moved")
	}
	if !isReported("/another/disk") {
		t.Error("a standby does not report a disk that is not mounted")
	}
}
