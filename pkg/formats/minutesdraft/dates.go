package minutesdraft

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"
)

// months maps the Italian and English names of the months, and their abbreviations, to the month.
var months = func() map[string]time.Month {
	monthByName := map[string]time.Month{}
	for i, names := range []string{
		"gennaio gen january jan", "febbraio feb february", "marzo mar march", "aprile apr april", "maggio mag may",
		"giugno giu june jun", "luglio lug july jul", "agosto ago august aug", "settembre set sett september sep sept",
		"ottobre ott october oct", "novembre nov november", "dicembre dic december dec",
	} {
		for name := range strings.FieldsSeq(names) {
			monthByName[name] = time.Month(i + 1)
		}
	}
	return monthByName
}()

// dateFormats lists the ways to write a date, each with the numbers of the capture groups that hold its parts.
var dateFormats = []struct {
	pattern                         pattern
	yearGroup, monthGroup, dayGroup int
}{
	{lazy(`\b((?:19|20)\d\d)[-./](\d{1,2})[-./](\d{1,2})(?:\b|T)`), 1, 2, 3}, // 2026-03-14
	{lazy(`\b(\d{1,2})[-./](\d{1,2})[-./]((?:19|20)?\d\d)\b`), 3, 2, 1},      // 14/3/2026
	{lazy(`\b(\d{1,2})[-/](1[3-9]|[23]\d)[-/]((?:19|20)?\d\d)\b`), 3, 1, 2},  // 3/14/2026, which can only be American
	// "14 March 2026", "March 14, 2026" and "anno 2026, il giorno 14 del mese di marzo":
	{lazy(`(?i)\b(\d{1,2})(?:°|º|st|nd|rd|th)?[\s-]*(?:of\s+)?([a-z]{3,9})\.?,?[\s-]*((?:19|20)\d\d)\b`), 3, 2, 1},
	{lazy(`(?i)\b([a-z]{3,9})\.?\s+(\d{1,2})(?:st|nd|rd|th)?,?\s+((?:19|20)\d\d)\b`), 3, 1, 2},
	{lazy(`(?i)\banno\s+(\pL+|\d{4})\b.{0,40}?([\pL\d]+)\)?\s+del mese di\s+(\pL+)`), 1, 3, 2},
}

// weekdayOnlyPattern matches a text that is only an Italian or English weekday, such as "Monday,".
var weekdayOnlyPattern = lazy(`(?i)^\W*(?:lun|mar|mer|gio|ven|sab|dom|mon|tue|wed|thu|fri|sat|sun)\pL*\W*$`)

// date is a valid date that was found in a text.
type date struct {
	day             string // yyyy-mm-dd
	start, end      int    // byte offsets in the text
	mayBeMonthFirst bool   // swapping day and month, as in the American order, gives another valid date
}

func findDate(text string) (earliest date, ok bool) {
	for _, format := range dateFormats {
		for _, span := range format.pattern().FindAllStringSubmatchIndex(text, -1) {
			group := func(i int) string { return strings.ToLower(text[span[2*i]:span[2*i+1]]) }

			year, hasYear := parseNumber(strings.TrimPrefix(group(format.yearGroup), "duemila")) // "two thousand"
			if year < 100 {
				year += 2000
			}
			day, _ := parseNumber(group(format.dayGroup))
			month, isMonthInDigits := parseNumber(group(format.monthGroup))
			if !isMonthInDigits {
				month = uint64(months[group(format.monthGroup)])
			}

			value := time.Date(int(year), time.Month(month), int(day), 0, 0, 0, 0, time.UTC)
			existsInCalendar := month >= 1 && month <= 12 && value.Day() == int(day)
			hasEarlierDate := ok && earliest.start <= span[0]
			if !hasYear || !existsInCalendar || hasEarlierDate {
				continue
			}

			earliest, ok = date{day: value.Format(time.DateOnly), start: span[0], end: span[1]}, true
			startsWithDay := isMonthInDigits && format.dayGroup == 1
			earliest.mayBeMonthFirst = startsWithDay && day <= 12 && day != month // 03/04/2026 can be March 4
		}
	}

	return earliest, ok
}

func firstDayIn(text string) string {
	found, _ := findDate(text)
	return found.day
}

// formatTime returns a time as hh:mm, or "" for an invalid hour. meridiem is "am", "pm" or "". minutes may be "".
func formatTime(hours, minutes, meridiem string) string {
	hour, err := strconv.Atoi(hours)
	if err != nil || hour > 24 {
		return ""
	}

	if strings.HasPrefix(strings.ToLower(meridiem), "p") && hour < 12 {
		hour += 12
	}
	return fmt.Sprintf("%02d:%s", hour%24, cmp.Or(minutes, "00"))
}
