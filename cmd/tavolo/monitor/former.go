package monitor

import (
	"encoding/json"
	"path/filepath"
	"slices"
	"time"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/pkg/domain/decider"
	"tavolo/pkg/ops/health"
)

// No backup prunes a folder that is no longer used, so its keys would open erased texts for ever.

// FormerFolders are the folders into which an installation once backed up, and which may still have backups.
type FormerFolders []backupstore.FormerFolder

// ReadFormerFolders returns the former backup folders that are stored in a data folder.
func ReadFormerFolders(dataDir string) (former FormerFolders) {
	_ = json.Unmarshal([]byte(formerFolders.read(dataDir)), &former) // the next backup replaces a damaged file
	return former
}

// AllBackupFolders returns the former folders of a data folder together with those of its last backup.
func AllBackupFolders(dataDir string) FormerFolders {
	all, last := ReadFormerFolders(dataDir), ReadBackupFolders(dataDir)
	if last.DataBackupDir == "" {
		return all
	}

	return all.With(
		backupstore.FormerFolder{Dir: last.DataBackupDir, Newest: last.Newest, Mount: last.Mounts[last.DataBackupDir]},
		backupstore.FormerFolder{Dir: last.KeysDir, Newest: last.Newest, Mount: last.Mounts[last.KeysDir], HasKeys: true},
	)
}

// Write stores the former folders in a data folder.
func (f FormerFolders) Write(dataDir string) error { return formerFolders.writeJSON(dataDir, f) }

// With adds folders. Each replaces an entry with the same path.
func (f FormerFolders) With(folders ...backupstore.FormerFolder) FormerFolders {
	for _, folder := range folders {
		f = append(f.Without(folder.Dir), folder)
	}
	return f
}

// Without removes the folders with these paths.
func (f FormerFolders) Without(dirs ...string) FormerFolders {
	return slices.DeleteFunc(slices.Clone(f), func(folder backupstore.FormerFolder) bool {
		return slices.Contains(dirs, folder.Dir)
	})
}

// Remaining removes the folders that are empty, and those that are another name of a folder in use.
func (f FormerFolders) Remaining(inUse ...string) FormerFolders {
	return slices.DeleteFunc(f.Without(inUse...), func(folder backupstore.FormerFolder) bool {
		isGone, _ := lookAtBackupDisk(func() bool {
			isSame := func(dir string) bool { return localfile.IsSame(dir, folder.Dir) }
			return slices.ContainsFunc(inUse, isSame) || isEmptied(folder)
		})
		return isGone
	})
}

// isEmptied is false for a folder whose disk is not mounted.
func isEmptied(folder backupstore.FormerFolder) bool {
	nearest := folder.Dir
	for !localfile.Exists(nearest) && nearest != filepath.Dir(nearest) {
		nearest = filepath.Dir(nearest)
	}

	isOnItsDisk := folder.Mount == MountPoint(nearest) || folder.Mount == "" && nearest == folder.Dir
	return isOnItsDisk && backupstore.Read(folder.Dir).IsEmpty()
}

// PointTo notes in each former folder of keys where the backups go now, so that a restore from it finds the later
// erasures. It skips a folder that it cannot write, and one into which another Tavolo has backed up since.
func (f FormerFolders) PointTo(recordDir, keysDir string) {
	for _, folder := range f {
		if !folder.HasKeys {
			continue
		}

		_, _ = lookAtBackupDisk(func() error {
			store := backupstore.Read(folder.Dir)
			lists, _, err := store.ReadableLists()
			if len(lists) == 0 || folder.Newest != "" && lists[0].Name != folder.Newest {
				return err
			}
			if move, _ := store.Moved(); move.RecordDir == recordDir && move.KeysDir == keysDir {
				return nil
			}

			path, err := store.NoteMove(backupstore.Move{RecordDir: recordDir, KeysDir: keysDir, At: time.Now()})
			if err != nil {
				return err
			}
			return localfile.InheritOwner(path, folder.Dir)
		})
	}
}

// checkFormerFolders only advises about a former folder of the record, which may serve as an archive.
func (m *Monitor) checkFormerFolders() (findings []health.Matter) {
	for _, folder := range ReadFormerFolders(m.Dir).Remaining() {
		if folder.HasKeys {
			findings = append(findings, problem("backup", decider.Refuse("upkeep/former-keys", "folder", folder.Dir))...)
		} else {
			findings = append(findings, advice("backup", "upkeep/former-record", "folder", folder.Dir)...)
		}
	}
	return findings
}
