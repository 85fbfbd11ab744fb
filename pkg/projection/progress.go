package projection

import (
	"sync"

	"tavolo/pkg/decider"
)

// followerState is how far a view has got in one workspace, and whether it is stuck.
type followerState struct {
	seq       uint64 // sequence of the last applied commit
	blockedBy error  // error that prevents applying the next commit, or nil
	stopped   bool   // the error is permanent, and the follower has exited
}

func (s followerState) code() string { return decider.CodeOf(s.blockedBy) }

// progress holds a followerState whose changes can be awaited. Only one goroutine at a time may change it.
type progress struct {
	mu      sync.Mutex // guards the fields below
	state   followerState
	changed chan struct{} // closed at the next change; nil while no caller waits
}

// watch returns the state and a channel that is closed when it changes.
func (p *progress) watch() (followerState, <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.changed == nil {
		p.changed = make(chan struct{})
	}
	return p.state, p.changed
}

// hasWaiters reports whether a caller of watch may be waiting for the next change.
func (p *progress) hasWaiters() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.changed != nil
}

func (p *progress) current() followerState {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state
}

func (p *progress) sequence() uint64 { return p.current().seq }

// advance records that the view has applied the commits up to seq, and clears any error.
func (p *progress) advance(seq uint64) (hadWaiters bool) { return p.set(followerState{seq: seq}) }

func (p *progress) setRetrying(err error) { p.set(followerState{seq: p.sequence(), blockedBy: err}) }

func (p *progress) setStopped(err error) {
	p.set(followerState{seq: p.sequence(), blockedBy: err, stopped: true})
}

// set replaces the state and wakes the callers of watch. It reports whether there were any.
func (p *progress) set(state followerState) (hadWaiters bool) {
	p.mu.Lock()
	defer p.mu.Unlock()

	p.state = state
	if p.changed == nil {
		return false
	}

	close(p.changed)
	p.changed = nil

	return true
}
