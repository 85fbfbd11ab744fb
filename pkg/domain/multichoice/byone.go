package multichoice

import (
	"encoding/binary"
	"math/big"
	"slices"
)

// This file counts the settled profiles (see settled.go) of a vote in which each voter chooses one option. The result
// depends only on how much weight each option gets, and not on who chose it.

// countFixedResultsEqualWeights helps to compute the power of some voters, the tested voters. It counts the
// combinations of everyone else's ballots that leave the tested voters no way to change the result. It is for
// single-choice votes in which all other voters have the same weight.
func (e *electorate) countFixedResultsEqualWeights() *big.Int {
	n := e.otherCount
	optionCount, maxWinners := e.rule.Options, e.rule.places()
	voteWeight := int64(1)
	if n > 0 {
		voteWeight = e.classes[0].weight
	}

	counter := &ballotCounter{
		choose: binomials(max(n, optionCount)), atMostCache: map[[2]int][]*big.Int{},
		atLeastCache: map[[3]int]*big.Int{},
	}
	sum, term := new(big.Int), new(big.Int)

	addProduct := func(factors ...*big.Int) {
		term.SetInt64(1)
		for _, f := range factors {
			term.Mul(term, f)
		}
		sum.Add(sum, term)
	}

	// Case 1: maxWinners options win, and fewest is the number of votes of the weakest winner. All other options and
	// "none of these" have too few votes to catch up.
	for fewest := 1; fewest <= n/maxWinners; fewest++ {
		weakestWinnerScore := int64(fewest) * voteWeight
		maxLoserVotes := maxVotesWithin(weakestWinnerScore-e.testedWeight-1, voteWeight) // too few to catch up
		if maxLoserVotes < 0 || weakestWinnerScore < e.requiredSupport {
			continue
		}
		for winnerVotes := maxWinners * fewest; winnerVotes <= n; winnerVotes++ {
			winnerCombinations := new(big.Int).Sub(counter.atLeast(winnerVotes, maxWinners, fewest),
				counter.atLeast(winnerVotes, maxWinners, fewest+1))
			loserCombinations := counter.atMost(n-winnerVotes, optionCount-maxWinners+1, maxLoserVotes)
			addProduct(counter.choose[optionCount][maxWinners], counter.choose[n][winnerVotes],
				winnerCombinations, loserCombinations)
		}
	}

	// Case 2: fewer than maxWinners options are safely ahead of "none of these". The remaining options would not pass
	// even with the tested voters' support.
	for noneVotes := 0; noneVotes <= n; noneVotes++ {
		noneScore, optionVotes := int64(noneVotes)*voteWeight, n-noneVotes
		highestFailingScore := max(noneScore, e.requiredSupport-1)
		maxLoserVotes := maxVotesWithin(highestFailingScore-e.testedWeight, voteWeight) // too few to pass
		if maxLoserVotes < 0 {
			continue
		}

		minSafeWinScore := max(noneScore+e.testedWeight+1, e.requiredSupport)  // wins whatever the tested voters do
		minSafeWinVotes := int(minSafeWinScore+voteWeight-1) / int(voteWeight) // rounded up
		for winners := 0; winners < maxWinners && winners*minSafeWinVotes <= optionVotes; winners++ {
			for winnerVotes := winners * minSafeWinVotes; winnerVotes <= optionVotes; winnerVotes++ {
				if winners == 0 && winnerVotes > 0 {
					break
				}
				winnerCombinations := counter.atLeast(winnerVotes, winners, minSafeWinVotes)
				loserCombinations := counter.atMost(optionVotes-winnerVotes, optionCount-winners, maxLoserVotes)
				addProduct(counter.choose[optionCount][winners], counter.choose[n][noneVotes],
					counter.choose[optionVotes][winnerVotes], winnerCombinations, loserCombinations)
			}
		}
	}

	return sum
}

// maxVotesWithin returns the largest number of votes of voteWeight whose total is at most limit. It returns -1 if limit
// is negative.
func maxVotesWithin(limit, voteWeight int64) int {
	if limit < 0 {
		return -1
	}
	return int(limit / voteWeight)
}

// ballotCounter counts the ballot combinations of a single-choice vote, given a limit on the votes for each option.
type ballotCounter struct {
	choose       [][]*big.Int          // choose[n][k] is n choose k
	atMostCache  map[[2]int][]*big.Int // results of atMost, by {options, vote limit} and then by number of people
	atLeastCache map[[3]int]*big.Int   // results of atLeast, by {people, options, minVotes}
}

