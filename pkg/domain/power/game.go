package power

import (
	"math"
)

// Game is a voting rule together with its voters (a monotone simple game). A coalition, the set of players who vote
// yes, wins if for every condition k the sum of its players' Weights[k] reaches Quotas[k]. If Any is set, reaching one
// of the quotas is enough.
//
// Each quota is at least 1 and at most the sum of all weights in its condition. A single player's weight may exceed a
// quota. A quota of half the weight or less is allowed.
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
