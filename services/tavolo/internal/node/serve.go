package node

import (
	"context"
	"errors"
	"runtime/debug"
	"sync"
	"time"
)

const (
	// maxRestarts is how often in a row the services restart after the disk refused a write.
	maxRestarts = 5
	// stableRunTime is how long the services must run for that count to begin again.
	stableRunTime = time.Minute
)

// Serve runs the node until ctx ends, and closes it. After the disk refused a write of the log, the NATS server stores
// nothing until it restarts. So Serve restarts everything at the same address: clients can then read the record, and
// append to it as soon as there is disk space.
func Serve(ctx context.Context, n *Node) error {
	options := n.options
	if n.Gateway != nil {
		options.Listen = n.Gateway.Addr()
	}

	for attempt := 1; ; attempt++ {
		startedAt := time.Now()
		var writeErrors <-chan error
		if n.Server != nil {
			writeErrors = n.Server.Broken()
		}

		var writeErr error
		select {
		case <-ctx.Done():
			return n.Close()
		case writeErr = <-writeErrors:
		}

		if time.Since(startedAt) > stableRunTime {
			attempt = 1
		}
		if attempt > maxRestarts {
			return errors.Join(writeErr, n.Close())
		}

		options.Logger.Error("serve: failed to write the log; restarting the services", "attempt", attempt, "error", writeErr)
		if err := n.Close(); err != nil {
			options.Logger.Warn("serve: failed to stop the services", "error", err)
		}

		select {
		case <-ctx.Done():
			return nil
		case <-time.After(time.Duration(attempt) * time.Second):
		}

		var err error
		if n, err = Start(ctx, options); err != nil {
			return err
		}
	}
}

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
