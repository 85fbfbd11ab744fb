package options

import (
	"encoding/binary"
	"math/big"
	"slices"
)

// This file counts the settled profiles (see settled.go) of a vote in which each voter chooses one option. The result
// depends only on how much weight each option gets, and not on who chose it.

// countUnchangeableEqualWeights counts the combinations of the other voters' ballots whose result the examined voters
// (the side) cannot change. It is for single-choice votes in which all other voters have the same weight.
func (e *electorate) countUnchangeableEqualWeights() *big.Int {
	n := e.players // the number of other voters
	options, places := e.rule.Options, e.rule.places()
	voteWeight := int64(1)
	if n > 0 {
		voteWeight = e.classes[0].weight
	}

	ways := &assignments{
		choose: binomials(max(n, options)), atMostCache: map[[2]int][]*big.Int{}, atLeastCache: map[[3]int]*big.Int{},
	}
	sum, term := new(big.Int), new(big.Int)

	addProduct := func(factors ...*big.Int) {
		term.SetInt64(1)
		for _, f := range factors {
			term.Mul(term, f)
		}
		sum.Add(sum, term)
	}

	// Case 1: every place is taken by a leading option, and the weakest leader has exactly t votes. All other options
	// and "none of these" have too few votes to catch up.
	for t := 1; t <= n/places; t++ {
		weakestScore := int64(t) * voteWeight
		maxTrailingVotes := votesThatFit(weakestScore-e.sideWeight-1, voteWeight)
		if maxTrailingVotes < 0 || weakestScore < e.requiredSupport {
			continue
		}
		for leaderVotes := places * t; leaderVotes <= n; leaderVotes++ {
			leaderWays := new(big.Int).Sub(ways.atLeast(leaderVotes, places, t), ways.atLeast(leaderVotes, places, t+1))
			trailingWays := ways.atMost(n-leaderVotes, options-places+1, maxTrailingVotes)
			addProduct(ways.choose[options][places], ways.choose[n][leaderVotes], leaderWays, trailingWays)
		}
	}

	// Case 2: some places stay empty. Fewer options are safely ahead of "none of these", and the remaining options
	// would not pass even with the examined side's votes.
	for noneVotes := 0; noneVotes <= n; noneVotes++ {
		noneScore, optionVotes := int64(noneVotes)*voteWeight, n-noneVotes
		highestFailingScore := max(noneScore, e.requiredSupport-1)
		maxTrailingVotes := votesThatFit(highestFailingScore-e.sideWeight, voteWeight)
		if maxTrailingVotes < 0 {
			continue
		}

		minLeadingWeight := max(noneScore+e.sideWeight+1, e.requiredSupport)
		minLeadingVotes := int(minLeadingWeight+voteWeight-1) / int(voteWeight) // rounded up
		for leaders := 0; leaders < places && leaders*minLeadingVotes <= optionVotes; leaders++ {
			for leaderVotes := leaders * minLeadingVotes; leaderVotes <= optionVotes; leaderVotes++ {
				if leaders == 0 && leaderVotes > 0 {
					break
				}
				leaderWays := ways.atLeast(leaderVotes, leaders, minLeadingVotes)
				trailingWays := ways.atMost(optionVotes-leaderVotes, options-leaders, maxTrailingVotes)
				addProduct(ways.choose[options][leaders], ways.choose[n][noneVotes], ways.choose[optionVotes][leaderVotes],
					leaderWays, trailingWays)
			}
		}
	}

	return sum
}

// votesThatFit returns the largest number of votes of voteWeight whose total is at most limit. It returns -1 if limit
// is negative.
func votesThatFit(limit, voteWeight int64) int {
	if limit < 0 {
		return -1
	}
	return int(limit / voteWeight)
}

// assignments counts the ways in which people can each choose one of several options, with a limit on the votes for
// each option. It caches its results.
type assignments struct {
	choose       [][]*big.Int // binomial coefficients: choose[n][k] is n choose k
	atMostCache  map[[2]int][]*big.Int
	atLeastCache map[[3]int]*big.Int
}

