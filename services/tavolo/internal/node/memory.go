package node

import (
	"runtime/debug"
	"sync"
	"time"
)

const (
	// MemoryReleaseDelay is how long after its start a server returns unused memory to the system. Otherwise Go would
	// keep half of that memory for good.
	MemoryReleaseDelay = 2 * time.Second
	// logCacheTime is how long NATS caches the ends of the logs. The server returns memory again after that.
	logCacheTime = 10 * time.Second
)

// releaseMemoryAfterStart returns the memory that only the start needed.
var releaseMemoryAfterStart = sync.OnceFunc(func() {
	time.AfterFunc(MemoryReleaseDelay, debug.FreeOSMemory)
	time.AfterFunc(logCacheTime+MemoryReleaseDelay, debug.FreeOSMemory)
})
