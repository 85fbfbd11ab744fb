package options

import (
	"math/big"
	"math/bits"
)

// This file counts the profiles in which a side changes nothing, for approval votes.
//
// Each voter marks each option or not, independently and with equal probability. So the scores of different options
// are independent, and their numbers of ways are multiplied. Only none of these depends on all options, because it
// gets the ballots without a mark. So the algorithm first selects ballots that certainly have no mark, by inclusion
// and exclusion, and lets all other voters mark freely.

// sums has the number of ways to reach each weight: sums[w].
type sums []big.Int

// times adds one voter of a weight, who contributes it or not. With sign -1 the ways without the contribution are
// subtracted.
func (s sums) times(weight int64, sign int) sums {
	next := make(sums, len(s)+int(weight))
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

// powers returns s with 0 to n more voters of one weight.
func (s sums) powers(weight int64, sign, n int) []sums {
	all := []sums{s}
	for range n {
		all = append(all, all[len(all)-1].times(weight, sign))
	}
	return all
}

// and returns the sums of two independent groups together.
func (s sums) and(x sums) sums {
	next := make(sums, max(0, len(s)+len(x)-1))
	var term big.Int
	for i := range s {
		for k := range x {
			if s[i].Sign() != 0 && x[k].Sign() != 0 {
				next[i+k].Add(&next[i+k], term.Mul(&s[i], &x[k]))
			}
		}
	}

	return next
}

// from keeps the sums that, together with ours, are at least half of all.
func (s sums) from(ours, all int64) sums {
	kept := make(sums, len(s))
	for i := range s {
		if 2*(int64(i)+ours) >= all {
			kept[i].Set(&s[i])
		}
	}
	return kept
}

// approvals is the state of one count.
type approvals struct {
	*electorate
	choose [][]*big.Int
	sum    big.Int

	passes, fails, rest sums // buffers of add
	numbers             [3]big.Int
	spare               big.Int
}

// marks has what one option can get from the voters who mark freely.
type marks struct {
	free          int  // number of these voters
	own           sums // within the current side
	without, with sums // of all earlier sides, if they consent: without and with the marks of the side in question
	none          sums // of the ballots without a mark, by weight, with their signs
}

// byApproval counts the profiles, or returns nil if that takes too many steps.
func (e *electorate) byApproval() *big.Int {
	steps := e.weight + e.sideWeight
	for _, k := range e.kinds {
		if steps *= int64(k.n) + 1; steps > effortExact {
			return nil
		}
	}

	e.steps = int(steps) * approvalStep
	most := e.rule.Options
	for _, k := range e.kinds {
		most = max(most, k.n)
	}

	a := &approvals{electorate: e, choose: binomials(most)}
	one := func() sums { return sums{*big.NewInt(1)} }
	a.side(0, 0, marks{0, one(), one(), one(), one()}, big.NewInt(1))

	return &a.sum
}

// side continues with the kinds from i on. The first of them may belong to a later side.
func (a *approvals) side(i, side int, m marks, ways *big.Int) {
	for ; side < len(a.sideConsentWeights) && (i == len(a.kinds) || a.kinds[i].side > side); side++ {
		m.without, m.with = m.without.and(m.own.from(0, a.consentWeights[side])), m.with.and(m.own.from(
			a.sideConsentWeights[side], a.consentWeights[side],
		))
		m.own = sums{*big.NewInt(1)}
	}

	if i == len(a.kinds) {
		a.add(m, ways)
		return
	}

	k := a.kinds[i]
	none := m.none.powers(k.weight, -1, k.n)
	consents := side < len(a.sideConsentWeights)
	var own, without, with []sums

	if consents {
		own = m.own.powers(k.weight, 1, k.n)
	} else {
		without = m.without.powers(k.weight, 1, k.n)
		if with = without; len(a.sideConsentWeights) > 0 {
			with = m.with.powers(k.weight, 1, k.n)
		}
	}

	for free := 0; free <= k.n; free++ {
		next := m
		next.free += free
		next.none = none[k.n-free]
		if consents {
			next.own = own[free]
		} else {
			next.without, next.with = without[free], with[free]
		}
		a.side(i+1, side, next, new(big.Int).Mul(ways, a.choose[k.n][free]))
	}
}

// add counts what the options can get, for one selection of ballots that certainly have no mark.
func (a *approvals) add(m marks, ways *big.Int) {
	options, places, mine, need := a.rule.Options, a.rule.places(), int(a.sideWeight), int(a.requiredSupport)
	all := new(big.Int).Lsh(big.NewInt(1), uint(m.free))
	top := len(m.with) + mine // no option gets as much

	// passes[t]: an option gets t or more, and consent, without the votes of the side in question. fails[t]: even
	// with them it gets less than t, or no consent.
	a.passes, a.fails = m.without.tail(a.passes, 0, top), m.with.tail(a.fails, mine, top)
	for t := range a.fails {
		a.fails[t].Sub(all, &a.fails[t])
	}

	a.rest = a.rest[:0]
	var upTo, left big.Int // ways in which none of these has at most the current weight, and more
	for i := range m.none {
		left.Add(&left, &m.none[i])
	}

	sum, term, next := &a.numbers[0], &a.numbers[1], &a.numbers[2]
	sum.SetInt64(0)

	for none := 0; max(none+1, need) < top; none++ {
		if none < len(m.none) {
			upTo.Add(&upTo, &m.none[none])
			left.Sub(&left, &m.none[none])
		}

		// As many options as there are places lead, and the last of them has t. None of these and all other options
		// are too far behind to reach it.
		if t := none + mine + 1; t < top && t >= need && a.passes[t].Cmp(&a.passes[t+1]) != 0 {
			term.Sub(a.power(term, &a.passes[t], places), a.power(next, &a.passes[t+1], places))
			a.times(term, a.others(t), a.choose[options][places], &upTo)
			sum.Add(sum, term)
		}

		// Fewer options lead none of these by enough, and the others would not pass even with the support of the
		// side.
		if none >= len(m.none) || m.none[none].Sign() == 0 {
			continue
		}

		from, behind := min(top, max(none+mine+1, need)), max(none+1, need)
		term.SetInt64(0)

		for lead := places - 1; lead >= 0; lead-- { // by Horner's rule
			a.times(term, &a.passes[from])
			a.power(next, &a.fails[behind], places-1-lead)
			a.times(next, a.choose[options][lead])
			term.Add(term, next)
		}

		a.times(term, &a.fails[behind], a.others(behind), &m.none[none])
		sum.Add(sum, term)
	}

	// If none of these has more than any option can get, nothing passes.
	sum.Add(sum, left.Lsh(&left, uint(m.free*options)))
	a.times(sum, ways)
	a.sum.Add(&a.sum, sum)
}

// others returns in how many ways the options without a place stay below t.
func (a *approvals) others(t int) *big.Int {
	for len(a.rest) <= t {
		if len(a.rest) < cap(a.rest) {
			a.rest = a.rest[:len(a.rest)+1]
		} else {
			a.rest = append(a.rest, big.Int{})
		}
		a.rest[len(a.rest)-1].SetInt64(-1)
	}

	if a.rest[t].Sign() < 0 {
		a.power(&a.rest[t], &a.fails[t], a.rule.Options-a.rule.places())
	}

	return &a.rest[t]
}

// times and power calculate in place, because a large electorate needs millions of such numbers.
func (a *approvals) times(x *big.Int, by ...*big.Int) {
	for _, f := range by {
		a.spare.Mul(x, f)
		x.Set(&a.spare)
	}
}

func (a *approvals) power(to, x *big.Int, n int) *big.Int {
	to.SetInt64(1)
	for bit := bits.Len(uint(n)) - 1; bit >= 0; bit-- {
		if a.times(to, to); n>>bit&1 == 1 {
			a.times(to, x)
		}
	}
	return to
}

// tail returns, for each t up to top, in how many ways t or more is reached with added included. It reuses the memory
// of to.
func (s sums) tail(to sums, added, top int) sums {
	if cap(to) <= top {
		to = make(sums, top+1)
	}

	to = to[:top+1]
	to[top].SetInt64(0)

	for t := top - 1; t >= 0; t-- {
		to[t].Set(&to[t+1])
		if i := t - added; i >= 0 && i < len(s) {
			to[t].Add(&to[t], &s[i])
		}
	}

	return to
}
