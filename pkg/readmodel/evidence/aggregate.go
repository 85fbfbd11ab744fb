package evidence

import (
	"tavolo/pkg/domain/role"
)

// This file summarizes the roles in many decisions as counts and a median role (see package role).

// Aggregate is a statistical summary of the roles (none, consultative or decisive) that one person or group had in many
// decisions. It holds the median role and the counts behind it. The name is unrelated to event sourcing.
type Aggregate struct {
	role.Summary
	// Key labels this statistical summary with what its decisions have in common, for example their department.
	Key string
	// Reasons counts the usable decisions of this summary by why the person or group had their role.
	Reasons map[role.Reason]int
	// TooFew is true if there are too few usable decisions for a median. The role is then Other.
	TooFew bool
}

// Summarize computes the median of the roles (none < consultative < decisive) that one person or group had in many
// decisions. Each line gives their role in one decision. key labels the result. One usable decision is enough
// for a median.
func Summarize(key string, lines []Line) Aggregate {
	tallies := make([]role.Tally, len(lines))
	for i, line := range lines {
		tallies[i] = role.Tally{Role: line.Role, Reason: line.Reason, N: 1}
	}

	const minIncluded = 1
	return OverTallies(key, tallies, minIncluded)
}

// OverTallies computes the median of the roles (none < consultative < decisive), given how many decisions had each
// role. key only labels the result, which lists no decision ids. With fewer than minIncluded usable decisions, the role
// is Other; 0 selects the default minimum.
func OverTallies(key string, tallies []role.Tally, minIncluded int) Aggregate {
	if minIncluded <= 0 {
		minIncluded = role.LeastIncluded
	}

	result := Aggregate{Key: key, Summary: role.Median(tallies, minIncluded), Reasons: map[role.Reason]int{}}
	result.TooFew = result.Included < minIncluded
	for _, t := range tallies {
		if t.N > 0 && !t.Reason.Excludes() {
			result.Reasons[t.Reason] += t.N
		}
	}

	return result
}

// Share returns the share of the given role among the decisions that are included in the median.
func (a *Aggregate) Share(r role.Role) Share { return Share{a.Distribution[r], a.Included} }

// Total returns the number of decisions, including those that are excluded from the median.
func (a *Aggregate) Total() int {
	decisionCount := a.Included
	for _, excludedCount := range a.Excluded {
		decisionCount += excludedCount
	}
	return decisionCount
}
