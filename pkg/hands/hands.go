// Package hands runs functions on reused goroutines, whose stacks have already grown.
//
// Deprecated: use a go statement. Tavolo measured no gain from reusing goroutines.
package hands

import "sync"

// Hands is a pool of reusable worker goroutines ("hands" as in "farm hands"). It is safe for concurrent use.
type Hands struct {
	jobs            chan func()
	poolStopped     chan struct{}
	idleWorkerSlots chan struct{} // one element per idle worker goroutine of the pool
	stopPoolOnce    sync.Once
}

// New returns a worker pool (Hands) that keeps up to maxIdle idle goroutines. Busy goroutines are not limited.
func New(maxIdle int) *Hands {
	return &Hands{
		jobs: make(chan func()), poolStopped: make(chan struct{}), idleWorkerSlots: make(chan struct{}, maxIdle),
	}
}

// Do runs f on an idle goroutine or a new one and returns at once. A panic in f crashes the program, as in any
// goroutine.
func (pool *Hands) Do(f func()) {
	select {
	case pool.jobs <- f:
	default:
		go pool.runWorker(f)
	}
}

func (pool *Hands) runWorker(f func()) {
	for {
		f()
		select {
		case pool.idleWorkerSlots <- struct{}{}:
		default:
			return
		}

		select {
		case f = <-pool.jobs:
			<-pool.idleWorkerSlots
		case <-pool.poolStopped:
			return
		}
	}
}

// Rest shuts down the worker pool: its idle goroutines exit. Do still works afterwards, by starting new goroutines.
func (pool *Hands) Rest() { pool.stopPoolOnce.Do(func() { close(pool.poolStopped) }) }
