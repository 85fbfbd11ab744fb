package multichoice

import (
	"math/big"
	"math/bits"
	"slices"
)

// This file counts the settled profiles (see settled.go) of an approval vote: the combinations of the other voters'
// ballots in which the tested voters, whose power is computed, cannot change the result.
//
// Each voter marks each option or not, independently and with equal probability. So the scores of different options are
// independent, and their numbers of ways can be multiplied. The exception is "none of these", which gets the ballots
// without any mark and so depends on all options. The algorithm handles it by inclusion and exclusion: it selects
// voters whose ballots are forced to be empty, and lets all other ("free") voters mark freely.

// weightCounts is a distribution of total weights: element w is the number of ways in which some voters can contribute
// the total weight w. An element can be negative, because the inclusion-exclusion formula subtracts some cases.
type weightCounts []big.Int

// withVoter returns the distribution s extended by one voter, who adds either weight or nothing to the total. The cases
// in which the voter adds nothing are multiplied by noWeightSign: normally 1, or -1 to subtract these cases.
func (s weightCounts) withVoter(weight int64, noWeightSign int) weightCounts {
	next := make(weightCounts, len(s)+int(weight))
	for i := range s {
		if noWeightSign < 0 {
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

// withVoters returns n+1 versions of s. Element i is the result of calling withVoter(weight, noWeightSign) i times.
func (s weightCounts) withVoters(weight int64, noWeightSign, n int) []weightCounts {
	distributions := []weightCounts{s}
	for range n {
		distributions = append(distributions, distributions[len(distributions)-1].withVoter(weight, noWeightSign))
	}
	return distributions
}

// combine returns the distribution of the total weight of two independent sets of voters (the convolution of s and
// other).
func (s weightCounts) combine(other weightCounts) weightCounts {
	next := make(weightCounts, max(0, len(s)+len(other)-1))
	var product big.Int
	for i := range s {
		for k := range other {
			if s[i].Sign() != 0 && other[k].Sign() != 0 {
				next[i+k].Add(&next[i+k], product.Mul(&s[i], &other[k]))
			}
		}
	}

	return next
}

// onlyConsenting returns a copy of s with only the cases in which a stakeholder group consents to an option. s[w] is
// the number of ways in which members with the total weight w approve. assumedApproval is approving weight that s
// omits. The group consents if w plus assumedApproval is at least half of constituencyWeight, the group's total weight.
func (s weightCounts) onlyConsenting(assumedApproval, constituencyWeight int64) weightCounts {
	consentingCounts := make(weightCounts, len(s))
	for i := range s {
		if 2*(int64(i)+assumedApproval) >= constituencyWeight {
			consentingCounts[i].Set(&s[i])
		}
	}
	return consentingCounts
}

// approvalCounter holds the state of the exact computation of voting power in an approval vote.
type approvalCounter struct {
	*electorate
	choose           [][]*big.Int // binomial coefficients
	fixedResultCount big.Int      // ballot combinations so far whose result the tested voters cannot change

	waysToPass, waysToFail, losersFailCache weightCounts // by score; addSplit refills these buffers on each call
	scratch                                 [3]big.Int   // temporaries of addSplit
	productBuffer                           big.Int      // reused by multiply, to avoid allocations
}

// approvalWeights counts the ways in which the voters processed so far can give a single option each possible score. A
// score is the total weight of the approving voters. The "tested" voters are the voters whose power is computed.
type approvalWeights struct {
	unrestrictedVoters int          // voters who may mark anything; the rest are assumed to mark nothing
	inConstituency     weightCounts // ways by score within the current stakeholder group, if it must consent
	// Ways by score. They count only cases in which all required groups consent, given how the tested voters vote.
	ifTestedOppose, ifTestedApprove weightCounts
	// emptyBallots has the ways by score for "none of these", which gets the unmarked ballots. Entries can be negative.
	emptyBallots weightCounts
}

// countFixedResultsApproval counts the ways in which the other voters can fill in their approval ballots so that
// the voters whose power is being computed cannot change the result. It returns nil if counting would take more than
// maxExactSteps steps.
func (e *electorate) countFixedResultsApproval() *big.Int {
	// The cost is the total weight of all voters, which the loop multiplies by size+1 for each class of equal voters.
	estimatedSteps := e.weight + e.testedWeight
	binomialTableSize := e.rule.Options
	for _, class := range e.classes {
		binomialTableSize = max(binomialTableSize, class.size)
		estimatedSteps *= int64(class.size) + 1
		if estimatedSteps > maxExactSteps {
			return nil
		}
	}

	e.steps = int(estimatedSteps) * approvalStepCost

	counter := &approvalCounter{electorate: e, choose: binomials(binomialTableSize)}
	zeroScore := func() weightCounts { return weightCounts{*big.NewInt(1)} } // one way to score 0: no voters yet
	approvals := approvalWeights{
		inConstituency: zeroScore(), ifTestedOppose: zeroScore(), ifTestedApprove: zeroScore(),
		emptyBallots: zeroScore(),
	}
	const firstClass, firstConstituency = 0, 0
	counter.countFrom(firstClass, firstConstituency, approvals, big.NewInt(1))

	return &counter.fixedResultCount
}

// countFrom enumerates the terms of an inclusion-exclusion sum, which is needed because unmarked ballots count for
// "none of these". It recursively splits each class of equal voters, from index i on, into voters who may mark anything
// and voters who are assumed to mark nothing. It passes every complete split to addSplit. approvals describes the
// classes before i, and ways is the number of ways to split those classes.
func (a *approvalCounter) countFrom(i, constituency int, approvals approvalWeights, ways *big.Int) {
	// If a constituency that must consent has no more classes, apply its condition and move on to the next one.
	for ; constituency < len(a.testedByConstituency); constituency++ {
		if i < len(a.classes) && a.classes[i].constituency <= constituency {
			break
		}
		approvals.mergeIfConsenting(a.testedByConstituency[constituency], a.totalByConstituency[constituency])
	}

	if i == len(a.classes) {
		a.addSplit(approvals, ways)
		return
	}

	// Element n of each list below is the distribution after adding n of equalVoters, who share a weight and a group.
	// The sign -1 makes the terms of the inclusion-exclusion sum alternate.
	equalVoters := a.classes[i]
	emptyBallots := approvals.emptyBallots.withVoters(equalVoters.weight, -1, equalVoters.size)
	mustConsent := constituency < len(a.testedByConstituency) // the list has only the groups that must consent

	var inConstituency, ifTestedOppose, ifTestedApprove []weightCounts
	if mustConsent {
		inConstituency = approvals.inConstituency.withVoters(equalVoters.weight, 1, equalVoters.size)
	} else {
		ifTestedOppose = approvals.ifTestedOppose.withVoters(equalVoters.weight, 1, equalVoters.size)
		ifTestedApprove = ifTestedOppose // the two differ only if some constituency must consent
		if len(a.testedByConstituency) > 0 {
			ifTestedApprove = approvals.ifTestedApprove.withVoters(equalVoters.weight, 1, equalVoters.size)
		}
	}

	for free := 0; free <= equalVoters.size; free++ {
		next := approvals
		next.unrestrictedVoters += free
		next.emptyBallots = emptyBallots[equalVoters.size-free]
		if mustConsent {
			next.inConstituency = inConstituency[free]
		} else {
			next.ifTestedOppose, next.ifTestedApprove = ifTestedOppose[free], ifTestedApprove[free]
		}
		a.countFrom(i+1, constituency, next, new(big.Int).Mul(ways, a.choose[equalVoters.size][free]))
	}
}

// mergeIfConsenting adds the approvals of the current stakeholder group to the totals, and resets them for the next
// group. It keeps only the cases in which at least half of constituencyWeight approves. testedWeight is the weight of
// the group's members whose power is being computed.
func (w *approvalWeights) mergeIfConsenting(testedWeight, constituencyWeight int64) {
	w.ifTestedOppose = w.ifTestedOppose.combine(w.inConstituency.onlyConsenting(0, constituencyWeight))
	w.ifTestedApprove = w.ifTestedApprove.combine(w.inConstituency.onlyConsenting(testedWeight, constituencyWeight))
	w.inConstituency = weightCounts{*big.NewInt(1)}
}

// addSplit adds one inclusion-exclusion term to a.fixedResultCount, the number of ballot combinations whose result the
// tested voters cannot change. The tested voters are the voters whose power is computed. approvals describes one split
// of the other voters: some may mark anything, and the rest mark nothing. ways is the number of such splits.
func (a *approvalCounter) addSplit(approvals approvalWeights, ways *big.Int) {
	optionCount, maxWinners := a.rule.Options, a.rule.places()
	testedWeight, required := int(a.testedWeight), int(a.requiredSupport)
	markingsPerOption := new(big.Int).Lsh(big.NewInt(1), uint(approvals.unrestrictedVoters))
	weightLimit := len(approvals.ifTestedApprove) + testedWeight // more than any option can get

	// waysToPass[t] counts the ways in which an option has consent and a score of at least t without the tested voters.
	// waysToFail[t] counts the ways in which the option lacks consent or stays below t, even with the tested voters.
	a.waysToPass = approvals.ifTestedOppose.tailCounts(a.waysToPass, 0, weightLimit)
	a.waysToFail = approvals.ifTestedApprove.tailCounts(a.waysToFail, testedWeight, weightLimit)
	for cutoff := range a.waysToFail {
		a.waysToFail[cutoff].Sub(markingsPerOption, &a.waysToFail[cutoff])
	}

	a.losersFailCache = a.losersFailCache[:0]
	var waysNoneAtMost, waysNoneAbove big.Int // ways for "none of these" to score up to noneWeight, or higher
	for i := range approvals.emptyBallots {
		waysNoneAbove.Add(&waysNoneAbove, &approvals.emptyBallots[i])
	}

	sum, term, factor := &a.scratch[0], &a.scratch[1], &a.scratch[2]
	sum.SetInt64(0)

	for noneWeight := 0; max(noneWeight+1, required) < weightLimit; noneWeight++ {
		if noneWeight < len(approvals.emptyBallots) {
			waysNoneAtMost.Add(&waysNoneAtMost, &approvals.emptyBallots[noneWeight])
			waysNoneAbove.Sub(&waysNoneAbove, &approvals.emptyBallots[noneWeight])
		}

		// Case 1: maxWinners options win, and the weakest winner scores exactly cutoff. All other options and "none of
		// these" are too far behind to catch up.
		cutoff := noneWeight + testedWeight + 1 // beats "none of these" even if the tested voters choose it
		if cutoff < weightLimit && cutoff >= required && a.waysToPass[cutoff].Cmp(&a.waysToPass[cutoff+1]) != 0 {
			term.Sub(a.exp(term, &a.waysToPass[cutoff], maxWinners), a.exp(factor, &a.waysToPass[cutoff+1], maxWinners))
			a.multiply(term, a.waysAllLosersFail(cutoff), a.choose[optionCount][maxWinners], &waysNoneAtMost)
			sum.Add(sum, term)
		}

		// Case 2: fewer than maxWinners options are safely ahead of "none of these". The remaining options would not
		// pass even with the tested voters' support.
		if noneWeight >= len(approvals.emptyBallots) || approvals.emptyBallots[noneWeight].Sign() == 0 {
			continue
		}

		minSafeWinWeight := min(weightLimit, max(noneWeight+testedWeight+1, required))
		passingWeight := max(noneWeight+1, required)
		term.SetInt64(0)

		for leaders := maxWinners - 1; leaders >= 0; leaders-- { // by Horner's rule
			a.multiply(term, &a.waysToPass[minSafeWinWeight])
			a.exp(factor, &a.waysToFail[passingWeight], maxWinners-1-leaders)
			a.multiply(factor, a.choose[optionCount][leaders])
			term.Add(term, factor)
		}

		a.multiply(term, &a.waysToFail[passingWeight], a.waysAllLosersFail(passingWeight),
			&approvals.emptyBallots[noneWeight])
		sum.Add(sum, term)
	}

	// Case 3: "none of these" has more than any option can get, so nothing passes.
	sum.Add(sum, waysNoneAbove.Lsh(&waysNoneAbove, uint(approvals.unrestrictedVoters*optionCount)))
	a.multiply(sum, ways)
	a.fixedResultCount.Add(&a.fixedResultCount, sum)
}

// waysAllLosersFail counts the ballot combinations in which every losing option scores below threshold or lacks
// consent. The options are independent, so this is a power of a.waysToFail[threshold]. The results are cached.
func (a *approvalCounter) waysAllLosersFail(threshold int) *big.Int {
	for len(a.losersFailCache) <= threshold {
		newIndex := len(a.losersFailCache)
		a.losersFailCache = slices.Grow(a.losersFailCache, 1)[:newIndex+1] // reuses the memory of earlier big.Ints
		a.losersFailCache[newIndex].SetInt64(-1)                           // not computed yet
	}

	if a.losersFailCache[threshold].Sign() < 0 {
		loserCount := a.rule.Options - a.rule.places()
		a.exp(&a.losersFailCache[threshold], &a.waysToFail[threshold], loserCount)
	}

	return &a.losersFailCache[threshold]
}

// multiply multiplies x by all factors. It works in place, because a large electorate needs millions of such products.
func (a *approvalCounter) multiply(x *big.Int, factors ...*big.Int) {
	for _, factor := range factors {
		a.productBuffer.Mul(x, factor)
		x.Set(&a.productBuffer)
	}
}

// exp sets dst to x^n by repeated squaring, and returns dst. dst and x must be different variables.
func (a *approvalCounter) exp(dst, x *big.Int, n int) *big.Int {
	dst.SetInt64(1)
	for bit := bits.Len(uint(n)) - 1; bit >= 0; bit-- {
		a.multiply(dst, dst)
		if n>>bit&1 == 1 {
			a.multiply(dst, x)
		}
	}
	return dst
}

// tailCounts returns a table whose element t is the number of ways to reach a total weight of at least t, for t up to
// weightLimit. extraWeight counts toward every total. It reuses the memory of dst.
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
