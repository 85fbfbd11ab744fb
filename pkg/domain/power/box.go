package power

// This file converts a game to a counting problem (see coalitionCounter), and computes the indices from it. As in the
// formulas, p is a polynomial and k is the index of a condition.
//
// A condition is "open" in a polynomial while the keys still contain that condition's sum of weights. "Summing out" a
// condition drops that sum from the keys, and adds up the terms whose keys become equal.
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

// maxConditions limits how many quotas (conditions) a voting rule may have, so that a set of conditions fits into a
// uint64. All conditions of the form "this voter must agree" count as one.
const maxConditions = 64

// maxPlayers limits the number of players of a game. With more, computing n! for the Shapley-Shubik index alone takes
// seconds.
const maxPlayers = 10_000

// playerClass is a set of players who have the same weight in every condition, and therefore the same power.
type playerClass struct {
	players       []int
	playerKey     []uint64 // one player's weights, packed as a polynomial exponent; may also hold a headcount of 1
	conditionMask uint64   // bit k is set if these players' votes count toward quota k
}

// playerGroup is a set of voters whose votes count toward exactly the same quotas (conditions) of the voting rule. An
// example is the members of one stakeholder group.
type playerGroup struct {
	classes       []playerClass
	conditionMask uint64      // bit k is set if the group's players have a positive weight in condition k
	polynomial    *polynomial // cached result of coalitionCounter.polynomialOf; never changed afterwards
}

// coalitionCounter counts sets of voters in order to compute voting power. A set is counted if its total weight toward
// each quota k is at most bounds[k]. Normally this means that the proposal passes even if the whole set votes no.
type coalitionCounter struct {
	polyMath    polynomialMath
	mode        shapleyMode
	playerCount int
	// countsLosing says which sets are counted. If true, they are sets of yes-voters that are too small to win. If
	// false, they are sets of no-voters that are too small to block the proposal.
	countsLosing bool
	bounds       []uint64   // the largest total weight that a counted set may have, by condition
	fields       []bitField // where a key stores each condition's weight sum
	groups       []*playerGroup
}

// bitField locates the bits that hold one condition's weight sum in the key of a polynomial's term.
type bitField struct {
	word  int // index of the uint64 that holds the field; a key is a []uint64
	shift int // position of the field's lowest bit in its word
	mask  uint64
}

// shapleyMode says whether the Shapley-Shubik index is computed. That index needs the number of people in each
// coalition, and tracking this number can multiply the work by up to the number of players.
type shapleyMode bool

// Skipping the Shapley-Shubik index saves work.
const withShapley, withoutShapley shapleyMode = true, false

