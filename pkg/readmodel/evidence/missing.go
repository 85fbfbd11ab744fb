package evidence

import (
	"tavolo/pkg/domain/role"
	"tavolo/pkg/domain/session"
)

// This file handles missing data: decisions for which it is unknown whether a group took part, and departments without
// data. Statistics exclude these cases and report their number. They also give bounds, which assume that none or all of
// the missing cases had a given role.

// Missing returns the number of decisions whose participants are unknown.
func (a *Aggregate) Missing() (missingCount int) {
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

// UsersAttended returns "yes" if a service user came to the session, "no" if none did, and "" if the record cannot
// tell. whoCountsAsUser is Strict or Broad.
func UsersAttended(s *session.State, whoCountsAsUser string) string {
	attendance := attendanceOf(s, whoCountsAsUser)
	switch {
	case len(attendance.Users) > 0, attendance.Unnamed > 0:
		return "yes"
	case attendance.Incomplete:
		return ""
	}
	return "no"
}

func lacksSide(seat session.Seat) bool { return seat.Constituency == "" && len(seat.Sides()) == 0 }
