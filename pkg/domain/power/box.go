package power

// This file converts a game to a counting problem (see setCounter), and computes the indices from it. As in the
// formulas, p is a polynomial and k is the index of a condition.
//
// A condition is "open" in a polynomial while the keys still contain that condition's sum of weights. "Summing out" a
// condition drops that sum from the keys, and adds up the cells whose keys become equal.
//
// Players are sorted into classes (equal weights), and classes into groups (weight in the same conditions). To compute
// the power of one group's classes, all other groups are combined first, and each condition is summed out as soon as no
// remaining group has weight in it. Then the group itself is added with its own conditions open, and one player of each
// class is taken out in turn.

import (
	"cmp"
	"math/big"
	"math/bits"
	"slices"
)

// maxConditions limits the number of conditions of a game, so that a set of conditions fits into a uint64. All
// conditions of the form "this player must agree" count as one.
const maxConditions = 64

// maxPlayers limits the number of players of a game. With more, computing n! for the Shapley-Shubik index alone takes
// seconds.
const maxPlayers = 10_000

// playerClass is a set of players who have the same weight in every condition, and therefore the same power.
type playerClass struct {
	players       []int
	packedWeights []uint64 // what one player adds to a polynomial's key: the weights and, for Shapley, 1 person
	conditionMask uint64   // bit k is set if the players have weight in condition k
}

// playerGroup is a set of player classes that have a positive weight in exactly the same conditions, for example the
// members of one constituency.
type playerGroup struct {
	classes       []playerClass
	conditionMask uint64      // bit k is set if the group's players have a positive weight in condition k
	polynomial    *polynomial // cached result of setCounter.polynomialOf; never changed afterwards
}

// setCounter counts the sets of players whose total weight is at most bounds[k] in every condition k. Normally such a
// set stands for players who can all vote no while the proposal still passes.
type setCounter struct {
	ring        ring
	mode        countMode
	playerCount int // the number of players
	// countsLosing is true if the counted sets are losing coalitions of yes voters. Otherwise they are the no voters
	// that a winning coalition leaves out.
	countsLosing bool
	bounds       []uint64   // the largest total weight that a counted set may have, by condition
	fields       []bitField // where a key stores each condition's weight sum
	groups       []*playerGroup
}

// bitField locates the bits that hold one condition's weight sum in the key of a polynomial's term.
type bitField struct {
	word  int // index of the key's word that contains the bits
	shift int // position of the field's lowest bit in its word
	mask  uint64
}

// countMode says whether the Shapley-Shubik index is computed. That index needs the number of people in each coalition,
// and tracking this number can multiply the work by up to the number of players.
type countMode bool

// The values of countMode: compute the Shapley-Shubik index, or skip it to save work.
const withShapley, withoutShapley countMode = true, false

// newSetCounter validates a game and returns a counter for its coalitions. The counter gives up after maxWork.
func newSetCounter(g Game, maxWork int, mode countMode) (*setCounter, error) {
	if err := g.Validate(); err != nil {
		return nil, err
	}
	if len(g.Players) > maxPlayers {
		return nil, refuse(CodeTooLarge,
			"%d players, at most %d are counted exactly; ask about the body that votes, with blocs as one player",
			len(g.Players), maxPlayers)
	}

	counter := &setCounter{mode: mode, playerCount: len(g.Players), countsLosing: g.Any}
	if len(g.Quotas) == 1 {
		// With one condition, either losing or winning coalitions can be counted. The smaller bound is cheaper.
		maxYesInLoss, maxNoInWin := g.Quotas[0]-1, g.total(0)-g.Quotas[0]
		if maxYesInLoss < maxNoInWin {
			counter.countsLosing = true
		}
	}

	weights := counter.reduceWeights(g)
	if len(counter.bounds) > maxConditions {
		return nil, refuse(CodeTooManyConditions,
			"%d different conditions, at most %d are counted; join those that ask the same",
			len(counter.bounds), maxConditions)
	}

	counter.layoutKeys()
	counter.ring.maxWork = maxWork
	counter.groupPlayers(weights)
	return counter, nil
}

