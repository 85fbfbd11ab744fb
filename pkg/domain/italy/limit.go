package italy

import "time"

// Limit says which moment a day stands for in a filter, be it in a URL or on the command line. Each includes the day.
type Limit int

const (
	// From begins a period, at the first moment of the day.
	From Limit = iota + 1
	// To ends a period before the next day.
	To
	// AsOf reads the record at the last second of the day. Midnight would apply what only begins on the next day.
	AsOf
)

// On returns the limit on the day of a moment.
func (l Limit) On(day time.Time) time.Time {
	switch l {
	case To:
		return EndOfDay(day)
	case AsOf:
		return EndOfDay(day).Add(-time.Second)
	}
	return StartOfDay(day)
}
