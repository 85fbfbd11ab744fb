package power

import "slices"

// This file removes redundant conditions from a game. A player who is too light for the real conditions may seem to
// matter in a redundant one, and only an expensive count would show that they do not.

// withoutImpliedConditions returns an equivalent game without the conditions that obviously follow from other ones.
func (g Game) withoutImpliedConditions() Game {
	// The checks below assume that all conditions must hold, and take quadratic time in the number of conditions.
	if g.Any || len(g.Quotas) > maxConditions {
		return g
	}

	for k := len(g.Quotas) - 1; k >= 0 && len(g.Quotas) > 1; k-- {
		if g.isImpliedByParts(k) || g.isImpliedByHeadcount(k) {
			g = g.withoutCondition(k)
		}
	}

	return g
}

// isImpliedByParts reports whether condition k is redundant because other conditions cover separate parts of its
// weights, and together require at least its quota. For example, a majority in each constituency implies a majority of
// all voters.
func (g Game) isImpliedByParts(k int) bool {
	uncoveredWeights := g.conditionWeights(k)
	uncoveredQuota := g.Quotas[k]
	for part, quota := range g.Quotas {
		partWeights := g.conditionWeights(part)
		if part == k || !fitsInto(partWeights, uncoveredWeights) {
			continue
		}

		uncoveredQuota -= quota
		for i, weight := range partWeights {
			uncoveredWeights[i] -= weight
		}
	}

	return uncoveredQuota <= 0
}

// isImpliedByHeadcount reports whether condition k is redundant because the other conditions require so many players
// that any such coalition meets k. For example, "at least two people" adds nothing to a majority that needs five
// people.
func (g Game) isImpliedByHeadcount(k int) bool {
	// Two lower bounds on the size of a winning coalition: the most players that one condition needs, and the sum over
	// conditions that have no player in common.
	var maxHeadcount, summedHeadcount int
	summedWeights := make([]int64, len(g.Players))
	for other, quota := range g.Quotas {
		if other == k {
			continue
		}

		heaviestFirst := g.sortedWeights(other)
		slices.Reverse(heaviestFirst)
		headcount := playersNeeded(heaviestFirst, quota)
		maxHeadcount = max(maxHeadcount, headcount)

		if weights := g.conditionWeights(other); areDisjoint(weights, summedWeights) {
			summedHeadcount += headcount
			for i, weight := range weights {
				summedWeights[i] += weight
			}
		}
	}

	lightestFirst := g.sortedWeights(k)
	return max(maxHeadcount, summedHeadcount) >= playersNeeded(lightestFirst, g.Quotas[k])
}

// areDisjoint reports whether no player has a positive weight in both lists.
func areDisjoint(a, b []int64) bool {
	for i := range a {
		if a[i] > 0 && b[i] > 0 {
			return false
		}
	}
	return true
}

// playersNeeded returns how many players from the start of weights are needed to reach quota. The sum of all weights
// must be at least quota.
func playersNeeded(weights []int64, quota int64) (players int) {
	for ; quota > 0; players++ {
		quota -= weights[players]
	}
	return players
}

// withoutCondition returns a copy of g that lacks condition k.
func (g Game) withoutCondition(k int) Game {
	reduced := Game{Quotas: slices.Concat(g.Quotas[:k], g.Quotas[k+1:]), Players: make([]Player, len(g.Players))}
	for i, p := range g.Players {
		reduced.Players[i].Weights = slices.Concat(p.Weights[:k], p.Weights[k+1:])
	}
	return reduced
}

// conditionWeights returns the weight of each player in condition k.
func (g Game) conditionWeights(k int) []int64 {
	weights := make([]int64, len(g.Players))
	for i, p := range g.Players {
		weights[i] = p.Weights[k]
	}
	return weights
}

// sortedWeights returns the weights of all players in condition k, in ascending order.
func (g Game) sortedWeights(k int) []int64 {
	weights := g.conditionWeights(k)
	slices.Sort(weights)
	return weights
}
