package options

import "math/bits"

// This file draws random ballots. Each allowed ballot is equally likely.

// below returns a random number from 0 to n-1. Its bias is too small to measure.
func below(n uint64, chance func() uint64) uint64 {
	hi, _ := bits.Mul64(chance(), n)
	return hi
}

func (r Rule) draw(chance func() uint64) Ballot {
	b := Ballot{Marks: make([]int, r.Options), Weight: 1}
	switch r.Method {
	case One:
		if i := below(uint64(r.Options)+1, chance); i < uint64(r.Options) {
			b.Marks[i] = 1
		}
	case Approval:
		for i := range b.Marks {
			b.Marks[i] = int(below(2, chance))
		}
	case Dots:
		r.drawDots(b.Marks, chance)
	case Ranked:
		r.drawOrder(&b, chance)
	}

	return b
}

// drawDots distributes dots over the options, one option after the other. The number of ways that remain determines
// the probability of each mark.
func (r Rule) drawDots(marks []int, chance func() uint64) {
	ways := make([][]float64, len(marks)+1) // by remaining options and remaining dots
	for i := range ways {
		ways[i] = make([]float64, r.Dots+1)
		for dots := range ways[i] {
			if i == 0 {
				ways[i][dots] = 1
				continue
			}
			for m := 0; m <= min(r.DotsOnOne, dots); m++ {
				ways[i][dots] += ways[i-1][dots-m]
			}
		}
	}

	dots := r.Dots
	for i := range marks {
		left := len(marks) - i
		at := float64(chance()>>11) / (1 << 53) * ways[left][dots]
		for m := 0; m <= min(r.DotsOnOne, dots); m++ {
			marks[i] = m
			if at -= ways[left-1][dots-m]; at < 0 {
				break
			}
		}
		dots -= marks[i]
	}
}

// drawOrder draws an order of all options and none of these, in which several may share a place.
func (r Rule) drawOrder(b *Ballot, chance func() uint64) {
	n := r.Options + 1
	orders := make([]float64, n+1) // number of orders, by number of options

	choose := func(n, k int) float64 {
		c := 1.0
		for i := range k {
			c = c * float64(n-i) / float64(i+1)
		}
		return c
	}

	orders[0] = 1
	for i := 1; i <= n; i++ {
		for first := 1; first <= i; first++ {
			orders[i] += choose(i, first) * orders[i-first]
		}
	}

	left := make([]int, n)
	for i := range left {
		left[i] = i
	}

	for place := 1; len(left) > 0; place++ {
		at, first := float64(chance()>>11)/(1<<53)*orders[len(left)], 1
		for ; first < len(left); first++ {
			if at -= choose(len(left), first) * orders[len(left)-first]; at < 0 {
				break
			}
		}

		for range first {
			k := below(uint64(len(left)), chance)
			if i := left[k]; i < r.Options {
				b.Marks[i] = place
			} else {
				b.None = place
			}
			left = append(left[:k], left[k+1:]...)
		}
	}
}

// Seeded returns a source of random numbers that are the same for the same seed, so that an estimate can be repeated:
// SplitMix64 (Steele, Lea and Flood 2014). The rules use no other random numbers.
func Seeded(seed uint64) func() uint64 {
	return func() uint64 {
		seed += 0x9e3779b97f4a7c15
		x := seed
		x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
		x = (x ^ x>>27) * 0x94d049bb133111eb
		return x ^ x>>31
	}
}