// reduceWeights sets sc.bounds, the largest weight that a counted set of players may have in each condition. It returns
// the weights by player and condition, reduced to the smallest numbers that give the same game.
func (sc *setCounter) reduceWeights(g Game) [][]uint64 {
	weights := make([][]uint64, len(g.Players))
	for i := range weights {
		weights[i] = make([]uint64, 0, len(g.Quotas))
	}

	// A bound of 0 means "the set contains none of these players". All such conditions share one column of weights.
	zeroBoundColumn := -1
	for k, quota := range g.Quotas {
		bound := g.total(k) - quota
		if sc.countsLosing {
			bound = quota - 1
		}

		commonFactor := int64(0)
		for _, p := range g.Players {
			commonFactor = gcd(commonFactor, p.Weights[k])
		}

		bound /= commonFactor
		column := len(sc.bounds)
		if bound == 0 && zeroBoundColumn >= 0 {
			column = zeroBoundColumn
		} else {
			sc.bounds = append(sc.bounds, uint64(bound))
			for i := range weights {
				weights[i] = append(weights[i], 0)
			}
		}

		if bound == 0 {
			zeroBoundColumn = column
		}

		for i, p := range g.Players {
			reduced := min(p.Weights[k]/commonFactor, bound+1) // all weights above the bound have the same effect
			weights[i][column] = max(weights[i][column], uint64(reduced))
		}
	}

	return weights
}

// gcd returns the greatest common divisor of a and b.
func gcd(a, b int64) int64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// layoutKeys decides how a set of players is packed into a key, and initializes sc.ring for that layout. The lowest
// bits of a key hold the number of players. One bit field for each condition follows, with the players' total weight.
func (sc *setCounter) layoutKeys() {
	usedBits, word := bits.Len(uint(sc.playerCount)), 0
	sc.fields = make([]bitField, len(sc.bounds))
	for k, bound := range sc.bounds {
		// One extra bit is needed, because the sum of two keys can reach 2*bound+1.
		width := bits.Len64(bound) + 1
		if usedBits+width > 64 {
			usedBits = 0
			word++
		}
		ones := ^uint64(0) >> (64 - width)
		sc.fields[k] = bitField{word: word, shift: usedBits, mask: ones << usedBits}
		usedBits += width
	}

	r := &sc.ring
	r.keyWords = word + 1
	r.countWords = sc.playerCount/bits.UintSize + 1 // a count can reach 2^playerCount
	r.sizeMask = 1<<bits.Len(uint(sc.playerCount)) - 1
	r.overflowBits, r.overflowBias = make([]uint64, r.keyWords), make([]uint64, r.keyWords)
	r.shiftedKey = make([]uint64, r.keyWords)

	for k, field := range sc.fields {
		// Adding the bias to a sum sets the field's top bit exactly if the sum exceeds its bound.
		overflowBit := uint64(1) << bits.Len64(sc.bounds[k])
		r.overflowBits[field.word] |= overflowBit << field.shift
		r.overflowBias[field.word] |= (overflowBit - 1 - sc.bounds[k]) << field.shift
	}
}

// groupPlayers fills sc.groups. Players with equal weights form a class, and classes that have weight in the same
// conditions form a group. weights is indexed by player and then by condition.
func (sc *setCounter) groupPlayers(weights [][]uint64) {
	classes := make([]playerClass, len(weights))
	for i, playerWeights := range weights {
		// Start with one class for each player.
		class := playerClass{players: []int{i}, packedWeights: make([]uint64, sc.ring.keyWords)}
		if sc.mode == withShapley {
			class.packedWeights[0] = 1 // the lowest bits count the people in a set
		}
		for condition, weight := range playerWeights {
			field := sc.fields[condition]
			class.packedWeights[field.word] |= weight << field.shift
			if weight > 0 {
				class.conditionMask |= 1 << condition
			}
		}
		classes[i] = class
	}

	slices.SortFunc(classes, func(x, y playerClass) int {
		return cmp.Or(cmp.Compare(x.conditionMask, y.conditionMask), slices.Compare(x.packedWeights, y.packedWeights),
			cmp.Compare(x.players[0], y.players[0]))
	})

	for _, class := range classes { // equal classes are adjacent now
		if len(sc.groups) == 0 || sc.groups[len(sc.groups)-1].conditionMask != class.conditionMask {
			sc.groups = append(sc.groups, &playerGroup{conditionMask: class.conditionMask})
		}
		group := sc.groups[len(sc.groups)-1]
		last := len(group.classes) - 1
		if last >= 0 && slices.Equal(group.classes[last].packedWeights, class.packedWeights) {
			group.classes[last].players = append(group.classes[last].players, class.players...)
		} else {
			group.classes = append(group.classes, class)
		}
	}
}

// findPlayer returns the group and the class of a player, who must be in the game.
func (sc *setCounter) findPlayer(player int) (*playerGroup, playerClass) {
	for _, group := range sc.groups {
		for _, class := range group.classes {
			if slices.Contains(class.players, player) {
				return group, class
			}
		}
	}
	return nil, playerClass{}
}

// polynomialOf returns the polynomial that counts the subsets of g's players by their weight in each condition. It
// caches the result in g.
func (sc *setCounter) polynomialOf(g *playerGroup) polynomial {
	if g.polynomial == nil {
		firstClass := g.classes[0]
		p := sc.ring.equalPlayers(firstClass.packedWeights, len(firstClass.players))
		p = sc.addPlayers(p, g.classes[1:])
		g.polynomial = &p
	}
	return *g.polynomial
}

