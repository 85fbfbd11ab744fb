package backups

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"tavolo/pkg/storage/atomicfile"
)

// moveEntry durably moves a file or a folder to the same relative path below toDir, also to another disk. A missing
// entry is skipped.
func moveEntry(entry, fromDir, toDir string) error {
	from, to := filepath.Join(fromDir, entry), filepath.Join(toDir, entry)
	if _, err := os.Lstat(from); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}

	err := os.Rename(from, to)
	if errors.Is(err, syscall.EXDEV) {
		err = copyWhole(from, to)
	}
	for dir := entry; err == nil && dir != "."; {
		dir = filepath.Dir(dir)
		err = atomicfile.SyncDir(filepath.Join(toDir, dir))
	}
	if err != nil {
		return fmt.Errorf("%s: %w", entry, err)
	}

	return errors.Join(os.RemoveAll(from), atomicfile.SyncDir(filepath.Dir(from)))
}

// copyWhole gives the copy its name only once it is complete.
func copyWhole(from, to string) error {
	partial := filepath.Join(filepath.Dir(to), "."+filepath.Base(to))
	if err := os.RemoveAll(partial); err != nil {
		return err
	}

	err := filepath.WalkDir(from, func(path string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}

		target := partial + path[len(from):]
		if entry.IsDir() {
			return errors.Join(os.Mkdir(target, 0o700), atomicfile.SyncDir(filepath.Dir(target)))
		}
		return atomicfile.WriteFunc(target, func(file *os.File) error {
			source, err := os.Open(path)
			if err != nil {
				return err
			}
			_, err = io.Copy(file, source)
			return errors.Join(err, source.Close())
		})
	})
	if err != nil {
		return err
	}
	return os.Rename(partial, to)
}
