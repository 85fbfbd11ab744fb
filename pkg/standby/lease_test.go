package standby

import (
	"testing"
	"time"
)

// The standby reads a renewal 8 s after the one before it, because an election came between.
func TestSighting_DatesRenewalBeforeElection(t *testing.T) {
	t.Parallel()

	start := time.Now()
	before := sighting{state{Term: "a", Begun: time.Minute}, 7, start}
	for name, tc := range map[string]struct {
		before sighting
		term   string
		seq    uint64
		later  time.Duration // by the leader's clock
		want   time.Duration
	}{
		"written before the election": {before, "a", 8, time.Second, time.Second},
		"written after it":            {before, "a", 8, 9 * time.Second, 8 * time.Second},
		"by another process":          {before, "b", 8, time.Second, 8 * time.Second},
		"after one that was not read": {before, "a", 9, time.Second, 8 * time.Second},
		"by an earlier version":       {sighting{state{Term: "a"}, 7, start}, "a", 8, 0, 8 * time.Second},
	} {
		s := sighting{state{Term: tc.term, Begun: tc.before.Begun + tc.later}, tc.seq, start.Add(8 * time.Second)}
		if got := s.begunBy(tc.before).Sub(start); got != tc.want {
			t.Errorf("%s: begunBy = %v, want %v", name, got, tc.want)
		}
	}
}
