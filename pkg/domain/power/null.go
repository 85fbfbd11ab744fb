package power

import (
	"cmp"
	"math/big"
	"slices"
)

// This file finds the players who have no power (null players) or all of it (dictators), with far less work than the
// indices take. Roles depend on these two facts, and cannot wait for the indices of a large game.

// Verdict says whether a voter can ever change the result of a vote. Powerless and HasPower are proven, not estimated.
type Verdict int8

const (
	// Unknown means that the search hit its work limit before it could prove whether the voter has any power.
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
	// maxListedSums limits how many distinct coalition weights maxPowerlessWeightSparse keeps. It is enough for all
	// coalitions of sixteen players.
	maxListedSums = 1 << 16
	// sortCostPerElement is the estimated cost of sorting one element of a list, in machine words computed.
	sortCostPerElement = 16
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
		othersWeights[k] = g.totalWeight(k) - playerWeights[k]
	}

	return g.wins(playerWeights) && !g.wins(othersWeights)
}

func (g Game) wins(sums []int64) bool {
	quotasReached := 0
	for k, quota := range g.Quotas {
		if sums[k] >= quota {
			quotasReached++
		}
	}

	return quotasReached == len(g.Quotas) || (g.Any && quotasReached > 0)
}

// powerlessSearch holds the state of a search for the voters who can never change the result of a vote.
type powerlessSearch struct {
	game          Game
	verdicts      []Verdict
	wordsComputed int // in machine words
}

// findVerdicts returns for each voter whether they can ever change the result. g must be valid. It also returns the
// work done, in machine words computed, which is at most about maxWork. It tries three methods, the cheapest first, on
// the voters who are still Unknown.
func findVerdicts(g Game, maxWork int) (verdicts []Verdict, work int) {
	search := &powerlessSearch{game: g.withoutImpliedConditions(), verdicts: make([]Verdict, len(g.Players))}
	// The first two methods get only a part of the work, so that some is left for the full count.
	search.markLightPlayers(maxWork / 2)
	search.searchSwings(search.wordsComputed + maxWork/8)
	search.countSwings(maxWork)

	return search.verdicts, search.wordsComputed
}

