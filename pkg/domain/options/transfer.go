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

// waysMax limits the number of branches if there are ties again and again. Beyond it, all options that are still open
// are reported as tied.
const waysMax = 20_000

// Round has the votes of each option, none of these last. It has nil for an option that was removed or chosen before.
type Round []*big.Rat

// pile is the ballots with one order, and the votes that they now give to each option.
type pile struct {
	ballot Ballot
	on     map[int]*big.Rat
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
	ways   int
	known  map[string]bool // for one place: sets of remaining options that were counted already
	chosen map[string][]int
	rounds []Round
	open   []bool // beyond waysMax: what may still be chosen
}

func (r Rule) transfer(ballots []Ballot, out *Result) {
	x := &transferCount{
		rule: r, quota: new(big.Rat).SetInt64(out.Cast/int64(r.places()+1) + 1), open: make([]bool, r.Options+1),
	}
	for i := range x.open {
		x.open[i] = true
	}

	same := map[string]int{}
	for _, b := range ballots {
		key := fmt.Sprint(b.Marks, b.None)
		i, met := same[key]
		if !met {
			i = len(x.piles)
			same[key] = i
			x.piles = append(x.piles, pile{b, nil})
			x.piles[i].ballot.Weight = 0
		}
		x.piles[i].ballot.Weight += b.Weight
	}

	for i := range x.piles {
		p := &x.piles[i]
		p.on = map[int]*big.Rat{}
		x.share(p, new(big.Rat).SetInt64(p.ballot.Weight))
	}

	all := &outcomes{known: map[string]bool{}, chosen: map[string][]int{}}
	x.run(all)
	out.Rounds = all.rounds
	met, nothing := make([]int, r.Options), false

	for _, chosen := range all.chosen {
		nothing = nothing || len(chosen) == 0
		for _, i := range chosen {
			met[i]++
		}
	}

	if nothing { // none of these wins if it is level
		return
	}

	for i := range r.Options {
		switch open := all.open != nil && all.open[i]; {
		case met[i] == 0 && !open, !r.supported(r.ranked(ballots, i), out.Cast):
		case met[i] == len(all.chosen) && all.open == nil:
			out.Winners = append(out.Winners, i)
		default:
			out.Tied = append(out.Tied, i)
		}
	}

	for _, chosen := range all.chosen {
		if len(all.chosen) == 1 {
			out.Order = chosen
		}
	}
}

// share gives part of the votes of a pile to the next open options in its order.
func (x *transferCount) share(p *pile, value *big.Rat) {
	best, next := 0, []int(nil)
	for i, open := range x.open {
		if !open {
			continue
		}

		at := p.ballot.place(i)
		if at > len(p.ballot.Marks)+1 { // not on the ballot
			continue
		}
		if best == 0 || at < best {
			best, next = at, next[:0]
		}
		if at == best {
			next = append(next, i)
		}
	}

	if len(next) == 0 {
		return // the ballot names no other option that is still open
	}

	each := new(big.Rat).Quo(value, new(big.Rat).SetInt64(int64(len(next))))
	for _, i := range next {
		if p.on[i] == nil {
			p.on[i] = new(big.Rat)
		}
		p.on[i].Add(p.on[i], each)
	}
}

func (x *transferCount) votes() Round {
	round := make(Round, len(x.open))
	for i, open := range x.open {
		if open {
			round[i] = new(big.Rat)
		}
	}

	for _, p := range x.piles {
		for i, v := range p.on {
			if round[i] != nil {
				round[i].Add(round[i], v)
			}
		}
	}

	return round
}

// close removes an option from the count. keep is the fraction of its votes that goes on to other options.
func (x *transferCount) close(option int, keep *big.Rat) {
	x.open[option] = false
	for i := range x.piles {
		p := &x.piles[i]
		if v := p.on[option]; v != nil {
			delete(p.on, option)
			if keep.Sign() > 0 {
				x.share(p, new(big.Rat).Mul(v, keep))
			}
		}
	}
}

