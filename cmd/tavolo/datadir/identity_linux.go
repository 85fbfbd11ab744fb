package datadir

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// fileIdentity returns a string that differs between a file and its copies: the inode and, if the file system records
// it, the creation time. It returns "" on an error.
func fileIdentity(path string) string {
	var stat unix.Statx_t
	if err := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_INO|unix.STATX_BTIME, &stat); err != nil {
		return ""
	}
	return fmt.Sprintf("%d %d.%09d", stat.Ino, stat.Btime.Sec, stat.Btime.Nsec)
}
