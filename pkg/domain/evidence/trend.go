package evidence

import (
	"fmt"
	"sort"
	"time"
)

// Point is a month or a quarter in UTC.
type Point struct {
	Key      string
	From, To time.Time
}

// Points returns the months or quarters that cover the time between two events. It returns nil if there is none.
func Points(from, to time.Time, quarters bool) []Point {
	if from.IsZero() || to.Before(from) {
		return nil
	}

	from = from.UTC()
	start := time.Date(from.Year(), from.Month(), 1, 0, 0, 0, 0, time.UTC)
	months := 1
	if quarters {
		start, months = quarterStart(from), 3
	}

	var points []Point
	for !start.After(to) {
		p := Point{From: start, To: start.AddDate(0, months, 0)}
		p.Key = fmt.Sprintf("%d-%02d", start.Year(), int(start.Month()))
		if quarters {
			p.Key = Quarter(start)
		}
		points = append(points, p)
		start = p.To
	}

	return points
}

// Span returns the time of the first and of the last fact in readings, or zero times.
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

// Cut divides readings into one for each point, in a single pass, so that monthly figures do not scan the whole
// year. It drops facts outside all points. The points must be ordered and must not overlap.
func Cut(readings []*Reading, points []Point) []*Reading {
	parts := make([]*Reading, len(points))
	for i := range parts {
		parts[i] = &Reading{}
	}

	partAt := func(at time.Time) *Reading {
		i := sort.Search(len(points), func(i int) bool { return at.Before(points[i].To) })
		if at.IsZero() || i == len(points) || at.Before(points[i].From) {
			return &Reading{} // discarded
		}
		return parts[i]
	}

	for _, r := range readings {
		for i := range r.decisions {
			p := partAt(r.decisions[i].closedAt)
			p.decisions = append(p.decisions, r.decisions[i])
		}

		for i := range r.sessions {
			p := partAt(r.sessions[i].openedAt)
			p.sessions = append(p.sessions, r.sessions[i])
		}

		for i := range r.items {
			p := partAt(r.items[i].proposedAt)
			p.items = append(p.items, r.items[i])
		}

		for i := range r.advice {
			p := partAt(r.advice[i].At)
			p.advice = append(p.advice, r.advice[i])
		}
	}

	return parts
}
