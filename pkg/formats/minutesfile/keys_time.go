package minutesfile

import (
	"cmp"
	"fmt"
	"regexp"
	"time"

	"tavolo/pkg/domain/italy"
)

// This file has the fields (see keys.go) for dates, times and head counts.

// readDateTime reports a contradiction if the value has Italy's summer offset in winter, or the reverse.
func readDateTime(r *reader, n *node) time.Time {
	t, err := parseDateTime(n.value)
	if n.kind != textNode || err != nil {
		r.reportBadType(n, "minutes/time")
		return time.Time{}
	}

	if italianOffset, isMistaken := hasWrongItalianOffset(t); isMistaken {
		writtenOffset, italianClock := t.Format("-07:00"), t.In(italy.Zone).Format("15:04")
		r.reportContradiction(n, "minutes/other-offset", "written", writtenOffset, "had", italianOffset, "clock", italianClock)
	}

	return t
}

func dateTimeNode(t time.Time) *node {
	if t.IsZero() {
		return nil
	}
	return newTextNode(formatDateTime(t))
}

func dateTimeField[T any](key string, fieldAddr func(*T) *time.Time) fieldCodec[T] {
	return valueField(key, time.Time{}, fieldAddr, readDateTime, dateTimeNode)
}

func isDay(n *node) bool { return n.kind == textNode && datePattern.MatchString(n.value) }

// noon returns 12:00 Italian time on the given day. It stands in for an unknown time of day, because noon falls on the
// same date in all nearby time zones.
func noon(day time.Time) time.Time {
	return withFixedOffset(time.Date(day.Year(), day.Month(), day.Day(), 12, 0, 0, 0, italy.Zone))
}

// dayOrTimeField returns the field codec for a date with an optional time of day. If the time of day is omitted,
// reading stores noon and sets wholeDay.
func dayOrTimeField[T any](key string, fieldAddr func(*T) (timestamp *time.Time, wholeDay *bool)) fieldCodec[T] {
	return fieldCodec[T]{
		key: key,
		read: func(r *reader, n *node, into *T) {
			timestamp, wholeDay := fieldAddr(into)
			if !isDay(n) {
				*timestamp = readDateTime(r, n)
				return
			}

			day, err := time.Parse(time.DateOnly, n.value)
			if err != nil || day.Year() < minYear {
				r.reportBadType(n, "minutes/time")
				return
			}

			*timestamp, *wholeDay = noon(day), true
		},
		write: func(from *T) *node {
			timestamp, wholeDay := fieldAddr(from)
			if *wholeDay && !timestamp.IsZero() {
				return newTextNode(formatDay(*timestamp))
			}
			return dateTimeNode(*timestamp)
		},
	}
}

// timeOfDayPattern matches a time such as 15:30 or 9.05.
var timeOfDayPattern = regexp.MustCompile(`^([0-9]{1,2})[:.]([0-9]{2})$`)

func timeOfDayField[T any](key string, fieldAddr func(*T) *time.Time) fieldCodec[T] {
	return valueField(key, time.Time{}, fieldAddr, readTimeOfDay, dateTimeNode)
}

// readTimeOfDay reads either a full date and time, or a time such as "15:30" on the day when the session opened.
func readTimeOfDay(r *reader, n *node) time.Time {
	match := timeOfDayPattern.FindStringSubmatch(n.value)
	if match == nil || n.kind == boolNode {
		return readDateTime(r, n)
	}

	hour, minute := match[1], match[2]
	t, err := parseDateTime(fmt.Sprintf("%sT%02s:%s", sessionDay(n), hour, minute))
	if err != nil {
		r.reportBadType(n, "minutes/time")
	}
	return t
}

// sessionDay returns the date on which the session opened, from the file that contains n. If that date is invalid, it
// returns an arbitrary date, because the file will be rejected anyway.
func sessionDay(n *node) string {
	root := n
	for root.parent != nil {
		root = root.parent
	}

	openedAt := root.get("session").get("opened_at")
	if openedAt != nil {
		if isDay(openedAt) {
			return openedAt.value
		}
		if t, err := parseDateTime(openedAt.value); err == nil {
			return t.Format(time.DateOnly)
		}
	}

	return "2000-01-01"
}

func deadlineField[T any](key string, fieldAddr func(*T) *Deadline) fieldCodec[T] {
	return valueField(key, Deadline{}, fieldAddr, readDeadline, func(d Deadline) *node {
		return newTextNode(d.String())
	})
}

func readDeadline(r *reader, n *node) Deadline {
	due, err := parseDeadline(n.value)
	if n.kind != textNode || err != nil {
		r.reportBadType(n, "minutes/due")
		return Deadline{}
	}
	return due
}

// undeclaredKey is the key in a head count for the people whose constituency is unknown.
const undeclaredKey = "undeclared"

func headCountField[T any](key string, fieldAddr func(*T) **HeadCount) fieldCodec[T] {
	return valueField(key, nil, fieldAddr, (*reader).readHeadCount, func(count *HeadCount) *node {
		if len(*count) == 0 {
			return nil
		}
		if total, found := (*count)[unknownConstituency]; found && len(*count) == 1 { // only a total is known
			return newNumberNode(total)
		}
		return count.toNode()
	})
}

func (r *reader) readHeadCount(n *node) *HeadCount {
	count := HeadCount{}
	add := func(code Constituency, entry *node) {
		if people := r.readWholeNumber(entry, 0); people > 0 {
			count[code] = people
		}
	}

	if n.kind == objectNode {
		for _, entry := range n.children {
			if entry.key == undeclaredKey {
				add(unknownConstituency, entry)
			} else if code := r.checkConstituency(entry, entry.key); code != "" {
				add(Constituency(code), entry)
			}
		}
	} else {
		add(unknownConstituency, n)
	}

	total := count.sum()
	if total > MaxUnnamed {
		r.reportInvalid(n, "minutes/number-too-large", "found", formatInt(total), "most", formatInt(MaxUnnamed))
		return nil
	}
	if total == 0 {
		return nil
	}

	return &count
}

func (h HeadCount) toNode() *node {
	n := newMapNode(h, newNumberNode)
	for _, child := range n.children {
		child.key = cmp.Or(child.key, undeclaredKey)
	}
	return n
}
