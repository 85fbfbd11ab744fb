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

// Missing returns how many data points this statistical summary lacks. In a summary of decisions, these are the
// decisions with unknown participants. In a summary of departments, they are the departments with too few decisions.
func (a *Aggregate) Missing() int {
	missingCount := a.Unjudged
	for reason, decisionCount := range a.Excluded {
		if reason.Unknown() {
			missingCount += decisionCount
		}
	}
	return missingCount
}

// Possible returns worst-case bounds for how often the role r, such as "decisive", occurred. The lower bound assumes
// that none of the cases with missing data had this role, and the upper bound that all of them did.
func (a *Aggregate) Possible(r role.Role) Bounds {
	low, high := a.Share(r).WorstCase(a.Included + a.Missing())
	return Bounds{low, high}
}

// Span returns worst-case bounds for the median role in this statistical summary. lowest assumes the weakest role
// (None) for every decision with missing data, and highest the strongest (Decisive). Every decision has weight 1.
func (a *Aggregate) Span() (lowest, highest role.Role) {
	imputedMedian := func(roleForMissingData role.Role) role.Role {
		distribution := map[role.Role]int{}
		maps.Copy(distribution, a.Distribution)
		distribution[roleForMissingData] += a.Missing()

		var weighted []role.Weighted
		for r, n := range distribution {
			if n > 0 {
				weighted = append(weighted, role.Weighted{Role: r, Weight: uint64(n)})
			}
		}

		const minIncluded = 1
		return role.Median(weighted, minIncluded).Role
	}

	return imputedMedian(role.None), imputedMedian(role.Decisive)
}

// UsersAttended returns "yes" if a service user came to the session, "no" if none did, and "" if the record cannot
// tell. whoCountsAsUser is Strict or Broad.
func UsersAttended(s *session.State, whoCountsAsUser string) string {
	attendance := attendanceOf(s, whoCountsAsUser)
	switch {
	case len(attendance.Users) > 0, attendance.Unnamed > 0:
		return "yes"
	case attendance.Incomplete, UserAttendanceUnknown(s):
		return ""
	}
	return "no"
}

// UserAttendanceUnknown reports whether a session's attendance list is empty, or has a seat whose side is unknown. It
// also counts absent and merged seats, because citations cover Table 3. Other figures use Attendance.Incomplete.
func UserAttendanceUnknown(s *session.State) bool {
	return len(s.Seats) == 0 || slices.ContainsFunc(s.Seats, lacksSide)
}

func lacksSide(seat session.Seat) bool { return seat.Constituency == "" && len(seat.Sides()) == 0 }
