package disclosure

// This file decides which counts of a vote an evaluator may see (docs/rules/figures.md, "What evaluators read").
// Evaluators know who took part, so even the fact that a count is withheld must not reveal how anyone voted. The public
// figures in vote.go build on these rules.

// Counts says which counts of a vote an evaluator may see.
type Counts struct {
	// Total is true if the numbers of votes for, against and abstaining may be shown.
	Total bool
	// Sides is true if the tally of each constituency (stakeholder group) may also be shown.
	Sides bool
}

// ForEvaluators returns which counts of the vote an evaluator may see. It withholds all counts if the ballots have
// weights, if fewer people than the threshold voted, or if the vote was unanimous or had a single dissenter. A single
// dissenter is included so that withheld counts do not prove unanimity.
func (v Vote) ForEvaluators(threshold int) Counts {
	overall, byConstituency := v.All, v.Parts
	if v.Weighted || overall.voters() < threshold || overall.almostUnanimous() {
		return Counts{}
	}
	return Counts{Total: true, Sides: CanShowTallies(byConstituency, threshold)} // Sides: the tally of each constituency
}

// almostUnanimous reports whether all voters, or all but one, chose the same.
func (t Tally) almostUnanimous() bool { return max(t.For, t.Against, t.Abstain) >= t.voters()-1 }

// HidesPreference reports whether a reader of the overall tally cannot tell how a subgroup of the voters leaned. That
// is the case if the subgroup could have had more votes for than against, and also more against than for.
func (t Tally) HidesPreference(subgroupSize int) bool {
	// couldPrefer tests the best case for one side. The subgroup casts as many votes for that side as the tally allows,
	// then as many abstentions, and only the rest for the other side.
	couldPrefer := func(sideTotal, otherSideTotal int) bool {
		votesForSide := min(sideTotal, subgroupSize)
		remainingVoters := subgroupSize - votesForSide - t.Abstain
		votesForOtherSide := max(0, min(remainingVoters, otherSideTotal))
		return votesForSide > votesForOtherSide
	}
	return couldPrefer(t.For, t.Against) && couldPrefer(t.Against, t.For)
}
