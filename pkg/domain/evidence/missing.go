package evidence

import (
	"maps"
	"slices"

	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
)

// This file handles missing data: decisions for which it is unknown whether a group took part, and departments without
// data. Statistics exclude these cases and report their number. They also give bounds, which assume that none or all of
// the missing cases had a given role.

// Missing returns the number of cases whose role is unknown. In a summary of decisions, these are the decisions with
// unknown participants. In a summary of departments, they are the departments with too few decisions.
func (a *Aggregate) Missing() int {
	missing := a.Unjudged // departments with too few decisions
	for reason, decisionCount := range a.Excluded {
		if reason.Unknown() { // the record does not say who took part
			missing += decisionCount
		}
	}
	return missing
}

// Possible returns the lowest and the highest share that the role r could have if no data were missing. They assume
// that none, or all, of the cases with missing data had this role.
func (a *Aggregate) Possible(r role.Role) Bounds {
	allCases := a.Included + a.Missing()
	low, high := a.Share(r).WorstCase(allCases)
	return Bounds{low, high}
}

// Span returns the range in which the median role would lie if no data were missing. lowest assumes that every decision
// with missing data had the role None, and highest that it had the role Decisive. Every decision has weight 1.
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

		const minIncluded = 1
		return role.Median(weighted, minIncluded).Role
	}

	return medianIfMissing(role.None), medianIfMissing(role.Decisive)
}

// UsersAttended returns "yes" if a service user came to the session, "no" if none did, and "" if the record cannot
// tell. definition says who counts as a service user: Strict or Broad.
func UsersAttended(s *session.State, definition string) string {
	attendance := attendanceOf(s, definition)
	listsAttendees := slices.ContainsFunc(s.Seats, session.Seat.Attended) // false if it lists only absent people
	switch {
	case len(attendance.Users) > 0, attendance.Unnamed > 0:
		return "yes"
	case attendance.Incomplete, !listsAttendees:
		return ""
	}
	return "no"
}

// UserAttendanceUnknown reports whether service users may have attended a session without being recorded as such. That
// is the case if the attendance list is empty, or if someone's constituency (stakeholder group) is unknown.
func UserAttendanceUnknown(s *session.State) bool {
	isUndeclared := func(attendee session.Seat) bool {
		represented := attendee.Sides() // the constituencies for which an organisation speaks
		return attendee.Constituency == "" && len(represented) == 0
	}
	return len(s.Seats) == 0 || slices.ContainsFunc(s.Seats, isUndeclared)
}
