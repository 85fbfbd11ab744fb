// Package filelock keeps two processes from using one folder, with an exclusive lock on a file in that folder.
package filelock

import (
	"errors"
	"fmt"
	"os"
	"syscall"
)

// ErrInUse is returned by Acquire if the file is already locked.
var ErrInUse = errors.New("the file is locked by another process")

// Acquire opens or creates the file at path and locks it. It does not wait: if the file is already locked, it returns
// ErrInUse. The lock lasts until Release is called or the process exits.
func Acquire(path string) (*os.File, error) {
	file, err := os.OpenFile(path, os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, err
	}

	if err := syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = file.Close()
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, ErrInUse
		}
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}

	return file, nil
}

// Release unlocks and closes a file from Acquire. Closing alone is not enough: a child process that is just starting
// has a copy of every open file, and that copy would keep the lock for a moment.
func Release(file *os.File) error {
	return errors.Join(syscall.Flock(int(file.Fd()), syscall.LOCK_UN), file.Close())
}
