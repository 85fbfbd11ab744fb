package options

import (
	"encoding/binary"
	"math/big"
	"slices"
)

// This file counts the profiles in which a side changes nothing, if each voter chooses one option. Such a profile is
// like a word with one letter for each voter: only the number of each letter counts.

// settledByOne counts the profiles if all others have the same weight.
func (e *electorate) settledByOne() *big.Int {
	n := e.players // the voters who choose among the options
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

	// As many options as there are places lead. The last of them has t votes. All other options, and none of these,
	// have too few to reach it.
	for t := 1; t <= n/places; t++ {
		maxTrailingVotes := votesThatFit(int64(t)*voteWeight-e.sideWeight-1, voteWeight)
		if maxTrailingVotes < 0 || int64(t)*voteWeight < e.requiredSupport {
			continue
		}
		for k := places * t; k <= n; k++ {
			leaderWays := new(big.Int).Sub(ways.atLeast(k, places, t), ways.atLeast(k, places, t+1))
			addProduct(ways.choose[options][places], ways.choose[n][k], leaderWays,
				ways.atMost(n-k, options-places+1, maxTrailingVotes))
		}
	}

	// Fewer options lead none of these by enough, and the others would not pass even with the side's votes.
	for noneVotes := 0; noneVotes <= n; noneVotes++ {
		maxTrailingVotes := votesThatFit(max(int64(noneVotes)*voteWeight, e.requiredSupport-1)-e.sideWeight, voteWeight)
		if maxTrailingVotes < 0 {
			continue
		}

		minLeadingWeight := max(int64(noneVotes)*voteWeight+e.sideWeight+1, e.requiredSupport)
		minLeadingVotes := int(minLeadingWeight+voteWeight-1) / int(voteWeight) // rounded up
		for leaders := 0; leaders < places && leaders*minLeadingVotes <= n-noneVotes; leaders++ {
			for k := leaders * minLeadingVotes; k <= n-noneVotes; k++ {
				if leaders == 0 && k > 0 {
					break
				}
				addProduct(ways.choose[options][leaders], ways.choose[n][noneVotes], ways.choose[n-noneVotes][k],
					ways.atLeast(k, leaders, minLeadingVotes), ways.atMost(n-noneVotes-k, options-leaders, maxTrailingVotes))
			}
		}
	}

	return sum
}

// votesThatFit returns how many votes of one weight fit into a limit, or -1 if the limit is negative.
func votesThatFit(limit, voteWeight int64) int {
	if limit < 0 {
		return -1
	}
	return int(limit / voteWeight)
}

// assignments counts in how many ways people can each choose one of several options.
type assignments struct {
	choose       [][]*big.Int
	atMostCache  map[[2]int][]*big.Int
	atLeastCache map[[3]int]*big.Int
}

// atMost counts the ways in which no option is chosen more than t times. With E(x) the sum of x^i/i! up to t, these
// numbers are the coefficients of E to the power of the number of options. E' = E - x^t/t! gives each of them from
// the previous ones.
func (ways *assignments) atMost(n, options, t int) *big.Int {
	key := [2]int{options, t}
	counts := ways.atMostCache[key]
	if counts == nil {
		counts = []*big.Int{big.NewInt(1)}
	}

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

// atLeast counts the ways in which each option is chosen t times or more.
func (ways *assignments) atLeast(n, options, t int) *big.Int {
	switch {
	case options == 0 && n == 0:
		return ways.choose[0][0]
	case options == 0 || options*t > n:
		return new(big.Int)
	}

	key := [3]int{n, options, t}
	if ways.atLeastCache[key] == nil {
		sum, term := new(big.Int), new(big.Int)
		for first := t; first <= n-(options-1)*t; first++ {
			sum.Add(sum, term.Mul(ways.choose[n][first], ways.atLeast(n-first, options-1, t)))
		}
		ways.atLeastCache[key] = sum
	}

	return ways.atLeastCache[key]
}

// scoreState has the scores of the options, the highest first and none of these last, and the ways to reach them.
type scoreState struct {
	scores []int64
	ways   *big.Int
}

// settledByOneWeighted counts the profiles if the others have different weights, or returns nil after too many steps.
// It adds one vote after the other, and counts scores together that differ only in the order of the options.
func (e *electorate) settledByOneWeighted() *big.Int {
	states := map[string]scoreState{"": {scores: make([]int64, e.rule.Options+1), ways: big.NewInt(1)}}
	steps := 0
	defer func() { e.steps = steps * oneStepCost }()

	for _, k := range slices.Backward(e.classes) { // heavy votes first, while there are few different scores
		for range k.players {
			next := map[string]scoreState{}
			for _, s := range states {
				steps += len(s.scores)
				if steps > maxExactEffort/10 {
					return nil
				}
				s.addVote(k.weight, next)
			}
			states = next
		}
	}

	sum := new(big.Int)
	for _, s := range states {
		scores, none := s.scores[:e.rule.Options], s.scores[e.rule.Options]
		if resultIsFixed(scores, none, e.sideWeight, e.requiredSupport, e.rule.places()) {
			sum.Add(sum, s.ways)
		}
	}

	return sum
}

// addVote adds a vote to each option in turn, and to none of these.
func (s scoreState) addVote(weight int64, next map[string]scoreState) {
	noneIndex := len(s.scores) - 1
	for i := 0; i <= noneIndex; {
		equalOptions := 1 // options with equal scores are counted once
		for i+equalOptions < noneIndex && s.scores[i+equalOptions] == s.scores[i] {
			equalOptions++
		}

		scores := slices.Clone(s.scores)
		scores[i] += weight
		for k := i; i < noneIndex && k > 0 && scores[k] > scores[k-1]; k-- { // keep the options sorted
			scores[k], scores[k-1] = scores[k-1], scores[k]
		}

		key := make([]byte, 0, 4*len(scores))
		for _, n := range scores {
			key = binary.AppendVarint(key, n)
		}

		ways := new(big.Int).Mul(s.ways, big.NewInt(int64(equalOptions)))
		if state, ok := next[string(key)]; ok {
			state.ways.Add(state.ways, ways)
		} else {
			next[string(key)] = scoreState{scores, ways}
		}

		i += equalOptions
	}
}
