package upkeep

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Rooms records the free disk space per day, to predict when the disk will be full. It is stored as text, one line
// per day: 2026-12-20 81234567.
type Rooms []Room

// Room is the free disk space on a day, in bytes.
type Room struct {
	Day  time.Time
	Free uint64
}

const (
	// maxDays is the number of days that are stored. A month covers meetings, backups and log rotation.
	maxDays = 30
	// minDays is the minimum number of days for a prediction. With fewer, a single large photo would predict a
	// full disk.
	minDays = 5
)

// ReadRooms parses the output of String and skips invalid lines. At worst there is no prediction for some days.
func ReadRooms(text string) (history Rooms) {
	for line := range strings.Lines(text) {
		day, free, _ := strings.Cut(strings.TrimSpace(line), " ")
		date, err := time.Parse(time.DateOnly, day)
		bytes, freeErr := strconv.ParseUint(free, 10, 64)
		if err != nil || freeErr != nil {
			continue
		}
		if len(history) == 0 || date.After(history[len(history)-1].Day) {
			history = append(history, Room{Day: date, Free: bytes})
		}
	}

	return history
}

func (history Rooms) String() string {
	var b strings.Builder
	for _, r := range history {
		b.WriteString(r.Day.Format(time.DateOnly) + " " + strconv.FormatUint(r.Free, 10) + "\n")
	}
	return b.String()
}

// With adds a day. If that day or a later one already has an entry, it returns the list unchanged and false.
func (history Rooms) With(now time.Time, free uint64) (Rooms, bool) {
	today := now.UTC().Truncate(day)
	if len(history) > 0 && !today.After(history[len(history)-1].Day) {
		return history, false
	}
	history = append(slices.Clip(history), Room{Day: today, Free: free})
	return history[max(0, len(history)-maxDays):], true
}

// Lasts predicts how long the free space lasts at the average rate so far. It returns 0 if the space is not
// shrinking or there are too few days.
func (history Rooms) Lasts(now time.Time, free uint64) time.Duration {
	if len(history) == 0 || free >= history[0].Free {
		return 0
	}

	days := now.Sub(history[0].Day).Hours() / 24
	if days < minDays {
		return 0
	}

	bytesPerDay := float64(history[0].Free-free) / days
	daysLeft := float64(free) / bytesPerDay
	return time.Duration(min(daysLeft, 36500)) * day // capped at a hundred years
}
