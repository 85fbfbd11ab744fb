package filelock_test

import (
	"errors"
	"path/filepath"
	"syscall"
	"testing"

	"tavolo/pkg/storage/filelock"
)

func TestRelease_UnlocksWhileACopyIsOpen(t *testing.T) {
	t.Parallel()

	path := filepath.Join(t.TempDir(), "lock")
	first, err := filelock.Acquire(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := filelock.Acquire(path); !errors.Is(err, filelock.ErrInUse) {
		t.Fatalf("Acquire of a locked file: got %v, want %v", err, filelock.ErrInUse)
	}

	inherited, err := syscall.Dup(int(first.Fd())) // as a child process has it while it starts
	if err != nil {
		t.Fatal(err)
	}
	defer syscall.Close(inherited)

	if err := filelock.Release(first); err != nil {
		t.Fatal(err)
	}

	second, err := filelock.Acquire(path)
	if err != nil {
		t.Fatalf("Acquire after Release: got %v, want the lock", err)
	}
	_ = filelock.Release(second)
}
