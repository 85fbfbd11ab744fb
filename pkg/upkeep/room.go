package upkeep

import (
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
func ReadRooms(text string) (all Rooms) {
	for line := range strings.Lines(text) {
		day, free, _ := strings.Cut(strings.TrimSpace(line), " ")
		at, err := time.Parse(time.DateOnly, day)
		bytes, wrong := strconv.ParseUint(free, 10, 64)
		if err == nil && wrong == nil && (len(all) == 0 || at.After(all[len(all)-1].Day)) {
			all = append(all, Room{at, bytes})
		}
	}

	return all
}

func (all Rooms) String() string {
	var b strings.Builder
	for _, r := range all {
		b.WriteString(r.Day.Format(time.DateOnly) + " " + strconv.FormatUint(r.Free, 10) + "\n")
	}
	return b.String()
}

// With adds a day. If that day or a later one already has an entry, it returns the list unchanged and false.
func (all Rooms) With(now time.Time, free uint64) (Rooms, bool) {
	today := now.UTC().Truncate(day)
	if len(all) > 0 && !today.After(all[len(all)-1].Day) {
		return all, false
	}
	all = append(all[:len(all):len(all)], Room{today, free})
	return all[max(0, len(all)-maxDays):], true
}

// Lasts predicts how long the free space lasts at the average rate so far. It returns 0 if the space is not
// shrinking or there are too few days.
func (all Rooms) Lasts(now time.Time, free uint64) time.Duration {
	if len(all) == 0 || free >= all[0].Free {
		return 0
	}

	days := now.Sub(all[0].Day).Hours() / 24
	if days < minDays {
		return 0
	}

	left := float64(free) / (float64(all[0].Free-free) / days)
	return time.Duration(min(left, 36500)) * day // capped at a hundred years
}
