//go:build !linux

package datadir

import (
	"fmt"
	"os"
	"syscall"
)

// fileIdentity returns a string that differs between a file and its copies: the inode. It returns "" on an error.
func fileIdentity(path string) string {
	info, err := os.Stat(path)
	if err != nil {
		return ""
	}

	stat, ok := info.Sys().(*syscall.Stat_t)
	if !ok {
		return ""
	}

	return fmt.Sprint(stat.Ino)
}
