package evidence

import (
	"fmt"
	"sort"
	"time"
)

// Point is one calendar month or quarter (UTC) of a time series.
type Point struct {
	// Key is the label of the month or quarter, such as "2026-03" or "2026-Q1".
	Key string
	// From (inclusive) and To (exclusive) delimit the month or quarter.
	From, To time.Time
}

// Points returns the points of a time series: the calendar months that cover the period [from, to], or its quarters if
// byQuarter is true. It returns nil if from is zero or after to.
func Points(from, to time.Time, byQuarter bool) []Point {
	if from.IsZero() || to.Before(from) {
		return nil
	}

	from = from.UTC()
	start := time.Date(from.Year(), from.Month(), 1, 0, 0, 0, 0, time.UTC)
	monthsPerPoint := 1
	if byQuarter {
		start, monthsPerPoint = quarterStart(from), monthsPerQuarter
	}

	var points []Point
	for !start.After(to) {
		point := Point{From: start, To: start.AddDate(0, monthsPerPoint, 0)}
		point.Key = fmt.Sprintf("%d-%02d", start.Year(), int(start.Month()))
		if byQuarter {
			point.Key = Quarter(start)
		}
		points = append(points, point)
		start = point.To
	}

	return points
}

// Span returns the times of the earliest and the latest decision, session or agenda item, or zero times if none.
func Span(readings []*Reading) (first, last time.Time) {
	extend := func(at time.Time) {
		if at.IsZero() {
			return
		}
		if first.IsZero() || at.Before(first) {
			first = at
		}
		if at.After(last) {
			last = at
		}
	}

	for _, r := range readings {
		for i := range r.decisions {
			extend(r.decisions[i].closedAt)
		}
		for i := range r.sessions {
			extend(r.sessions[i].openedAt)
		}
		for i := range r.items {
			extend(r.items[i].proposedAt)
		}
	}

	return first, last
}

// SplitByPeriod regroups the facts of the readings by time, into one reading for each month or quarter in points. The
// statistics for one month then need not scan the whole year. Facts outside all points are dropped. The points must be
// sorted and must not overlap.
func SplitByPeriod(readings []*Reading, points []Point) []*Reading {
	readingByPoint := make([]*Reading, len(points))
	for i := range readingByPoint {
		readingByPoint[i] = &Reading{}
	}

	readingAt := func(at time.Time) *Reading {
		i := sort.Search(len(points), func(i int) bool { return at.Before(points[i].To) })
		if at.IsZero() || i == len(points) || at.Before(points[i].From) {
			return &Reading{} // outside all points: the fact goes to a throwaway reading
		}
		return readingByPoint[i]
	}

	for _, r := range readings {
		for i := range r.decisions {
			target := readingAt(r.decisions[i].closedAt)
			target.decisions = append(target.decisions, r.decisions[i])
		}

		for i := range r.sessions {
			target := readingAt(r.sessions[i].openedAt)
			target.sessions = append(target.sessions, r.sessions[i])
		}

		for i := range r.items {
			target := readingAt(r.items[i].proposedAt)
			target.items = append(target.items, r.items[i])
		}

		for i := range r.advice {
			target := readingAt(r.advice[i].At)
			target.advice = append(target.advice, r.advice[i])
		}
	}

	return readingByPoint
}
