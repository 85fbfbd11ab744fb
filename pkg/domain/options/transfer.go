package options

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
)

// This file counts ranked votes in rounds: the single transferable vote, which for one place is the run-off.
//
// A place needs a quota of votes (Droop: the smallest integer that no more options than there are places can reach).
// If an option has more votes, the surplus goes to the next options on all its ballots alike, as a fraction. If no
// option reaches the quota, the weakest one is removed, and its votes go on completely. If a ballot has several
// options at one place, they share its vote.
//
// None of these is a candidate like the others. Once it has a place, no more options are chosen. If it is among the
// weakest together with other options, those are removed first.
//
// If the weakest options are level, the count branches and removes each of them in turn. An option that all branches
// choose has won; an option that only some of them choose is tied.

// maxBranches limits the branches after repeated ties. Beyond it, all options that are still open are tied.
const maxBranches = 20_000

// Round has the votes of each option, none of these last. It has nil for an option that was removed or chosen before.
type Round []*big.Rat

// pile is the ballots with one order, and the votes that they now give to each option.
type pile struct {
	ballot Ballot
	votes  map[int]*big.Rat
}

type transferCount struct {
	rule   Rule
	quota  *big.Rat
	piles  []pile
	open   []bool // may still get votes
	chosen []int
	rounds []Round
}

// outcomes collects the results of the branches.
type outcomes struct {
	branches  int
	visited   map[string]bool // for one place: sets of remaining options that were counted already
	chosen    map[string][]int
	rounds    []Round
	undecided []bool // beyond maxBranches: the options that may still be chosen
}

// newTransferCount combines equal ballots into piles, and gives each pile to its first options.
func newTransferCount(r Rule, ballots []Ballot, cast int64) *transferCount {
	tc := &transferCount{
		rule:  r,
		quota: new(big.Rat).SetInt64(cast/int64(r.places()+1) + 1),
		open:  slices.Repeat([]bool{true}, r.Options+1),
	}

	positions := map[string]int{} // in piles, by order
	for _, b := range ballots {
		key := fmt.Sprint(b.Marks, b.None)
		if i, ok := positions[key]; ok {
			tc.piles[i].ballot.Weight += b.Weight
			continue
		}
		positions[key] = len(tc.piles)
		tc.piles = append(tc.piles, pile{b, map[int]*big.Rat{}})
	}

	for i := range tc.piles {
		p := &tc.piles[i]
		tc.distribute(p, new(big.Rat).SetInt64(p.ballot.Weight))
	}

	return tc
}

func (r Rule) transfer(ballots []Ballot, result *Result) {
	results := &outcomes{visited: map[string]bool{}, chosen: map[string][]int{}}
	newTransferCount(r, ballots, result.Cast).run(results)
	result.Rounds = results.rounds

	wins := make([]int, r.Options) // number of outcomes that choose each option
	for _, chosen := range results.chosen {
		if len(chosen) == 0 { // none of these wins if it is level
			return
		}
		for _, i := range chosen {
			wins[i]++
		}
	}

	for i := range r.Options {
		isUndecided := results.undecided != nil && results.undecided[i]
		switch {
		case wins[i] == 0 && !isUndecided, !r.hasMinSupport(r.rankedSupport(ballots, i), result.Cast): // has lost
		case wins[i] == len(results.chosen) && results.undecided == nil:
			result.Winners = append(result.Winners, i)
		default:
			result.Tied = append(result.Tied, i)
		}
	}

	for _, chosen := range results.chosen {
		if len(results.chosen) == 1 {
			result.Order = chosen
		}
	}
}

// distribute gives part of the votes of a pile to the next open options in its order.
func (tc *transferCount) distribute(p *pile, value *big.Rat) {
	bestRank := 0 // 0 until an open option is found
	var nextOptions []int
	for i, open := range tc.open {
		if !open {
			continue
		}

		rank := p.ballot.rank(i)
		if rank > len(p.ballot.Marks)+1 { // not on the ballot
			continue
		}
		if bestRank == 0 || rank < bestRank {
			bestRank, nextOptions = rank, nextOptions[:0]
		}
		if rank == bestRank {
			nextOptions = append(nextOptions, i)
		}
	}

	if len(nextOptions) == 0 {
		return // the ballot names no other option that is still open
	}

	share := new(big.Rat).Quo(value, new(big.Rat).SetInt64(int64(len(nextOptions))))
	for _, i := range nextOptions {
		if p.votes[i] == nil {
			p.votes[i] = new(big.Rat)
		}
		p.votes[i].Add(p.votes[i], share)
	}
}

func (tc *transferCount) votes() Round {
	round := make(Round, len(tc.open))
	for i, open := range tc.open {
		if open {
			round[i] = new(big.Rat)
		}
	}

	for _, p := range tc.piles {
		for i, v := range p.votes {
			if round[i] != nil {
				round[i].Add(round[i], v)
			}
		}
	}

	return round
}

