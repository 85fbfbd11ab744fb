package locale

import (
	"strconv"
	"time"

	"tavolo/pkg/domain/italy"
	"tavolo/pkg/text/catalogue"
)

// Day returns the Italian day of an instant, such as "5 March 2026".
func Day(lang string, instant time.Time) string {
	return DayAndMonth(lang, instant) + " " + strconv.Itoa(instant.In(italy.Zone).Year())
}

// DayAndMonth is Day without the year.
func DayAndMonth(lang string, instant time.Time) string {
	_, month, day := instant.In(italy.Zone).Date()
	return DayNumber(lang, day) + " " + catalogue.Pages.Say(lang, "page/month-"+strconv.Itoa(int(month)))
}

// DayNumber returns the day of a month as it stands before the month's name. Italian writes the first as "1°".
func DayNumber(lang string, day int) string {
	if day == 1 {
		return catalogue.Pages.Say(lang, "page/first-of-month")
	}
	return strconv.Itoa(day)
}

// Moment returns the Italian day and time of an instant.
func Moment(lang string, instant time.Time) string {
	return catalogue.Pages.Say(lang, "page/moment", "day", Day(lang, instant), "time", instant.In(italy.Zone).Format("15:04"))
}

// Deadline returns the last day of a deadline, which is a day (yyyy-mm-dd) or an instant (RFC 3339).
func Deadline(lang, deadline string) string {
	for _, layout := range []string{time.DateOnly, time.RFC3339} {
		if instant, err := time.ParseInLocation(layout, deadline, italy.Zone); err == nil {
			return Day(lang, instant)
		}
	}
	return deadline
}
