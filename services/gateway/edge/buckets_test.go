package edge

import (
	"fmt"
	"testing"
)

func TestTrackedAddressesAreLimited(t *testing.T) {
	t.Parallel()

	buckets := NewBuckets(0.001, 2, 100)
	for i := range 1000 {
		if !buckets.Allow(fmt.Sprintf("192.0.2.%d:%d", i, i)) {
			t.Fatalf("Allow of new address %d = false, want true", i)
		}
		if len(buckets.limiters) > 100 {
			t.Fatalf("%d addresses are tracked, want at most 100", len(buckets.limiters))
		}
	}

	for port, want := range []bool{true, true, false} {
		if got := buckets.Allow(fmt.Sprint("198.51.100.1:", port)); got != want {
			t.Errorf("Allow number %d of one address = %v, want %v", port+1, got, want)
		}
	}
	if !buckets.Allow("no address") {
		t.Error("Allow of an address without a port = false, want true")
	}
}
