package evidence

import (
	"tavolo/pkg/domain/role"
)

// Tally counts the decisions that have the same role for the same reason.
type Tally struct {
	Role   role.Role
	Reason role.Reason
	N      int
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
