package files

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"time"

	feedv1 "tavolo/proto/tavolo/feed/v1"
)

const (
	// recentPeriod is how far back the newest page of a feed reaches. It is long because many feed readers never
	// request older pages.
	recentPeriod = 30 * 24 * time.Hour
	// maxRecentEntries limits the entries (about 3 kB each) on the newest page of a feed. The rest go to older pages.
	maxRecentEntries = 1000
)

// recentEntries returns a page of a feed, newest entry first. before is the entry number that the page starts below, or
// 0 for the newest page. If the newest page is requested without a limit, recentEntries calls fetchPage repeatedly
// until the result covers recentPeriod.
func (fl *Files) recentEntries(
	r *http.Request, before uint64, fetchPage func(before uint64) (*feedv1.PullResponse, error),
) (*feedv1.PullResponse, error) {
	page, err := fetchPage(before)
	if err != nil || before > 0 || r.URL.Query().Has("limit") {
		return page, err
	}

	since := fl.Now().Add(-recentPeriod)
	isRecent := func(e *feedv1.NumberedEntry) bool {
		return cmp.Or(page.ReleasedAt[e.N], e.Entry.RecordedAt).AsTime().After(since)
	}
	lastBatch := page.Entries
	for page.More && len(page.Entries) < maxRecentEntries && slices.ContainsFunc(lastBatch, isRecent) {
		next, err := fetchPage(lastBatch[len(lastBatch)-1].N)
		if err != nil {
			return nil, err
		}
		lastBatch = next.Entries
		page.Entries, page.More = append(page.Entries, lastBatch...), next.More
		if page.ReleasedAt == nil {
			page.ReleasedAt = next.ReleasedAt
		} else {
			maps.Copy(page.ReleasedAt, next.ReleasedAt)
		}
	}

	return page, nil
}

// explicitLimit returns limit if the request has a ?limit= parameter, and 0 otherwise. A feed repeats this value in its
// pagination links.
func explicitLimit(r *http.Request, limit uint32) uint64 {
	if r.URL.Query().Has("limit") {
		return uint64(limit)
	}
	return 0
}