// atMost returns the number of ways in which n people can each choose one of the options, so that no option gets more
// than t votes.
func (ways *assignments) atMost(n, options, t int) *big.Int {
	key := [2]int{options, t}
	counts := ways.atMostCache[key]
	if counts == nil {
		counts = []*big.Int{big.NewInt(1)}
	}

	// counts[k] is the result for k people. Its exponential generating function is E(x)^options, where E(x) is the sum
	// of x^i/i! for i up to t. Differentiating that function gives the recurrence
	//
	//	counts[k+1] = options * Σ(0≤i<t) C(k,i)*counts[k-i] - Σ(1≤i≤t) C(k,i)*counts[k-i+1]
	term, factor := new(big.Int), big.NewInt(int64(options))
	for len(counts) <= n {
		k := len(counts) - 1
		next := new(big.Int)
		for i := 0; i <= min(k, t-1); i++ {
			next.Add(next, term.Mul(ways.choose[k][i], counts[k-i]))
		}
		next.Mul(next, factor)
		for i := 1; i <= min(k, t); i++ {
			next.Sub(next, term.Mul(ways.choose[k][i], counts[k-i+1]))
		}
		counts = append(counts, next)
	}

	ways.atMostCache[key] = counts
	return counts[n]
}

// atLeast returns the number of ways in which the people can each choose one of the options, so that every option gets
// at least minVotes.
func (ways *assignments) atLeast(people, options, minVotes int) *big.Int {
	switch {
	case options == 0 && people == 0:
		return ways.choose[0][0] // 1, without an allocation
	case options == 0 || options*minVotes > people:
		return new(big.Int)
	}

	key := [3]int{people, options, minVotes}
	if ways.atLeastCache[key] == nil {
		sum, term := new(big.Int), new(big.Int)
		for firstOptionVotes := minVotes; firstOptionVotes <= people-(options-1)*minVotes; firstOptionVotes++ {
			waysForRest := ways.atLeast(people-firstOptionVotes, options-1, minVotes)
			sum.Add(sum, term.Mul(ways.choose[people][firstOptionVotes], waysForRest))
		}
		ways.atLeastCache[key] = sum
	}

	return ways.atLeastCache[key]
}

// scoreState is one possible interim result of a vote.
type scoreState struct {
	// scores has the scores of the options in descending order, followed by the score of "none of these".
	scores []int64
	ways   *big.Int // number of combinations of ballots that lead to these scores
}

// countUnchangeableWeighted counts the combinations of the other voters' ballots whose result the examined voters
// cannot change. It is for single-choice votes with unequal weights. It returns nil if that takes too many steps.
func (e *electorate) countUnchangeableWeighted() *big.Int {
	// Add one voter at a time to all interim results, merging results that differ only in the order of the options.
	states := map[string]scoreState{"": {scores: make([]int64, e.rule.Options+1), ways: big.NewInt(1)}}
	steps := 0
	defer func() { e.steps = steps * singleChoiceStepCost }()

	for _, class := range slices.Backward(e.classes) { // heavy votes first, while there are few different scores
		for range class.players {
			next := map[string]scoreState{}
			for _, state := range states {
				steps += len(state.scores)
				if steps > maxExactSteps/10 { // a step here costs ten times as much as a step for an approval vote
					return nil
				}
				state.addVote(class.weight, next)
			}
			states = next
		}
	}

	unchangeable := new(big.Int)
	for _, state := range states {
		scores, noneScore := state.scores[:e.rule.Options], state.scores[e.rule.Options]
		if resultIsFixed(scores, noneScore, e.sideWeight, e.requiredSupport, e.rule.places()) {
			unchangeable.Add(unchangeable, state.ways)
		}
	}

	return unchangeable
}

// addVote adds to next every state that results from one more vote of this weight, for any option or for "none of
// these".
func (s scoreState) addVote(weight int64, next map[string]scoreState) {
	noneIndex := len(s.scores) - 1
	for i := 0; i <= noneIndex; {
		equalOptions := 1 // options with equal scores lead to the same state
		for i+equalOptions < noneIndex && s.scores[i+equalOptions] == s.scores[i] {
			equalOptions++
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

		ways := new(big.Int).Mul(s.ways, big.NewInt(int64(equalOptions)))
		if state, ok := next[string(key)]; ok {
			state.ways.Add(state.ways, ways)
		} else {
			next[string(key)] = scoreState{scores: scores, ways: ways}
		}

		i += equalOptions
	}
}