// remove removes an option from the count. The given fraction of its votes goes on to other options.
func (tc *transferCount) remove(option int, fraction *big.Rat) {
	tc.open[option] = false
	for i := range tc.piles {
		p := &tc.piles[i]
		if v := p.votes[option]; v != nil {
			delete(p.votes, option)
			if fraction.Sign() > 0 {
				tc.distribute(p, new(big.Rat).Mul(v, fraction))
			}
		}
	}
}

func (tc *transferCount) clone() *transferCount {
	clone := *tc
	clone.open, clone.chosen = slices.Clone(tc.open), slices.Clone(tc.chosen)
	clone.rounds = slices.Clone(tc.rounds)
	clone.piles = make([]pile, len(tc.piles))
	for i, p := range tc.piles {
		clone.piles[i] = pile{p.ballot, map[int]*big.Rat{}}
		for k, v := range p.votes {
			clone.piles[i].votes[k] = new(big.Rat).Set(v)
		}
	}

	return &clone
}

var fullValue = big.NewRat(1, 1)

// run counts to the end, in each branch.
func (tc *transferCount) run(results *outcomes) {
	for {
		votes := tc.votes()
		tc.rounds = append(tc.rounds, votes)
		var remaining []int // most votes first; none of these before an option that is level with it
		for i, v := range votes {
			if v != nil {
				remaining = append(remaining, i)
			}
		}

		slices.SortStableFunc(remaining, func(a, b int) int { return cmp.Or(votes[b].Cmp(votes[a]), cmp.Compare(b, a)) })
		freePlaces := tc.rule.places() - len(tc.chosen)
		switch {
		case freePlaces == 0 || len(remaining) == 0:
			tc.recordOutcome(results)
			return
		case len(remaining) <= freePlaces || votes[remaining[0]].Cmp(tc.quota) >= 0:
			if tc.elect(votes, remaining, len(remaining) <= freePlaces) {
				tc.recordOutcome(results)
				return
			}
			continue
		}

		lowest := votes[remaining[len(remaining)-1]]
		firstLowest := slices.IndexFunc(remaining, func(i int) bool { return votes[i].Cmp(lowest) == 0 })
		weakest := slices.Clone(remaining[firstLowest:])
		if lowest.Sign() == 0 { // there are no votes to move: remove all of them at once, without a round
			for _, i := range weakest {
				tc.open[i] = false
			}
			tc.rounds = tc.rounds[:len(tc.rounds)-1]
			continue
		}

		if len(weakest) > 1 { // "none of these" is removed last
			weakest = slices.DeleteFunc(weakest, func(i int) bool { return i == tc.rule.Options })
		}

		if len(weakest) == 1 {
			tc.remove(weakest[0], fullValue)
			continue
		}

		tc.fork(results, remaining, weakest)
		return
	}
}

// elect gives a place to every option that has the quota, or to all remaining ones if they all fit. It reports
// whether the count has ended.
func (tc *transferCount) elect(votes Round, remaining []int, allFit bool) (ended bool) {
	var elected []int
	for _, i := range remaining {
		// An option without votes gets no place, even if one stays free.
		if votes[i].Sign() == 0 || (!allFit && votes[i].Cmp(tc.quota) < 0) {
			break
		}
		if i == tc.rule.Options { // "none of these"
			ended = true
			break
		}
		elected = append(elected, i)
	}

	tc.chosen = append(tc.chosen, elected...)
	if allFit || ended {
		return true
	}

	for _, i := range elected { // their surplus goes only to options without a place
		tc.open[i] = false
	}

	for _, i := range elected {
		surplus := new(big.Rat).Sub(votes[i], tc.quota)
		tc.remove(i, surplus.Quo(surplus, votes[i]))
	}

	return false
}

// fork continues with one branch for each of the weakest options.
func (tc *transferCount) fork(results *outcomes, remaining, weakest []int) {
	if tc.rule.places() == 1 {
		key := fmt.Sprint(slices.Sorted(slices.Values(remaining)))
		if results.visited[key] {
			return
		}
		results.visited[key] = true
	}

	for _, i := range weakest {
		results.branches++
		if results.branches > maxBranches {
			if results.undecided == nil {
				results.undecided = make([]bool, len(tc.open))
			}
			for _, k := range remaining {
				results.undecided[k] = true
			}
			return
		}

		branch := tc.clone()
		branch.remove(i, fullValue)
		branch.run(results)
	}
}

func (tc *transferCount) recordOutcome(results *outcomes) {
	key := fmt.Sprint(slices.Sorted(slices.Values(tc.chosen)))
	if _, ok := results.chosen[key]; !ok { // branches that differ only in the order count once
		results.chosen[key] = tc.chosen
	}
	if results.rounds == nil {
		results.rounds = tc.rounds
	}
}
