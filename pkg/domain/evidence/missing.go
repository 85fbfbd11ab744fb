package evidence

import (
	"maps"

	"tavolo/pkg/domain/decision"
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
	for reason, x := range a.Excluded {
		if reason.Unknown() {
			n += x
		}
	}
	return n
}

// Possible returns the share of a role if no missing case had it, and if all had it.
func (a *Aggregate) Possible(r role.Role) Bounds {
	low, high := a.Share(r).WorstCase(a.Included + a.Missing())
	return Bounds{low, high}
}

// Span returns the median role if all missing decisions had the role none, and if all were decisive. Each missing
// decision has weight 1.
func (a *Aggregate) Span() (lowest, highest role.Role) {
	with := func(r role.Role) role.Role {
		by := maps.Clone(a.Distribution)
		if by == nil {
			by = map[role.Role]int{}
		}

		by[r] += a.Missing()
		var weighed []role.Weighted
		for of, n := range by {
			if n > 0 {
				weighed = append(weighed, role.Weighted{Role: of, Weight: uint64(n)})
			}
		}

		return role.Median(weighed, 1).Role
	}

	return with(role.None), with(role.Decisive)
}

// Unsaid reports whether it is unknown if users took part in a session, because it lists no people, or a person
// without a constituency.
func Unsaid(s *session.State) bool {
	for _, seat := range s.Seats {
		if undeclared(seat.Capacity) {
			return true
		}
	}
	return len(s.Seats) == 0
}

func undeclared(c decision.Capacity) bool { return c.Constituency == "" && len(c.Sides()) == 0 }
