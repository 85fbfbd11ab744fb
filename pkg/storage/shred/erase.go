// Package shred overwrites files that contain keys before it removes them. File systems keep the content of freed
// blocks until they reuse them, so a raw disk image would still contain the keys. pkg/storage/sqlite does the same for the
// files that SQLite truncates and deletes. SECURITY.md lists disks that keep copies nevertheless.
package shred

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"
)

// Remove overwrites and removes a file. If overwriting fails, it still removes the file and returns the error. If
// the file has another hard link, the content is in use and Remove only removes this name.
func Remove(path string) error {
	return errors.Join(overwrite(path), os.Remove(path))
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}

// RemoveAll is Remove for a folder and everything in it. A missing folder is not an error.
func RemoveAll(folder string) error {
	err := filepath.WalkDir(folder, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || !entry.Type().IsRegular() {
			return err
		}
		return Remove(path)
	})

	return errors.Join(ignoreMissing(err), os.RemoveAll(folder))
}

// overwrite fills a regular file with zeros and syncs it. It leaves a file with other hard links unchanged.
func overwrite(path string) error {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() == 0 {
		return nil // nothing to overwrite; if the path is invalid, the caller's os.Remove reports that
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && stat.Nlink > 1 {
		return nil
	}

	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return fmt.Errorf("open file to overwrite it: %w", err)
	}

	_, err = io.CopyN(file, zeros{}, info.Size())
	return errors.Join(err, file.Sync(), file.Close())
}

// zeros is an endless reader of zero bytes.
type zeros struct{}

func (zeros) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}
