package options

import (
	"math/bits"
	"slices"
)

// This file draws random ballots. Each allowed ballot is equally likely.

// randomBelow returns a random number from 0 to n-1. Its bias is too small to measure.
func randomBelow(n uint64, random func() uint64) uint64 {
	hi, _ := bits.Mul64(random(), n)
	return hi
}

func randomFraction(random func() uint64) float64 { return float64(random()>>11) / (1 << 53) }

func (r Rule) draw(random func() uint64) Ballot {
	b := Ballot{Marks: make([]int, r.Options), Weight: 1}
	switch r.Method {
	case One:
		if i := randomBelow(uint64(r.Options)+1, random); i < uint64(r.Options) {
			b.Marks[i] = 1
		}
	case Approval:
		for i := range b.Marks {
			b.Marks[i] = int(randomBelow(2, random))
		}
	case Dots:
		r.drawDots(b.Marks, random)
	case Ranked:
		r.drawOrder(&b, random)
	}

	return b
}

// drawDots distributes dots option by option. The number of remaining ways gives the probability of each mark.
func (r Rule) drawDots(marks []int, random func() uint64) {
	ways := make([][]float64, len(marks)+1) // by remaining options and remaining dots
	ways[0] = slices.Repeat([]float64{1}, r.Dots+1)
	for i := 1; i < len(ways); i++ {
		ways[i] = make([]float64, r.Dots+1)
		for dots := range ways[i] {
			for m := 0; m <= min(r.DotsOnOne, dots); m++ {
				ways[i][dots] += ways[i-1][dots-m]
			}
		}
	}

	dots := r.Dots
	for i := range marks {
		remaining := len(marks) - i
		target := randomFraction(random) * ways[remaining][dots]
		for m := 0; m <= min(r.DotsOnOne, dots); m++ {
			marks[i] = m
			target -= ways[remaining-1][dots-m]
			if target < 0 {
				break
			}
		}
		dots -= marks[i]
	}
}

// drawOrder draws an order of all options and none of these, in which several may share a place.
func (r Rule) drawOrder(b *Ballot, random func() uint64) {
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
		for shared := 1; shared <= i; shared++ {
			orders[i] += choose(i, shared) * orders[i-shared]
		}
	}

	remaining := make([]int, n)
	for i := range remaining {
		remaining[i] = i
	}

	for place := 1; len(remaining) > 0; place++ {
		target := randomFraction(random) * orders[len(remaining)]
		shared := 1 // number of options at this place
		for ; shared < len(remaining); shared++ {
			target -= choose(len(remaining), shared) * orders[len(remaining)-shared]
			if target < 0 {
				break
			}
		}

		for range shared {
			k := randomBelow(uint64(len(remaining)), random)
			if i := remaining[k]; i < r.Options {
				b.Marks[i] = place
			} else {
				b.None = place
			}
			remaining = append(remaining[:k], remaining[k+1:]...)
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
