package failedwrites

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"syscall"
)

// minTestBytes exceeds an ordinary write, because a few bytes often fit on a disk that is full.
const minTestBytes = 1 << 20

var diskErrors = []syscall.Errno{syscall.ENOSPC, syscall.EDQUOT, syscall.EIO, syscall.EROFS, syscall.EACCES, syscall.EPERM}

// NoteFile records the result of a write to path, if err comes from the disk. size may be 0 for a small file.
func NoteFile(path string, size int, err error) {
	if errno, ok := errors.AsType[syscall.Errno](err); ok && slices.Contains(diskErrors, errno) {
		dir := filepath.Dir(path)
		NotePath(dir, func(context.Context) error { return TryFolder(dir, size) })
	}
}

// TryFolder writes and syncs at least size bytes in dir, or in its nearest parent that exists. It leaves no file.
func TryFolder(dir string, size int) error {
	file, err := os.CreateTemp(dir, ".write-test-")
	if parent := filepath.Dir(dir); errors.Is(err, fs.ErrNotExist) && parent != dir {
		return TryFolder(parent, size)
	}
	if err != nil {
		return err
	}

	removeErr := os.Remove(file.Name())
	_, err = io.CopyN(file, rand.Reader, int64(max(size, minTestBytes))) // a file system may compress zeros
	return errors.Join(removeErr, err, file.Sync(), file.Close())
}
