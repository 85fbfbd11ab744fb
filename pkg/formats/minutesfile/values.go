package minutesfile

import (
	"cmp"
	"encoding/json"
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"

	"tavolo/pkg/domain/italy"
)

// This file parses and formats the basic values of a minutes file: fractions, thresholds, times and deadlines.

// Fraction is a share of votes or voters, with 1 <= Num <= Den. It is not reduced, so 4/6 stays 4/6. The zero value
// means that no fraction is set.
type Fraction struct{ Num, Den int64 }

// String formats the fraction as in a minutes file, for example "2/3".
func (f Fraction) String() string {
	return formatInt(f.Num) + "/" + formatInt(f.Den)
}

// MarshalText implements encoding.TextMarshaler with the format of String.
func (f Fraction) MarshalText() ([]byte, error) { return []byte(f.String()), nil }

var fractionPattern = regexp.MustCompile(`^([0-9]{1,9})/([0-9]{1,9})$`)

func parseFraction(s string) (f Fraction, ok bool) {
	match := fractionPattern.FindStringSubmatch(s)
	if match == nil {
		return Fraction{}, false
	}

	f.Num, _ = strconv.ParseInt(match[1], 10, 64)
	f.Den, _ = strconv.ParseInt(match[2], 10, 64)
	if f.Num < 1 || f.Num > f.Den {
		return Fraction{}, false
	}

	return f, true
}

// ThresholdKind says whether a voting threshold is a simple majority, a number of votes or a fraction.
type ThresholdKind uint8

// Threshold kinds. ThresholdUnstated is the zero value.
const (
	ThresholdUnstated ThresholdKind = iota
	ThresholdMajority               // more than half of the base
	ThresholdVotes                  // at least this number of votes
	ThresholdFraction               // at least this share of the base
)

// Threshold is the support that a proposal needs to be adopted: a simple majority, a number of votes, or a fraction.
type Threshold struct {
	Kind     ThresholdKind
	Votes    int64 // for ThresholdVotes: 1 to MaxNumber
	Fraction Fraction
}

// majorityWord is how a minutes file spells the threshold of a simple majority.
const majorityWord = "majority"

// Majority is the threshold `majority`, the default.
var Majority = Threshold{Kind: ThresholdMajority}

// String formats the threshold as in a minutes file: "majority", "12" or "2/3". It returns "" for the zero value.
func (t Threshold) String() string {
	switch t.Kind {
	case ThresholdMajority:
		return majorityWord
	case ThresholdVotes:
		return formatInt(t.Votes)
	case ThresholdFraction:
		return t.Fraction.String()
	case ThresholdUnstated:
	}

	return ""
}

// MarshalJSON writes a threshold that is a number of votes as a JSON number, and any other threshold as a string.
func (t Threshold) MarshalJSON() ([]byte, error) {
	if t.Kind == ThresholdVotes {
		return []byte(t.String()), nil // without quotes
	}
	return json.Marshal(t.String())
}

// Deadline is when a task is due: a whole day (`2026-04-01`) or a date with a time.
type Deadline struct {
	// At is the time of the deadline. If WholeDay is true, it is midnight UTC and only its date matters.
	At time.Time
	// WholeDay is true if the deadline is a date without a time of day.
	WholeDay bool
}

// End returns the time after which the deadline is missed. For a whole day it is the following midnight in Italy.
func (d Deadline) End() time.Time {
	if !d.WholeDay {
		return d.At
	}
	return italy.EndOfDay(d.At)
}

// String formats the deadline as in a minutes file: a date, or an RFC 3339 date-time.
func (d Deadline) String() string {
	if d.WholeDay {
		return italy.Day(d.At)
	}
	return formatDateTime(d.At)
}

// MarshalText implements encoding.TextMarshaler with the format of String.
func (d Deadline) MarshalText() ([]byte, error) { return []byte(d.String()), nil }

var (
	datePattern     = regexp.MustCompile(`^[0-9]{4}-[0-9]{2}-[0-9]{2}$`)
	dateTimePattern = regexp.MustCompile(`^([0-9]{4}-[0-9]{2}-[0-9]{2})[Tt ] *` +
		`([0-9]{2}[:.][0-9]{2})(:[0-9]{2}(?:\.[0-9]{1,9})?)? *([Zz]|[+-][0-9]{2}:?[0-9]{2})?$`)
)

