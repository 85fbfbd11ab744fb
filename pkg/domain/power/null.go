package power

import (
	"cmp"
	"math/big"
	"slices"
)

// This file finds the players who have no power (null players) or all of it (dictators), with far less work than the
// indices take. Roles depend on these two facts, and cannot wait for the indices of a large game.

// Verdict says whether a player can ever change the result. Powerless and HasPower are proven, never estimated.
type Verdict int8

const (
	// Unknown means that the limit of work was reached before either answer was proven.
	Unknown Verdict = iota
	// Powerless means that the player's vote changes the result in no coalition.
	Powerless
	// HasPower means that the player's vote changes the result in at least one coalition.
	HasPower
)

// swingAttempts is how many times findsSwing restarts its greedy search for a coalition in which a player's vote
// decides.
const swingAttempts = 8

const (
	// maxListedSums limits how many distinct coalition weights maxPowerlessWeightByList keeps. It is enough for all
	// coalitions of sixteen players.
	maxListedSums = 1 << 16
	// workPerListedSum is the estimated cost per element of sorting a list of coalition weights, in the unit of
	// MaxWork.
	workPerListedSum = 16
)

// IsDictator reports whether a player alone decides: they win without the others, and the others lose without them.
// It is false for an invalid game.
func (g Game) IsDictator(player int) bool {
	if g.Validate() != nil || g.checkPlayer(player) != nil {
		return false
	}

	playerWeights := g.Players[player].Weights
	othersWeights := make([]int64, len(playerWeights))
	for k := range othersWeights {
		othersWeights[k] = g.total(k) - playerWeights[k]
	}

	return g.wins(playerWeights) && !g.wins(othersWeights)
}

// wins reports whether a coalition wins, given the sum of its weights in each condition.
func (g Game) wins(sums []int64) bool {
	quotasReached := 0
	for k, quota := range g.Quotas {
		if sums[k] >= quota {
			quotasReached++
		}
	}

	return quotasReached == len(g.Quotas) || (g.Any && quotasReached > 0) // with Any, one quota is enough
}

// verdictSearch holds the state of findVerdicts.
type verdictSearch struct {
	game     Game
	verdicts []Verdict // by player
	work     int       // done so far, in the unit of MaxWork
}

// findVerdicts returns for each player of a valid game whether they can ever change the result. It also returns the
// work done, which is at most about maxWork. It tries three methods, the cheapest first, on the players who are still
// Unknown.
func findVerdicts(g Game, maxWork int) (verdicts []Verdict, work int) {
	s := &verdictSearch{game: g.withoutImpliedConditions(), verdicts: make([]Verdict, len(g.Players))}
	// The first two methods get only a part of the work, so that some is left for the full count.
	s.markLightPlayers(maxWork / 2)
	s.searchSwings(s.work + maxWork/8)
	s.countSwings(maxWork)

	return s.verdicts, s.work
}

// markLightPlayers marks as Powerless the players who are too light to matter in any condition. If the game has only
// one condition, it marks all other players as HasPower. It skips conditions that would take s.work past maxWork.
func (s *verdictSearch) markLightPlayers(maxWork int) {
	g := s.game
	maxPowerlessWeights := make([]int64, len(g.Quotas)) // by condition; 0 for a skipped one
	noneSkipped := true
	for k, quota := range g.Quotas {
		wordsPerPlayer := quota/64 + 1 // one bit for each sum below the quota
		workLeftPerPlayer := int64((maxWork - s.work) / len(g.Players))
		if wordsPerPlayer > workLeftPerPlayer { // a bit set is too expensive, so try a list
			weight, isFound := s.maxPowerlessWeightByList(k, maxWork)
			maxPowerlessWeights[k] = weight
			noneSkipped = noneSkipped && isFound
			continue
		}

		s.work += int(wordsPerPlayer) * len(g.Players)
		maxPowerlessWeights[k] = g.maxPowerlessWeight(k)
	}

	for i, p := range g.Players {
		switch {
		case fitsInto(p.Weights, maxPowerlessWeights):
			s.verdicts[i] = Powerless
		case len(g.Quotas) == 1 && noneSkipped:
			s.verdicts[i] = HasPower
		}
	}
}

// maxPowerlessWeight returns the largest weight of a player who can never change whether condition k is met, or 0 if
// there is no such player.
//
// It goes through the players, the heaviest first. The remaining players are powerless as soon as all of them together
// cannot lift any losing coalition of the heavier players to the quota.
func (g Game) maxPowerlessWeight(k int) int64 {
	quota := g.Quotas[k]

	// Bit s of losingSums is set if s is below the quota, and some of the players added so far weigh s together.
	losingSums, sumsWithPlayer := big.NewInt(1), new(big.Int)
	belowQuotaMask := new(big.Int).Lsh(big.NewInt(1), uint(quota))
	belowQuotaMask.Sub(belowQuotaMask, big.NewInt(1))

	remainingWeight := g.total(k)
	for _, weight := range slices.Backward(g.sortedWeights(k)) {
		if highestLosingSum := int64(losingSums.BitLen() - 1); remainingWeight < quota-highestLosingSum {
			return weight
		}

		if weight < quota {
			sumsWithPlayer.Lsh(losingSums, uint(weight))
			losingSums.Or(losingSums, sumsWithPlayer)
			losingSums.And(losingSums, belowQuotaMask)
		}
		remainingWeight -= weight
	}

	return 0
}

