package evidence

import (
	"slices"

	"tavolo/pkg/domain/role"
)

// This file counts a period's roles, and the decisions, meetings and people on which the counts rest.

// RoleCount counts how often service users had each role in decisions.
type RoleCount struct{ Decisive, Consultative, None, Other int }

func (c *RoleCount) add(r role.Role) {
	switch r {
	case role.Decisive:
		c.Decisive++
	case role.Consultative:
		c.Consultative++
	case role.None:
		c.None++
	default:
		c.Other++
	}
}

// Cases returns the total number of cases over all roles.
func (c RoleCount) Cases() int { return c.Decisive + c.Consultative + c.None + c.Other }

// Tallies returns one Tally for each role that has at least one case.
func (c RoleCount) Tallies() []role.Tally {
	tallies := []role.Tally{
		{Role: role.Decisive, N: c.Decisive}, {Role: role.Consultative, N: c.Consultative},
		{Role: role.None, N: c.None}, {Role: role.Other, N: c.Other},
	}
	return slices.DeleteFunc(tallies, func(t role.Tally) bool { return t.N == 0 })
}

// Median returns the middle role in the order none < consultative < decisive, or "" if fewer than 3 roles were counted.
func (c RoleCount) Median() role.Role {
	if c.Cases() < role.LeastIncluded {
		return ""
	}
	return OverTallies("", c.Tallies(), role.LeastIncluded).Role
}

func countRoles(votes []Vote, keep func(*Vote) bool) (count RoleCount) {
	for i := range votes {
		if v := &votes[i]; v.CountsInRoleStats() && keep(v) {
			count.add(v.Role)
		}
	}
	return count
}

func anyVote(*Vote) bool { return true }

// Roles counts the period's decisions by the role that service users had.
func (r PeriodData) Roles() RoleCount { return countRoles(r.Votes, anyVote) }

// Basis holds the sample sizes behind the statistics on the service users' role: decisions, meetings and people.
type Basis struct {
	Decisions int
	HeldLive  int
	LeftOut   int // the number of decisions excluded from the sample, for lack of data or of an outcome
	// Meetings and Groups count the meetings and the groups that took the decisions in the sample.
	Meetings, Groups int
	// Users counts the distinct service users at the meetings in the sample. A person in several groups is counted once
	// per group, because their participant ids are not linked.
	Users int
	// UsersIncomplete is true if attendance is only partly known, so that the count of service users is a lower bound.
	UsersIncomplete bool
	Vouching        Vouching
	// People counts the attendees of all sides, in the same way as Users.
	People int
}

// Plus adds up the sample sizes of two departments, field by field.
func (b Basis) Plus(other Basis) Basis {
	return Basis{
		Decisions: b.Decisions + other.Decisions, HeldLive: b.HeldLive + other.HeldLive, LeftOut: b.LeftOut + other.LeftOut,
		Meetings: b.Meetings + other.Meetings, Groups: b.Groups + other.Groups, Users: b.Users + other.Users,
		UsersIncomplete: b.UsersIncomplete || other.UsersIncomplete, Vouching: b.Vouching.Plus(other.Vouching),
		People: b.People + other.People,
	}
}

// Basis returns the sample sizes of the period's statistics: its decisions, meetings, groups and service users.
func (r PeriodData) Basis() (basis Basis) {
	sessionIDs := map[string]bool{}
	for i := range r.Votes {
		v := &r.Votes[i]
		if !v.CountsInRoleStats() {
			basis.LeftOut++
			continue
		}

		basis.Decisions++
		sessionIDs[v.Session] = true
		if v.HeldLive {
			basis.HeldLive++
		}
	}

	userIDs, groupIDs := map[string]bool{}, map[string]bool{}
	mostUsersAtOneMeeting := 0
	for id := range sessionIDs {
		groupIDs[initiativeOf(id)] = true
		attendance, hasAttendance := r.AttendanceBySession[id]
		for _, user := range attendance.Users {
			userIDs[user] = true
		}
		mostUsersAtOneMeeting = max(mostUsersAtOneMeeting, len(attendance.Users)+attendance.Unnamed)
		if attendance.Incomplete || !hasAttendance {
			basis.UsersIncomplete = true
		}
	}

	basis.Meetings, basis.Groups, basis.Vouching = len(sessionIDs), len(groupIDs), r.vouching()
	// Unnamed users cannot be added up over meetings, because they may be the same people.
	basis.Users = max(len(userIDs), mostUsersAtOneMeeting)
	basis.People = max(r.peopleAt(sessionIDs), basis.Users)
	return basis
}

func (r PeriodData) peopleAt(sessionIDs map[string]bool) int {
	named, mostAtOneMeeting := map[string]bool{}, 0
	for id := range sessionIDs {
		attendance := r.AttendanceBySession[id]
		for _, person := range attendance.people {
			named[person] = true
		}
		mostAtOneMeeting = max(mostAtOneMeeting, len(attendance.people)+attendance.unnamedPeople)
	}
	return max(len(named), mostAtOneMeeting)
}

// BasisByGroup returns each group's sample sizes (its decisions, meetings and service users), by group id.
func (r PeriodData) BasisByGroup() map[string]Basis {
	votesByGroup := map[string][]Vote{}
	for _, v := range r.Votes {
		votesByGroup[v.Initiative] = append(votesByGroup[v.Initiative], v)
	}

	bases := map[string]Basis{}
	for id, groupVotes := range votesByGroup {
		bases[id] = PeriodData{Votes: groupVotes, AttendanceBySession: r.AttendanceBySession}.Basis()
	}

	return bases
}

func hasTrait(trait Traits) func(*Vote) bool {
	return func(v *Vote) bool { return v.Traits.Has(trait) }
}

func (r PeriodData) rolesBy(key func(*Vote) string) map[string]RoleCount {
	counts := map[string]RoleCount{}
	for i := range r.Votes {
		if v := &r.Votes[i]; v.CountsInRoleStats() {
			count := counts[key(v)]
			count.add(v.Role)
			counts[key(v)] = count
		}
	}
	return counts
}
