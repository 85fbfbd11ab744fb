package multichoice

import (
	"cmp"
	"math/big"
	"slices"
)

// This file counts exactly how often the tested voters (the side) cannot change the result, for the methods One and
// Approval. A combination of the other voters' ballots in which they cannot is called a settled profile.
//
// The side affects an option in only two ways: by marking it, or by choosing "none of these". So if neither a single
// mark nor an empty ballot from the side changes the result, no other ballot does. That is the case if
//   - as many options as there are places pass even if the side chooses "none of these", and lead every other option by
//     more than the side's weight; or
//   - fewer options pass in this way, and no other option would pass even with the side's support.
//
// To pass, an option must be ahead of "none of these", and have the required support and consent. A tie is never
// settled.

// maxExactSteps limits one exact computation of voting power to about half a second, because a live meeting waits for a
// dozen such computations when a vote opens. Rules that need the consent of stakeholder groups reach the limit quickly,
// because the number of steps is multiplied by the size of every such group.
const maxExactSteps = 2_000_000

// These factors convert the loop iterations of an exact power computation to Power.Steps (about 20 ns each).
const (
	approvalStepCost     = 15  // Power.Steps per iteration in an approval vote
	singleChoiceStepCost = 150 // Power.Steps per iteration in a single-choice vote
)

// otherVoter is a voter whose power is not being computed. A bloc that votes alike counts as a single otherVoter.
type otherVoter struct {
	weight       int64
	constituency int // position of the voter's group in Rule.Consent, or len(Rule.Consent) if it is not listed
}

// voterClass stands for several other voters with the same weight and constituency (stakeholder group).
type voterClass struct {
	otherVoter
	size int
}

// electorate is the input of an exact computation of voting power. It separates the "tested" voters, whose joint power
// is computed, from the other voters.
type electorate struct {
	rule                 Rule
	classes              []voterClass // the other voters, grouped by weight and constituency
	otherCount           int          // number of other voters; a bloc counts once
	weight               int64        // total weight of the other voters
	testedWeight         int64
	requiredSupport      int64
	testedByConstituency []int64 // testedWeight within each group that must consent (Rule.Consent)
	totalByConstituency  []int64 // weight of all voters in each group that must consent (Rule.Consent)
	steps                int     // computing time spent so far, in steps of about 20 ns
}

// computeExactPower returns the joint voting power of testedVoters: the share of the others' ballot combinations in
// which testedVoters can change the result. It also returns the steps spent. share is nil if the voting method has no
// exact computation, or the electorate is too large or too complex.
func (r Rule) computeExactPower(testedVoters []Voter, others [][]Voter) (share *big.Rat, steps int) {
	if r.Method != One && r.Method != Approval {
		return nil, 0
	}

	e, ok := r.newElectorate(testedVoters, others)
	if !ok || e.otherCount+len(testedVoters) > VotersMax {
		return nil, 0
	}
	if e.testedWeight == 0 {
		return new(big.Rat), 0
	}

	possibleBallots := big.NewInt(int64(r.Options) + 1)
	var fixedResultCount *big.Int
	switch {
	case r.Method == Approval:
		possibleBallots.Lsh(big.NewInt(1), uint(r.Options))
		fixedResultCount = e.countFixedResultsApproval()
	case len(e.classes) <= 1:
		fixedResultCount = e.countFixedResultsEqualWeights()
	default:
		fixedResultCount = e.countFixedResultsWeighted()
	}

	if fixedResultCount == nil {
		return nil, e.steps
	}

	combinations := possibleBallots.Exp(possibleBallots, big.NewInt(int64(e.otherCount)), nil)
	changeableResultCount := new(big.Int).Sub(combinations, fixedResultCount)
	return new(big.Rat).SetFrac(changeableResultCount, combinations), e.steps
}

