package evidence

import (
	"maps"
	"slices"
	"time"

	"tavolo/pkg/domain/role"
)

// This file computes the context for the headline, which is the median role of service users in a period: the data on
// which it is based, its trend, and robustness checks that compute the role in other ways (docs/rules/figures.md).

// RoleCount is the number of cases, usually decisions, in which service users had each role.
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

// Median returns the median role, or "" if there are fewer than role.LeastIncluded cases.
func (c RoleCount) Median() role.Role {
	if c.Cases() < role.LeastIncluded {
		return ""
	}
	return c.medianWithoutMinimum()
}

// medianWithoutMinimum returns the median role, however few cases there are.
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

// countRoles counts the service users' roles in the votes that pass keep and count towards the median role.
func countRoles(votes []Vote, keep func(*Vote) bool) (count RoleCount) {
	for i := range votes {
		if v := &votes[i]; v.IsInMedian() && keep(v) {
			count.add(v.Role)
		}
	}
	return count
}

func anyVote(*Vote) bool { return true }

// Roles counts the period's decisions by the role that service users had.
func (r PeriodData) Roles() RoleCount { return countRoles(r.Votes, anyVote) }

// Basis describes the amount of data on which a median role is based.
type Basis struct {
	Decisions int // number of decisions that count towards the median role
	HeldLive  int // how many of them were held live in Tavolo, not imported
	LeftOut   int // number of decisions that are excluded from the median role
	// Meetings and Groups are the numbers of meetings and groups that took the included decisions.
	Meetings, Groups int
	// Users is the number of distinct service users at these meetings. A person in several groups is counted once per
	// group, because their participant ids are not linked.
	Users int
	// UsersIncomplete is true if more service users may have attended, so that Users is a lower bound.
	UsersIncomplete bool
}

// Plus returns the sum of b and the basis of another department.
func (b Basis) Plus(other Basis) Basis {
	return Basis{
		Decisions: b.Decisions + other.Decisions, HeldLive: b.HeldLive + other.HeldLive, LeftOut: b.LeftOut + other.LeftOut,
		Meetings: b.Meetings + other.Meetings, Groups: b.Groups + other.Groups, Users: b.Users + other.Users,
		UsersIncomplete: b.UsersIncomplete || other.UsersIncomplete,
	}
}

// Basis counts the decisions, meetings, groups and service users behind the period's median role.
func (r PeriodData) Basis() (basis Basis) {
	sessionIDs := map[string]bool{}
	for i := range r.Votes {
		v := &r.Votes[i]
		if !v.IsInMedian() {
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

	basis.Meetings, basis.Groups = len(sessionIDs), len(groupIDs)
	// Unnamed users cannot be added up over meetings, because they may be the same people.
	basis.Users = max(len(userIDs), mostUsersAtOneMeeting)
	return basis
}

// BasisByGroup counts the decisions, meetings and service users behind each group's median role, by group id.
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

// CheckCode identifies a robustness check: an alternative way to compute the median role. The codes must not change,
// because clients translate them.
type CheckCode string

const (
	PerMeeting   CheckCode = "per_meeting"   // counts each meeting once, with its own median role
	PerItem      CheckCode = "per_item"      // counts each agenda item once, with its own median role
	OnlyHeldLive CheckCode = "held_here"     // counts only votes held live in Tavolo, not imported ones
	OnlyMarked   CheckCode = "important"     // counts only agenda items that a service user marked as important
	OnlyPlanning CheckCode = "planning"      // counts only decisions on strategic planning
	LaterHalf    CheckCode = "later_half"    // counts only the later half of the period's quarters
	WithoutGroup CheckCode = "without_group" // leaves out the group that raises the role the most
	OnlyInvited  CheckCode = "invited"       // counts only decisions to which service users were invited
)

// CheckCodes lists all robustness checks in display order.
var CheckCodes = []CheckCode{
	PerMeeting, OnlyHeldLive, OnlyMarked, PerItem, OnlyPlanning, LaterHalf, WithoutGroup, OnlyInvited,
}

// Check is the result of a robustness check, which counts the service users' roles in an alternative way.
type Check struct {
	Code CheckCode
	// Roles counts the cases by the role that service users had, under this check's way of counting.
	Roles RoleCount
	// Withheld is true if too few decisions are on items that users marked as important, so that the check OnlyMarked
	// cannot be shown. Roles is then empty.
	Withheld bool
	// Initiative is the id of the group that the check WithoutGroup omits.
	Initiative string
	// since is the start of the later half of the period, for the check LaterHalf.
	since time.Time
}

// Checks runs the robustness checks, each of which recounts the service users' roles in another way. The results are in
// the order of CheckCodes. The check LaterHalf needs decisions in several quarters, and WithoutGroup needs several
// groups; otherwise they are omitted.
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
		{Code: OnlyPlanning, Roles: countRoles(r.Votes, hasTrait(InPlanningGroup))},
	}
	if start, found := laterHalfStart(r); found {
		laterHalf := Check{Code: LaterHalf, since: start}
		laterHalf.Roles = countRoles(r.Votes, laterHalf.includes)
		checks = append(checks, laterHalf)
	}
	if weakest, found := r.leaveOneGroupOut(); found {
		checks = append(checks, weakest)
	}

	return append(checks, Check{Code: OnlyInvited, Roles: countRoles(r.Votes, isInvited)})
}

