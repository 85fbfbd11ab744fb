package evidence

import (
	"cmp"
	"slices"

	"tavolo/pkg/domain/role"
)

// Tally counts the decisions that have the same role for the same reason.
type Tally struct {
	Role   role.Role
	Reason role.Reason
	N      int
}

// Tallies counts how often each combination of role and reason occurs in lines. All lines must be about the same person
// or group. The result is sorted by role and then by reason.
func Tallies(lines []Line) []Tally {
	var tallies []Tally
	for _, l := range lines {
		tallies = append(tallies, Tally{Role: l.Role, Reason: l.Reason, N: 1})
	}
	return MergeTallies(tallies)
}

// MergeTallies adds up the tallies that have the same role and reason. The result is sorted by role, then reason.
func MergeTallies(tallies []Tally) []Tally {
	countByRoleAndReason := map[Tally]int{} // a key sets only Role and Reason
	for _, t := range tallies {
		countByRoleAndReason[Tally{Role: t.Role, Reason: t.Reason}] += t.N
	}

	var merged []Tally
	for key, count := range countByRoleAndReason {
		merged = append(merged, Tally{Role: key.Role, Reason: key.Reason, N: count})
	}

	slices.SortFunc(merged, func(a, b Tally) int {
		return cmp.Or(cmp.Compare(a.Role, b.Role), cmp.Compare(a.Reason, b.Reason))
	})
	return merged
}

// OverTallies computes the median of the roles (none < consultative < decisive), given how many decisions had each
// role. key only labels the result, which lists no decision ids. With fewer than minIncluded usable decisions, the role
// is Other; 0 selects the default minimum.
func OverTallies(key string, tallies []Tally, minIncluded int) Aggregate {
	if minIncluded <= 0 {
		minIncluded = role.LeastIncluded
	}

	result := Aggregate{Key: key, Reasons: map[role.Reason]int{}, Summary: role.Summary{
		Distribution: map[role.Role]int{}, Excluded: map[role.Reason]int{},
	}}
	var weighted []role.Weighted
	for _, t := range tallies {
		switch {
		case t.N <= 0:
		case t.Reason.Excludes():
			result.Excluded[t.Reason] += t.N
		default:
			result.Reasons[t.Reason] += t.N
			result.Distribution[t.Role] += t.N
			result.Included += t.N
			weighted = append(weighted, role.Weighted{Role: t.Role, Reason: t.Reason, Weight: uint64(t.N)})
		}
	}

	// Each entry stands for many decisions, so role.Median cannot check their number. Pass 1, and check it below.
	summary := role.Median(weighted, 1)
	result.Role, result.Best, result.Worst = summary.Role, summary.Best, summary.Worst
	result.TooFew = result.Included < minIncluded
	if result.TooFew {
		result.Role = role.Other
	}

	return result
}
