package evidence

import (
	"fmt"
	"sort"
	"time"
)

// Division of figures into periods.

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
	at, months := time.Date(from.Year(), from.Month(), 1, 0, 0, 0, 0, time.UTC), 1
	if quarters {
		at, months = time.Date(from.Year(), (from.Month()-1)/3*3+1, 1, 0, 0, 0, 0, time.UTC), 3
	}

	var all []Point
	for !at.After(to) {
		p := Point{From: at, To: at.AddDate(0, months, 0)}
		if p.Key = fmt.Sprintf("%d-%02d", at.Year(), int(at.Month())); quarters {
			p.Key = Quarter(at)
		}
		all, at = append(all, p), p.To
	}

	return all
}

// Span returns the time of the first and of the last fact in readings, or zero times.
func Span(readings []*Reading) (first, last time.Time) {
	note := func(at time.Time) {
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
			note(r.decisions[i].at)
		}
		for i := range r.sessions {
			note(r.sessions[i].at)
		}
		for i := range r.items {
			note(r.items[i].at)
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

	of := func(at time.Time) *Reading {
		i := sort.Search(len(points), func(i int) bool { return at.Before(points[i].To) })
		if at.IsZero() || i == len(points) || at.Before(points[i].From) {
			return &Reading{}
		}
		return parts[i]
	}

	for _, r := range readings {
		for i := range r.decisions {
			p := of(r.decisions[i].at)
			p.decisions = append(p.decisions, r.decisions[i])
		}

		for i := range r.sessions {
			p := of(r.sessions[i].at)
			p.sessions = append(p.sessions, r.sessions[i])
		}

		for i := range r.items {
			p := of(r.items[i].at)
			p.items = append(p.items, r.items[i])
		}

		for i := range r.advice {
			p := of(r.advice[i].At)
			p.advice = append(p.advice, r.advice[i])
		}
	}

	return parts
}
