package datadir

import (
	"os"
	"path/filepath"

	"tavolo/pkg/domain/decider"
)

// standbyCopyFile marks a folder into which the leader of a cluster of version 1 copied its keys and accounts.
const standbyCopyFile = "standby-copy"

// RefuseStandbyCopy fails with folder/standby-copy if dir is such a copy. It may be out of date, and would then bring
// back erased keys and signed-out devices. Call it before anything writes to the folder.
func RefuseStandbyCopy(dir string) error {
	if _, err := os.Lstat(filepath.Join(dir, standbyCopyFile)); err == nil {
		return decider.Refuse("folder/standby-copy", "folder", dir)
	}
	return nil
}
