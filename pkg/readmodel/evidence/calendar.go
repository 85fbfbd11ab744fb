package evidence

import (
	"time"

	"tavolo/pkg/domain/italy"
)

// This file decides to which month and quarter of the figures a moment belongs. Both begin at midnight in Italy.

const monthsPerQuarter = 3

// MaxZoneOffset is how long before midnight in UTC an Italian day ends, at most. The periods of many programs
// begin and end at midnight in UTC, and so reach this far into an Italian month.
const MaxZoneOffset = 2 * time.Hour

// MonthStart returns the start of the month that contains at.
func MonthStart(at time.Time) time.Time {
	year, month, _ := at.In(italy.Zone).Date()
	return time.Date(year, month, 1, 0, 0, 0, 0, italy.Zone)
}

func quarterStart(at time.Time) time.Time {
	month := MonthStart(at)
	return month.AddDate(0, -int(month.Month()-time.January)%monthsPerQuarter, 0)
}

func yearStart(at time.Time) time.Time {
	return time.Date(at.In(italy.Zone).Year(), time.January, 1, 0, 0, 0, 0, italy.Zone)
}

// LastMonth returns the start of the last month of a period that ends before to. A period that ends at midnight in UTC
// does not count as having the month whose first hours it includes.
func LastMonth(to time.Time) time.Time { return MonthStart(to.Add(-MaxZoneOffset - time.Nanosecond)) }
