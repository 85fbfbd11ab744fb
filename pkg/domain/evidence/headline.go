package evidence

import (
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/role"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file computes the context for the headline, which is the median role of service users in a period: the data on
// which it is based, its trend, and robustness checks that compute the role in other ways (docs/rules/earlier-figures.md).

// RoleCount counts how often service users had each role in decisions. Some recounts use meetings or items as the unit.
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
func (c RoleCount) Tallies() []Tally {
	tallies := []Tally{
		{Role: role.Decisive, N: c.Decisive}, {Role: role.Consultative, N: c.Consultative},
		{Role: role.None, N: c.None}, {Role: role.Other, N: c.Other},
	}
	return slices.DeleteFunc(tallies, func(t Tally) bool { return t.N == 0 })
}

// Median returns the middle role in the order none < consultative < decisive, or "" if fewer than 3 roles were counted.
func (c RoleCount) Median() role.Role {
	if c.Cases() < role.LeastIncluded {
		return ""
	}
	return c.medianWithoutMinimum()
}

func (c RoleCount) medianWithoutMinimum() role.Role {
	tallies := c.Tallies()
	if len(tallies) == 1 { // fast path: most agenda items have only one decision
		return tallies[0].Role
	}
	const key, minIncluded = "", 1
	return OverTallies(key, tallies, minIncluded).Role
}

// ShareAtLeast returns the share of cases in which service users had the role r or a stronger one. r should be Decisive
// or Consultative; any other value is treated as Consultative.
func (c RoleCount) ShareAtLeast(r role.Role) Share {
	if r == role.Decisive {
		return Share{c.Decisive, c.Cases()}
	}
	return Share{c.Decisive + c.Consultative, c.Cases()}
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

// CheckCode identifies a robustness check, which recounts the service users' roles in another way to see whether the
// result holds. The codes must not change, because clients translate them.
type CheckCode string

const (
	PerMeeting   CheckCode = "per_meeting" // recounts the users' roles with one value per meeting, not per decision
	PerItem      CheckCode = "per_item"    // recounts the users' roles with one value per agenda item
	OnlyHeldLive CheckCode = "held_here"
	OnlyMarked   CheckCode = "important" // recounts only the agenda items that a service user marked "important"
	OnlyPlanning CheckCode = "planning"
	LaterHalf    CheckCode = "later_half"
	WithoutGroup CheckCode = "without_group" // recounts without the group that most improves the users' result
	OnlyInvited  CheckCode = "invited"
	// OnlyConfirmed counts a role as decisive only if service users confirmed it themselves.
	OnlyConfirmed CheckCode = "confirmed"
)

// CheckCodes lists all robustness checks in display order.
var CheckCodes = []CheckCode{
	PerMeeting, OnlyHeldLive, OnlyMarked, PerItem, OnlyPlanning, LaterHalf, WithoutGroup, OnlyInvited, OnlyConfirmed,
}

// Check holds the result of one robustness check: the service users' roles, recounted in another way.
type Check struct {
	Code CheckCode
	// Roles says how often service users had each role in this recount, for example in how many meetings.
	Roles RoleCount
	// Withheld is true if the recount of "important" agenda items is hidden, because it covers too few decisions. Roles
	// is then empty.
	Withheld bool
	// Initiative is set if this recount leaves out one group (initiative). It is that group's id.
	Initiative string
	// laterHalfStart is set if this recount covers only the second half of the period. It is the start of that half.
	laterHalfStart time.Time
}

// Checks tests whether the service users' overall role holds when it is computed in other ways, for example per meeting
// instead of per decision. The results are in the order of CheckCodes. LaterHalf is omitted unless several quarters
// have decisions, and WithoutGroup is omitted unless there are several groups.
func (r PeriodData) Checks() []Check {
	isMarkedImportant := func(v *Vote) bool { return v.important }
	importantOnly := Check{Code: OnlyMarked, Roles: countRoles(r.Votes, isMarkedImportant)}
	if importantOnly.Roles.Cases() < role.LeastIncluded { // so few votes could reveal which items users marked
		importantOnly = Check{Code: OnlyMarked, Withheld: true}
	}

	checks := []Check{
		{Code: PerMeeting, Roles: r.countMediansBy(func(v *Vote) string { return v.Session })},
		{Code: OnlyHeldLive, Roles: countRoles(r.Votes, func(v *Vote) bool { return v.HeldLive })},
		importantOnly,
		{Code: PerItem, Roles: r.countMediansBy(func(v *Vote) string { return v.Item })},
		{Code: OnlyPlanning, Roles: countRoles(r.Votes, isOnPlans)},
	}
	if start, found := laterHalfStart(r.RolesByQuarter()); found {
		secondHalfRecount := Check{Code: LaterHalf, laterHalfStart: start}
		secondHalfRecount.Roles = countRoles(r.Votes, secondHalfRecount.includes)
		checks = append(checks, secondHalfRecount)
	}
	if withoutBestGroup, found := r.leaveOneGroupOut(); found {
		checks = append(checks, withoutBestGroup)
	}

	return append(checks, Check{Code: OnlyInvited, Roles: countRoles(r.Votes, usersWereInvited)}, r.confirmedCheck())
}

func isOnPlans(v *Vote) bool { return v.Row() == eventv1.Matter_MATTER_PLANS }

func usersWereInvited(v *Vote) bool { return v.Reason != role.NotInvited }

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

func (r PeriodData) countMediansBy(key func(*Vote) string) (medians RoleCount) {
	for _, count := range r.rolesBy(key) {
		medians.add(count.medianWithoutMinimum())
	}
	return medians
}

// leaveOneGroupOut tests whether the service users' overall role depends on a single group. It recounts the roles
// without each group in turn, and returns the recount that is worst for them. If their overall role is "decisive", that
// is the recount with the lowest share of decisive roles. found is false if no recount has enough decisions.
func (r PeriodData) leaveOneGroupOut() (weakest Check, found bool) {
	allRoles := r.Roles()
	medianRole := allRoles.Median()
	rolesByGroup := r.rolesBy(func(v *Vote) string { return v.Initiative })

	for _, id := range slices.Sorted(maps.Keys(rolesByGroup)) {
		groupRoles := rolesByGroup[id]
		otherGroupsRoles := RoleCount{
			Decisive:     allRoles.Decisive - groupRoles.Decisive,
			Consultative: allRoles.Consultative - groupRoles.Consultative,
			None:         allRoles.None - groupRoles.None, Other: allRoles.Other - groupRoles.Other,
		}
		if otherGroupsRoles.Cases() < role.LeastIncluded {
			continue
		}

		share := otherGroupsRoles.ShareAtLeast(medianRole).fraction()
		if !found || share < weakest.Roles.ShareAtLeast(medianRole).fraction() {
			weakest, found = Check{Code: WithoutGroup, Roles: otherGroupsRoles, Initiative: id}, true
		}
	}

	return weakest, found
}

// Direction is a trend: whether the service users' role got better or worse in the second half of a period.
type Direction struct {
	// Code is the trend: "better", "worse", "unclear" (not significant) or "too_few" (not enough decisions). For
	// "too_few", the other fields are zero.
	Code string
	// Role is the role whose frequency the trend compares between the first and the second half of the period.
	Role role.Role
	// Earlier and Later say how often service users had the compared role in the period's first and second half.
	Earlier, Later Share
	// Difference is the size of the trend: the share in the second half minus the first, with its confidence interval.
	Difference Difference
	// LaterHalfStart is the time at which the period is split into the two halves that the trend compares.
	LaterHalfStart time.Time
}

// laterHalfStart splits the calendar quarters that have usable decisions into an earlier and a later half. It returns
// the start of the later half. found is false if fewer than two quarters have usable decisions.
func laterHalfStart(departments ...QuarterRoles) (start time.Time, found bool) {
	quarters := QuarterRoles{}
	for _, roles := range departments {
		maps.Copy(quarters, roles)
	}

	if len(quarters) < 2 {
		return time.Time{}, false
	}
	quarterStarts := slices.SortedFunc(maps.Keys(quarters), time.Time.Compare)
	return quarterStarts[len(quarterStarts)/2], true
}

// DirectionOf computes the trend of the service users' role. It compares how often they had a decisive role in the
// earlier and the later half of the period. If they never had one, it compares the consultative role instead. The
// confidence interval accounts for clustering by department.
func DirectionOf(departments ...PeriodData) Direction {
	roles := make([]QuarterRoles, len(departments))
	for i, data := range departments {
		roles[i] = data.RolesByQuarter()
	}
	return DirectionOver(roles...)
}

// DirectionOver is DirectionOf for departments of which only the counts are known.
func DirectionOver(departments ...QuarterRoles) Direction {
	tooFewDecisionsResult := Direction{Code: "too_few"}
	midpoint, found := laterHalfStart(departments...)
	if !found {
		return tooFewDecisionsResult
	}

	comparedRole := role.Consultative
	if slices.ContainsFunc(departments, QuarterRoles.hasDecisive) {
		comparedRole = role.Decisive
	}

	trend := Direction{Role: comparedRole, LaterHalfStart: midpoint}
	var earlierShares, laterShares []Share
	for _, roles := range departments {
		earlierShare, laterShare := roles.halves(midpoint, comparedRole)
		earlierShares, laterShares = append(earlierShares, earlierShare), append(laterShares, laterShare)
		trend.Earlier, trend.Later = trend.Earlier.plus(earlierShare), trend.Later.plus(laterShare)
	}
	if min(trend.Earlier.Whole, trend.Later.Whole) < role.LeastIncluded {
		return tooFewDecisionsResult
	}

	trend.Difference, _, _ = IndependentDifference(laterShares, earlierShares)
	switch {
	case trend.Difference.CanBeChance():
		trend.Code = "unclear"
	case trend.Difference.By > 0:
		trend.Code = "better"
	default:
		trend.Code = "worse"
	}

	return trend
}
