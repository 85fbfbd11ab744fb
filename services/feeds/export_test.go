package feeds

import (
	"testing"
	"time"

	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/feeds/internal/summary"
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

// GatherNews returns the news up to the entry newest for a weekly list. Its last summary was considered at the Unix time
// checked, and went up to the entry cursor.
func (s *Service) GatherNews(filter *feedv1.PublicFilter, checked int64, cursor, newest uint64) (summary.News, error) {
	list := &feedv1.Follower{Filter: filter, Frequency: feedv1.Frequency_FREQUENCY_WEEKLY}
	return s.gatherNews(s.ctx, followerRow{Follower: list, checked: checked, cursor: cursor}, newest)
}
