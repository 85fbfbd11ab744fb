package views

import (
	"context"
	"sync"
	"time"

	"tavolo/pkg/bus"
)

// maxWarmUpDelay is how long the cache warm-up yields to running queries before it continues with the next workspace.
// Without this limit, constant queries about one meeting would stop the warm-up of all workspaces.
const maxWarmUpDelay = 200 * time.Millisecond

// queryCounter counts the running queries, so that background work can wait for a pause.
type queryCounter struct {
	mu      sync.Mutex // guards the fields below
	running int
	idle    chan struct{} // closed when running returns to 0; nil if no goroutine waits
}

func (c *queryCounter) wrap(handler bus.Handler) bus.Handler {
	return func(ctx context.Context, data []byte) ([]byte, error) {
		c.add(1)
		defer c.add(-1)
		return handler(ctx, data)
	}
}

// add wakes the callers of waitForIdle when the count reaches 0.
func (c *queryCounter) add(delta int) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.running += delta
	if c.running == 0 && c.idle != nil {
		close(c.idle)
		c.idle = nil
	}
}

func (c *queryCounter) waitForIdle(ctx context.Context, timeout time.Duration) {
	c.mu.Lock()
	if c.running > 0 && c.idle == nil {
		c.idle = make(chan struct{})
	}
	allQueriesDone := c.idle
	c.mu.Unlock()

	if allQueriesDone != nil {
		select {
		case <-allQueriesDone:
		case <-time.After(timeout):
		case <-ctx.Done():
		}
	}
}
