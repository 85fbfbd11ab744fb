package upkeep

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Rooms is the history of free disk space, with one entry per day, oldest first. It is used to predict when the disk
// will be full. Its text form has one line per day, such as "2026-12-20 81234567".
type Rooms []Room

// Room is one daily measurement of free disk space.
type Room struct {
	Day  time.Time
	Free uint64 // in bytes
}

const (
	// maxHistoryDays is the number of days of free disk space that are kept. A month covers the cycles of meetings,
	// backups and log rotation.
	maxHistoryDays = 30
	// minHistoryDays is the number of days that a prediction needs. With fewer, a single large upload would predict a
	// full disk.
	minHistoryDays = 5
)

// ReadRooms parses the history of free disk space from the output of Rooms.String. It skips invalid and out-of-order
// lines, which at worst delays a prediction by a few days.
func ReadRooms(text string) (history Rooms) {
	for line := range strings.Lines(text) {
		dateText, freeText, _ := strings.Cut(strings.TrimSpace(line), " ")
		date, dateErr := time.Parse(time.DateOnly, dateText)
		freeBytes, freeErr := strconv.ParseUint(freeText, 10, 64)
		if dateErr != nil || freeErr != nil {
			continue
		}
		if len(history) == 0 || date.After(history[len(history)-1].Day) {
			history = append(history, Room{Day: date, Free: freeBytes})
		}
	}

	return history
}

func (history Rooms) String() string {
	var text strings.Builder
	for _, entry := range history {
		text.WriteString(entry.Day.Format(time.DateOnly) + " " + strconv.FormatUint(entry.Free, 10) + "\n")
	}
	return text.String()
}

// With returns the history with an entry for today's free disk space, limited to the newest maxHistoryDays entries, and
// true. If there already is an entry for today or a later day, it returns the unchanged history and false.
func (history Rooms) With(now time.Time, free uint64) (Rooms, bool) {
	today := now.UTC().Truncate(day)
	if len(history) > 0 && !today.After(history[len(history)-1].Day) {
		return history, false
	}
	history = append(slices.Clip(history), Room{Day: today, Free: free})
	excess := max(0, len(history)-maxHistoryDays)
	return history[excess:], true
}

// Lasts predicts the time until the disk is full, from the average rate at which free space has shrunk since the oldest
// entry. It returns 0 if the space is not shrinking or the history is too short.
func (history Rooms) Lasts(now time.Time, free uint64) time.Duration {
	if len(history) == 0 || free >= history[0].Free {
		return 0
	}

	daysObserved := now.Sub(history[0].Day).Hours() / 24
	if daysObserved < minHistoryDays {
		return 0
	}

	bytesPerDay := float64(history[0].Free-free) / daysObserved
	daysLeft := float64(free) / bytesPerDay
	const maxDays = 100 * 365
	return time.Duration(min(daysLeft, maxDays)) * day
}
