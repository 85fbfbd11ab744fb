package options

import (
	"math/big"
	"math/bits"
	"slices"
)

// This file counts the profiles in which a side changes nothing, for approval votes.
//
// Each voter marks each option or not, independently and with equal probability. So the scores of different options
// are independent, and their numbers of ways are multiplied. Only none of these depends on all options, because it
// gets the ballots without a mark. So the algorithm first selects ballots that certainly have no mark, by inclusion
// and exclusion, and lets all other voters mark freely.

// weightCounts has the number of ways to reach each weight, with the weight as its index.
type weightCounts []big.Int

// withVoter adds one voter who contributes a weight or not. Sign -1 subtracts the ways without the contribution.
func (s weightCounts) withVoter(weight int64, sign int) weightCounts {
	next := make(weightCounts, len(s)+int(weight))
	for i := range s {
		if sign < 0 {
			next[i].Neg(&s[i])
		} else {
			next[i].Set(&s[i])
		}
	}

	for i := range s {
		next[i+int(weight)].Add(&next[i+int(weight)], &s[i])
	}

	return next
}

// withVoters returns s with 0 to n more voters of one weight.
func (s weightCounts) withVoters(weight int64, sign, n int) []weightCounts {
	series := []weightCounts{s}
	for range n {
		series = append(series, series[len(series)-1].withVoter(weight, sign))
	}
	return series
}

// combine returns the counts of two independent groups together.
func (s weightCounts) combine(other weightCounts) weightCounts {
	next := make(weightCounts, max(0, len(s)+len(other)-1))
	var term big.Int
	for i := range s {
		for k := range other {
			if s[i].Sign() != 0 && other[k].Sign() != 0 {
				next[i+k].Add(&next[i+k], term.Mul(&s[i], &other[k]))
			}
		}
	}

	return next
}

// consenting keeps the counts of the weights that, together with added, are at least half of total.
func (s weightCounts) consenting(added, total int64) weightCounts {
	consenting := make(weightCounts, len(s))
	for i := range s {
		if 2*(int64(i)+added) >= total {
			consenting[i].Set(&s[i])
		}
	}
	return consenting
}

type approvalCount struct {
	*electorate
	choose [][]*big.Int
	sum    big.Int

	passes, fails, othersCache weightCounts // buffers of addSelection
	scratch                    [3]big.Int
	spare                      big.Int
}

// optionMarks counts the ways in which one option can get each weight from the voters who mark freely.
type optionMarks struct {
	freeVoters            int          // number of these voters
	currentSide           weightCounts // within the current side
	withoutSide, withSide weightCounts // of all earlier sides that consent: without and with the side in question
	unmarked              weightCounts // of the ballots without a mark, by weight, with their signs
}

// settledByApproval counts the profiles, or returns nil if that takes too many steps.
func (e *electorate) settledByApproval() *big.Int {
	steps := e.weight + e.sideWeight
	largestBinomial := e.rule.Options
	for _, k := range e.classes {
		largestBinomial = max(largestBinomial, k.players)
		steps *= int64(k.players) + 1
		if steps > maxExactEffort {
			return nil
		}
	}

	e.steps = int(steps) * approvalStepCost

	a := &approvalCount{electorate: e, choose: binomials(largestBinomial)}
	noVoters := func() weightCounts { return weightCounts{*big.NewInt(1)} }
	marks := optionMarks{currentSide: noVoters(), withoutSide: noVoters(), withSide: noVoters(), unmarked: noVoters()}
	a.countFrom(0, 0, marks, big.NewInt(1))

	return &a.sum
}

// countFrom counts the profiles of the player classes from index i on. The first of them may belong to a later side.
func (a *approvalCount) countFrom(i, side int, marks optionMarks, ways *big.Int) {
	// Complete each consenting side that has no more classes.
	for ; side < len(a.sideConsentWeights) && (i == len(a.classes) || a.classes[i].side > side); side++ {
		total := a.consentWeights[side]
		marks.withoutSide = marks.withoutSide.combine(marks.currentSide.consenting(0, total))
		marks.withSide = marks.withSide.combine(marks.currentSide.consenting(a.sideConsentWeights[side], total))
		marks.currentSide = weightCounts{*big.NewInt(1)}
	}

	if i == len(a.classes) {
		a.addSelection(marks, ways)
		return
	}

	class := a.classes[i]
	unmarkedCounts := marks.unmarked.withVoters(class.weight, -1, class.players)
	mustConsent := side < len(a.sideConsentWeights)

	var currentSide, withoutSide, withSide []weightCounts
	if mustConsent {
		currentSide = marks.currentSide.withVoters(class.weight, 1, class.players)
	} else {
		withoutSide = marks.withoutSide.withVoters(class.weight, 1, class.players)
		withSide = withoutSide
		if len(a.sideConsentWeights) > 0 {
			withSide = marks.withSide.withVoters(class.weight, 1, class.players)
		}
	}

	for free := 0; free <= class.players; free++ {
		next := marks
		next.freeVoters += free
		next.unmarked = unmarkedCounts[class.players-free]
		if mustConsent {
			next.currentSide = currentSide[free]
		} else {
			next.withoutSide, next.withSide = withoutSide[free], withSide[free]
		}
		a.countFrom(i+1, side, next, new(big.Int).Mul(ways, a.choose[class.players][free]))
	}
}

