package monitor

import (
	"path/filepath"

	"tavolo/internal/storage/erased"
	"tavolo/pkg/backup"
	"tavolo/pkg/datadir"
	"tavolo/pkg/decider"
	"tavolo/pkg/upkeep"
)

// ErasureList returns the path of a data folder's list of erasures.
func ErasureList(dataDir string) string { return erased.In(filepath.Join(dataDir, datadir.KeysFolder)) }

// ErasureCopyDir returns the folder for the second copy of a data folder's list of erasures: the one with the backups of
// its keys. It returns "" if that folder has no backup, as an empty mount point has none.
func ErasureCopyDir(dataDir string) string {
	if dir := ReadBackupFolders(dataDir).KeysDir; dir != "" && hasBackups(dir) {
		return dir
	}
	return ""
}

func hasBackups(dir string) bool {
	names, _ := backup.Read(dir).Names()
	return len(names) > 0
}

func (m *Monitor) checkErasureCopy(keysBackupDir string) []upkeep.Matter {
	for _, dir := range m.dataDirs() {
		if !IsAway(dir) && erased.IsBehind(erased.In(keysBackupDir), ErasureList(dir)) {
			return problem("backup", decider.Refuse("upkeep/erasures-not-copied", "folder", keysBackupDir))
		}
	}
	return nil
}
