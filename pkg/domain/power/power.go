// Package power computes exact voting power: how often a vote can change the result under a given rule.
//
// A right to vote is not always power: with weighted votes, one person's vote may never change a result. The package
// counts without floating point, so that a power of 0 is certain. It computes the power of one player ([Budget.Banzhaf])
// and of all players ([All]), by these measures:
//
//   - Penrose-Banzhaf: of all the ways the others may vote yes or no, in how many does this vote decide
//     (Penrose 1946, Banzhaf 1965)? The absolute index compares rules with each other; [Normalised] compares people
//     inside one rule.
//   - Shapley-Shubik: of all orders in which people may join, in how many is this person the one who completes a
//     majority (Shapley & Shubik 1954)?
//   - Coleman: how often a no stops what would pass ([Index.Prevent]) and a yes carries what would fail
//     ([Index.Initiate]) (Coleman 1971).
//
// A rule is a [Game]: weighted conditions that must all hold, or any of which suffices. The usual rules reduce to it:
//
//	majority of each constituency   one condition each, weight 0 for outsiders
//	veto, required person           a condition with quota 1 and weight 1 for that person alone
//	votes and heads                 two conditions
//	chair's casting vote            every weight doubled, 1 more for the chair, quota: members + 1
//	consent, unanimity              one condition, quota: all members
//	proxy, mandate, bloc            one player with the summed weights
//
// Algorithm: instead of the coalitions that reach every quota, the package counts their complements, whose no votes
// weigh at most total - quota in each condition. These limits form a box. DESIGN.md has the method and its reasons.
//
// Cost, with n voters and c = the number of distinct (open sums, size) terms, each of n bits: time about n*c to build
// and c for every distinct weight vector, memory c*(8 + n/8) bytes. Unweighted constituencies have c about n; one
// weighted condition has c about box*n at worst. A game whose count would pass 64 MiB, or take much longer than ten
// seconds, is refused (power/too-large) instead of being approximated.
//
// All functions are pure. Players with equal weights share the numbers in their results: do not change them.
//
// Other packages decide which conditions a charter's rule reduces to and who belongs to a bloc (decision), what power
// 0 means for a role (role), and which recorded ballots were pivotal (decision). Package multichoice has the power in
// choices among several options.
package power

import "math/big"

// Index holds the voting power indices of one player, that is, of one voter or one bloc of voters in a [Game].
type Index struct {
	// Swings is the number of coalitions of the other players that lose without this player and win with this player.
	// There are 2^(Voters-1) such coalitions in all.
	Swings *big.Int
	// Voters is the size of the electorate, including the voter whose power this is. A bloc counts as one voter.
	Voters int
	// Winning is the number of sets of yes-voters that pass a proposal, out of 2^Voters. It depends only on the Game.
	Winning *big.Int
	// Banzhaf is the absolute Penrose-Banzhaf index, Swings / 2^(Voters-1), in [0,1]: the probability that the vote
	// decides when all others toss fair coins (Penrose 1946, Banzhaf 1965).
	Banzhaf *big.Rat
	// Shapley is the Shapley-Shubik index, in [0,1]; the indices of all players sum to 1 (Shapley & Shubik 1954). It is
	// nil in the result of [Memo.BanzhafWithin] and [Budget.Banzhaf], and where a [Budget] omits it.
	Shapley *big.Rat
}

// Null reports whether the voter has no power at all (a "null player" in game theory). The answer is exact, because it
// is based on Swings, the number of cases in which the vote decides, and not on a rounded probability.
func (index Index) Null() bool { return index.Swings.Sign() == 0 }

// Prevent returns the voter's power to block a proposal: the share of the winning coalitions that would lose without
// this voter's yes. It is in [0,1], and 1 means a veto. Coleman (1971) calls it the power to prevent action.
func (index Index) Prevent() *big.Rat { return new(big.Rat).SetFrac(index.Swings, index.Winning) }

// Initiate returns Coleman's power to initiate action, Swings / losing coalitions: the share of the losing coalitions
// that would win if this player joined them. It is in [0,1] (Coleman 1971).
func (index Index) Initiate() *big.Rat {
	losing := new(big.Int).Sub(powerOfTwo(index.Voters), index.Winning)
	return new(big.Rat).SetFrac(index.Swings, losing)
}

func powerOfTwo(n int) *big.Int { return new(big.Int).Lsh(big.NewInt(1), uint(n)) }

// computePowerOfOne computes the voting power of one voter. It also returns the work done, in machine words computed,
// and gives up if that exceeds budget.
func computePowerOfOne(g Game, player int, budget Budget, mode shapleyMode) (powerIndex Index, work int, err error) {
	if err := g.Validate(); err != nil {
		return Index{}, 0, err
	}
	if err := g.checkPlayer(player); err != nil {
		return Index{}, 0, err
	}

	counter, err := newCoalitionCounter(g, budget, mode)
	if err != nil {
		return Index{}, 0, err
	}

	sameQuotaGroup, equalWeightClass := counter.findPlayer(player)
	factors := counter.factorsFor(sameQuotaGroup)
	powerIndex, err = counter.computePowerIndex(factors, equalWeightClass)
	return powerIndex, counter.polyMath.wordsComputed, err
}

// All returns the voting power of all voters, in the order of g.Players. Voters with the same weights are computed once
// and share the same big numbers. It returns the errors of [Game.Validate], power/too-large or
// power/too-many-conditions.
func All(g Game) ([]Index, error) {
	powerIndices, _, err := computePowerOfAll(g, Budget{Work: MaxWork}, withShapley)
	return powerIndices, err
}

// computePowerOfAll computes the voting power of every voter. It also returns the work done, in machine words computed,
// and gives up if that exceeds budget. Voters with equal weights form a class, whose power is computed only once.
func computePowerOfAll(g Game, budget Budget, mode shapleyMode) (powerIndices []Index, work int, err error) {
	counter, err := newCoalitionCounter(g, budget, mode)
	if err != nil {
		return nil, 0, err
	}

	powerIndices = make([]Index, len(g.Players))
	for _, group := range counter.groups {
		factors := counter.factorsFor(group)
		// Give up early if the loop below would exceed the budget: it reads factors.related once for each class.
		counter.polyMath.checkWorkLimit(len(group.classes) * factors.related.words())

		for _, class := range group.classes {
			powerIndex, err := counter.computePowerIndex(factors, class)
			if err != nil {
				return nil, counter.polyMath.wordsComputed, err
			}
			for _, player := range class.players {
				powerIndices[player] = powerIndex
			}
		}
	}

	return powerIndices, counter.polyMath.wordsComputed, nil
}

// Normalised returns the normalised Banzhaf index of each player: the player's share of all swings (coalitions in which
// one player's vote decides). For the result of [All], the shares sum to 1. Use them to compare players under one rule.
// They cannot compare rules, because a stricter rule does not lower them.
func Normalised(indices []Index) []*big.Rat {
	totalSwings := new(big.Int)
	for _, index := range indices {
		totalSwings.Add(totalSwings, index.Swings)
	}

	shares := make([]*big.Rat, len(indices))
	for i, index := range indices {
		shares[i] = new(big.Rat)
		if totalSwings.Sign() > 0 {
			shares[i].SetFrac(index.Swings, totalSwings)
		}
	}

	return shares
}
