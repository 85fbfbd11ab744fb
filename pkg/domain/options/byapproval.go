package options

import (
	"math/big"
	"math/bits"
	"slices"
)

// This file counts the settled profiles (see settled.go) of an approval vote: the combinations of the other voters'
// ballots in which the examined side cannot change the result.
//
// Each voter marks each option or not, independently and with equal probability. So the scores of different options are
// independent, and their numbers of ways can be multiplied. The exception is "none of these", which gets the ballots
// without any mark and so depends on all options. The algorithm handles it by inclusion and exclusion: it selects
// voters whose ballots are forced to be empty, and lets all other ("free") voters mark freely.

// weightCounts is a distribution of total weights: element w is the number of ways in which some voters can contribute
// the total weight w. Elements can be negative in a term of inclusion and exclusion.
type weightCounts []big.Int

// withVoter returns the distribution s extended by one voter, who adds either weight or nothing to the total. If sign
// is -1, the cases in which the voter adds nothing are subtracted instead of added, as inclusion-exclusion requires.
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

// withVoters returns n+1 distributions. Element i is s with i more voters of the given weight; see withVoter.
func (s weightCounts) withVoters(weight int64, sign, n int) []weightCounts {
	series := []weightCounts{s}
	for range n {
		series = append(series, series[len(series)-1].withVoter(weight, sign))
	}
	return series
}

// combine returns the distribution of the total weight of two independent sets of voters (the convolution of s and
// other).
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

// onlyConsenting takes the distribution s of the weight that approves an option within one constituency. It returns a
// copy that keeps only the cases in which the constituency consents: the approving weight plus extraWeight is at least
// half of constituencyWeight.
func (s weightCounts) onlyConsenting(extraWeight, constituencyWeight int64) weightCounts {
	waysByWeight := make(weightCounts, len(s))
	for i := range s {
		if 2*(int64(i)+extraWeight) >= constituencyWeight {
			waysByWeight[i].Set(&s[i])
		}
	}
	return waysByWeight
}

// approvalCount holds the state of the exact computation of voting power in an approval vote.
type approvalCount struct {
	*electorate
	choose [][]*big.Int // binomial coefficients
	sum    big.Int      // ballot combinations found so far whose result the examined voters cannot change

	passes, fails, losersBelowCache weightCounts // buffers of addSplit
	scratch                         [3]big.Int   // temporaries of addSplit
	spare                           big.Int      // temporary of multiply
}

// approvalWeights describes the approvals that any one option can get from the voters processed so far. Each
// weightCounts says in how many ways each total weight can arise.
type approvalWeights struct {
	freeVoters            int          // number of voters whose ballots are not forced to be empty
	currentConstituency   weightCounts // approvals within the current constituency, if its consent is required
	withoutSide, withSide weightCounts // approvals, given consent without or with the examined voters' support
	emptyBallots          weightCounts // weight of the ballots forced to be empty, signed for inclusion-exclusion
}

// countUnchangeableApproval counts the combinations of the other voters' approval ballots whose result the examined
// voters cannot change. It returns nil if that would take more than maxExactSteps steps.
func (e *electorate) countUnchangeableApproval() *big.Int {
	// Estimate the cost first: the total weight, times the number of ways to split each class of equal voters in two.
	steps := e.weight + e.sideWeight
	largestBinomial := e.rule.Options
	for _, class := range e.classes {
		largestBinomial = max(largestBinomial, class.players)
		steps *= int64(class.players) + 1
		if steps > maxExactSteps {
			return nil
		}
	}

	e.steps = int(steps) * approvalStepCost

	counter := &approvalCount{electorate: e, choose: binomials(largestBinomial)}
	noVoters := func() weightCounts { return weightCounts{*big.NewInt(1)} }
	approvals := approvalWeights{
		currentConstituency: noVoters(), withoutSide: noVoters(), withSide: noVoters(), emptyBallots: noVoters(),
	}
	const firstClass, firstConstituency = 0, 0
	counter.countFrom(firstClass, firstConstituency, approvals, big.NewInt(1))

	return &counter.sum
}

