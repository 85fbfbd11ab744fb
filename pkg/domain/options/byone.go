package options

import (
	"encoding/binary"
	"math/big"
	"slices"
)

// This file counts the profiles in which a side changes nothing, if each voter chooses one option. Such a profile is
// like a word with one letter for each voter: only the number of each letter counts.

// byOne counts the profiles if all others have the same weight.
func (e *electorate) byOne() *big.Int {
	n, options, places, each := e.n, e.rule.Options, e.rule.places(), int64(1)
	if n > 0 {
		each = e.kinds[0].weight
	}

	w := &assignments{choose: binomials(max(n, options)), most: map[[2]int][]*big.Int{}, least: map[[3]int]*big.Int{}}
	sum, term := new(big.Int), new(big.Int)

	add := func(factors ...*big.Int) {
		term.SetInt64(1)
		for _, f := range factors {
			term.Mul(term, f)
		}
		sum.Add(sum, term)
	}

	// As many options as there are places lead. The last of them has t votes. All other options, and none of these,
	// have too few to reach it.
	for t := 1; t <= n/places; t++ {
		behind := votesThatFit(int64(t)*each-e.sideWeight-1, each)
		if behind < 0 || int64(t)*each < e.requiredSupport {
			continue
		}
		for k := places * t; k <= n; k++ {
			lead := new(big.Int).Sub(w.atLeast(k, places, t), w.atLeast(k, places, t+1))
			add(w.choose[options][places], w.choose[n][k], lead, w.atMost(n-k, options-places+1, behind))
		}
	}

	// Fewer options lead none of these by enough, and the others would not pass even with the side's votes.
	for none := 0; none <= n; none++ {
		behind := votesThatFit(max(int64(none)*each, e.requiredSupport-1)-e.sideWeight, each)
		if behind < 0 {
			continue
		}

		from := int(max(int64(none)*each+e.sideWeight+1, e.requiredSupport)+each-1) / int(each)
		for lead := 0; lead < places && lead*from <= n-none; lead++ {
			for k := lead * from; k <= n-none; k++ {
				if lead == 0 && k > 0 {
					break
				}
				add(w.choose[options][lead], w.choose[n][none], w.choose[n-none][k], w.atLeast(k, lead, from), w.atMost(n-none-k, options-lead, behind))
			}
		}
	}

	return sum
}

// votesThatFit returns how many votes of one weight fit into room, or -1 if room is negative.
func votesThatFit(room, each int64) int {
	if room < 0 {
		return -1
	}
	return int(room / each)
}

// assignments counts in how many ways people can each choose one of several options.
type assignments struct {
	choose [][]*big.Int
	most   map[[2]int][]*big.Int
	least  map[[3]int]*big.Int
}

// atMost counts the ways in which no option is chosen more than t times. With E(x) the sum of x^i/i! up to t, these
// numbers are the coefficients of E to the power of the number of options. E' = E - x^t/t! gives each of them from
// the previous ones.
func (w *assignments) atMost(n, options, t int) *big.Int {
	key := [2]int{options, t}
	a := w.most[key]
	if a == nil {
		a = []*big.Int{big.NewInt(1)}
	}

	term, of := new(big.Int), big.NewInt(int64(options))
	for len(a) <= n {
		k := len(a) - 1
		next := new(big.Int)
		for i := 0; i <= min(k, t-1); i++ {
			next.Add(next, term.Mul(w.choose[k][i], a[k-i]))
		}
		next.Mul(next, of)
		for i := 1; i <= min(k, t); i++ {
			next.Sub(next, term.Mul(w.choose[k][i], a[k-i+1]))
		}
		a = append(a, next)
	}

	w.most[key] = a
	return a[n]
}

// atLeast counts the ways in which each option is chosen t times or more.
func (w *assignments) atLeast(n, options, t int) *big.Int {
	switch {
	case options == 0 && n == 0:
		return w.choose[0][0]
	case options == 0 || options*t > n:
		return new(big.Int)
	}

	key := [3]int{n, options, t}
	if w.least[key] == nil {
		sum, term := new(big.Int), new(big.Int)
		for first := t; first <= n-(options-1)*t; first++ {
			sum.Add(sum, term.Mul(w.choose[n][first], w.atLeast(n-first, options-1, t)))
		}
		w.least[key] = sum
	}

	return w.least[key]
}

// scoreState has the scores of the options, the highest first, then the score of none of these, and the number of ways
// to reach them.
type scoreState struct {
	scores []int64
	ways   *big.Int
}

// byOneWeighted counts the profiles if the others have different weights. It adds one vote after the other, and
// counts scores together that differ only in the order of the options. It returns nil if that takes too many steps.
func (e *electorate) byOneWeighted() *big.Int {
	now, steps := map[string]scoreState{"": {make([]int64, e.rule.Options+1), big.NewInt(1)}}, 0
	defer func() { e.steps = steps * oneStep }()

	for _, k := range slices.Backward(e.kinds) { // heavy votes first, while there are few different scores
		for range k.n {
			next := map[string]scoreState{}
			for _, s := range now {
				if steps += len(s.scores); steps > effortExact/10 {
					return nil
				}
				s.addVote(k.weight, next)
			}
			now = next
		}
	}

	sum := new(big.Int)
	for _, s := range now {
		if last := len(s.scores) - 1; resultIsFixed(
			s.scores[:last], s.scores[last], e.sideWeight, e.requiredSupport, e.rule.places(),
		) {
			sum.Add(sum, s.ways)
		}
	}

	return sum
}

// addVote adds a vote to each option in turn, and to none of these.
func (s scoreState) addVote(weight int64, next map[string]scoreState) {
	last := len(s.scores) - 1
	for i := 0; i <= last; {
		alike := 1 // options with equal scores are counted once
		for i+alike < last && s.scores[i+alike] == s.scores[i] {
			alike++
		}

		scores := slices.Clone(s.scores)
		scores[i] += weight
		for k := i; i < last && k > 0 && scores[k] > scores[k-1]; k-- {
			scores[k], scores[k-1] = scores[k-1], scores[k]
		}

		key := make([]byte, 0, 4*len(scores))
		for _, n := range scores {
			key = binary.AppendVarint(key, n)
		}

		ways := new(big.Int).Mul(s.ways, big.NewInt(int64(alike)))
		if met, known := next[string(key)]; known {
			met.ways.Add(met.ways, ways)
		} else {
			next[string(key)] = scoreState{scores, ways}
		}

		i += alike
	}
}