// addPlayers takes a polynomial p that counts sets of players, and extends it by all players of classes, one by one. It
// reuses the memory of p.
func (sc *setCounter) addPlayers(p polynomial, classes []playerClass) polynomial {
	playersLeft := countPlayers(classes)
	for _, class := range classes {
		for range class.players {
			// Give up early if the work limit is out of reach: each player costs a pass over p, and p never shrinks.
			sc.ring.expectWork(playersLeft * p.words())
			p = sc.ring.addPlayer(p, class.packedWeights)
			playersLeft--
		}
	}

	sc.ring.spare = polynomial{} // release the scratch buffer
	return p
}

// countPlayers returns the total number of players in classes.
func countPlayers(classes []playerClass) (players int) {
	for _, class := range classes {
		players += len(class.players)
	}
	return players
}

// sumOut removes the weight sums of some conditions from the keys of p, and adds up the terms whose keys become equal.
// Bit k of conditions selects condition k.
func (sc *setCounter) sumOut(p polynomial, conditions uint64) polynomial {
	if conditions == 0 {
		return p
	}

	keptBits := sc.ring.allBits()
	for k, f := range sc.fields {
		if conditions>>k&1 == 1 {
			keptBits[f.word] &^= f.mask
		}
	}

	return sc.ring.project(p, keptBits)
}

// countOthers returns the polynomial that counts the sets of players outside the target group, or of all players if
// target is nil. The result tracks weight sums only for the conditions in which target has weight.
func (sc *setCounter) countOthers(target *playerGroup) polynomial {
	remaining := slices.DeleteFunc(slices.Clone(sc.groups), func(group *playerGroup) bool { return group == target })
	targetConditions := uint64(0)
	if target != nil {
		targetConditions = target.conditionMask
	}

	// Add one group at a time. To keep p small, stop tracking a condition once no remaining group has weight in it.
	p := sc.ring.emptySet()
	var tracked uint64 // bit k is set while p tracks condition k
	for len(remaining) > 0 && !sc.ring.exceeded {
		next := sc.cheapestGroup(remaining, tracked, targetConditions)
		group := remaining[next]
		remaining = slices.Delete(remaining, next, next+1)

		neededLater := targetConditions | conditionsOfOthers(remaining, group)
		exclusiveToGroup := group.conditionMask &^ (tracked | neededLater)
		p = sc.addGroup(p, group, exclusiveToGroup)
		tracked |= group.conditionMask
		p = sc.sumOut(p, tracked&^neededLater)
		tracked &= neededLater
	}

	return p
}

// conditionsOfOthers returns the union of the condition masks of all groups but one.
func conditionsOfOthers(groups []*playerGroup, excluded *playerGroup) (conditions uint64) {
	for _, g := range groups {
		if g != excluded {
			conditions |= g.conditionMask
		}
	}
	return conditions
}

// addGroup returns the polynomial p extended by the players of g. It reuses the memory of p. exclusiveConditions is a
// bit mask of the conditions in which only g has weight; the result need not track their sums.
func (sc *setCounter) addGroup(p polynomial, g *playerGroup, exclusiveConditions uint64) polynomial {
	// There are two equivalent methods. Multiplying by g's polynomial costs one pass for each term of the shorter
	// polynomial. Adding g's players one by one costs one pass for each player. Multiply if the shorter polynomial has
	// few terms, as when all weights are equal.
	groupPolynomial := sc.sumOut(sc.polynomialOf(g), exclusiveConditions)
	if min(sc.ring.len(p), sc.ring.len(groupPolynomial)) <= 2*countPlayers(g.classes) {
		return sc.ring.multiply(p, groupPolynomial)
	}

	return sc.addPlayers(p, g.classes)
}

// cheapestGroup returns the index of the group in remaining that keeps the polynomial smallest if it is added next.
// trackedNow is the bit mask of the conditions whose weight sums the polynomial tracks. trackedToEnd marks the
// conditions that it must never drop.
func (sc *setCounter) cheapestGroup(remaining []*playerGroup, trackedNow, trackedToEnd uint64) int {
	best, fewestTerms := 0, 0.0
	for i, g := range remaining {
		neededLater := trackedToEnd | conditionsOfOthers(remaining, g)
		trackedAfter := (trackedNow | g.conditionMask) & neededLater
		maxTerms := 1.0 // one term for each combination of the tracked sums
		for k, bound := range sc.bounds {
			if trackedAfter>>k&1 == 1 {
				maxTerms *= float64(bound) + 1
			}
		}

		if i == 0 || maxTerms < fewestTerms {
			best, fewestTerms = i, maxTerms
		}
	}

	return best
}

