//go:build !linux

package datadir

import (
	"fmt"
	"os"
	"syscall"
)

// identity distinguishes a file from its copies by its inode.
func identity(path string) string {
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
