package main

import (
	"runtime/debug"
	"sync"
	"time"
)

const (
	// memoryReleaseDelay is how long after its start a server returns unused memory to the system. Otherwise Go would
	// keep half of that memory for good.
	memoryReleaseDelay = 2 * time.Second
	// logCacheTime is how long NATS caches the ends of the logs. The server returns memory again after that.
	logCacheTime = 10 * time.Second
)

// releaseMemoryAfterStart returns the memory that only the start needed.
var releaseMemoryAfterStart = sync.OnceFunc(func() {
	time.AfterFunc(memoryReleaseDelay, debug.FreeOSMemory)
	time.AfterFunc(logCacheTime+memoryReleaseDelay, debug.FreeOSMemory)
})
