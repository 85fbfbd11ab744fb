// Package atomicfile writes files atomically, so that a crash leaves either the old or the new content.
//
// When a function returns without an error, both the content and the directory entry are on disk. The files are
// readable only by their owner.
package atomicfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/google/renameio/v2"

	"tavolo/pkg/storage/failedwrites"
)

// Write creates or replaces the file at path.
func Write(path string, content []byte) error {
	return WriteFunc(path, func(file *os.File) error {
		_, err := file.Write(content)
		return err
	})
}

// WriteFunc atomically creates or replaces the file at path. fill writes the new content to a temporary file in the
// same directory. If fill fails, the file at path is unchanged.
func WriteFunc(path string, fill func(*os.File) error) (err error) {
	defer func() { failedwrites.NoteFile(path, 0, err) }()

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

// WriteIfMissing atomically creates the file at path. If the file already exists, it is left unchanged and the result
// is nil.
func WriteIfMissing(path string, content []byte) error {
	pending, err := newPendingFile(path)
	if err != nil {
		return err
	}
	defer pending.Cleanup()

	_, writeErr := pending.Write(content)
	if err := errors.Join(writeErr, pending.Sync()); err != nil {
		return fmt.Errorf("write %s: %w", filepath.Base(path), err)
	}

	// Use a hard link, because unlike a rename it never replaces an existing file.
	linkErr := os.Link(pending.Name(), path)
	if linkErr != nil && !errors.Is(linkErr, fs.ErrExist) {
		// The file system may not support hard links, so fall back to a rename.
		if err := pending.CloseAtomicallyReplace(); err != nil {
			return fmt.Errorf("create %s: %w", filepath.Base(path), err)
		}
	}

	return SyncDir(filepath.Dir(path))
}

// newPendingFile creates a temporary file in the directory of path. The library would otherwise prefer the system's
// temporary directory, where a crash could leave a secret key behind.
func newPendingFile(path string) (*renameio.PendingFile, error) {
	pending, err := renameio.NewPendingFile(path, renameio.WithTempDir(filepath.Dir(path)))
	if err != nil {
		return nil, fmt.Errorf("create temporary file for %s: %w", filepath.Base(path), err)
	}

	return pending, nil
}

// IsTemporary reports whether name could be a temporary file of this package, for example one left behind by a crash.
// The names of these files start with a dot.
func IsTemporary(name string) bool { return strings.HasPrefix(name, ".") }

// SyncDir flushes directories to disk. Call it after creating, renaming or removing a file, to make that change
// durable.
func SyncDir(paths ...string) error {
	for _, path := range paths {
		dir, err := os.Open(path)
		if err == nil {
			err = errors.Join(dir.Sync(), dir.Close())
		}
		if err != nil {
			return fmt.Errorf("flush directory to disk: %w", err)
		}
	}

	return nil
}
