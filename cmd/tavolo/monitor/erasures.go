package monitor

import (
	"path/filepath"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/health"
	"tavolo/pkg/privacy/erasurelist"
)

// ErasureList returns the path of a data folder's list of erasures.
func ErasureList(dataDir string) string {
	return erasurelist.In(filepath.Join(dataDir, datadir.KeysFolder))
}

// ErasureCopyDir returns the folder for the second copy of a data folder's list of erasures: the one with the backups of
// its keys. It returns "" if that folder has no backup, as an empty mount point has none.
func ErasureCopyDir(dataDir string) string {
	if dir := ReadBackupFolders(dataDir).KeysDir; dir != "" && hasBackups(dir) {
		return dir
	}
	return ""
}

func hasBackups(dir string) bool {
	names, _ := backupstore.Read(dir).Names()
	return len(names) > 0
}

func (m *Monitor) checkErasureCopy(keysBackupDir string) []health.Matter {
	for _, dir := range m.dataDirs() {
		if !IsAway(dir) && erasurelist.IsBehind(erasurelist.In(keysBackupDir), ErasureList(dir)) {
			return problem("backup", decider.Refuse("upkeep/erasures-not-copied", "folder", keysBackupDir))
		}
	}
	return nil
}
