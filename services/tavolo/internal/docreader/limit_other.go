//go:build !linux

package docreader

// limitMemory does nothing here: only the running time of the process is limited.
func limitMemory(uint64) {}
