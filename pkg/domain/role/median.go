package role

import "cmp"

// This file computes the median role over many decisions (docs/rules/figures.md).
//
// With the order None < Consultative < Decisive, the median is the highest role that the party reached in at least half
// of the decisions. So a single exceptional decision can neither raise nor lower it, and the threshold of
// one half is its only parameter.

// LeastIncluded is the default minimum sample size: with fewer decisions, Median reports no median role.
const LeastIncluded = 3

// Tally counts the decisions in which someone had the same role for the same reason.
type Tally struct {
	Role   Role
	Reason Reason
	N      int
}

// Summary is the result of Median: the median role over many decisions, and the counts behind it.
type Summary struct {
	// Role is the median of the roles that a person or a group had. It is Other (undetermined) if there are too few
	// decisions, or if decisions with an undetermined role are at least half of them.
	Role Role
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

// Median returns the median of the roles that a person or a group had: the highest role reached in at least
// half of the decisions. With fewer than minDecisions usable decisions, the role is Other (undetermined). If
// minDecisions is 0, the default LeastIncluded applies.
func Median(tallies []Tally, minDecisions int) Summary {
	minDecisions = cmp.Or(minDecisions, LeastIncluded)
	summary := Summary{Role: Other, Distribution: map[Role]int{}, Excluded: map[Reason]int{}}
	for _, t := range tallies {
		switch {
		case t.N <= 0:
		case t.Reason.Excludes():
			summary.Excluded[t.Reason] += t.N
		default:
			summary.Included += t.N
			summary.Distribution[t.Role] += t.N
		}
	}

	counts := summary.Distribution
	reachesHalf := func(n int) bool { return 2*n >= summary.Included }
	switch {
	case summary.Included < max(minDecisions, 1), reachesHalf(counts[Other]):
		// There are too few decisions, or too many unclear ones, so the role stays Other.
	case reachesHalf(counts[Decisive]):
		summary.Role = Decisive
	case reachesHalf(counts[Consultative] + counts[Decisive]):
		summary.Role = Consultative
	default:
		summary.Role = None
	}

	return summary
}
