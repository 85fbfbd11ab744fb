// Package filelock keeps two processes from using one folder, with an exclusive lock on the folder or on a file in it.
package filelock

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
	"time"
)

// ErrInUse is returned by Acquire if the file is already locked.
var ErrInUse = errors.New("the file is locked by another process")

// IsHeld holds a lock for a moment, so Acquire tries a few times before it gives up.
const attempts, retryPause = 5, 10 * time.Millisecond

// Acquire opens or creates the file at path and locks it. It does not wait for another holder: if the file stays
// locked, it returns ErrInUse. The lock lasts until Release is called or the process exits.
func Acquire(path string) (*os.File, error) { return acquire(path, os.O_CREATE|os.O_RDWR) }

// AcquireFolder is like Acquire, but locks an existing folder. It does not follow a symbolic link.
func AcquireFolder(dir string) (*os.File, error) {
	return acquire(dir, os.O_RDONLY|syscall.O_DIRECTORY|syscall.O_NOFOLLOW)
}

func acquire(path string, openFlags int) (*os.File, error) {
	file, err := os.OpenFile(path, openFlags, 0o600)
	if err != nil {
		return nil, err
	}

	for attempt := 1; ; attempt++ {
		switch err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); {
		case err == nil:
			return file, nil
		case !errors.Is(err, syscall.EWOULDBLOCK):
			return nil, errors.Join(fmt.Errorf("lock %s: %w", path, err), file.Close())
		case attempt == attempts:
			_ = file.Close()
			return nil, ErrInUse
		}
		time.Sleep(retryPause)
	}
}

// IsHeld reports whether a process has locked the file at path. It creates nothing.
func IsHeld(path string) (bool, error) {
	file, err := os.Open(path)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	if err != nil {
		return false, err
	}

	err = syscall.Flock(int(file.Fd()), syscall.LOCK_SH|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return true, file.Close()
	}
	return false, errors.Join(err, Release(file))
}

// Release unlocks and closes a file from Acquire. Closing alone is not enough: a child process that is just starting
// has a copy of every open file, and that copy would keep the lock for a moment.
func Release(file *os.File) error {
	return errors.Join(syscall.Flock(int(file.Fd()), syscall.LOCK_UN), file.Close())
}
