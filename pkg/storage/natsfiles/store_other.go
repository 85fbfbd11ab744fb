//go:build !linux

package natsfiles

// isOnRAMDisk would report whether a folder is on a file system such as tmpfs. Tavolo is operated only on Linux, so
// this stub for other systems always returns false.
func isOnRAMDisk(string) (bool, error) { return false, nil }