// maxPowerlessWeightByList returns the largest weight of a player who can never change whether condition k is met, or 0
// if there is none. Unlike Game.maxPowerlessWeight, it uses a list instead of a bit set, which suits a few very heavy
// players. It gives up if the list gets too long or s.work would pass maxWork.
func (s *verdictSearch) maxPowerlessWeightByList(k, maxWork int) (weight int64, isFound bool) {
	quota, remainingWeight := s.game.Quotas[k], s.game.total(k)
	losingSums := []int64{0} // ascending weights of the losing coalitions among the heavier players
	for _, weight := range slices.Backward(s.game.sortedWeights(k)) {
		smallestShortfall := quota - losingSums[len(losingSums)-1]
		if remainingWeight < smallestShortfall { // all remaining players together cannot turn a loss into a win
			return weight, true
		}

		work := workPerListedSum * len(losingSums)
		if len(losingSums) > maxListedSums || s.work+work > maxWork {
			return 0, false
		}
		s.work += work

		for _, sum := range losingSums { // does not visit the appended sums
			if sum+weight < quota {
				losingSums = append(losingSums, sum+weight)
			}
		}
		slices.Sort(losingSums)
		losingSums = slices.Compact(losingSums)
		remainingWeight -= weight
	}

	return 0, true
}

// searchSwings marks a player as HasPower if it finds a swing: a coalition that wins with the player and loses without.
// It starts no new search after s.work has passed maxWork.
func (s *verdictSearch) searchSwings(maxWork int) {
	g := s.game
	if g.Any || !slices.Contains(s.verdicts, Unknown) {
		return
	}

	// A swing also proves the power of every player who is at least as heavy in all conditions, so begin with the
	// lightest players.
	lightestFirst := make([]int, len(g.Players))
	for i := range lightestFirst {
		lightestFirst[i] = i
	}
	slices.SortFunc(lightestFirst, func(a, b int) int {
		return cmp.Or(slices.Compare(g.Players[a].Weights, g.Players[b].Weights), cmp.Compare(a, b))
	})
	heaviestFirst := slices.Clone(lightestFirst)
	slices.Reverse(heaviestFirst)

	var provenWeights [][]int64 // of the players for whom a swing was found
	var lastFailedWeights []int64
	for _, player := range lightestFirst {
		weights := g.Players[player].Weights
		switch {
		case s.verdicts[player] != Unknown: // already decided
		case slices.ContainsFunc(provenWeights, func(proven []int64) bool { return fitsInto(proven, weights) }):
			s.verdicts[player] = HasPower
		case s.work > maxWork, slices.Equal(weights, lastFailedWeights): // out of work, or an equal player just failed
		case s.findsSwing(player, heaviestFirst) || s.findsSwing(player, lightestFirst):
			s.verdicts[player] = HasPower
			provenWeights = append(provenWeights, weights)
		default:
			lastFailedWeights = weights
		}
	}
}

// findsSwing reports whether a greedy search finds a winning coalition that would lose without player. The game must
// require all of its conditions. The search starts with all players, and removes each other player who is not needed to
// win. It goes through order, from a different starting position in each attempt.
func (s *verdictSearch) findsSwing(player int, order []int) bool {
	g := s.game
	surplus := make([]int64, len(g.Quotas)) // by condition: the weight of the coalition above the quota
	for attempt := range swingAttempts {
		s.work += 2 * len(g.Players) * len(g.Quotas)
		for k, quota := range g.Quotas {
			surplus[k] = g.total(k) - quota
		}

		start := attempt * len(order) / swingAttempts
		for n := range order {
			candidate := order[(start+n)%len(order)]
			weights := g.Players[candidate].Weights
			if candidate != player && fitsInto(weights, surplus) { // the coalition still wins without candidate
				for k, weight := range weights {
					surplus[k] -= weight
				}
			}
		}

		if !fitsInto(g.Players[player].Weights, surplus) {
			return true
		}
	}

	return false
}

// countSwings decides the remaining Unknown players by counting all their swings (coalitions in which their vote
// decides). It gives up if the count would take s.work past maxWork.
func (s *verdictSearch) countSwings(maxWork int) {
	if !slices.Contains(s.verdicts, Unknown) {
		return
	}

	counter, err := newSetCounter(s.game, maxWork-s.work, withoutShapley)
	if err != nil { // too many players or conditions
		return
	}
	defer func() { s.work += counter.ring.work }()

	isUnknown := func(player int) bool { return s.verdicts[player] == Unknown }
	hasUnknown := func(class playerClass) bool { return slices.ContainsFunc(class.players, isUnknown) }
	for _, group := range counter.groups {
		if !slices.ContainsFunc(group.classes, hasUnknown) {
			continue
		}

		factors := counter.factorsFor(group)
		for _, class := range group.classes {
			if !hasUnknown(class) {
				continue
			}

			index, err := counter.computeIndex(factors, class)
			if err != nil {
				return
			}
			for _, player := range class.players {
				s.verdicts[player] = index.Verdict()
			}
		}
	}
}

// Verdict returns Powerless if the player can never change the result, and HasPower otherwise.
func (index Index) Verdict() Verdict {
	if index.Null() {
		return Powerless
	}
	return HasPower
}

// fitsInto reports whether every weight is at most the limit with the same index.
func fitsInto(weights, limits []int64) bool {
	for k, weight := range weights {
		if weight > limits[k] {
			return false
		}
	}
	return true
}