// newElectorate prepares the exact computation of the power of testedVoters. Each element of others is a bloc that
// votes alike, and is merged into a single voter. ok is false if a bloc spans constituencies (stakeholder groups) that
// the rule treats differently. Rule.Consent lists the constituencies that must consent to a winner.
func (r Rule) newElectorate(testedVoters []Voter, others [][]Voter) (e *electorate, ok bool) {
	e = &electorate{
		rule: r, testedByConstituency: make([]int64, len(r.Consent)),
		totalByConstituency: make([]int64, len(r.Consent)),
	}

	constituencyIndex := func(v Voter) int {
		if i := slices.Index(r.Consent, v.Side); i >= 0 {
			return i
		}
		return len(r.Consent)
	}

	for _, v := range testedVoters {
		e.testedWeight += v.Weight
		if i := constituencyIndex(v); i < len(e.testedByConstituency) {
			e.testedByConstituency[i] += v.Weight
			e.totalByConstituency[i] += v.Weight
		}
	}

	sizeByClass := map[otherVoter]int{}
	for _, group := range others {
		merged := otherVoter{constituency: -1} // the whole group as a single voter; -1: constituency not known yet
		for _, v := range group {
			if v.Weight == 0 {
				continue
			}
			if i := constituencyIndex(v); merged.constituency >= 0 && i != merged.constituency {
				return e, false // the exact counts cannot handle a group that spans constituencies
			}
			merged.constituency = constituencyIndex(v)
			merged.weight += v.Weight
		}

		if merged.weight == 0 { // a voter without weight cannot affect the result
			continue
		}

		sizeByClass[merged]++
		e.otherCount++
		e.weight += merged.weight
		if merged.constituency < len(e.totalByConstituency) {
			e.totalByConstituency[merged.constituency] += merged.weight
		}
	}

	for merged, n := range sizeByClass {
		e.classes = append(e.classes, voterClass{otherVoter: merged, size: n})
	}

	slices.SortFunc(e.classes, func(a, b voterClass) int {
		return cmp.Or(cmp.Compare(a.constituency, b.constituency), cmp.Compare(a.weight, b.weight))
	})
	e.requiredSupport = r.requiredSupport(e.weight + e.testedWeight)
	return e, true
}

func (r Rule) requiredSupport(cast int64) int64 {
	if r.MinSupport.Of == 0 {
		return 0
	}
	numerator, denominator := r.MinSupport.Num, r.MinSupport.Of
	return (cast*numerator + denominator - 1) / denominator // rounded up
}

// resultIsFixed reports whether additional votes of extraWeight cannot change the result. scores has the options'
// scores so far in descending order, and noneScore the score of "none of these". places is the maximum number of
// winners. It assumes that no constituency's consent is required.
func resultIsFixed(scores []int64, noneScore, extraWeight, requiredSupport int64, places int) bool {
	passesAnyway := func(score int64) bool { return score > noneScore+extraWeight && score >= requiredSupport }
	safeWinnerCount := 0
	for safeWinnerCount < min(places, len(scores)) && passesAnyway(scores[safeWinnerCount]) {
		safeWinnerCount++
	}

	if safeWinnerCount == len(scores) {
		return true
	}

	runnerUpScore := scores[safeWinnerCount]
	if safeWinnerCount == places {
		return scores[safeWinnerCount-1]-runnerUpScore > extraWeight
	}

	// Another option could still win. The result is fixed only if the runner-up fails even with the additional votes.
	highestFailingScore := max(noneScore, requiredSupport-1) // a winner needs requiredSupport and must beat "none"
	return runnerUpScore+extraWeight <= highestFailingScore
}

// binomials returns a table of the binomial coefficients "n choose k" for n and k up to largest. Entries with k > n are
// 0.
func binomials(largest int) [][]*big.Int {
	binomial := make([][]*big.Int, largest+1)
	for n := range binomial {
		binomial[n] = make([]*big.Int, largest+1)
		for k := range binomial[n] {
			binomial[n][k] = new(big.Int)
			if k <= n {
				binomial[n][k].Binomial(int64(n), int64(k))
			}
		}
	}

	return binomial
}
