package evidence

import (
	"time"

	"tavolo/pkg/domain/role"
)

// QuarterRoles counts a department's roles by the start of their quarter. It has no empty quarters.
type QuarterRoles map[time.Time]RoleCount

// Add counts n decisions that closed at the given time with the role r.
func (q QuarterRoles) Add(closedAt time.Time, r role.Role, n int) {
	if n == 0 {
		return
	}

	start := quarterStart(closedAt)
	count := q[start]
	switch r {
	case role.Decisive:
		count.Decisive += n
	case role.Consultative:
		count.Consultative += n
	case role.None:
		count.None += n
	default:
		count.Other += n
	}
	q[start] = count
}

// RolesByQuarter counts the period's decisions by quarter and role.
func (r PeriodData) RolesByQuarter() QuarterRoles {
	roles := QuarterRoles{}
	for i := range r.Votes {
		if v := &r.Votes[i]; v.CountsInRoleStats() {
			roles.Add(v.ClosedAt, v.Role, 1)
		}
	}
	return roles
}

func (q QuarterRoles) hasDecisive() bool {
	for _, count := range q {
		if count.Decisive > 0 {
			return true
		}
	}
	return false
}

func (q QuarterRoles) halves(laterStart time.Time, atLeast role.Role) (earlier, later Share) {
	for start, count := range q {
		if start.Before(laterStart) {
			earlier = earlier.plus(count.ShareAtLeast(atLeast))
		} else {
			later = later.plus(count.ShareAtLeast(atLeast))
		}
	}
	return earlier, later
}
