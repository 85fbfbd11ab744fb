package multichoice

import (
	"math/bits"
	"slices"
)

// This file generates random ballots for estimating power. Every valid ballot is equally likely.

// randomBelow returns a random number from 0 to n-1. Its bias is too small to measure.
func randomBelow(n uint64, random func() uint64) uint64 {
	hi, _ := bits.Mul64(random(), n)
	return hi
}

// randomFraction uses the top 53 bits, which is the precision of a float64.
func randomFraction(random func() uint64) float64 { return float64(random()>>11) / (1 << 53) }

func (r Rule) ballotGenerator(random func() uint64) func(*Ballot) {
	switch r.Method {
	case Dots:
		return r.dotsGenerator(random)
	case Ranked:
		return r.rankingGenerator(random)
	case Approval:
		return func(b *Ballot) {
			for i := range b.Marks {
				b.Marks[i] = int(randomBelow(2, random))
			}
		}
	}

	// A single choice has one extra outcome: the empty ballot.
	return func(b *Ballot) {
		clear(b.Marks)
		if i := randomBelow(uint64(r.Options)+1, random); i < uint64(r.Options) {
			b.Marks[i] = 1
		}
	}
}

// dotsGenerator returns a function that fills a ballot with a random distribution of dots (points) over the options.
// All valid ballots are equally likely. To achieve that, it weights each possible number of dots on an option by the
// number of ways to complete the ballot.
func (r Rule) dotsGenerator(random func() uint64) func(*Ballot) {
	ballotCounts := make([][]float64, r.Options+1) // [i][d]: the ways to put up to d dots on i options
	ballotCounts[0] = slices.Repeat([]float64{1}, r.Dots+1)
	for i := 1; i < len(ballotCounts); i++ {
		ballotCounts[i] = make([]float64, r.Dots+1)
		for dots := range ballotCounts[i] {
			for mark := 0; mark <= min(r.DotsOnOne, dots); mark++ {
				ballotCounts[i][dots] += ballotCounts[i-1][dots-mark]
			}
		}
	}

	return func(b *Ballot) {
		dotsLeft := r.Dots
		for i := range b.Marks {
			optionsLeft := len(b.Marks) - i
			randomBallotNumber := randomFraction(random) * ballotCounts[optionsLeft][dotsLeft]
			for mark := 0; mark <= min(r.DotsOnOne, dotsLeft); mark++ {
				b.Marks[i] = mark
				randomBallotNumber -= ballotCounts[optionsLeft-1][dotsLeft-mark]
				if randomBallotNumber < 0 {
					break
				}
			}
			dotsLeft -= b.Marks[i]
		}
	}
}

// rankingGenerator draws rankings in which several options may share a rank. All such rankings are equally likely.
func (r Rule) rankingGenerator(random func() uint64) func(*Ballot) {
	n := r.Options + 1               // including "none of these"
	rankings := make([]float64, n+1) // rankings[i] is the number of rankings of i options, with ties
	binomial := make([][]float64, n+1)
	rankings[0] = 1
	for i := 1; i <= n; i++ {
		binomial[i] = slices.Repeat([]float64{1}, i+1)
		for tieSize := 1; tieSize <= i; tieSize++ {
			binomial[i][tieSize] = binomial[i][tieSize-1] * float64(i-tieSize+1) / float64(tieSize)
			rankings[i] += binomial[i][tieSize] * rankings[i-tieSize]
		}
	}

	allOptions := make([]int, n)
	return func(b *Ballot) {
		unrankedOptions := allOptions // reuses the memory; filled with the option indexes below
		for i := range unrankedOptions {
			unrankedOptions[i] = i
		}

		for rank := 1; len(unrankedOptions) > 0; rank++ {
			// Draw how many options share this rank, weighted by the number of ways to complete the ranking.
			target := randomFraction(random) * rankings[len(unrankedOptions)]
			tieSize := 1
			for ; tieSize < len(unrankedOptions); tieSize++ {
				target -= binomial[len(unrankedOptions)][tieSize] * rankings[len(unrankedOptions)-tieSize]
				if target < 0 {
					break
				}
			}

			for range tieSize {
				k := randomBelow(uint64(len(unrankedOptions)), random)
				if i := unrankedOptions[k]; i < r.Options {
					b.Marks[i] = rank
				} else {
					b.None = rank
				}
				unrankedOptions = append(unrankedOptions[:k], unrankedOptions[k+1:]...)
			}
		}
	}
}

// Seeded returns a deterministic random number generator, so that an estimate can be repeated exactly. It is SplitMix64
// (Steele, Lea and Flood 2014). The domain rules use no other source of random numbers.
func Seeded(seed uint64) func() uint64 {
	return func() uint64 {
		seed += 0x9e3779b97f4a7c15
		x := seed
		x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
		x = (x ^ x>>27) * 0x94d049bb133111eb
		return x ^ x>>31
	}
}