// markLightPlayers marks a voter as Powerless if their weight is too small ever to decide whether any quota is reached.
// If the rule has a single quota, it marks all other voters as HasPower. It skips a quota if testing it would take
// s.wordsComputed past maxWork.
func (s *powerlessSearch) markLightPlayers(maxWork int) {
	g := s.game
	maxPowerlessWeights := make([]int64, len(g.Quotas)) // by quota: the largest weight without effect; 0 if skipped
	noneSkipped := true
	for k, quota := range g.Quotas {
		wordsPerPlayer := quota/64 + 1 // one bit for each sum below the quota
		workLeftPerPlayer := int64((maxWork - s.wordsComputed) / len(g.Players))
		if wordsPerPlayer > workLeftPerPlayer { // a bit set is too expensive, so use the sparse variant
			weight, completed := s.maxPowerlessWeightSparse(k, maxWork)
			maxPowerlessWeights[k] = weight
			noneSkipped = noneSkipped && completed
			continue
		}

		s.wordsComputed += int(wordsPerPlayer) * len(g.Players)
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

// maxPowerlessWeight returns the largest weight of a voter who can never affect whether g.Quotas[k] is reached. It
// returns 0 if there is no such voter.
//
// It goes through the voters, the heaviest first, and tracks the sums below the quota that they can form. Once the
// remaining voters together cannot lift even the highest such sum to the quota, they are all powerless.
func (g Game) maxPowerlessWeight(k int) int64 {
	quota := g.Quotas[k]

	// Bit s of losingSums is set if s is below the quota, and some of the players added so far weigh s together.
	losingSums, sumsWithPlayer := big.NewInt(1), new(big.Int)
	belowQuotaMask := new(big.Int).Lsh(big.NewInt(1), uint(quota))
	belowQuotaMask.Sub(belowQuotaMask, big.NewInt(1))

	remainingWeight := g.totalWeight(k)
	for _, weight := range slices.Backward(g.ascendingWeights(k)) {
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

// maxPowerlessWeightSparse returns the largest weight of a voter who can never affect whether quota k is reached, or 0
// if there is no such voter. Unlike Game.maxPowerlessWeight, it keeps sums in a list instead of a bit set, which suits
// a few very large weights. completed is false if the list got too long or the work would exceed maxWork.
func (s *powerlessSearch) maxPowerlessWeightSparse(k, maxWork int) (weight int64, completed bool) {
	quota, remainingWeight := s.game.Quotas[k], s.game.totalWeight(k)
	losingSums := []int64{0} // ascending weights of the losing coalitions among the heavier players
	for _, weight := range slices.Backward(s.game.ascendingWeights(k)) {
		smallestShortfall := quota - losingSums[len(losingSums)-1]
		if remainingWeight < smallestShortfall { // all remaining players together cannot turn a loss into a win
			return weight, true
		}

		sortCost := sortCostPerElement * len(losingSums)
		if len(losingSums) > maxListedSums || s.wordsComputed+sortCost > maxWork {
			return 0, false
		}
		s.wordsComputed += sortCost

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

// searchSwings marks a voter as HasPower if it finds a swing: a set of voters that wins with this voter and loses
// without. It starts no new search after s.wordsComputed has passed maxWork.
func (s *powerlessSearch) searchSwings(maxWork int) {
	g := s.game
	if g.Any || !slices.Contains(s.verdicts, Unknown) { // the search assumes that all quotas must be reached
		return
	}

	// If a voter has power, so does everyone with equal or larger weights. So begin with the smallest weights.
	lightestFirst := make([]int, len(g.Players))
	for i := range lightestFirst {
		lightestFirst[i] = i
	}
	slices.SortFunc(lightestFirst, func(a, b int) int {
		return cmp.Or(slices.Compare(g.Players[a].Weights, g.Players[b].Weights), cmp.Compare(a, b))
	})
	heaviestFirst := slices.Clone(lightestFirst)
	slices.Reverse(heaviestFirst)

	var weightsWithPower [][]int64
	var lastFailedWeights []int64
	for _, player := range lightestFirst {
		weights := g.Players[player].Weights
		switch {
		case s.verdicts[player] != Unknown:
		case slices.ContainsFunc(weightsWithPower, func(proven []int64) bool { return fitsInto(proven, weights) }):
			s.verdicts[player] = HasPower
		case s.wordsComputed > maxWork, slices.Equal(weights, lastFailedWeights): // over the limit, or bound to fail
		case s.findsSwing(player, heaviestFirst) || s.findsSwing(player, lightestFirst):
			s.verdicts[player] = HasPower
			weightsWithPower = append(weightsWithPower, weights)
		default:
			lastFailedWeights = weights
		}
	}
}

// findsSwing reports whether a greedy search finds a set of voters that wins with player and loses without. It works
// only if all quotas must be reached. The search starts with all voters, and removes each other voter who is not needed
// to win. It goes through order, from a different starting position in each attempt.
func (s *powerlessSearch) findsSwing(player int, order []int) bool {
	g := s.game
	excessByQuota := make([]int64, len(g.Quotas))
	for attempt := range swingAttempts {
		s.wordsComputed += 2 * len(g.Players) * len(g.Quotas)
		for k, quota := range g.Quotas {
			excessByQuota[k] = g.totalWeight(k) - quota
		}

		startPosition := attempt * len(order) / swingAttempts // spreads the attempts evenly over the list
		for n := range order {
			playerToRemove := order[(startPosition+n)%len(order)]
			weights := g.Players[playerToRemove].Weights
			if playerToRemove != player && fitsInto(weights, excessByQuota) { // the others still win
				for k, weight := range weights {
					excessByQuota[k] -= weight
				}
			}
		}

		if !fitsInto(g.Players[player].Weights, excessByQuota) {
			return true
		}
	}

	return false
}

// countSwings computes the exact power of each voter whose verdict is still Unknown, and sets the verdict from it.
// Voters with equal weights (a class) share one computation. It gives up if s.wordsComputed would pass maxWork.
func (s *powerlessSearch) countSwings(maxWork int) {
	if !slices.Contains(s.verdicts, Unknown) {
		return
	}

	budget := Budget{Work: maxWork - s.wordsComputed, TableBytes: RoleTableBytes}
	counter, err := newCoalitionCounter(s.game, budget, withoutShapley)
	if err != nil {
		return
	}
	defer func() { s.wordsComputed += counter.polyMath.wordsComputed }()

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

			powerIndex, err := counter.computePowerIndex(factors, class)
			if err != nil {
				return
			}
			for _, player := range class.players {
				s.verdicts[player] = powerIndex.Verdict()
			}
		}
	}
}

// Verdict returns Powerless if this voting power is exactly zero, and HasPower otherwise.
func (index Index) Verdict() Verdict {
	if index.Null() {
		return Powerless
	}
	return HasPower
}

func fitsInto(weights, limits []int64) bool {
	for k, weight := range weights {
		if weight > limits[k] {
			return false
		}
	}
	return true
}
