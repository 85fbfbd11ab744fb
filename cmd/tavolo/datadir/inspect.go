package datadir

import (
	"io/fs"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// IsLow reports whether a disk is low on space: it has less than 2 GiB free, and less than a tenth of its total size.
func IsLow(free, total uint64) bool { return free < min(lowSpaceBytes, total/lowSpaceDivisor) }

// SameDisk reports whether two existing paths are on one file system.
func SameDisk(a, b string) bool {
	var first, second unix.Stat_t
	return unix.Stat(a, &first) == nil && unix.Stat(b, &second) == nil && first.Dev == second.Dev
}

// ForeignFile returns a file in the data folder that does not belong to the folder's owner, as happens after running
// tavolo with sudo. found is always false if root owns the folder.
func ForeignFile(dir string) (path string, found bool) {
	folderOwner := Owner(dir + string(filepath.Separator)) // the trailing separator resolves dir if it is a symlink
	for _, entry := range Entries {
		_ = filepath.WalkDir(filepath.Join(dir, entry), func(filePath string, info fs.DirEntry, err error) error {
			if err != nil || info.Type()&fs.ModeSymlink != 0 {
				return nil
			}
			if uid := Owner(filePath); uid >= 0 && uid != folderOwner {
				path, found = filePath, true
				return fs.SkipAll
			}
			return nil
		})
	}

	return path, found && folderOwner > 0 // uid 0 is root, which can use the files of every user
}
