package options

import (
	"cmp"
	"slices"

	"tavolo/pkg/decider"
)

// This file checks whether some voters could change the result: at all (Powerless), or in a vote that was held
// (Pivotal). It also counts what they would have chosen on their own (Alone).

// decisiveBallots returns the ballots that some voters could all cast and that can change most: for each option the ballot that
// favours it most, and none of these. In a ranked vote that is the option before all others, which are level, and
// also the same with one of the present winners last. For ranked votes another order might change more.
func (r Rule) decisiveBallots(winners []int) (all [][]int) {
	for i := range r.Options {
		marks := make([]int, r.Options)
		if r.Method != Ranked {
			marks[i] = r.most()
			all = append(all, marks)
			continue
		}

		for k := range marks {
			marks[k] = 2
		}

		marks[i] = 1
		all = append(all, marks)
		for _, w := range winners {
			if w != i {
				last := slices.Clone(marks)
				last[w] = 3
				all = append(all, last)
			}
		}
	}

	return append(all, make([]int, r.Options))
}

// Pivotal reports whether the winners would have changed if all voters that mine selects had cast the same other
// ballot.
func Pivotal(r Rule, ballots []Ballot, mine func(i int) bool) bool {
	was := Count(r, ballots)
	other := slices.Clone(ballots)
	for _, marks := range r.decisiveBallots(slices.Concat(was.Winners, was.Tied)) {
		for i := range other {
			if mine(i) {
				other[i].Marks, other[i].None = marks, 0
			}
		}
		if !Count(r, other).same(was) {
			return true
		}
	}

	return false
}

// Alone returns what a side's own ballots would have chosen by the same method.
func Alone(r Rule, ballots []Ballot, side string) *Result {
	var own []Ballot
	for _, b := range ballots {
		if b.Side == side {
			own = append(own, b)
		}
	}

	r.Consent = nil // within one side no consent is required
	return Count(r, own)
}

// splitsMax limits the distributions of weights that are examined.
const splitsMax = 200_000

// Powerless reports whether voters with the total weight mine can change nothing, whatever the others choose. The
// result is exact, or refused with options/too-large.
//
// If voters can support several options, the others can make all options level, and then the lightest vote decides.
// If each voter supports one option, heavy votes may be unable to come that close.
func Powerless(r Rule, mine int64, others []int64) (bool, error) {
	r.Consent = nil
	groups := make([][]Voter, len(others))
	for i, weight := range others {
		groups[i] = []Voter{{Weight: weight}}
	}
	return PowerlessAmong(r, []Voter{{Weight: mine}}, groups)
}

// PowerlessAmong is Powerless for rules that may require the consent of a side. The members of each group of the
// others vote alike.
func PowerlessAmong(r Rule, side []Voter, others [][]Voter) (bool, error) {
	mine := weigh(side)
	var heavy []int64
	for _, group := range others {
		if weight := weigh(group); weight > 0 {
			heavy = append(heavy, weight)
		}
	}

	several := r.Options > 1 && (r.Method == Approval || r.Method == Ranked || r.Method == Dots && r.Dots > 1)
	switch {
	case mine <= 0:
		return true, nil
	case len(heavy) == 0:
		return false, nil
	// A tie decides nothing here: there is a place for each option.
	case (several || r.Method == Approval) && r.places() == r.Options && r.hasRequirements():
		share, _ := r.exact(side, others)
		if share == nil {
			return false, decider.Refuse("options/too-large")
		}
		return share.Sign() == 0, nil
	case several:
		return false, nil
	}

	slices.SortFunc(heavy, func(a, b int64) int { return cmp.Compare(b, a) })
	// The others can always bring the scores, or the support that is needed, within the weight of their heaviest
	// vote.
	if r.Options > 1 && mine >= heavy[0] {
		return false, nil
	}

	s := &splits{rule: r, mine: mine, weights: heavy, visited: map[string]bool{}, rest: make([]int64, len(heavy)+1)}
	for i := len(heavy) - 1; i >= 0; i-- {
		s.rest[i] = s.rest[i+1] + heavy[i]
	}

	s.need = r.support(s.rest[0] + mine)
	can := s.changes(0, make([]int64, r.Options), 0)
	if !can && len(s.visited) > splitsMax {
		return false, decider.Refuse("options/too-large")
	}

	return !can, nil
}

// hasRequirements reports whether a winner needs more than a lead over the other options and none of these.
func (r Rule) hasRequirements() bool { return r.MinSupport.Num > 0 || len(r.Consent) > 0 }

func weigh(group []Voter) (sum int64) {
	for _, v := range group {
		sum += v.Weight
	}
	return sum
}

// splits distributes weights among the options and none of these, the heaviest first.
type splits struct {
	rule    Rule
	mine    int64
	need    int64 // support that a winner needs
	weights []int64
	rest    []int64 // sum of the weights from each index on
	visited map[string]bool
}

// changes reports whether the weights from the i-th on can be distributed so that mine decides. The scores in options
// are sorted, because all options are equivalent.
func (s *splits) changes(i int, options []int64, none int64) bool {
	first, second := options[0], int64(0)
	if len(options) > 1 {
		second = options[1]
	}

	// Then only the distance between the first two matters.
	closest := s.rule.places() == 1 && s.rule.MinSupport.Of == 0
	if i == len(s.weights) && !closest {
		return !resultIsFixed(options, none, s.mine, s.need, s.rule.places())
	}

	if i == len(s.weights) {
		// On the second option, or on none of these, mine ends the lead of the first. On the first, it wins over none
		// of these.
		return first+s.mine > none && first-max(second, none) <= s.mine
	}

	// The remaining weights cannot come close enough.
	if closest && (first-max(second, none)-s.rest[i] > s.mine || none-first-s.rest[i] >= s.mine) {
		return false
	}

	key := make([]byte, 0, 8*(len(options)+2))
	for _, n := range append([]int64{int64(i), none}, options...) {
		for range 8 {
			key = append(key, byte(n))
			n >>= 8
		}
	}

	if s.visited[string(key)] || len(s.visited) > splitsMax {
		return false
	}

	s.visited[string(key)] = true
	for k := len(options) - 1; k >= 0; k-- { // the weakest option first: this makes scores level soonest
		if k > 0 && options[k-1] == options[k] {
			continue
		}
		next := slices.Clone(options)
		next[k] += s.weights[i]
		slices.SortFunc(next, func(a, b int64) int { return cmp.Compare(b, a) })
		if s.changes(i+1, next, none) {
			return true
		}
	}

	return s.changes(i+1, options, none+s.weights[i])
}
