// Package italy decides what a day is. Tavolo's meetings are in Italy, so a day begins and ends at midnight there,
// wherever the server or the reader is.
package italy

import (
	"time"
	_ "time/tzdata" // a container may lack the system's time zones
)

// Zone is the time zone of Italy.
var Zone = func() *time.Location {
	zone, err := time.LoadLocation("Europe/Rome")
	if err != nil {
		panic("load the embedded time zone of Italy: " + err.Error())
	}
	return zone
}()

// Day returns the day of a moment, as yyyy-mm-dd.
func Day(moment time.Time) string { return moment.In(Zone).Format(time.DateOnly) }

// ParseDay returns the first moment of a day that is written as yyyy-mm-dd.
func ParseDay(day string) (time.Time, error) { return time.ParseInLocation(time.DateOnly, day, Zone) }

// DaysBetween counts the midnights from one moment to another, as a reader does with a calendar.
func DaysBetween(from, to time.Time) int {
	dayNumber := func(moment time.Time) int64 {
		year, month, day := moment.In(Zone).Date()
		return time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Unix() / (24 * 60 * 60)
	}
	return int(dayNumber(to) - dayNumber(from))
}

// DayAfter returns the day that lies so many days after that of a moment, as yyyy-mm-dd.
func DayAfter(moment time.Time, days int) string { return Day(Noon(moment).AddDate(0, 0, days)) }

// StartOfDay returns the first moment of the day of a moment.
func StartOfDay(moment time.Time) time.Time {
	year, month, day := moment.In(Zone).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, Zone)
}

// Noon returns noon of the day of a moment. It stands for a whole day, because it has the same date in UTC.
func Noon(moment time.Time) time.Time {
	year, month, day := moment.In(Zone).Date()
	return time.Date(year, month, day, 12, 0, 0, 0, Zone)
}

// EndOfDay returns the first moment of the day after that of a moment.
func EndOfDay(moment time.Time) time.Time {
	year, month, day := moment.In(Zone).Date()
	return time.Date(year, month, day+1, 0, 0, 0, 0, Zone)
}
