package live

import (
	"testing"
	"time"
)

func TestThrottleInterval_GrowsWithReadersAndSize(t *testing.T) {
	t.Parallel()

	for name, c := range map[string]struct {
		subscribers, bytes int
		want               time.Duration
	}{
		"the usual group":                {9, 5_000, 250 * time.Millisecond},
		"a hall":                         {300, 20_000, 700 * time.Millisecond},
		"a facilitator's list of a hall": {1, 60_000, time.Second},
	} {
		if got := DefaultLimits.throttleInterval(c.subscribers, c.bytes); got != c.want {
			t.Errorf("%s: interval = %v, want %v", name, got, c.want)
		}
	}
}