// countFrom enumerates the terms of an inclusion-exclusion sum. It recursively splits each class of equal voters, from
// index i on, into voters who mark freely and voters whose ballots are forced to be empty. It passes every complete
// split to addSplit. approvals describes the classes before i, and ways is the number of ways to split them.
func (a *approvalCount) countFrom(i, constituency int, approvals approvalWeights, ways *big.Int) {
	// If a constituency that must consent has no more classes, apply its condition and move on to the next one.
	for ; constituency < len(a.sideConsentWeights); constituency++ {
		hasMoreClasses := i < len(a.classes) && a.classes[i].constituency <= constituency
		if hasMoreClasses {
			break
		}
		approvals.requireConsent(a.sideConsentWeights[constituency], a.consentWeights[constituency])
	}

	if i == len(a.classes) {
		a.addSplit(approvals, ways)
		return
	}

	// Element n of each list below is the distribution after adding n voters of the class.
	class := a.classes[i]
	emptyBallots := approvals.emptyBallots.withVoters(class.weight, -1, class.players)
	mustConsent := constituency < len(a.sideConsentWeights)

	var inConstituency, withoutSide, withSide []weightCounts
	if mustConsent {
		inConstituency = approvals.currentConstituency.withVoters(class.weight, 1, class.players)
	} else {
		withoutSide = approvals.withoutSide.withVoters(class.weight, 1, class.players)
		withSide = withoutSide // the two differ only if some constituency must consent
		if len(a.sideConsentWeights) > 0 {
			withSide = approvals.withSide.withVoters(class.weight, 1, class.players)
		}
	}

	for free := 0; free <= class.players; free++ {
		next := approvals
		next.freeVoters += free
		next.emptyBallots = emptyBallots[class.players-free]
		if mustConsent {
			next.currentConstituency = inConstituency[free]
		} else {
			next.withoutSide, next.withSide = withoutSide[free], withSide[free]
		}
		a.countFrom(i+1, constituency, next, new(big.Int).Mul(ways, a.choose[class.players][free]))
	}
}

// requireConsent merges the approvals of the current constituency into the totals, and resets them for the next
// constituency. It keeps only the cases in which at least half of constituencyWeight approves. sideWeight is the part
// of that weight that belongs to the examined voters (the side).
func (w *approvalWeights) requireConsent(sideWeight, constituencyWeight int64) {
	w.withoutSide = w.withoutSide.combine(w.currentConstituency.onlyConsenting(0, constituencyWeight))
	w.withSide = w.withSide.combine(w.currentConstituency.onlyConsenting(sideWeight, constituencyWeight))
	w.currentConstituency = weightCounts{*big.NewInt(1)}
}

