package datadir

import "testing"

func TestLowSpaceWarnsBeforeDiskIsFull(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		free, total uint64
		low         bool
	}{{1 << 30, 100 << 30, true}, {3 << 30, 100 << 30, false}, {1 << 30, 8 << 30, false}, {500 << 20, 8 << 30, true}} {
		if err := lowSpaceRefusal(tc.free, tc.total); (err != nil) != tc.low {
			t.Errorf("%d MB free of %d: warning = %v, want one: %v", tc.free>>20, tc.total>>20, err, tc.low)
		}
	}
}