// newCoalitionCounter validates g and returns a counter for its coalitions (sets of voters). It returns an error if g
// has too many voters or quotas. The counter gives up when it would exceed budget.
func newCoalitionCounter(g Game, budget Budget, mode shapleyMode) (*coalitionCounter, error) {
	if err := g.Validate(); err != nil {
		return nil, err
	}
	if len(g.Players) > maxPlayers {
		return nil, refuse(CodeTooLarge,
			"%d players, at most %d are counted exactly; ask about the body that votes, with blocs as one player",
			len(g.Players), maxPlayers)
	}

	// If reaching any one quota wins, only the losing coalitions are below a bound for every quota.
	counter := &coalitionCounter{mode: mode, playerCount: len(g.Players), countsLosing: g.Any}
	if len(g.Quotas) == 1 {
		// With a single quota, either the yes-voters or the no-voters can be counted. The smaller bound is cheaper.
		maxLosingYesWeight, maxHarmlessNoWeight := g.Quotas[0]-1, g.totalWeight(0)-g.Quotas[0]
		if maxLosingYesWeight < maxHarmlessNoWeight {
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
	counter.polyMath.budget, counter.polyMath.tableWords = budget, budget.tableWords()
	counter.groupPlayers(weights)
	return counter, nil
}

// reduceWeights returns the voters' weights, reduced to the smallest numbers that give the same results. The table has
// a row for each voter and a column for each quota. It also sets cc.bounds, the maximum weight of a counted set of
// voters in each column.
func (cc *coalitionCounter) reduceWeights(g Game) [][]uint64 {
	weights := make([][]uint64, len(g.Players))
	for i := range weights {
		weights[i] = make([]uint64, 0, len(g.Quotas))
	}

	// Quotas with a bound of 0, such as vetoes, allow no weight at all in a counted set. They all share a single
	// column.
	vetoColumn := -1
	for k, quota := range g.Quotas {
		maxSetWeight := g.totalWeight(k) - quota // the most weight that can vote no while the quota is still reached
		if cc.countsLosing {
			maxSetWeight = quota - 1
		}

		commonFactor := int64(0)
		for _, p := range g.Players {
			commonFactor = gcd(commonFactor, p.Weights[k])
		}

		maxSetWeight /= commonFactor
		outputColumn := len(cc.bounds)
		if maxSetWeight == 0 && vetoColumn >= 0 {
			outputColumn = vetoColumn
		} else {
			cc.bounds = append(cc.bounds, uint64(maxSetWeight))
			for i := range weights {
				weights[i] = append(weights[i], 0)
			}
		}

		if maxSetWeight == 0 {
			vetoColumn = outputColumn
		}

		for i, p := range g.Players {
			reducedWeight := min(p.Weights[k]/commonFactor, maxSetWeight+1) // larger weights have the same effect
			weights[i][outputColumn] = max(weights[i][outputColumn], uint64(reducedWeight))
		}
	}

	return weights
}

func gcd(a, b int64) int64 {
	for b != 0 {
		a, b = b, a%b
	}
	return a
}

// layoutKeys defines the bit layout of a key, the polynomial exponent that describes a set of voters. The lowest bits
// hold the number of voters. A bit field for each quota follows, with the voters' total weight toward that quota.
// layoutKeys stores the layout in cc.fields and cc.polyMath.
func (cc *coalitionCounter) layoutKeys() {
	usedBits, word := bits.Len(uint(cc.playerCount)), 0
	cc.fields = make([]bitField, len(cc.bounds))
	for k, bound := range cc.bounds {
		// The field has an extra bit, because adding two weights can give up to 2*bound+1 before the result is checked.
		fieldBits := bits.Len64(bound) + 1
		if usedBits+fieldBits > 64 {
			usedBits = 0
			word++
		}
		ones := ^uint64(0) >> (64 - fieldBits)
		cc.fields[k] = bitField{word: word, shift: usedBits, mask: ones << usedBits}
		usedBits += fieldBits
	}

	polyMath := &cc.polyMath
	polyMath.wordsPerKey = word + 1
	polyMath.wordsPerCount = cc.playerCount/bits.UintSize + 1 // a count can reach 2^playerCount
	polyMath.headcountMask = 1<<bits.Len(uint(cc.playerCount)) - 1
	polyMath.overflowBits, polyMath.overflowBias = make([]uint64, polyMath.wordsPerKey),
		make([]uint64, polyMath.wordsPerKey)
	polyMath.shiftedKey = make([]uint64, polyMath.wordsPerKey)

	for k, field := range cc.fields {
		// overflowBit is the field's top bit. Adding overflowBias sets it exactly if the field's value is above
		// bounds[k].
		overflowBit := uint64(1) << bits.Len64(cc.bounds[k])
		polyMath.overflowBits[field.word] |= overflowBit << field.shift
		polyMath.overflowBias[field.word] |= (overflowBit - 1 - cc.bounds[k]) << field.shift
	}
}

// groupPlayers sorts the voters into cc.groups, on two levels. Voters with identical weights form a class. Classes
// whose votes count toward the same quotas form a group. weights[i][k] is the weight of voter i toward quota k.
func (cc *coalitionCounter) groupPlayers(weights [][]uint64) {
	classes := make([]playerClass, len(weights))
	for i, playerWeights := range weights {
		// A class is a set of voters with identical weights. Each voter starts alone, and equal classes are merged
		// below.
		class := playerClass{players: []int{i}, playerKey: make([]uint64, cc.polyMath.wordsPerKey)}
		if cc.mode == withShapley {
			class.playerKey[0] = 1 // the lowest bits count the people in a set
		}
		for condition, weight := range playerWeights {
			field := cc.fields[condition]
			class.playerKey[field.word] |= weight << field.shift
			if weight > 0 {
				class.conditionMask |= 1 << condition
			}
		}
		classes[i] = class
	}

	slices.SortFunc(classes, func(x, y playerClass) int {
		return cmp.Or(cmp.Compare(x.conditionMask, y.conditionMask), slices.Compare(x.playerKey, y.playerKey),
			cmp.Compare(x.players[0], y.players[0]))
	})

	for _, class := range classes { // equal classes are adjacent now
		if len(cc.groups) == 0 || cc.groups[len(cc.groups)-1].conditionMask != class.conditionMask {
			cc.groups = append(cc.groups, &playerGroup{conditionMask: class.conditionMask})
		}
		group := cc.groups[len(cc.groups)-1]
		last := len(group.classes) - 1
		if last >= 0 && slices.Equal(group.classes[last].playerKey, class.playerKey) {
			group.classes[last].players = append(group.classes[last].players, class.players...)
		} else {
			group.classes = append(group.classes, class)
		}
	}
}

// findPlayer returns the entries of cc.groups that contain the voter with this index, which must be valid. The group
// has the voters who count toward the same quotas, and the class has the voters with identical weights.
func (cc *coalitionCounter) findPlayer(player int) (*playerGroup, playerClass) {
	for _, group := range cc.groups {
		for _, class := range group.classes {
			if slices.Contains(class.players, player) {
				return group, class
			}
		}
	}
	return nil, playerClass{}
}

func (cc *coalitionCounter) polynomialOf(group *playerGroup) polynomial {
	if group.polynomial == nil {
		equalPlayers := group.classes[0]
		subsetCounts := cc.polyMath.subsetsOfEqualPlayers(equalPlayers.playerKey, len(equalPlayers.players))
		subsetCounts = cc.addPlayers(subsetCounts, group.classes[1:])
		group.polynomial = &subsetCounts
	}
	return *group.polynomial
}

// addPlayers adds the voters in classes to p, one by one. The coefficients of p count sets of voters by total weight.
// It reuses the memory of p.
func (cc *coalitionCounter) addPlayers(p polynomial, classes []playerClass) polynomial {
	playersLeft := countPlayers(classes)
	for _, class := range classes {
		for range class.players {
			// Give up early if the work limit will be exceeded: each player costs a pass over p, and p never shrinks.
			cc.polyMath.checkWorkLimit(playersLeft * p.words())
			p = cc.polyMath.addPlayer(p, class.playerKey)
			playersLeft--
		}
	}

	cc.polyMath.scratch = polynomial{}
	return p
}

func countPlayers(classes []playerClass) (players int) {
	for _, class := range classes {
		players += len(class.players)
	}
	return players
}

// dropConditions makes p smaller by forgetting some quotas (conditions). Each exponent of p holds a weight sum for each
// quota. If bit k of conditions is set, sum k is cleared. Terms whose exponents become equal are added up.
func (cc *coalitionCounter) dropConditions(p polynomial, conditions uint64) polynomial {
	if conditions == 0 {
		return p
	}

	keptKeyBits := cc.polyMath.fullKeyMask()
	for k, f := range cc.fields {
		if conditions>>k&1 == 1 {
			keptKeyBits[f.word] &^= f.mask
		}
	}

	return cc.polyMath.maskKeys(p, keptKeyBits)
}

// polynomialExcluding counts the sets of voters outside the target group, or of all voters if target is nil. The result
// distinguishes the sets by weight only for the quotas (conditions) that target's votes count toward.
func (cc *coalitionCounter) polynomialExcluding(target *playerGroup) polynomial {
	remaining := slices.DeleteFunc(slices.Clone(cc.groups), func(group *playerGroup) bool { return group == target })
	targetMask := uint64(0) // bit k is set if target's votes count toward quota k
	if target != nil {
		targetMask = target.conditionMask
	}

	// Count the sets of voters group by group. To save memory, drop a quota's weight sums after its last group.
	voterSetCounts := cc.polyMath.emptySetPolynomial()
	var trackedMask uint64 // bit k is set while setCounts distinguishes sets by their weight toward quota k
	for len(remaining) > 0 && !cc.polyMath.exceeded {
		nextGroupIndex := cc.cheapestGroup(remaining, trackedMask, targetMask)
		group := remaining[nextGroupIndex]
		remaining = slices.Delete(remaining, nextGroupIndex, nextGroupIndex+1)

		stillNeededMask := targetMask | conditionMaskExcept(remaining, group)
		groupOnlyMask := group.conditionMask &^ (trackedMask | stillNeededMask)
		voterSetCounts = cc.addGroup(voterSetCounts, group, groupOnlyMask)
		trackedMask |= group.conditionMask
		voterSetCounts = cc.dropConditions(voterSetCounts, trackedMask&^stillNeededMask)
		trackedMask &= stillNeededMask
	}

	return voterSetCounts
}

// conditionMaskExcept returns a bit mask of the quotas (conditions) that the groups' votes count toward. It ignores the
// excluded group.
func conditionMaskExcept(groups []*playerGroup, excluded *playerGroup) (conditions uint64) {
	for _, g := range groups {
		if g != excluded {
			conditions |= g.conditionMask
		}
	}
	return conditions
}

// addGroup adds the group's voters to p, which counts sets of voters. It reuses the memory of p. groupOnlyMask has a
// bit for each quota that no other group counts toward. The result may omit the weight sums of these quotas.
func (cc *coalitionCounter) addGroup(p polynomial, group *playerGroup, groupOnlyMask uint64) polynomial {
	// There are two ways to get the same result. Multiplying by groupPolynomial costs a pass for each term of the
	// shorter polynomial. Adding the voters one by one costs a pass for each voter. Multiplying is faster if there are
	// few terms, as when all weights are equal.
	groupPolynomial := cc.dropConditions(cc.polynomialOf(group), groupOnlyMask)
	if min(cc.polyMath.termCount(p), cc.polyMath.termCount(groupPolynomial)) <= 2*countPlayers(group.classes) {
		return cc.polyMath.multiply(p, groupPolynomial)
	}

	return cc.addPlayers(p, group.classes)
}

// cheapestGroup returns the index of the group in remaining that is best added next, because it gives the polynomial
// with the fewest terms. Both masks have a bit for each quota. trackedMask has the quotas whose weight sums the
// polynomial stores now, and alwaysNeededMask has the quotas that it must keep to the end.
func (cc *coalitionCounter) cheapestGroup(remaining []*playerGroup, trackedMask, alwaysNeededMask uint64) int {
	cheapestIndex, fewestTerms := 0, 0.0
	for i, g := range remaining {
		stillNeededMask := alwaysNeededMask | conditionMaskExcept(remaining, g)
		nextTrackedMask := (trackedMask | g.conditionMask) & stillNeededMask
		maxTerms := 1.0 // one for each combination of sums
		for k, bound := range cc.bounds {
			if nextTrackedMask>>k&1 == 1 {
				maxTerms *= float64(bound) + 1
			}
		}

		if i == 0 || maxTerms < fewestTerms {
			cheapestIndex, fewestTerms = i, maxTerms
		}
	}

	return cheapestIndex
}

// factoredPolynomial counts the sets of all voters as the product of two polynomials, related*unrelated. The split
// makes it cheap to take out one voter of a chosen group.
type factoredPolynomial struct {
	related   polynomial // counts sets by their weight toward the chosen group's quotas; includes that group
	unrelated polynomial // counts sets of voters who share no quota with the chosen group, by headcount only
}

// factorsFor returns the counts of all sets of voters, prepared for taking out one voter of group. If no other voters
// count toward the group's quotas, the counts for these other voters are kept as a separate factor.
func (cc *coalitionCounter) factorsFor(group *playerGroup) factoredPolynomial {
	others := cc.polynomialExcluding(group)
	// If the group shares no condition with another group, its polynomial can stay a separate factor.
	if group.conditionMask&conditionMaskExcept(cc.groups, group) == 0 {
		return factoredPolynomial{related: cc.polynomialOf(group), unrelated: others}
	}

	const dropNoConditions = 0
	return factoredPolynomial{
		related: cc.addGroup(others, group, dropNoConditions), unrelated: cc.polyMath.emptySetPolynomial(),
	}
}

// computePowerIndex returns the voting power of one voter of class. It counts the sets of other voters in which this
// voter decides the result: sets that are within the weight bounds alone, but exceed a bound with the voter added. It
// returns power/too-large if the count needs too much work or memory.
func (cc *coalitionCounter) computePowerIndex(factors factoredPolynomial, class playerClass) (Index, error) {
	polyMath := &cc.polyMath
	if polyMath.exceeded {
		return Index{}, cc.tooLarge()
	}

	setsOfOtherVoters := polyMath.removePlayer(factors.related, class.playerKey)
	decidingSets := polyMath.termsPushedOverBound(setsOfOtherVoters, class.playerKey)

	// Only the size of each set matters from here on, so mask out the weights. Then multiply in the other factor.
	headcountOnlyMask := make([]uint64, polyMath.wordsPerKey)
	headcountOnlyMask[0] = polyMath.headcountMask
	decidingSets = polyMath.maskKeys(decidingSets, headcountOnlyMask)
	decidingSets = polyMath.multiply(decidingSets, factors.unrelated)
	boundedSetCount := new(big.Int).Mul(polyMath.sum(factors.related), polyMath.sum(factors.unrelated))

	if polyMath.exceeded {
		return Index{}, cc.tooLarge()
	}

	powerIndex := Index{Swings: polyMath.sum(decidingSets), Voters: cc.playerCount,
		Winning: cc.winningCoalitions(boundedSetCount)}
	powerIndex.Banzhaf = new(big.Rat).SetFrac(powerIndex.Swings, powerOfTwo(cc.playerCount-1))
	if cc.mode == withShapley {
		powerIndex.Shapley = cc.shapley(decidingSets)
	}

	return powerIndex, nil
}

// winningCoalitions returns the number of sets of yes-voters that pass the proposal. If cc.countsLosing is true,
// countedSets is the number of losing sets. Otherwise it already equals the number of winning sets.
func (cc *coalitionCounter) winningCoalitions(countedSets *big.Int) *big.Int {
	if !cc.countsLosing {
		return countedSets
	}
	allCoalitionCount := powerOfTwo(cc.playerCount)
	return allCoalitionCount.Sub(allCoalitionCount, countedSets)
}

// shapley returns a player's Shapley-Shubik index: the share of the n! orders of all players in which this player's
// vote decides (Shapley & Shubik 1954). swings counts the coalitions in which the player decides, by their number s of
// other players. Each such coalition stands for s!(n-1-s)! orders.
//
// That number is the same for s and n-1-s, so swings may count either the yes voters or the no voters.
func (cc *coalitionCounter) shapley(swings polynomial) *big.Rat {
	n := int64(cc.playerCount)
	currentSize := int64(-1) // the coalition size for which ordersPerCoalition is valid; -1 before the first term
	decidingOrderCount, ordersPerCoalition, scratch := new(big.Int), new(big.Int), new(big.Int)
	for i := range cc.polyMath.termCount(swings) {
		coalitionSize := int64(cc.polyMath.key(swings, i)[0])
		if currentSize < 0 {
			currentSize = coalitionSize
			ordersPerCoalition.MulRange(1, coalitionSize)
			ordersPerCoalition.Mul(ordersPerCoalition, scratch.MulRange(1, n-1-coalitionSize))
		}

		for ; currentSize < coalitionSize; currentSize++ { // the sizes ascend, so update the factorials step by step
			ordersPerCoalition.Mul(ordersPerCoalition, scratch.SetInt64(currentSize+1))
			ordersPerCoalition.Quo(ordersPerCoalition, scratch.SetInt64(n-1-currentSize))
		}

		swingCount := new(big.Int).SetBits(cc.polyMath.count(swings, i))
		decidingOrderCount.Add(decidingOrderCount, scratch.Mul(swingCount, ordersPerCoalition))
	}

	return new(big.Rat).SetFrac(decidingOrderCount, scratch.MulRange(1, n))
}

func (cc *coalitionCounter) tooLarge() error {
	return refuse(CodeTooLarge, "an exact count over %d players and %d conditions needs more memory or time than is "+
		"set aside; use smaller weights (a common unit) or fewer overlapping conditions",
		cc.playerCount, len(cc.bounds))
}
