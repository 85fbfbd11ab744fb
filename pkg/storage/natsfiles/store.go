package natsfiles

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/storage/filelock"
)

const (
	// storeMode denies other users of the machine access to the streams.
	storeMode = 0o700
	// lockFile is locked by the process that has the store open. nats-server itself takes no lock, and two servers
	// would destroy the store.
	lockFile = "tavolo.lock"
	// allowInMemoryEnv is the environment variable that allows a store on an in-memory file system. `task test` sets
	// it, because fsync takes no time in memory.
	allowInMemoryEnv = "TAVOLO_TEST_IN_MEMORY"
)

// Lock creates the JetStream store directory if necessary, and locks it for this process. It fails if the directory is
// world-writable, or if it is in memory and temporary is false. Closing the returned file releases the lock, as does
// the end of the process.
func Lock(dir string, temporary bool) (*os.File, error) {
	if err := os.MkdirAll(dir, storeMode); err != nil {
		return nil, fmt.Errorf("bus: create JetStream directory: %w", err)
	}

	info, err := os.Stat(dir)
	if err != nil {
		return nil, fmt.Errorf("bus: read permissions of JetStream directory: %w", err)
	}

	const worldWritable = 0o002
	if mode := info.Mode().Perm(); mode&worldWritable != 0 {
		return nil, fmt.Errorf("%w: all users may write %s; run chmod o-w on it or choose another directory",
			decider.Refuse("bus/store-writable", "mode", fmt.Sprintf("%04o", mode)), dir)
	}

	isInMemory, err := isOnRAMDisk(dir)
	if err != nil {
		return nil, fmt.Errorf("bus: detect file system of JetStream directory: %w", err)
	}
	if isInMemory && !temporary && os.Getenv(allowInMemoryEnv) == "" {
		return nil, fmt.Errorf("%w: %s is in memory (tmpfs), so a power cut would erase it; use a folder on a disk",
			decider.Refuse("bus/store-volatile"), dir)
	}

	lock, err := filelock.Acquire(filepath.Join(dir, lockFile))
	if errors.Is(err, filelock.ErrInUse) {
		return nil, fmt.Errorf("%w: another process has locked %s; stop that process, or connect to it with --server",
			decider.Refuse("bus/store-in-use"), dir)
	}
	if err != nil {
		return nil, fmt.Errorf("bus: lock JetStream directory: %w", err)
	}

	return lock, nil
}
