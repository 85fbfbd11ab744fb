package feeds

import (
	"testing"
	"time"
)

// ScanAtMost lowers the number of rows that one scan reads, until the test ends.
func ScanAtMost(t testing.TB, n int) {
	kept := scanMax
	scanMax = n
	t.Cleanup(func() { scanMax = kept })
}

// EndRequestsAfter shortens the requests of readers on NATS, until the test ends.
func EndRequestsAfter(t testing.TB, d time.Duration) {
	kept := requestDuration
	requestDuration = d
	t.Cleanup(func() { requestDuration = kept })
}