// minYear is the earliest year that a date may have. Earlier dates are assumed to be typing errors.
const minYear = 1900

// maxOffset is larger than the offset of any time zone in use (at most UTC+14).
const maxOffset = 15 * time.Hour

var errInvalidDateTime = errors.New("not an RFC 3339 date-time")

// parseDateTime parses an RFC 3339 date-time and keeps its UTC offset, whatever the local time zone is. It also accepts
// a space instead of the "T", and a time without seconds. A time without an offset is Italian time.
func parseDateTime(s string) (time.Time, error) {
	match := dateTimePattern.FindStringSubmatch(s)
	if match == nil {
		return time.Time{}, errInvalidDateTime
	}

	day := match[1]
	clock := strings.Replace(match[2], ".", ":", 1)
	seconds := cmp.Or(match[3], ":00")
	withoutOffset := day + "T" + clock + seconds
	offsetText := strings.ToUpper(match[4])

	if offsetText == "" {
		t, err := time.ParseInLocation("2006-01-02T15:04:05.999999999", withoutOffset, italy.Zone)
		if err != nil || t.Year() < minYear {
			return time.Time{}, errInvalidDateTime
		}
		return withFixedOffset(t), nil
	}

	if len(offsetText) == len("+0100") { // RFC 3339 requires the colon: +01:00
		offsetText = offsetText[:3] + ":" + offsetText[3:]
	}

	t, err := time.Parse(time.RFC3339Nano, withoutOffset+offsetText)
	if err != nil || t.Year() < minYear {
		return time.Time{}, errInvalidDateTime
	}

	_, offsetSeconds := t.Zone()
	offset := time.Duration(offsetSeconds) * time.Second
	if offset.Abs() > maxOffset {
		return time.Time{}, errInvalidDateTime
	}
	if offset == 0 {
		return t.UTC(), nil
	}

	return withFixedOffset(t), nil
}

// withFixedOffset returns t in a zone with a fixed UTC offset, because a minutes file stores only the offset and not
// the zone.
func withFixedOffset(t time.Time) time.Time {
	_, offset := t.Zone()
	return t.In(time.FixedZone("", offset))
}

// hasWrongItalianOffset reports whether t has Italy's winter offset in summer, or the reverse. That happens when an
// author copies a file from another season. It also returns Italy's real offset at t. Offsets other than +01:00 and
// +02:00 are never reported.
func hasWrongItalianOffset(t time.Time) (correctOffset string, isMistaken bool) {
	const winterOffset, summerOffset = 1 * 60 * 60, 2 * 60 * 60 // in seconds
	inItaly := t.In(italy.Zone)
	_, writtenOffset := t.Zone()
	_, actualOffset := inItaly.Zone()
	looksItalian := writtenOffset == winterOffset || writtenOffset == summerOffset
	return inItaly.Format("-07:00"), looksItalian && writtenOffset != actualOffset
}

func formatDateTime(t time.Time) string { return t.Format(time.RFC3339Nano) }

func parseDeadline(s string) (Deadline, error) {
	if datePattern.MatchString(s) {
		t, err := time.Parse(time.DateOnly, s)
		if err != nil || t.Year() < minYear {
			return Deadline{}, errors.New("parse deadline: invalid date")
		}
		return Deadline{At: t, WholeDay: true}, nil
	}

	t, err := parseDateTime(s)
	return Deadline{At: t}, err
}

// validID reports whether s is a valid id. An id has 1 to MaxIDLength ASCII letters, digits, "-" or "_", and starts
// with a letter or a digit. The characters are restricted because ids become parts of NATS subjects and URLs.
func validID(s string) bool {
	if s == "" || len(s) > MaxIDLength || s[0] == '-' || s[0] == '_' {
		return false
	}
	return strings.IndexFunc(s, func(c rune) bool { return !isIDCharacter(c) }) < 0
}

func isIDCharacter(c rune) bool {
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '-' || c == '_'
}

var constituencyPattern = regexp.MustCompile(`^[a-z][a-z0-9_-]{0,63}$`)
