package sandbox

import "golang.org/x/sys/unix"

func limitMemory(bytes uint64) {
	// If setting the limit fails, the parent's timeout still bounds the process.
	_ = unix.Setrlimit(unix.RLIMIT_DATA, &unix.Rlimit{Cur: bytes, Max: bytes})
}
