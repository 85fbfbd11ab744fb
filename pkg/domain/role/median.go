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

// LeastIncluded is the default minimum sample size: with fewer decisions, Median reports no median role.
const LeastIncluded = 3

// Weighted is an input value for Median: someone's role in one decision, together with that decision's weight.
type Weighted struct {
	Role   Role
	Reason Reason
	// Weight is the importance of the decision. It is 1 unless the terms of the vote set a weight. 0 is read as 1.
	Weight uint64
}

// Summary is the result of Median: the median role over many decisions, and the counts behind it.
type Summary struct {
	// Role is the median of the roles that a person or a group had. It is Other (undetermined) if there are too few
	// decisions, or if decisions with an undetermined role have at least half of the total weight.
	Role Role
	// Best and Worst are the most and the least influential role in any counted decision, on the scale None <
	// Consultative < Decisive. They are empty if no role could be determined.
	Best, Worst Role
	// Included is the number of decisions from which the median role was computed.
	Included int
	// Distribution says how often each role occurs among the decisions from which the median was computed.
	Distribution map[Role]int
	// Excluded counts the decisions that were left out of the median, by the cause, such as NoDecision.
	Excluded map[Reason]int
}

// Unknown reports whether r means that the participants are unknown. Either their data was erased (Erased), or they did
// not say which stakeholder group they represent (CapacityUndeclared).
func (r Reason) Unknown() bool { return r == Erased || r == CapacityUndeclared }

// Excludes reports whether a decision is left out of all statistics if its role has the reason r. The cases are erased
// personal data, no voting rule, no outcome, and participants who did not declare their stakeholder group.
func (r Reason) Excludes() bool {
	return r == Erased || r == NoRule || r == NoDecision || r == CapacityUndeclared
}

// rolesAscending lists the roles from lowest to highest.
var rolesAscending = []Role{None, Consultative, Decisive}

// Median returns the weighted median of the roles that a person or a group had: the highest role reached in at least
// half of the decisions. With fewer than minDecisions usable decisions, the role is Other (undetermined). If
// minDecisions is 0, the default LeastIncluded applies.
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