// isInvited reports whether service users were invited to take part in the vote in any way.
func isInvited(v *Vote) bool { return v.Reason != role.NotInvited }

// hasTrait returns a predicate that selects the votes with the given trait.
func hasTrait(trait Traits) func(*Vote) bool {
	return func(v *Vote) bool { return v.Traits.Has(trait) }
}

// rolesBy counts the service users' roles for each key, in the votes that count towards the median role.
func (r PeriodData) rolesBy(key func(*Vote) string) map[string]RoleCount {
	counts := map[string]RoleCount{}
	for i := range r.Votes {
		if v := &r.Votes[i]; v.IsInMedian() {
			count := counts[key(v)]
			count.add(v.Role)
			counts[key(v)] = count
		}
	}
	return counts
}

// countMediansBy groups the votes by key, and counts each group as a single case that has the group's median role.
func (r PeriodData) countMediansBy(key func(*Vote) string) (medians RoleCount) {
	for _, count := range r.rolesBy(key) {
		medians.add(count.medianWithoutMinimum())
	}
	return medians
}

// leaveOneGroupOut tests whether the service users' median role depends on a single group. It recounts the roles
// without each group in turn, and returns the recount in which users least often have the median role or a stronger
// one. found is false if no recount has enough decisions.
func (r PeriodData) leaveOneGroupOut() (weakest Check, found bool) {
	total := r.Roles()
	medianRole := total.Median()
	rolesByGroup := r.rolesBy(func(v *Vote) string { return v.Initiative })

	for _, id := range slices.Sorted(maps.Keys(rolesByGroup)) {
		omittedRoles := rolesByGroup[id]
		remainingRoles := RoleCount{
			Decisive: total.Decisive - omittedRoles.Decisive, Consultative: total.Consultative - omittedRoles.Consultative,
			None: total.None - omittedRoles.None, Other: total.Other - omittedRoles.Other,
		}
		if remainingRoles.Cases() < role.LeastIncluded {
			continue
		}

		share := remainingRoles.ShareAtLeast(medianRole).fraction()
		if !found || share < weakest.Roles.ShareAtLeast(medianRole).fraction() {
			weakest, found = Check{Code: WithoutGroup, Roles: remainingRoles, Initiative: id}, true
		}
	}

	return weakest, found
}

// Direction is the trend of the service users' role from the earlier to the later half of a period's quarters.
type Direction struct {
	// Code is the trend: "better", "worse", "unclear" (not significant) or "too_few" (not enough decisions). For
	// "too_few", the other fields are zero.
	Code string
	// Role is the role whose share is compared between the two halves.
	Role role.Role
	// Earlier and Later are the shares of Role in the two halves of the period.
	Earlier, Later Share
	// Difference is Later minus Earlier, with its confidence interval.
	Difference Difference
	// LaterHalfStart is the start of the later half.
	LaterHalfStart time.Time
}

// laterHalfStart splits the calendar quarters that have decisions into an earlier and a later half. It returns the
// start of the later half. found is false if fewer than two quarters have decisions.
func laterHalfStart(departments ...PeriodData) (start time.Time, found bool) {
	quarters := map[time.Time]bool{}
	for _, data := range departments {
		for i := range data.Votes {
			if v := &data.Votes[i]; v.IsInMedian() {
				quarters[quarterStart(v.ClosedAt)] = true
			}
		}
	}

	if len(quarters) < 2 {
		return time.Time{}, false
	}
	quarterStarts := slices.SortedFunc(maps.Keys(quarters), time.Time.Compare)
	return quarterStarts[len(quarterStarts)/2], true
}

// DirectionOf returns the trend of the service users' role. It compares how often they had a decisive role in the
// earlier and the later half of the period. If they never had one, it compares the consultative role instead. The
// confidence interval accounts for clustering by department.
func DirectionOf(departments ...PeriodData) Direction {
	tooFew := Direction{Code: "too_few"}
	midpoint, found := laterHalfStart(departments...)
	if !found {
		return tooFew
	}

	comparedRole := role.Consultative
	if slices.ContainsFunc(departments, func(r PeriodData) bool { return r.Roles().Decisive > 0 }) {
		comparedRole = role.Decisive
	}

	direction := Direction{Role: comparedRole, LaterHalfStart: midpoint}
	isEarlier := func(v *Vote) bool { return v.ClosedAt.Before(midpoint) }
	isLater := func(v *Vote) bool { return !isEarlier(v) }
	var earlierShares, laterShares []Share
	for _, data := range departments {
		earlierShare := countRoles(data.Votes, isEarlier).ShareAtLeast(comparedRole)
		laterShare := countRoles(data.Votes, isLater).ShareAtLeast(comparedRole)
		earlierShares, laterShares = append(earlierShares, earlierShare), append(laterShares, laterShare)
		direction.Earlier, direction.Later = direction.Earlier.plus(earlierShare), direction.Later.plus(laterShare)
	}
	if min(direction.Earlier.Whole, direction.Later.Whole) < role.LeastIncluded {
		return tooFew
	}

	direction.Difference, _, _ = IndependentDifference(laterShares, earlierShares) // later minus earlier
	switch {
	case direction.Difference.CanBeChance():
		direction.Code = "unclear"
	case direction.Difference.By > 0:
		direction.Code = "better"
	default:
		direction.Code = "worse"
	}

	return direction
}
