package node

import (
	"context"
	"errors"
	"runtime/debug"
	"sync"
	"time"
)

const (
	// maxRestarts is the number of consecutive restarts after disk write errors before Serve gives up.
	maxRestarts = 5
	// stableRunTime is how long the services must run without a write error before the restart count is reset.
	stableRunTime = time.Minute
)

// Serve runs the node until ctx ends, and then closes it.
//
// After a failed disk write, the embedded NATS server stores nothing until it is restarted. Serve therefore restarts
// all services at the same address. Clients can then read again, and can write as soon as there is disk space.
func Serve(ctx context.Context, n *Node) error {
	options := n.options
	if n.Gateway != nil {
		options.Listen = n.Gateway.Addr() // a restart must use the same port, even if port 0 was configured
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

		options.Logger.Error("serve: failed to write the event log to disk; restarting the services",
			"attempt", attempt, "error", writeErr)
		if err := n.Close(); err != nil {
			options.Logger.Warn("serve: failed to stop the services", "error", err)
		}

		if pause(ctx, time.Duration(attempt)*time.Second) != nil {
			return nil
		}

		var err error
		if n, err = Start(ctx, options); err != nil {
			return err
		}
		n.StartAlerts()
	}
}

const (
	// MemoryReleaseDelay is how long after start-up a server returns unused memory to the operating system. Otherwise
	// the Go runtime would keep half of that memory indefinitely.
	MemoryReleaseDelay = 2 * time.Second
	// logCacheTime is how long NATS caches the last block of each event log. That memory can be released only
	// afterwards.
	logCacheTime = 10 * time.Second
)

// releaseMemoryAfterStart schedules two calls of debug.FreeOSMemory. The first frees the memory that start-up used. The
// second follows when NATS has dropped its caches.
var releaseMemoryAfterStart = sync.OnceFunc(func() {
	time.AfterFunc(MemoryReleaseDelay, debug.FreeOSMemory)
	time.AfterFunc(logCacheTime+MemoryReleaseDelay, debug.FreeOSMemory)
})
