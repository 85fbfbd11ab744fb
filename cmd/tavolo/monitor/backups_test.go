package monitor

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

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