// countFactors is the polynomial of all players, written as the product base*rest. The split makes it cheap to take out
// one player of a given group.
type countFactors struct {
	base polynomial // includes the given group; its keys have the weight sums of that group's conditions
	rest polynomial // players who share no condition with the group; its keys have only the number of people
}

// factorsFor returns the polynomial that counts the sets of all players, split into two factors. The factor base
// includes the players of g. The factor rest has only players who share no condition (a quota of the voting rule) with
// g.
func (sc *setCounter) factorsFor(g *playerGroup) countFactors {
	others := sc.countOthers(g)
	// If g shares no condition with another group, its polynomial can stay a separate factor.
	if g.conditionMask&conditionsOfOthers(sc.groups, g) == 0 {
		return countFactors{base: sc.polynomialOf(g), rest: others}
	}

	const dropNoConditions = 0
	return countFactors{base: sc.addGroup(others, g, dropNoConditions), rest: sc.ring.emptySet()}
}

// computeIndex returns the power of one player of class. It counts the player's swings: the sets that stay within the
// weight bounds without the player, and exceed them with the player. It returns power/too-large if the count needs too
// much work or memory.
func (sc *setCounter) computeIndex(factors countFactors, class playerClass) (Index, error) {
	r := &sc.ring
	if r.exceeded {
		return Index{}, sc.tooLarge()
	}

	withoutPlayer := r.removePlayer(factors.base, class.packedWeights)
	swings := r.overflowingCells(withoutPlayer, class.packedWeights)

	// Total the swings by their number of people, and combine them with the sets of the unrelated players.
	sizeOnlyMask := make([]uint64, r.keyWords)
	sizeOnlyMask[0] = r.sizeMask
	swings = r.project(swings, sizeOnlyMask)
	swings = r.multiply(swings, factors.rest)
	setsWithinBounds := new(big.Int).Mul(r.sum(factors.base), r.sum(factors.rest))

	if r.exceeded {
		return Index{}, sc.tooLarge()
	}

	index := Index{Swings: r.sum(swings), Voters: sc.playerCount, Winning: sc.winningCoalitions(setsWithinBounds)}
	index.Banzhaf = new(big.Rat).SetFrac(index.Swings, powerOfTwo(sc.playerCount-1))
	if sc.mode == withShapley {
		index.Shapley = sc.shapley(swings)
	}

	return index, nil
}

// winningCoalitions returns the number of winning coalitions, given the number of sets that are within the weight
// bounds.
func (sc *setCounter) winningCoalitions(setsWithinBounds *big.Int) *big.Int {
	if !sc.countsLosing {
		return setsWithinBounds
	}
	coalitions := powerOfTwo(sc.playerCount)
	return coalitions.Sub(coalitions, setsWithinBounds)
}

// shapley returns a player's Shapley-Shubik index: the share of the n! orders of all players in which this player's
// vote decides (Shapley & Shubik 1954). swings counts the coalitions in which the player decides, by their number s of
// other players. Each such coalition stands for s!(n-1-s)! orders.
//
// That number is the same for s and n-1-s, so swings may count either the yes voters or the no voters.
func (sc *setCounter) shapley(swings polynomial) *big.Rat {
	n := int64(sc.playerCount)
	currentSize := int64(-1) // the s for which ordersPerSwing is valid; -1 before the first term
	decidingOrders, ordersPerSwing, scratch := new(big.Int), new(big.Int), new(big.Int)
	for i := range sc.ring.len(swings) {
		s := int64(sc.ring.key(swings, i)[0])
		if currentSize < 0 {
			currentSize = s
			ordersPerSwing.MulRange(1, s)
			ordersPerSwing.Mul(ordersPerSwing, scratch.MulRange(1, n-1-s))
		}

		for ; currentSize < s; currentSize++ { // s ascends, so update the factorials step by step
			ordersPerSwing.Mul(ordersPerSwing, scratch.SetInt64(currentSize+1))
			ordersPerSwing.Quo(ordersPerSwing, scratch.SetInt64(n-1-currentSize))
		}

		swingCount := new(big.Int).SetBits(sc.ring.count(swings, i))
		decidingOrders.Add(decidingOrders, scratch.Mul(swingCount, ordersPerSwing))
	}

	return new(big.Rat).SetFrac(decidingOrders, scratch.MulRange(1, n))
}

// tooLarge returns the error for a count that exceeded its limit of memory or work.
func (sc *setCounter) tooLarge() error {
	return refuse(CodeTooLarge, "an exact count over %d players and %d conditions needs more memory or time than is "+
		"set aside; use smaller weights (a common unit) or fewer overlapping conditions", sc.playerCount, len(sc.bounds))
}
