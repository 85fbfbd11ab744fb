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

// HasSentSummary reports whether the service has recorded a summary of any list.
func (s *Service) HasSentSummary() (bool, error) {
	lists, err := s.followers.read(s.ctx, `checked > 0`)
	return len(lists) > 0, err
}

// SendSummary sends the summary of the only list, whether or not it is due, and returns the sequences of its entries.
func (s *Service) SendSummary() (sequences []uint64, err error) {
	lists, err := s.followers.read(s.ctx, `confirmed > 0`)
	if err != nil {
		return nil, err
	}

	news, _, err := s.gatherNews(s.ctx, lists[0], maxEntryNumber)
	if err != nil {
		return nil, err
	}
	for _, entry := range news.Entries {
		sequences = append(sequences, entry.Sequence)
	}
	return sequences, s.sendSummary(s.ctx, lists[0])
}

// GatherNews returns the news up to the entry newest for a weekly list. Its last summary was considered at the Unix time
// checked, and went up to the entry cursor.
func (s *Service) GatherNews(filter *feedv1.PublicFilter, checked int64, cursor, newest uint64) (summary.News, error) {
	list := &feedv1.Follower{Filter: filter, Frequency: feedv1.Frequency_FREQUENCY_WEEKLY}
	news, _, err := s.gatherNews(s.ctx, followerRow{Follower: list, checked: checked, cursor: cursor}, newest)
	return news, err
}
