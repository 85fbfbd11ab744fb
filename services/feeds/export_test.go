package feeds

import (
	"testing"
	"time"
)

// LimitScanRows lowers the number of rows that one scan reads, until the test ends.
func LimitScanRows(t testing.TB, n int) {
	previous := maxScanRows
	maxScanRows = n
	t.Cleanup(func() { maxScanRows = previous })
}

// EndRequestsAfter shortens the requests of readers on NATS, until the test ends.
func EndRequestsAfter(t testing.TB, d time.Duration) {
	previous := requestDuration
	requestDuration = d
	t.Cleanup(func() { requestDuration = previous })
}

// DeliverNext runs one step of a webhook's deliveries, and returns the pause before the next step.
func (s *Service) DeliverNext(webhookID string) (time.Duration, error) {
	return s.deliverNext(s.ctx, webhookID)
}
