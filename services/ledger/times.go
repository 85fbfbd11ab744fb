package ledger

import (
	"sync"
	"time"
)

// times assigns recorded times that never decrease within a workspace (INV-07). The log may store concurrent
// commits in any order, so these share one time; it advances only when no commit is in progress. Two ledgers can
// still differ by the skew of their clocks: the sequence defines the order, not the time.
type times struct {
	mu         sync.Mutex
	workspaces map[string]*workspaceClock
}

type workspaceClock struct {
	at       time.Time
	loaded   bool // at is not before the last time in the log
	inFlight int  // commands in progress with this time
	idle     *sync.Cond
}

// staleAfter is the age of a shared time from which new commands wait for those in progress: a few disk syncs.
const staleAfter = 50 * time.Millisecond

// begin returns the recorded time for a command. The caller must call done when the command is stored or has
// failed. begin calls last once per workspace, for the latest time in the log.
func (t *times) begin(ws string, clock func() time.Time, last func() (time.Time, error)) (at time.Time, done func(), err error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.workspaces == nil {
		t.workspaces = map[string]*workspaceClock{}
	}

	h := t.workspaces[ws]
	if h == nil {
		h = &workspaceClock{idle: sync.NewCond(&t.mu)}
		t.workspaces[ws] = h
	}

	if !h.loaded {
		t.mu.Unlock()
		before, err := last()
		t.mu.Lock()
		if err != nil {
			return time.Time{}, nil, err
		}
		if before.After(h.at) {
			h.at = before
		}
		h.loaded = true
	}

	for h.inFlight > 0 && clock().Sub(h.at) > staleAfter {
		h.idle.Wait()
	}

	if now := clock().UTC(); h.inFlight == 0 && now.After(h.at) {
		h.at = now
	}

	h.inFlight++

	return h.at, func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		if h.inFlight--; h.inFlight == 0 {
			h.idle.Broadcast()
		}
	}, nil
}
