package disclosure

// This file decides which counts of a vote an evaluator may see (docs/rules/readers.md, "What evaluators read").
// Evaluators know who took part, so even the fact that a count is withheld must not reveal how anyone voted. The public
// figures in vote.go build on these rules.

// Counts is a set of permissions: it says which numbers of a vote an evaluator may see.
type Counts struct {
	// Total permits showing the vote's overall result: the numbers for, against and abstaining.
	Total bool
	// Sides permits also showing the result of each side, that is, of each stakeholder group.
	Sides bool
}

// ForEvaluators returns flags that say which numbers of the vote an evaluator may see. It withholds all numbers if the
// ballots have weights, if fewer people than the threshold voted, or if the vote was unanimous. It also withholds them
// if only one voter dissented. Otherwise, withheld numbers would prove that the vote was unanimous.
func (v Vote) ForEvaluators(threshold int) Counts {
	overallTally, groupTallies := v.All, v.Parts
	if v.Weighted || overallTally.voters() < threshold || overallTally.almostUnanimous() {
		return Counts{}
	}
	return Counts{Total: true, Sides: CanShowTallies(groupTallies, threshold)}
}

func (t Tally) almostUnanimous() bool { return AlmostAll(max(t.For, t.Against, t.Abstain), t.voters()) }

// HidesPreference reports whether the overall tally leaves open which choice a subgroup of the voters preferred. That
// is the case if the subgroup could have had more votes for than against, and also more against than for.
func (t Tally) HidesPreference(subgroupSize int) bool {
	// couldFavour reports whether the subgroup could have favoured one choice (for or against) over the opposite. It
	// assumes the best case: the subgroup's ballots go to that choice first, then to abstentions, then to the opposite.
	couldFavour := func(choiceTotal, oppositeTotal int) bool {
		subgroupVotesForChoice := min(choiceTotal, subgroupSize)
		remainingVoters := subgroupSize - subgroupVotesForChoice - t.Abstain
		return subgroupVotesForChoice > max(0, min(remainingVoters, oppositeTotal))
	}
	return couldFavour(t.For, t.Against) && couldFavour(t.Against, t.For)
}
