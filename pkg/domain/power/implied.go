package power

import "slices"

// This file removes redundant conditions from a game. A player who is too light for the real conditions may seem to
// matter in a redundant one, and only an expensive count would show that they do not.

func (g Game) withoutImpliedConditions() Game {
	// The checks assume that all quotas must be reached, which g.Any contradicts. They also take quadratic time.
	if g.Any || len(g.Quotas) > maxConditions {
		return g
	}

	for k := len(g.Quotas) - 1; k >= 0 && len(g.Quotas) > 1; k-- {
		if g.isImpliedBySubgroups(k) || g.isImpliedByHeadcount(k) {
			g = g.withoutCondition(k)
		}
	}

	return g
}

// isImpliedBySubgroups reports whether quota k is redundant because the quotas of separate subgroups add up to at least
// as much. For example, a majority in each stakeholder group implies a majority of all voters.
func (g Game) isImpliedBySubgroups(k int) bool {
	weightsLeft := g.weightsTowardQuota(k) // by voter: weight that no subgroup has used yet
	quotaLeft := g.Quotas[k]               // the part of quota k that the subgroups' quotas do not guarantee yet
	for subgroup, quota := range g.Quotas {
		subgroupWeights := g.weightsTowardQuota(subgroup)
		if subgroup == k || !fitsInto(subgroupWeights, weightsLeft) {
			continue
		}

		quotaLeft -= quota
		for i, weight := range subgroupWeights {
			weightsLeft[i] -= weight
		}
	}

	return quotaLeft <= 0
}

// isImpliedByHeadcount reports whether quota k is redundant because the other quotas require so many voters that any
// such set of voters also reaches quota k. For example, "at least two people" adds nothing to a majority that needs
// five people.
func (g Game) isImpliedByHeadcount(k int) bool {
	// Two lower bounds on the number of voters needed to win: the most voters that any single quota needs, and the sum
	// over quotas that have no voter in common.
	var neededBySingleQuota, neededByDisjointQuotas int
	alreadyCounted := make([]int64, len(g.Players)) // by voter: positive if part of neededByDisjointQuotas
	for otherQuotaIndex, quota := range g.Quotas {
		if otherQuotaIndex == k {
			continue
		}

		descendingWeights := g.ascendingWeights(otherQuotaIndex)
		slices.Reverse(descendingWeights)
		minYesVoters := playersNeeded(descendingWeights, quota)
		neededBySingleQuota = max(neededBySingleQuota, minYesVoters)

		if weights := g.weightsTowardQuota(otherQuotaIndex); areDisjoint(weights, alreadyCounted) {
			neededByDisjointQuotas += minYesVoters
			for i, weight := range weights {
				alreadyCounted[i] += weight
			}
		}
	}

	return max(neededBySingleQuota, neededByDisjointQuotas) >= playersNeeded(g.ascendingWeights(k), g.Quotas[k])
}

func areDisjoint(a, b []int64) bool {
	for i := range a {
		if a[i] > 0 && b[i] > 0 {
			return false
		}
	}
	return true
}

// playersNeeded requires that the weights sum to at least quota.
func playersNeeded(weights []int64, quota int64) (players int) {
	for ; quota > 0; players++ {
		quota -= weights[players]
	}
	return players
}

func (g Game) withoutCondition(k int) Game {
	reduced := Game{Quotas: slices.Concat(g.Quotas[:k], g.Quotas[k+1:]), Players: make([]Player, len(g.Players))}
	for i, p := range g.Players {
		reduced.Players[i].Weights = slices.Concat(p.Weights[:k], p.Weights[k+1:])
	}
	return reduced
}

func (g Game) weightsTowardQuota(k int) []int64 {
	weights := make([]int64, len(g.Players))
	for i, p := range g.Players {
		weights[i] = p.Weights[k]
	}
	return weights
}

func (g Game) ascendingWeights(k int) []int64 {
	weights := g.weightsTowardQuota(k)
	slices.Sort(weights)
	return weights
}
