package files

import (
	"net/http"
	"slices"
	"time"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

const (
	// recentPeriod is the period that the newest page of a feed covers, because many readers never request older pages.
	recentPeriod = 30 * 24 * time.Hour
	// maxRecentEntries limits that page, of about 3 kB per entry. Readers find the others on the older pages.
	maxRecentEntries = 1000
)

// recentEntries returns the requested page of a feed, newest entry first. Unless the request has a limit, the newest
// page has all entries of recentPeriod.
func recentEntries(
	r *http.Request, before uint64, pull func(before uint64) (*feedv1.PullResponse, error),
) (*feedv1.PullResponse, error) {
	page, err := pull(before)
	if err != nil || before > 0 || r.URL.Query().Has("limit") {
		return page, err
	}

	since := time.Now().Add(-recentPeriod)
	isRecent := func(e *feedv1.NumberedEntry) bool { return e.Entry.RecordedAt.AsTime().After(since) }
	lastBatch := page.Entries
	for page.More && len(page.Entries) < maxRecentEntries && slices.ContainsFunc(lastBatch, isRecent) {
		next, err := pull(lastBatch[len(lastBatch)-1].N)
		if err != nil {
			return nil, err
		}
		lastBatch = next.Entries
		page.Entries, page.More = append(page.Entries, lastBatch...), next.More
	}

	return page, nil
}

// linkedLimit returns the limit for the links of a page: 0 unless the request has one.
func linkedLimit(r *http.Request, limit uint32) uint64 {
	if r.URL.Query().Has("limit") {
		return uint64(limit)
	}
	return 0
}
