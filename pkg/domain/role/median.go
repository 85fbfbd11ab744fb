package role

import (
	"cmp"
	"math/big"
)

// This file computes the median role over many decisions (docs/rules/figures.md).
//
// With the order None < Consultative < Decisive, the median is the highest role that the party reached in at least half
// of the decisions, by weight. So a single exceptional decision can neither raise nor lower it, and the threshold of
// one half is its only parameter.

// LeastIncluded is the default minimum number of decisions that Median needs to compute a role.
const LeastIncluded = 3

// Weighted is a party's role in one decision, as input for Median.
type Weighted struct {
	Role   Role
	Reason Reason
	// Weight is the importance of the decision. It is 1 unless the decision's charter states another value. 0 counts as
	// 1.
	Weight uint64
}

// Summary is the result of Median: the median role over many decisions, and the counts behind it.
type Summary struct {
	// Role is the median. It is Other (undetermined) if too few decisions are included, or if decisions with the role
	// Other have at least half of the total weight.
	Role Role
	// Best and Worst are the highest and the lowest role in any included decision. They are empty if every role is
	// Other.
	Best, Worst Role
	// Included is the number of decisions in the median.
	Included int
	// Distribution counts the decisions in the median by role.
	Distribution map[Role]int
	// Excluded counts the decisions that are left out of the median, by the reason for their role.
	Excluded map[Reason]int
}

// MostFrequent returns the most frequent role among the included decisions. If several roles are equally frequent, it
// returns all of them, the highest first. The most frequent role can differ from the median.
func (s *Summary) MostFrequent() (roles []Role) {
	highestCount := 1 // not 0, so that an empty summary returns no role
	for _, count := range s.Distribution {
		highestCount = max(highestCount, count)
	}

	for _, r := range []Role{Decisive, Consultative, None, Other} {
		if s.Distribution[r] == highestCount {
			roles = append(roles, r)
		}
	}

	return roles
}

// Unknown reports whether this reason means that the record does not say who took part: the people's data was erased,
// or they did not declare their stakeholder group.
func (r Reason) Unknown() bool { return r == Erased || r == CapacityUndeclared }

// Excludes reports whether decisions with this reason are left out of all statistics. That is the case if there was no
// outcome or no voting rule, or if the record does not say who took part.
func (r Reason) Excludes() bool {
	return r == Erased || r == NoRule || r == NoDecision || r == CapacityUndeclared
}

// rolesAscending lists the roles from lowest to highest.
var rolesAscending = []Role{None, Consultative, Decisive}

// Median returns the weighted median of a party's roles: the highest role that the party reached in at least half of
// the decisions. The role is Other if there are fewer than minDecisions usable decisions; 0 means LeastIncluded.
func Median(decisions []Weighted, minDecisions int) Summary {
	minDecisions = cmp.Or(minDecisions, LeastIncluded)
	summary := Summary{Role: Other, Distribution: map[Role]int{}, Excluded: map[Reason]int{}}
	weightByRole := map[Role]*big.Int{None: {}, Consultative: {}, Decisive: {}, Other: {}}
	totalWeight := new(big.Int)
	for _, d := range decisions {
		if d.Reason.Excludes() {
			summary.Excluded[d.Reason]++
			continue
		}
		summary.Included++
		summary.Distribution[d.Role]++
		weight := new(big.Int).SetUint64(max(d.Weight, 1))
		weightByRole[d.Role].Add(weightByRole[d.Role], weight)
		totalWeight.Add(totalWeight, weight)
	}

	for _, r := range rolesAscending {
		if summary.Distribution[r] > 0 {
			summary.Worst = cmp.Or(summary.Worst, r)
			summary.Best = r
		}
	}

	reachesHalf := func(weight *big.Int) bool { return new(big.Int).Add(weight, weight).Cmp(totalWeight) >= 0 }
	consultativeOrHigher := new(big.Int).Add(weightByRole[Consultative], weightByRole[Decisive])
	switch {
	case summary.Included < max(minDecisions, 1), reachesHalf(weightByRole[Other]):
		// There are too few decisions, or too many unclear ones, so the role stays Other.
	case reachesHalf(weightByRole[Decisive]):
		summary.Role = Decisive
	case reachesHalf(consultativeOrHigher):
		summary.Role = Consultative
	default:
		summary.Role = None
	}

	return summary
}