// atMost returns the number of ways in which n people can each choose one of the options, so that no option gets more
// than t votes.
func (counter *ballotCounter) atMost(n, options, t int) *big.Int {
	key := [2]int{options, t}
	counts := counter.atMostCache[key]
	if counts == nil {
		counts = []*big.Int{big.NewInt(1)}
	}

	// counts[k] is the result for k people. Its exponential generating function is E(x)^options, where E(x) is the sum
	// of x^i/i! for i up to t. Differentiating that function gives the recurrence
	//
	//	counts[k+1] = options * Σ(0≤i<t) C(k,i)*counts[k-i] - Σ(1≤i≤t) C(k,i)*counts[k-i+1]
	product, factor := new(big.Int), big.NewInt(int64(options))
	for len(counts) <= n {
		k := len(counts) - 1 // the largest number of people whose result is already known
		next := new(big.Int)
		for i := 0; i <= min(k, t-1); i++ {
			next.Add(next, product.Mul(counter.choose[k][i], counts[k-i]))
		}
		next.Mul(next, factor)
		for i := 1; i <= min(k, t); i++ {
			next.Sub(next, product.Mul(counter.choose[k][i], counts[k-i+1]))
		}
		counts = append(counts, next)
	}

	counter.atMostCache[key] = counts
	return counts[n]
}

// atLeast returns the number of ways in which the people can each choose one of the options, so that every option gets
// at least minVotes.
func (counter *ballotCounter) atLeast(people, options, minVotes int) *big.Int {
	switch {
	case options == 0 && people == 0:
		return counter.choose[0][0] // 1, without an allocation
	case options == 0 || options*minVotes > people:
		return new(big.Int)
	}

	key := [3]int{people, options, minVotes}
	if counter.atLeastCache[key] == nil {
		sum, term := new(big.Int), new(big.Int)
		for firstOptionVotes := minVotes; firstOptionVotes <= people-(options-1)*minVotes; firstOptionVotes++ {
			waysForRest := counter.atLeast(people-firstOptionVotes, options-1, minVotes)
			sum.Add(sum, term.Mul(counter.choose[people][firstOptionVotes], waysForRest))
		}
		counter.atLeastCache[key] = sum
	}

	return counter.atLeastCache[key]
}

// scoreState is one possible interim result of a vote.
type scoreState struct {
	// scores has the scores of the options in descending order, followed by the score of "none of these".
	scores []int64
	ways   *big.Int
}

// countFixedResultsWeighted helps to compute the power of some voters in a single-choice vote with unequal weights. It
// counts the combinations of everyone else's ballots that leave these voters no way to change the result. It returns
// nil if that takes too many steps.
func (e *electorate) countFixedResultsWeighted() *big.Int {
	// Add one voter at a time to all interim results, merging results that differ only in the order of the options.
	interimResults := map[string]scoreState{"": {scores: make([]int64, e.rule.Options+1), ways: big.NewInt(1)}}
	steps := 0
	defer func() { e.steps = steps * singleChoiceStepCost }()

	for _, class := range slices.Backward(e.classes) { // heavy votes first, while there are few different scores
		for range class.size {
			next := map[string]scoreState{}
			for _, state := range interimResults {
				steps += len(state.scores)
				if steps > maxExactSteps/10 { // a step here costs ten times as much as a step for an approval vote
					return nil
				}
				state.addVote(class.weight, next)
			}
			interimResults = next
		}
	}

	fixedResultCount := new(big.Int)
	for _, state := range interimResults {
		scores, noneScore := state.scores[:e.rule.Options], state.scores[e.rule.Options]
		if resultIsFixed(scores, noneScore, e.testedWeight, e.requiredSupport, e.rule.places()) {
			fixedResultCount.Add(fixedResultCount, state.ways)
		}
	}

	return fixedResultCount
}

func (s scoreState) addVote(weight int64, next map[string]scoreState) {
	noneIndex := len(s.scores) - 1
	for i := 0; i <= noneIndex; {
		tiedOptionCount := 1 // options with equal scores are interchangeable, so they are handled together
		for i+tiedOptionCount < noneIndex && s.scores[i+tiedOptionCount] == s.scores[i] {
			tiedOptionCount++
		}

		scores := slices.Clone(s.scores)
		scores[i] += weight
		if i < noneIndex { // keep the options sorted; "none of these" stays last
			for k := i; k > 0 && scores[k] > scores[k-1]; k-- {
				scores[k], scores[k-1] = scores[k-1], scores[k]
			}
		}

		key := make([]byte, 0, 4*len(scores))
		for _, n := range scores {
			key = binary.AppendVarint(key, n)
		}

		combinationCount := new(big.Int).Mul(s.ways, big.NewInt(int64(tiedOptionCount)))
		if state, ok := next[string(key)]; ok {
			state.ways.Add(state.ways, combinationCount)
		} else {
			next[string(key)] = scoreState{scores: scores, ways: combinationCount}
		}

		i += tiedOptionCount
	}
}
