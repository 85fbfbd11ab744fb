// Package atomicfile writes files that survive a crash whole or not at all.
//
// When a function returns without an error, the content and the name of the file are on the disk. Only the owner can
// read the file.
package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/renameio/v2"
)

// Write creates or replaces the file at path.
func Write(path string, content []byte) error {
	return WriteFunc(path, func(file *os.File) error {
		_, err := file.Write(content)
		return err
	})
}

// WriteFunc creates or replaces the file at path with a temporary file beside it, which fill writes. If fill
// fails, the file at path stays as it was.
func WriteFunc(path string, fill func(*os.File) error) error {
	pending, err := newPendingFile(path)
	if err != nil {
		return err
	}
	defer pending.Cleanup()

	if err := fill(pending.File); err != nil {
		return fmt.Errorf("write %s: %w", filepath.Base(path), err)
	}
	if err := pending.CloseAtomicallyReplace(); err != nil {
		return fmt.Errorf("replace %s: %w", filepath.Base(path), err)
	}

	return SyncDir(filepath.Dir(path))
}

// WriteIfMissing creates the file at path, unless another process has created it first.
func WriteIfMissing(path string, content []byte) error {
	pending, err := newPendingFile(path)
	if err != nil {
		return err
	}
	defer pending.Cleanup()

	_, err = pending.Write(content)
	if err := errors.Join(err, pending.Sync()); err != nil {
		return fmt.Errorf("write %s: %w", filepath.Base(path), err)
	}

	// Unlike a rename, a link never replaces a file. A file system without links gets the rename.
	if err := os.Link(pending.Name(), path); err != nil && !errors.Is(err, fs.ErrExist) {
		if err := pending.CloseAtomicallyReplace(); err != nil {
			return fmt.Errorf("create %s: %w", filepath.Base(path), err)
		}
	}

	return SyncDir(filepath.Dir(path))
}

// newPendingFile creates the temporary file beside path. In the system's folder for temporary files, which the
// library prefers, a crash could leave a key behind.
func newPendingFile(path string) (*renameio.PendingFile, error) {
	pending, err := renameio.NewPendingFile(path, renameio.WithTempDir(filepath.Dir(path)))
	if err != nil {
		return nil, fmt.Errorf("create temporary file for %s: %w", filepath.Base(path), err)
	}

	return pending, nil
}

// IsTemporary reports whether a file name can be that of a temporary file, which a crash may leave behind.
func IsTemporary(name string) bool { return strings.HasPrefix(name, ".") }

// SyncDir makes the names in folders durable, after a file in them was created, renamed or removed.
func SyncDir(folders ...string) error {
	for _, name := range folders {
		folder, err := os.Open(name)
		if err == nil {
			err = errors.Join(folder.Sync(), folder.Close())
		}
		if err != nil {
			return fmt.Errorf("sync folder: %w", err)
		}
	}

	return nil
}
