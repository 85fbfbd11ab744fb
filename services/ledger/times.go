package ledger

import (
	"context"
	"sync"
	"time"
)

// recordedTimes assigns recorded times that never decrease within a workspace (INV-07). The log may store concurrent
// commits in any order, so these share one time; it advances only when no commit is in progress. Two ledgers can
// still differ by the skew of their clocks: the sequence defines the order, not the time.
type recordedTimes struct {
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

// beginRecording returns the recorded time for a command. The caller must call done when the command is stored or has
// failed.
func (l *Ledger) beginRecording(ctx context.Context, workspace string) (at time.Time, done func(), err error) {
	return l.times.begin(workspace, l.clock, func() (time.Time, error) { return l.log.Recorded(ctx, workspace) })
}

// begin implements beginRecording. It calls lastRecorded once per workspace, for the latest time in the log.
func (t *recordedTimes) begin(
	workspace string, clock func() time.Time, lastRecorded func() (time.Time, error),
) (at time.Time, done func(), err error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.workspaces == nil {
		t.workspaces = map[string]*workspaceClock{}
	}

	shared := t.workspaces[workspace]
	if shared == nil {
		shared = &workspaceClock{idle: sync.NewCond(&t.mu)}
		t.workspaces[workspace] = shared
	}

	if !shared.loaded {
		t.mu.Unlock()
		latest, err := lastRecorded()
		t.mu.Lock()
		if err != nil {
			return time.Time{}, nil, err
		}
		if latest.After(shared.at) {
			shared.at = latest
		}
		shared.loaded = true
	}

	for shared.inFlight > 0 && clock().Sub(shared.at) > staleAfter {
		shared.idle.Wait()
	}

	if now := clock().UTC(); shared.inFlight == 0 && now.After(shared.at) {
		shared.at = now
	}

	shared.inFlight++

	done = func() {
		t.mu.Lock()
		defer t.mu.Unlock()
		shared.inFlight--
		if shared.inFlight == 0 {
			shared.idle.Broadcast()
		}
	}

	return shared.at, done, nil
}
