package projection

import (
	"sync"

	"tavolo/pkg/domain/decider"
)

// followerState is how far a view has got in one workspace, and whether it is stuck.
type followerState struct {
	seq       uint64 // sequence of the last applied commit
	blockedBy error  // error that prevents applying the next commit, or nil
	stopped   bool   // the error is permanent, and the follower has exited
}

func (s followerState) code() string { return decider.CodeOf(s.blockedBy) }

// progressTracker tracks how far a view has applied the event log, and whether it is stuck. Other goroutines can wait
// for changes. Only one goroutine at a time may change it.
type progressTracker struct {
	mu      sync.Mutex // guards the fields below
	state   followerState
	changed chan struct{} // closed at the next change; nil while no caller waits
}

func (p *progressTracker) watch() (followerState, <-chan struct{}) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.changed == nil {
		p.changed = make(chan struct{})
	}
	return p.state, p.changed
}

func (p *progressTracker) hasWaiters() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.changed != nil
}

func (p *progressTracker) current() followerState {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.state
}

func (p *progressTracker) sequence() uint64 { return p.current().seq }

// advance records that the view has applied the commits up to seq, and clears any error. It reports whether any
// goroutine was waiting for a change.
func (p *progressTracker) advance(seq uint64) (hadWaiters bool) {
	return p.set(followerState{seq: seq})
}

func (p *progressTracker) setRetrying(err error) {
	p.set(followerState{seq: p.sequence(), blockedBy: err})
}

func (p *progressTracker) setStopped(err error) {
	p.set(followerState{seq: p.sequence(), blockedBy: err, stopped: true})
}

// set replaces the state and wakes the callers of watch. It reports whether there were any.
func (p *progressTracker) set(state followerState) (hadWaiters bool) {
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
