package power

import (
	"math"
)

// Game is a voting rule together with its voters (a monotone simple game). A coalition, the set of players who vote
// yes, wins if for every condition k the sum of its players' Weights[k] reaches Quotas[k]. If Any is set, reaching one
// of the quotas is enough.
//
// Each quota is at least 1 and at most the sum of all weights in its condition. A single player's weight may exceed a
// quota. A quota of half the weight or less is allowed, see [Game.Improper].
type Game struct {
	// Quotas has the weight that a coalition needs in each condition of the rule.
	Quotas []int64
	// Any is true if a coalition wins by reaching any one quota, instead of all quotas.
	Any     bool
	Players []Player
}

// Player is one voter, or a bloc of voters who vote as one, for example through proxies. Weights[k] is the player's
// weight toward Game.Quotas[k]. A weight is never negative, and is 0 if the player's vote does not count toward that
// quota. A bloc's weights are the sums of its members' weights.
type Player struct {
	Weights []int64
}

// Validate returns nil for a game whose power can be computed, or an [*Error]: power/no-players, power/no-conditions,
// power/weights-mismatch, power/negative-weight, power/weights-too-heavy, power/quota-not-positive,
// power/quota-out-of-reach. Players and conditions are numbered from 1 in the text.
func (g Game) Validate() error {
	if len(g.Players) == 0 {
		return refuse(CodeNoPlayers, "nobody votes in this game; add the electorate")
	}
	if len(g.Quotas) == 0 {
		return refuse(CodeNoConditions, "no condition says when a coalition wins; add at least one quota")
	}

	for i, p := range g.Players {
		if len(p.Weights) != len(g.Quotas) {
			return refuse(CodeWeightsMismatch,
				"player %d has %d weights for %d conditions; give one for each, 0 where the player has no part",
				i+1, len(p.Weights), len(g.Quotas))
		}
	}

	for k, quota := range g.Quotas {
		total := int64(0)
		for i, p := range g.Players {
			weight := p.Weights[k]
			if weight < 0 {
				return refuse(CodeNegativeWeight, "player %d weighs %d in condition %d; weights are 0 or more", i+1, weight, k+1)
			}
			if weight > math.MaxInt64-total {
				return refuse(CodeWeightsTooHeavy,
					"the weights of condition %d sum beyond %d; divide weights and quota by a common factor",
					k+1, int64(math.MaxInt64))
			}
			total += weight
		}

		if quota <= 0 {
			return refuse(CodeQuotaNotPositive,
				"condition %d has quota %d and would hold even if all vote no; set it to 1 or more", k+1, quota)
		}
		if quota > total {
			return refuse(CodeQuotaOutOfReach,
				"condition %d needs %d of %d and could not hold even if all vote yes; lower the quota or add voters",
				k+1, quota, total)
		}
	}

	return nil
}

func (g Game) checkPlayer(player int) error {
	if player < 0 || player >= len(g.Players) {
		return refuse(CodeNoSuchPlayer, "player index %d is not in a game of %d players (0 to %d)",
			player, len(g.Players), len(g.Players)-1)
	}
	return nil
}

func (g Game) totalWeight(k int) int64 {
	sum := int64(0)
	for _, p := range g.Players {
		sum += p.Weights[k]
	}
	return sum
}

// maxSplits limits how many ways to divide the voters in two the method Game.Improper tries. The limit is never reached
// with up to 16 voters, or if the voters' total weight is less than maxSplits.
const maxSplits = 1 << 16

// Improper reports whether a proposal and its opposite could both pass, because two disjoint sets of voters can both
// win. Game theory calls such a rule improper. It returns false for an invalid game.
//
// The answer false is always certain. The answer true means only "possibly" in two cases: if several quotas must all be
// reached and have voters in common, or if the weight toward a quota can be divided in more than maxSplits ways.
func (g Game) Improper() bool {
	if g.Validate() != nil {
		return false
	}

	if !g.Any { // a coalition needs all quotas, so both camps must be able to reach each quota
		for k := range g.Quotas {
			if !g.canSplit(k, k) {
				return false
			}
		}
		return true
	}

	// One quota is enough, and the two camps may reach different ones.
	for k := range g.Quotas {
		for l := k; l < len(g.Quotas); l++ {
			if g.canSplit(k, l) {
				return true
			}
		}
	}

	return false
}

// canSplit reports whether the players can be divided into two camps so that the first camp reaches the quota of
// condition k and the second camp that of condition l. It also returns true if it gives up after maxSplits divisions.
func (g Game) canSplit(k, l int) bool {
	firstCampQuota, secondCampQuota := g.Quotas[k], g.Quotas[l]
	if k == l && firstCampQuota > g.totalWeight(k)-firstCampQuota { // the quota is more than half of the total
		return false
	}

	// bestSplits maps a weight of the first set of voters (toward quota k) to the largest weight that the second set
	// can then have (toward quota l). Both weights are capped at their quotas.
	bestSplits := map[int64]int64{0: 0}
	for _, p := range g.Players {
		bestWithPlayer := make(map[int64]int64, 2*len(bestSplits))
		keepBestSplit := func(weightK, weightL int64) {
			if old, ok := bestWithPlayer[weightK]; !ok || weightL > old {
				bestWithPlayer[weightK] = weightL
			}
		}

		for weightK, weightL := range bestSplits {
			keepBestSplit(weightK+min(p.Weights[k], firstCampQuota-weightK), weightL)
			keepBestSplit(weightK, weightL+min(p.Weights[l], secondCampQuota-weightL))
		}

		if bestWithPlayer[firstCampQuota] == secondCampQuota || len(bestWithPlayer) > maxSplits {
			return true
		}

		bestSplits = bestWithPlayer
	}

	return false
}
