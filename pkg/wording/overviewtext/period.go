package overviewtext

import (
	"time"

	"tavolo/pkg/domain/italy"
)

// recentMonths keeps the year before in view until the secret answers of a new year have entered the totals.
const recentMonths = 6

// RecentSince returns the 1 January from which a page without a choice of period counts, given the latest moment that
// it covers.
func RecentSince(latest time.Time) time.Time {
	year := latest.In(italy.Zone).AddDate(0, -recentMonths, 0).Year()
	return time.Date(year, time.January, 1, 0, 0, 0, 0, italy.Zone)
}
