//go:build !linux

package sandbox

// limitMemory does nothing on systems other than Linux. Only the parent's timeout bounds the process there.
func limitMemory(uint64) {}
