package summary

import (
	"time"

	"tavolo/pkg/domain/italy"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

const sendingHour = 7

// NextDue returns the next Monday or first day of a month after now, at seven in the Italian morning.
func NextDue(frequency feedv1.Frequency, now time.Time) time.Time {
	year, month, day := now.In(italy.Zone).Date()
	for ; ; day++ {
		due := time.Date(year, month, day, sendingHour, 0, 0, 0, italy.Zone)
		isSendingDay := due.Weekday() == time.Monday
		if frequency == feedv1.Frequency_FREQUENCY_MONTHLY {
			isSendingDay = due.Day() == 1
		}
		if isSendingDay && due.After(now) {
			return due
		}
	}
}

// PeriodBefore returns the start of the week or month that ends now.
func PeriodBefore(frequency feedv1.Frequency, now time.Time) time.Time {
	if frequency == feedv1.Frequency_FREQUENCY_MONTHLY {
		return now.AddDate(0, -1, 0)
	}
	return now.AddDate(0, 0, -7)
}
