package main

import (
	"errors"
	"fmt"
	"hash/crc32"
	"os"
	"syscall"
)

// requiredMemory is the memory that the data folders of all tests together need at most, in bytes.
const requiredMemory = 2 << 30

// dataFolder creates the folder for all temporary files. It lies in memory if there is enough: tests sync thousands
// of small writes, and a disk would make them wait. It returns the environment that makes programs use this folder.
func dataFolder() (folder string, env []string, err error) {
	var memory syscall.Statfs_t
	const sharedMemory = "/dev/shm"
	if syscall.Statfs(sharedMemory, &memory) == nil && memory.Bavail*uint64(memory.Bsize) >= requiredMemory {
		if folder, err = createFolder(sharedMemory); err == nil {
			return folder, append(os.Environ(), "TMPDIR="+folder, "TAVOLO_TEST_IN_MEMORY=1"), nil
		}
	}

	if folder, err = createFolder(os.TempDir()); err != nil {
		return "", nil, fmt.Errorf("testall: create folder for temporary files: %w", err)
	}

	return folder, append(os.Environ(), "TMPDIR="+folder), nil
}

// createFolder creates a folder with the same name in each run of a project: Go keeps the result of a test only as long
// as the environment stays the same. The name is a new one if another run uses the folder, or was killed.
func createFolder(parent string) (string, error) {
	project, err := os.Getwd()
	if err != nil {
		return "", err
	}

	folder := fmt.Sprintf("%s/tavolo-tests-%08x", parent, crc32.ChecksumIEEE([]byte(project)))
	if err = os.Mkdir(folder, 0o755); errors.Is(err, os.ErrExist) {
		folder, err = os.MkdirTemp(parent, "tavolo-tests-")
	}
	if err != nil {
		return "", err
	}

	return folder, os.Chmod(folder, 0o755) // some tests run the program as another user
}
