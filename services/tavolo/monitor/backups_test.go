package monitor

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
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

func TestLeftoverWithKeysIsReported(t *testing.T) {
	t.Parallel()

	m, folders := &Monitor{Dir: t.TempDir()}, BackupFolders{DataBackupDir: t.TempDir(), KeysDir: t.TempDir()}
	isReported := func() bool {
		return strings.Contains(fmt.Sprint(m.inspectBackupFolders(folders)), "upkeep/backup-leftover")
	}
	if isReported() {
		t.Error("an empty folder is reported as a leftover")
	}

	if err := os.MkdirAll(filepath.Join(folders.KeysDir, "parts", ".new-1"), 0o700); err != nil {
		t.Fatal(err)
	}
	if !isReported() {
		t.Error("the leftover is not reported")
	}
}
