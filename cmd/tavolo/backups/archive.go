package backups

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"tavolo/cmd/tavolo/backups/backupstore"
	"tavolo/cmd/tavolo/datadir"
	"tavolo/cmd/tavolo/localfile"
	"tavolo/cmd/tavolo/terminal"
	"tavolo/pkg/storage/atomicfile"
	"tavolo/pkg/storage/sqlite"
)

// archive is one half of a backup: either the data (the event log and other stores) or the keys.
type archive struct {
	store    *backupstore.Store // holds the content of the files
	info     backupstore.List   // the backup's name, time and file list
	isNewest bool               // no later backup is in the folder
}

// addEntry adds a file or a whole subfolder of the data folder to the archive. entryPath is relative to the data
// folder. A missing entry is skipped.
func (a *archive) addEntry(ctx context.Context, layout Layout, entryPath string) error {
	dataDir := layout.dirForFile(entryPath)
	root, err := filepath.EvalSymlinks(filepath.Join(dataDir, entryPath)) // the entry may be a link to another disk
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}

	return filepath.WalkDir(root, func(path string, dirEntry fs.DirEntry, err error) error {
		if entryPath == datadir.AnswersFolder && errors.Is(err, fs.ErrNotExist) {
			return nil // the answers were deleted during the walk, because their questionnaire closed
		}
		if err != nil {
			return err
		}

		// copyKeys adds the key-encryption keys (KEKs) after the key databases.
		isKEK := entryPath == datadir.KeysFolder && strings.HasPrefix(dirEntry.Name(), filepath.Base(datadir.KEKFile))
		isUnfinishedAnswer := entryPath == datadir.AnswersFolder && atomicfile.IsTemporary(dirEntry.Name())
		if !dirEntry.Type().IsRegular() || isJournal(path) || isKEK || isUnfinishedAnswer {
			return nil
		}

		relative, err := filepath.Rel(root, path)
		if err != nil {
			return err
		}

		backupPath := filepath.Join(entryPath, relative)
		if layout.dirForFile(backupPath) != dataDir {
			return nil
		}

		file, err := a.addFile(ctx, backupPath, path)
		mayBeDeleted := entryPath == datadir.FilesFolder || entryPath == datadir.AnswersFolder ||
			atomicfile.IsTemporary(dirEntry.Name())
		if mayBeDeleted && errors.Is(err, fs.ErrNotExist) && !localfile.Exists(path) { // the server has just deleted it
			return nil
		}

		a.info.Files = append(a.info.Files, file)
		return err
	})
}

// isJournal reports whether SQLite keeps the file beside a database. The copy of the database needs none of them.
func isJournal(path string) bool {
	return strings.HasSuffix(path, "-wal") || strings.HasSuffix(path, "-shm") || strings.HasSuffix(path, "-journal")
}

// addFile stores a consistent snapshot of a SQLite database, even while it is being written. Any other file is written
// only if the store lacks it, so that the photos do not travel to rented storage again each night.
func (a *archive) addFile(ctx context.Context, backupPath, from string) (backupstore.File, error) {
	if filepath.Ext(from) == ".db" {
		return a.store.Add(backupPath, func(to string) error { return sqlite.Copy(ctx, from, to) })
	}

	content, err := os.ReadFile(from) // these files have a few megabytes at most
	if err != nil {
		return backupstore.File{}, err
	}

	return a.store.AddBytes(backupPath, content)
}

func (a *archive) close(dir, ownerDir string) error {
	if a.store == nil {
		return nil
	}
	return errors.Join(a.store.Close(), localfile.InheritOwner(dir, ownerDir))
}

// setDamagedListsAside takes the backups whose list is unreadable out of use, so that they block no restore and no
// pruning. Call it once a newer backup exists.
func (a *archive) setDamagedListsAside(t *terminal.Terminal) error {
	_, damaged, err := a.store.ReadableLists()
	for _, name := range damaged {
		t.Warn("cli/backup-list-set-aside", "name", name)
		err = errors.Join(err, a.store.SetAside(name))
	}
	return err
}

func (a *archive) countsAsText() (commits, workspaces string) {
	return terminal.Count("cli/n-commits", int(a.info.Commits())), terminal.Count("cli/n-workspaces", len(a.info.Logs))
}

// hasDecryptionKeys reports whether the archive contains the keys that decrypt names and texts. If services run
// separately, only the people service's folder has these keys.
func (a *archive) hasDecryptionKeys() bool { return a.has(datadir.KeysPart) }

func (a *archive) has(path string) bool {
	_, exists := a.file(path)
	return exists
}

// checksum returns "" for a file that the archive lacks.
func (a *archive) checksum(path string) string {
	file, _ := a.file(path)
	return file.SHA256
}

func (a *archive) file(path string) (file backupstore.File, exists bool) {
	i := slices.IndexFunc(a.info.Files, func(file backupstore.File) bool { return file.Path == path })
	if i < 0 {
		return backupstore.File{}, false
	}
	return a.info.Files[i], true
}

func (a *archive) restoreOnly(dir string, isWanted func(path string) bool) error {
	list := a.info
	list.Files = slices.DeleteFunc(slices.Clone(list.Files), func(file backupstore.File) bool { return !isWanted(file.Path) })
	return a.store.Restore(list, dir)
}
