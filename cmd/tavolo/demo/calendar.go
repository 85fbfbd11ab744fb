package demo

import "time"

const (
	day = 24 * time.Hour
	// shortestYear leaves more than a week between two meetings.
	shortestYear = 14 * week
)

// calendar puts all past meetings into one calendar year, so that the sheet of one year shows all of them. They
// move closer together to fit into the current year or, while that is too young, back into the year before.
type calendar struct {
	today time.Time
	// end stands for today in the past meetings' time, and week is the length of their week.
	end  time.Time
	week time.Duration
}

func newCalendar(now time.Time, meetings []meeting) calendar {
	first, last := time.Duration(meetings[0].WeeksAgo), time.Duration(meetings[len(meetings)-1].WeeksAgo)
	today := now.UTC().Truncate(day)
	newYear := time.Date(today.Year(), time.January, 1, 0, 0, 0, 0, time.UTC)

	c := calendar{today: today, end: today, week: week}
	if elapsed := today.Sub(newYear); elapsed >= shortestYear {
		c.week = min(week, (elapsed-day)/first)
	} else if latest := newYear.Add((last - 1) * week); today.After(latest) {
		c.end = latest
	}
	return c
}

// meetingTime returns when a meeting of that week begins. A negative argument counts real weeks from today.
func (c calendar) meetingTime(weeksAgo int) time.Time {
	date := c.today.Add(-time.Duration(weeksAgo) * week)
	if weeksAgo > 0 {
		date = c.end.Add(-time.Duration(weeksAgo) * c.week).Truncate(day)
	}
	return date.Add(meetingHour * time.Hour)
}
