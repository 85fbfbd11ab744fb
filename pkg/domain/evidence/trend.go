package evidence

import (
	"fmt"
	"sort"
	"time"
)

// Point is the calendar month or quarter that one point of a time series covers.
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

	start, monthsPerPoint := MonthStart(from), 1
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

// Span returns the times of the earliest and the latest decision, session or agenda item in the given sets of facts. It
// returns zero times if there is none.
func Span(factSets []*Reading) (first, last time.Time) {
	widenRangeTo := func(at time.Time) {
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

	for _, facts := range factSets {
		for i := range facts.decisions {
			widenRangeTo(facts.decisions[i].closedAt)
		}
		for i := range facts.sessions {
			widenRangeTo(facts.sessions[i].openedAt)
		}
		for i := range facts.items {
			widenRangeTo(facts.items[i].proposedAt)
		}
	}

	return first, last
}

// SplitByPeriod regroups sets of facts by time. It returns one set for each of the periods (months or quarters), so
// that the statistics for one month need not scan the whole year. Facts outside all periods are dropped. The periods
// must be sorted and must not overlap.
func SplitByPeriod(factSets []*Reading, periods []Point) []*Reading {
	factsByPeriod := make([]*Reading, len(periods))
	for i := range factsByPeriod {
		factsByPeriod[i] = &Reading{}
	}

	factsOfPeriodAt := func(at time.Time) *Reading {
		i := sort.Search(len(periods), func(i int) bool { return at.Before(periods[i].To) })
		if at.IsZero() || i == len(periods) || at.Before(periods[i].From) {
			return &Reading{} // outside all periods: the fact goes to a throwaway set
		}
		return factsByPeriod[i]
	}

	for _, facts := range factSets {
		for i := range facts.decisions {
			periodFacts := factsOfPeriodAt(facts.decisions[i].closedAt)
			periodFacts.decisions = append(periodFacts.decisions, facts.decisions[i])
		}

		for i := range facts.sessions {
			periodFacts := factsOfPeriodAt(facts.sessions[i].openedAt)
			periodFacts.sessions = append(periodFacts.sessions, facts.sessions[i])
		}

		for i := range facts.items {
			periodFacts := factsOfPeriodAt(facts.items[i].proposedAt)
			periodFacts.items = append(periodFacts.items, facts.items[i])
		}

		for i := range facts.advice {
			periodFacts := factsOfPeriodAt(facts.advice[i].At)
			periodFacts.advice = append(periodFacts.advice, facts.advice[i])
		}
	}

	return factsByPeriod
}
