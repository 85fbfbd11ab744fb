// Package inflight lets a service wait for work that it does not start itself, such as the callbacks of a library or
// of a timer. A sync.WaitGroup is not enough for that, because such work can still begin while the service waits.
package inflight

import "sync"

// Gate counts running work, and admits none once it is closed. The zero value is an open gate.
type Gate struct {
	mu       sync.Mutex // guards isClosed, and keeps running.Add from following running.Wait
	isClosed bool
	running  sync.WaitGroup
}

// Enter counts one piece of work as running until Leave is called. It returns false if the gate is closed.
func (g *Gate) Enter() bool {
	g.mu.Lock()
	defer g.mu.Unlock()

	if g.isClosed {
		return false
	}
	g.running.Add(1)
	return true
}

// Leave ends the work that Enter admitted.
func (g *Gate) Leave() { g.running.Done() }

// Close refuses all further work, and returns at once.
func (g *Gate) Close() {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.isClosed = true
}

// Drain closes the gate and waits for the running work. It may be called more than once.
func (g *Gate) Drain() {
	g.Close()
	g.running.Wait()
}