// addSelection adds the settled profiles to a.sum, for one selection of ballots that certainly have no mark.
func (a *approvalCount) addSelection(marks optionMarks, ways *big.Int) {
	options, places := a.rule.Options, a.rule.places()
	sideWeight, required := int(a.sideWeight), int(a.requiredSupport)
	profiles := new(big.Int).Lsh(big.NewInt(1), uint(marks.freeVoters))
	weightLimit := len(marks.withSide) + sideWeight // no option gets as much

	// passes[t]: an option gets t or more, and consent, without the votes of the side in question. fails[t]: even
	// with them it gets less than t, or no consent.
	a.passes = marks.withoutSide.tailCounts(a.passes, 0, weightLimit)
	a.fails = marks.withSide.tailCounts(a.fails, sideWeight, weightLimit)
	for t := range a.fails {
		a.fails[t].Sub(profiles, &a.fails[t])
	}

	a.othersCache = a.othersCache[:0]
	var noneAtMost, noneAbove big.Int // ways in which none of these has at most the current weight, and more
	for i := range marks.unmarked {
		noneAbove.Add(&noneAbove, &marks.unmarked[i])
	}

	sum, term, next := &a.scratch[0], &a.scratch[1], &a.scratch[2]
	sum.SetInt64(0)

	for noneWeight := 0; max(noneWeight+1, required) < weightLimit; noneWeight++ {
		if noneWeight < len(marks.unmarked) {
			noneAtMost.Add(&noneAtMost, &marks.unmarked[noneWeight])
			noneAbove.Sub(&noneAbove, &marks.unmarked[noneWeight])
		}

		// As many options as there are places lead, and the last of them has t. None of these and all other options
		// are too far behind to reach it.
		t := noneWeight + sideWeight + 1
		if t < weightLimit && t >= required && a.passes[t].Cmp(&a.passes[t+1]) != 0 {
			term.Sub(a.power(term, &a.passes[t], places), a.power(next, &a.passes[t+1], places))
			a.multiply(term, a.othersBelow(t), a.choose[options][places], &noneAtMost)
			sum.Add(sum, term)
		}

		// Fewer options lead none of these by enough, and the others would not pass even with the side's support.
		if noneWeight >= len(marks.unmarked) || marks.unmarked[noneWeight].Sign() == 0 {
			continue
		}

		leading := min(weightLimit, max(noneWeight+sideWeight+1, required))
		behind := max(noneWeight+1, required)
		term.SetInt64(0)

		for lead := places - 1; lead >= 0; lead-- { // by Horner's rule
			a.multiply(term, &a.passes[leading])
			a.power(next, &a.fails[behind], places-1-lead)
			a.multiply(next, a.choose[options][lead])
			term.Add(term, next)
		}

		a.multiply(term, &a.fails[behind], a.othersBelow(behind), &marks.unmarked[noneWeight])
		sum.Add(sum, term)
	}

	// If none of these has more than any option can get, nothing passes.
	sum.Add(sum, noneAbove.Lsh(&noneAbove, uint(marks.freeVoters*options)))
	a.multiply(sum, ways)
	a.sum.Add(&a.sum, sum)
}

// othersBelow returns in how many ways the options without a place stay below t.
func (a *approvalCount) othersBelow(t int) *big.Int {
	for len(a.othersCache) <= t {
		last := len(a.othersCache)
		a.othersCache = slices.Grow(a.othersCache, 1)[:last+1] // reuses the numbers beyond its length
		a.othersCache[last].SetInt64(-1)                       // not computed yet
	}

	if a.othersCache[t].Sign() < 0 {
		a.power(&a.othersCache[t], &a.fails[t], a.rule.Options-a.rule.places())
	}

	return &a.othersCache[t]
}

// multiply and power calculate in place, because a large electorate needs millions of such numbers.
func (a *approvalCount) multiply(x *big.Int, factors ...*big.Int) {
	for _, factor := range factors {
		a.spare.Mul(x, factor)
		x.Set(&a.spare)
	}
}

func (a *approvalCount) power(dst, x *big.Int, n int) *big.Int {
	dst.SetInt64(1)
	for bit := bits.Len(uint(n)) - 1; bit >= 0; bit-- {
		a.multiply(dst, dst)
		if n>>bit&1 == 1 {
			a.multiply(dst, x)
		}
	}
	return dst
}

// tailCounts returns, for each t up to weightLimit, the ways in which a weight plus added reaches t. It reuses dst.
func (s weightCounts) tailCounts(dst weightCounts, added, weightLimit int) weightCounts {
	if cap(dst) <= weightLimit {
		dst = make(weightCounts, weightLimit+1)
	}

	dst = dst[:weightLimit+1]
	dst[weightLimit].SetInt64(0)

	for t := weightLimit - 1; t >= 0; t-- {
		dst[t].Set(&dst[t+1])
		if i := t - added; i >= 0 && i < len(s) {
			dst[t].Add(&dst[t], &s[i])
		}
	}

	return dst
}
