package health

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// Rooms is the history of how much room (free space) the disk had, with one entry per day, oldest first. It is used to
// predict when the disk will be full. Its text form has one line per day, such as "2026-12-20 81234567".
type Rooms []Room

// Room is one day's measurement of the room (free space) that is left on the disk.
type Room struct {
	Day  time.Time // UTC
	Free uint64    // bytes
}

const (
	// maxHistoryDays is how many daily measurements of free disk space are kept. A month covers the cycles of meetings,
	// backups and log rotation.
	maxHistoryDays = 30
	// minHistoryDays is the number of days that a prediction needs. With fewer, a single large upload would predict a
	// full disk.
	minHistoryDays = 5
)

// ReadRooms parses daily measurements of the room (free space) on the disk, from lines such as "2026-12-20 81234567".
// It skips invalid and out-of-order lines, which at worst delays the prediction of a full disk by a few days.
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

// String formats the history of free disk space with one line per day: the date and the number of free bytes.
func (history Rooms) String() string {
	var text strings.Builder
	for _, entry := range history {
		text.WriteString(entry.Day.Format(time.DateOnly) + " " + strconv.FormatUint(entry.Free, 10) + "\n")
	}
	return text.String()
}

// With returns the history of free disk space with today's measurement added, limited to maxHistoryDays entries. The
// boolean reports whether the history changed. It is false if today or a later day already has an entry.
func (history Rooms) With(now time.Time, freeBytes uint64) (Rooms, bool) {
	today := now.UTC().Truncate(day)
	if len(history) > 0 && !today.After(history[len(history)-1].Day) {
		return history, false
	}
	history = append(slices.Clip(history), Room{Day: today, Free: freeBytes})
	excess := max(0, len(history)-maxHistoryDays)
	return history[excess:], true
}

// TimeUntilFull predicts how long the free disk space lasts. history holds daily measurements of that space, and the
// prediction uses the average loss per day. It returns 0 if the space is not shrinking or the history is too short.
func (history Rooms) TimeUntilFull(now time.Time, freeBytes uint64) time.Duration {
	if len(history) == 0 || freeBytes >= history[0].Free {
		return 0
	}

	daysObserved := now.Sub(history[0].Day).Hours() / 24
	if daysObserved < minHistoryDays {
		return 0
	}

	bytesPerDay := float64(history[0].Free-freeBytes) / daysObserved
	daysLeft := float64(freeBytes) / bytesPerDay
	const maxDays = 100 * 365
	return time.Duration(min(daysLeft, maxDays)) * day
}