func (x *transferCount) copy() *transferCount {
	c := *x
	c.open, c.chosen, c.rounds = slices.Clone(x.open), slices.Clone(x.chosen), slices.Clone(x.rounds)
	c.piles = make([]pile, len(x.piles))
	for i, p := range x.piles {
		c.piles[i] = pile{p.ballot, map[int]*big.Rat{}}
		for k, v := range p.on {
			c.piles[i].on[k] = new(big.Rat).Set(v)
		}
	}

	return &c
}

var fullValue = big.NewRat(1, 1)

// run counts to the end, in each branch.
func (x *transferCount) run(all *outcomes) {
	for {
		votes := x.votes()
		x.rounds = append(x.rounds, votes)
		var left []int // most votes first; none of these before an option that is level with it
		for i, v := range votes {
			if v != nil {
				left = append(left, i)
			}
		}

		slices.SortStableFunc(left, func(a, b int) int { return cmp.Or(votes[b].Cmp(votes[a]), cmp.Compare(b, a)) })
		free := x.rule.places() - len(x.chosen)
		switch {
		case free == 0 || len(left) == 0:
			x.end(all)
			return
		case len(left) <= free || votes[left[0]].Cmp(x.quota) >= 0:
			if x.choose(votes, left, len(left) <= free) {
				x.end(all)
				return
			}
			continue
		}

		lowest := votes[left[len(left)-1]]
		weakest := slices.Clone(left[slices.IndexFunc(left, func(i int) bool { return votes[i].Cmp(lowest) == 0 }):])
		if lowest.Sign() == 0 { // there are no votes to move: remove all of them at once, without a round
			for _, i := range weakest {
				x.open[i] = false
			}
			x.rounds = x.rounds[:len(x.rounds)-1]
			continue
		}

		if len(weakest) > 1 {
			weakest = slices.DeleteFunc(weakest, func(i int) bool { return i == x.rule.Options })
		}

		if len(weakest) == 1 {
			x.close(weakest[0], fullValue)
			continue
		}

		x.fork(all, left, weakest)
		return
	}
}

// choose gives a place to every option that has the quota, or to all remaining ones if there is room. over reports
// whether the count has ended.
func (x *transferCount) choose(votes Round, left []int, room bool) (over bool) {
	var now []int
	for _, i := range left {
		// An option without votes gets no place, even if one stays free.
		if votes[i].Sign() == 0 || !room && votes[i].Cmp(x.quota) < 0 {
			break
		}
		if i == x.rule.Options {
			over = true
			break
		}
		now = append(now, i)
	}

	x.chosen = append(x.chosen, now...)
	if room || over {
		return true
	}

	for _, i := range now { // their surplus goes only to options without a place
		x.open[i] = false
	}

	for _, i := range now {
		surplus := new(big.Rat).Sub(votes[i], x.quota)
		x.close(i, surplus.Quo(surplus, votes[i]))
	}

	return false
}

// fork continues with one branch for each of the weakest options.
func (x *transferCount) fork(all *outcomes, left, weakest []int) {
	if x.rule.places() == 1 {
		key := fmt.Sprint(slices.Sorted(slices.Values(left)))
		if all.known[key] {
			return
		}
		all.known[key] = true
	}

	for _, i := range weakest {
		if all.ways++; all.ways > waysMax {
			if all.open == nil {
				all.open = make([]bool, len(x.open))
			}
			for _, k := range left {
				all.open[k] = true
			}
			return
		}

		c := x.copy()
		c.close(i, fullValue)
		c.run(all)
	}
}

func (x *transferCount) end(all *outcomes) {
	key := fmt.Sprint(slices.Sorted(slices.Values(x.chosen)))
	if _, met := all.chosen[key]; !met { // branches that differ only in the order count once
		all.chosen[key] = x.chosen
	}
	if all.rounds == nil {
		all.rounds = x.rounds
	}
}
