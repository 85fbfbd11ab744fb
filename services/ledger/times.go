package ledger

import (
	"context"
	"sync"
	"time"
)

// recordedTimes assigns the RecordedAt time of commits, so that it never decreases along a workspace's log (INV-07).
// Concurrent commits can reach the log in any order, so they all share one timestamp. That timestamp advances only
// while no commit is in progress.
//
// The clocks of two ledger processes can still differ, so only the sequence defines the order of commits.
type recordedTimes struct {
	mu         sync.Mutex
	workspaces map[string]*workspaceClock
}

// workspaceClock is the time that all commands in progress in one workspace share.
type workspaceClock struct {
	at                time.Time
	checkedAgainstLog bool       // at is known to be no earlier than the log's last commit
	inFlight          int        // number of commands in progress with this time
	idle              *sync.Cond // signalled when inFlight drops to 0
}

// maxTimestampLag limits how far the timestamp that concurrent commits share can fall behind the clock. Beyond it, new
// commands wait for the running ones, so that the timestamp can advance. It is about as long as a few disk syncs.
const maxTimestampLag = 50 * time.Millisecond

// beginRecording returns the RecordedAt time for a command's commits. The caller must call done when the command is
// stored or has failed.
func (l *Ledger) beginRecording(ctx context.Context, workspace string) (at time.Time, done func(), err error) {
	return l.timestamps.begin(workspace, l.clock, func() (time.Time, error) { return l.log.Recorded(ctx, workspace) })
}

// begin returns a commit timestamp that never decreases within a workspace, and a function to call when the commit is
// stored or has failed. Concurrent commits share one timestamp. On a workspace's first use, begin calls lastRecorded
// for the time of the last commit in its log.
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

	if !shared.checkedAgainstLog {
		t.mu.Unlock() // do not block other commands while reading the log
		lastCommitAt, err := lastRecorded()
		t.mu.Lock()
		if err != nil {
			return time.Time{}, nil, err
		}
		if lastCommitAt.After(shared.at) {
			shared.at = lastCommitAt
		}
		shared.checkedAgainstLog = true
	}

	// The timestamp can advance only while no commit uses it. If it is too old, wait for the running commits.
	for shared.inFlight > 0 && clock().Sub(shared.at) > maxTimestampLag {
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
