// Package hands runs functions on reused goroutines, whose stacks have already grown.
//
// Deprecated: use a go statement. Tavolo measured no gain from reusing goroutines.
package hands

import "sync"

// Hands is a worker pool that reuses goroutines. It is safe for concurrent use.
type Hands struct {
	work     chan func()
	stopped  chan struct{}
	idle     chan struct{} // one element per idle goroutine
	stopOnce sync.Once
}

// New returns a pool that keeps up to maxIdle idle goroutines. The number of busy goroutines is unlimited.
func New(maxIdle int) *Hands {
	return &Hands{work: make(chan func()), stopped: make(chan struct{}), idle: make(chan struct{}, maxIdle)}
}

// Do runs f on an idle goroutine or a new one and returns at once. A panic in f crashes the program, as in any
// goroutine.
func (h *Hands) Do(f func()) {
	select {
	case h.work <- f:
	default:
		go h.serve(f)
	}
}

// serve runs f, and then waits for more work unless the pool already has enough idle goroutines.
func (h *Hands) serve(f func()) {
	for {
		f()
		select {
		case h.idle <- struct{}{}: // take one of the slots for idle goroutines
		default:
			return // enough goroutines are idle
		}

		select {
		case f = <-h.work:
			<-h.idle // free the slot
		case <-h.stopped:
			return
		}
	}
}

// Rest stops the pool's idle goroutines. Do still works afterwards, by starting new goroutines.
func (h *Hands) Rest() { h.stopOnce.Do(func() { close(h.stopped) }) }
