package standby

import (
	"testing"
	"time"
)

// The standby reads a renewal 8 s after the one before it, because an election came between.
func TestLeaseWatch_DatesRenewalBeforeElection(t *testing.T) {
	t.Parallel()

	start := time.Now()
	before := leaseState{ProcessID: "a", LeaderUptime: time.Minute}
	for name, tc := range map[string]struct {
		before leaseState
		term   string
		seq    uint64
		later  time.Duration // by the leader's clock
		want   time.Duration
	}{
		"written before the election": {before, "a", 8, time.Second, time.Second},
		"written after it":            {before, "a", 8, 9 * time.Second, 8 * time.Second},
		"by another process":          {before, "b", 8, time.Second, 8 * time.Second},
		"after one that was not read": {before, "a", 9, time.Second, 8 * time.Second},
		"by an earlier version":       {leaseState{ProcessID: "a"}, "a", 8, 0, 8 * time.Second},
	} {
		watch := leaseWatch{leaseState: tc.before, seq: 7, firstSeenAt: start}
		watch.noteFailedRead()
		end := start.Add(8 * time.Second)
		renewal := leaseState{ProcessID: tc.term, LeaderUptime: tc.before.LeaderUptime + tc.later}
		watch.observe(renewal, tc.seq, end, end, true)
		if got := watch.expiryCountsFrom.Sub(start); got != tc.want {
			t.Errorf("%s: written after %v, want %v", name, got, tc.want)
		}
	}
}

// After an election, the first read can still return the older renewal. The last one arrives with the next read.
func TestLeaseWatch_DatesRenewalThatAppearsOneReadLate(t *testing.T) {
	t.Parallel()

	older := leaseState{ProcessID: "a", LeaderUptime: time.Minute}
	last := leaseState{ProcessID: "a", LeaderUptime: time.Minute + time.Second}
	start := time.Now()
	afterElection := start.Add(8 * time.Second)

	for _, leaderSilent := range []bool{true, false} {
		var watch leaseWatch
		watch.observe(older, 7, start, start, false)
		watch.noteFailedRead()
		watch.observe(older, 7, afterElection, afterElection, leaderSilent)

		if expired := watch.observe(last, 8, afterElection, afterElection, leaderSilent); expired != leaderSilent {
			t.Errorf("leader silent: %v; the lease expired: %v, want %v", leaderSilent, expired, leaderSilent)
		}
	}
}