// addSplit adds one inclusion-exclusion term to a.sum, the number of ballot combinations whose result the examined
// voters (the side) cannot change. approvals describes one split of the other voters into those who mark freely and
// those whose ballots are forced to be empty. ways is the number of such splits.
func (a *approvalCount) addSplit(approvals approvalWeights, ways *big.Int) {
	options, places := a.rule.Options, a.rule.places()
	sideWeight, required := int(a.sideWeight), int(a.requiredSupport)
	waysPerOption := new(big.Int).Lsh(big.NewInt(1), uint(approvals.freeVoters))
	weightLimit := len(approvals.withSide) + sideWeight // more than any option can get

	// passes[t] counts the ways in which an option has consent and at least the weight t, without the examined side's
	// votes. fails[t] counts the ways in which it lacks consent or stays below t, even with these votes.
	a.passes = approvals.withoutSide.tailCounts(a.passes, 0, weightLimit)
	a.fails = approvals.withSide.tailCounts(a.fails, sideWeight, weightLimit)
	for t := range a.fails {
		a.fails[t].Sub(waysPerOption, &a.fails[t])
	}

	a.losersBelowCache = a.losersBelowCache[:0]
	var noneAtMost, noneAbove big.Int // ways in which "none of these" has at most emptyBallotPoints, and more
	for i := range approvals.emptyBallots {
		noneAbove.Add(&noneAbove, &approvals.emptyBallots[i])
	}

	sum, term, factor := &a.scratch[0], &a.scratch[1], &a.scratch[2]
	sum.SetInt64(0)

	for noneWeight := 0; max(noneWeight+1, required) < weightLimit; noneWeight++ {
		if noneWeight < len(approvals.emptyBallots) {
			noneAtMost.Add(&noneAtMost, &approvals.emptyBallots[noneWeight])
			noneAbove.Sub(&noneAbove, &approvals.emptyBallots[noneWeight])
		}

		// Case 1: every place is taken by a leading option, and the weakest of these has exactly t. All other options
		// and "none of these" are too far behind to catch up.
		t := noneWeight + sideWeight + 1
		if t < weightLimit && t >= required && a.passes[t].Cmp(&a.passes[t+1]) != 0 {
			term.Sub(a.exp(term, &a.passes[t], places), a.exp(factor, &a.passes[t+1], places))
			a.multiply(term, a.losersBelow(t), a.choose[options][places], &noneAtMost)
			sum.Add(sum, term)
		}

		// Case 2: some places stay empty. Fewer options are safely ahead of "none of these", and the remaining options
		// would not pass even with the examined side's support.
		if noneWeight >= len(approvals.emptyBallots) || approvals.emptyBallots[noneWeight].Sign() == 0 {
			continue
		}

		minLeaderWeight := min(weightLimit, max(noneWeight+sideWeight+1, required))
		passingWeight := max(noneWeight+1, required)
		term.SetInt64(0)

		for leaders := places - 1; leaders >= 0; leaders-- { // by Horner's rule
			a.multiply(term, &a.passes[minLeaderWeight])
			a.exp(factor, &a.fails[passingWeight], places-1-leaders)
			a.multiply(factor, a.choose[options][leaders])
			term.Add(term, factor)
		}

		a.multiply(term, &a.fails[passingWeight], a.losersBelow(passingWeight), &approvals.emptyBallots[noneWeight])
		sum.Add(sum, term)
	}

	// Case 3: "none of these" has more than any option can get, so nothing passes.
	sum.Add(sum, noneAbove.Lsh(&noneAbove, uint(approvals.freeVoters*options)))
	a.multiply(sum, ways)
	a.sum.Add(&a.sum, sum)
}

// losersBelow returns the number of ways in which all losing options fail to reach the weight t. A single option fails
// in a.fails[t] ways, and the options are independent. The results are cached.
func (a *approvalCount) losersBelow(t int) *big.Int {
	for len(a.losersBelowCache) <= t {
		last := len(a.losersBelowCache)
		a.losersBelowCache = slices.Grow(a.losersBelowCache, 1)[:last+1] // reuses the memory of earlier big.Ints
		a.losersBelowCache[last].SetInt64(-1)                            // not computed yet
	}

	if a.losersBelowCache[t].Sign() < 0 {
		losers := a.rule.Options - a.rule.places()
		a.exp(&a.losersBelowCache[t], &a.fails[t], losers)
	}

	return &a.losersBelowCache[t]
}

// multiply multiplies x by all factors. It works in place, because a large electorate needs millions of such products.
func (a *approvalCount) multiply(x *big.Int, factors ...*big.Int) {
	for _, factor := range factors {
		a.spare.Mul(x, factor)
		x.Set(&a.spare)
	}
}

// exp sets dst to x^n by repeated squaring, and returns dst. dst and x must be different variables.
func (a *approvalCount) exp(dst, x *big.Int, n int) *big.Int {
	dst.SetInt64(1)
	for bit := bits.Len(uint(n)) - 1; bit >= 0; bit-- {
		a.multiply(dst, dst)
		if n>>bit&1 == 1 {
			a.multiply(dst, x)
		}
	}
	return dst
}

// tailCounts returns the suffix sums of s, after adding extraWeight to every total. Element t of the result is the
// number of ways to reach a total weight of at least t, for t up to weightLimit. It reuses the memory of dst.
func (s weightCounts) tailCounts(dst weightCounts, extraWeight, weightLimit int) weightCounts {
	if cap(dst) <= weightLimit {
		dst = make(weightCounts, weightLimit+1)
	}

	dst = dst[:weightLimit+1]
	dst[weightLimit].SetInt64(0)

	for t := weightLimit - 1; t >= 0; t-- {
		dst[t].Set(&dst[t+1])
		if i := t - extraWeight; i >= 0 && i < len(s) {
			dst[t].Add(&dst[t], &s[i])
		}
	}

	return dst
}
