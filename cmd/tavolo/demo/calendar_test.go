package demo

import (
	"testing"
	"time"

	"go.yaml.in/yaml/v3"
)

func TestCalendar_KeepsAllMeetingsInOneYear(t *testing.T) {
	t.Parallel()

	var year scenario
	if err := yaml.Unmarshal(yearFile, &year); err != nil {
		t.Fatal(err)
	}

	for now := time.Date(2028, time.January, 1, 0, 30, 0, 0, time.UTC); now.Year() == 2028; now = now.Add(day) {
		c := newCalendar(now, year.Meetings)
		first, last := c.meetingTime(year.Meetings[0].WeeksAgo), c.meetingTime(year.Meetings[len(year.Meetings)-1].WeeksAgo)
		if first.Year() != last.Year() || now.Sub(last) < day {
			t.Errorf("on %v the meetings run from %v to %v, want past days of one year", now, first, last)
		}
	}
}
