package edge

import (
	"fmt"
	"testing"
)

func TestTrackedAddressesAreLimited(t *testing.T) {
	t.Parallel()

	b := NewBuckets(0.001, 2, 100)
	for i := range 1000 {
		if !b.Allow(fmt.Sprintf("192.0.2.%d:%d", i, i)) {
			t.Fatalf("a new address is refused")
		}
		if len(b.limiters) > 100 {
			t.Fatalf("%d addresses are remembered", len(b.limiters))
		}
	}

	if !b.Allow("198.51.100.1:1") || !b.Allow("198.51.100.1:2") || b.Allow("198.51.100.1:3") {
		t.Error("one address has two tokens, whatever its ports")
	}
	if !b.Allow("no address") {
		t.Error("an address without a port has a bucket too")
	}
}
