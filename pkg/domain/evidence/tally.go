package evidence

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/role"
)

// Aggregates from counts: a median needs only the number of decisions by role and reason, not every line.

// Tally is a number of decisions with the same role and reason.
type Tally struct {
	Role   role.Role
	Reason role.Reason
	N      int
}

// Tallies counts the lines of one party, sorted by role and reason.
func Tallies(lines []Line) []Tally {
	var each []Tally
	for _, l := range lines {
		each = append(each, Tally{l.Role, l.Reason, 1})
	}
	return Add(each)
}

// Add combines tallies of the same role and reason, sorted in that order. It drops empty ones.
func Add(tallies []Tally) []Tally {
	by := map[Tally]int{}
	for _, t := range tallies {
		by[Tally{Role: t.Role, Reason: t.Reason}] += t.N
	}

	var all []Tally
	for t, n := range by {
		t.N = n
		all = append(all, t)
	}

	slices.SortFunc(all, func(a, b Tally) int { return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(a.Reason, b.Reason)) })
	return all
}

// OverTallies is Over for decisions of equal weight that are only known as counts. Its result lists no decisions.
func OverTallies(key string, tallies []Tally, least int) Aggregate {
	if least <= 0 {
		least = role.LeastIncluded
	}

	a := Aggregate{Key: key, Reasons: map[role.Reason]int{}, Summary: role.Summary{Distribution: map[role.Role]int{}, Excluded: map[role.Reason]int{}}}
	var weighed []role.Weighted
	for _, t := range tallies {
		switch {
		case t.N <= 0:
		case t.Reason.Excludes():
			a.Excluded[t.Reason] += t.N
		default:
			a.Reasons[t.Reason] += t.N
			a.Distribution[t.Role] += t.N
			a.Included += t.N
			weighed = append(weighed, role.Weighted{Role: t.Role, Reason: t.Reason, Weight: uint64(t.N)})
		}
	}

	m := role.Median(weighed, 1) // least does not apply here, because each entry represents many decisions
	a.Best, a.Worst, a.TooFew = m.Best, m.Worst, a.Included < least
	if a.Role = m.Role; a.TooFew {
		a.Role = role.Other
	}

	return a
}
