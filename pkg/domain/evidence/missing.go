package evidence

import (
	"maps"
	"slices"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
)

// Missing data: decisions for which the record does not say whether a group was present, and departments without
// records. Missing data is not an answer, so figures exclude it and show its amount. Bounds show its possible
// effect, if all missing cases had the role and if none had.

// Missing counts the excluded cases whose role is unknown: decisions without known participants, and in aggregates
// of departments also departments with too few decisions.
func (a *Aggregate) Missing() int {
	n := a.Unjudged
	for reason, excluded := range a.Excluded {
		if reason.Unknown() {
			n += excluded
		}
	}
	return n
}

// Possible returns the share of a role if no missing case had it, and if all had it.
func (a *Aggregate) Possible(r role.Role) Bounds {
	low, high := a.Share(r).WorstCase(a.Included + a.Missing())
	return Bounds{low, high}
}

// Span returns the median role if all missing decisions, with weight 1, had the role none, and if all were decisive.
func (a *Aggregate) Span() (lowest, highest role.Role) {
	medianIfMissing := func(assumed role.Role) role.Role {
		distribution := map[role.Role]int{}
		maps.Copy(distribution, a.Distribution)
		distribution[assumed] += a.Missing()

		var weighted []role.Weighted
		for r, n := range distribution {
			if n > 0 {
				weighted = append(weighted, role.Weighted{Role: r, Weight: uint64(n)})
			}
		}

		return role.Median(weighted, 1).Role
	}

	return medianIfMissing(role.None), medianIfMissing(role.Decisive)
}

// Unsaid reports whether users may have attended unnoticed: the session lists no people, or one without constituency.
func Unsaid(s *session.State) bool {
	isUndeclared := func(seat session.Seat) bool { return seat.Constituency == "" && len(seat.Sides()) == 0 }
	return len(s.Seats) == 0 || slices.ContainsFunc(s.Seats, isUndeclared)
}
