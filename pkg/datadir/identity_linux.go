package datadir

import (
	"fmt"

	"golang.org/x/sys/unix"
)

// identity distinguishes a file from its copies: by its inode and, if the file system records it, its creation time.
func identity(path string) string {
	var stat unix.Statx_t
	if err := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_INO|unix.STATX_BTIME, &stat); err != nil {
		return ""
	}
	return fmt.Sprintf("%d %d.%09d", stat.Ino, stat.Btime.Sec, stat.Btime.Nsec)
}
