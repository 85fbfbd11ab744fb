package options

import (
	"math"
	"math/big"
	"slices"
)

// This file computes the voting power of some voters, called the side. A profile is one combination of the ballots of
// all other voters, and every valid ballot is equally likely. The power is the share of the profiles in which the side
// can change the result by voting as one. A win, a tie and the rejection of all options count as different results.
//
//	settled.go     defines when the side cannot change the result, and which votes are counted exactly
//	byone.go       counts these profiles for One
//	byapproval.go  counts these profiles for Approval, including rules that require consent
//	draw.go        generates random ballots, to estimate the power in all other cases

// Power is the share of the other voters' possible ballot combinations (profiles) in which some voters can change the
// result.
type Power struct {
	// Exact is the share as a fraction, or nil if it is estimated.
	Exact *big.Rat
	// Share is the power as a floating-point number. Error is its standard error if it is an estimate, and 0 otherwise.
	Share, Error float64
	// Steps is the effort that the computation took. One step is about 20 ns. The number depends only on the rule and
	// the voters, so callers can use it for deterministic limits.
	Steps int
}

// VotersMax is the largest electorate for which voting power is computed exactly instead of being estimated. Only the
// methods One and Approval have an exact computation.
const VotersMax = 120

// Voter is one voter, with a weight and a constituency.
type Voter struct {
	Weight int64
	Side   string // the voter's constituency
}

// Tries is the number of random samples from which PowerAmong estimates voting power. The standard error is then at
// most 1.6 %.
const Tries = 1024

// powerOfSamples is the number of random samples from which the function PowerOf estimates voting power. The standard
// error is then below 0.8 %. No user waits for PowerOf, so it can afford more samples than PowerAmong.
const powerOfSamples = 4096

// maxEstimateSteps limits the steps of one estimate of voting power, because a user may be waiting for it. For example,
// a hundred people who rank twenty options exceed it.
const maxEstimateSteps = 20_000_000

// PowerOf returns the voting power of a bloc of blocSize voters, among voterCount voters who all have the same weight.
// It ignores r.Consent, and uses random only if the power has to be estimated.
func PowerOf(r Rule, voterCount, blocSize int, random func() uint64) Power {
	r.Consent = nil
	oneVoter := []Voter{{Weight: 1}}
	bloc := slices.Repeat(oneVoter, blocSize)
	others := slices.Repeat([][]Voter{oneVoter}, voterCount-blocSize) // each votes independently

	if share, _ := r.exactShare(bloc, others); share != nil {
		return exactPower(share)
	}

	return r.estimate(powerOfSamples, bloc, others, random)
}

// PowerAmong returns the power of the voters in side if they vote as one. Each element of others is a group of voters
// who vote alike. Unlike PowerOf, it supports different weights and r.Consent. ok is false if even an estimate would
// take too long.
func PowerAmong(r Rule, side []Voter, others [][]Voter, random func() uint64) (p Power, ok bool) {
	share, exactSteps := r.exactShare(side, others)
	if share != nil {
		p = exactPower(share)
		p.Steps = exactSteps
		return p, true
	}

	voterCount := len(side)
	for _, group := range others {
		voterCount += len(group)
	}

	// Each of the Tries samples recounts all ballots once for each choice that side could make.
	choices := r.Options + 1 // the options and "none of these"
	estimateSteps := Tries * choices * choices * voterCount
	if r.Method == Ranked {
		estimateSteps *= choices // options are compared in pairs
	}
	if estimateSteps > maxEstimateSteps {
		return Power{Steps: exactSteps}, false
	}

	p = r.estimate(Tries, side, others, random)
	p.Steps = exactSteps + estimateSteps
	return p, true
}

// Fraction returns the power as a fraction: Exact if it is set, and otherwise the estimate with the denominator Tries.
func (p Power) Fraction() *big.Rat {
	if p.Exact != nil {
		return p.Exact
	}
	return big.NewRat(int64(math.Round(p.Share*Tries)), Tries)
}

func exactPower(share *big.Rat) Power {
	f, _ := share.Float64()
	return Power{Exact: share, Share: f}
}

// estimate estimates the voting power of the voters in side. It draws random ballots for the other voters, and returns
// the share of these samples in which side can change the result.
func (r Rule) estimate(samples int, side []Voter, others [][]Voter, random func() uint64) Power {
	randomize := r.ballotGenerator(random)
	sideChoices := r.extremeBallots(nil)         // the ballots that are most likely to change a result
	ballotByGroup := make([]Ballot, len(others)) // drawn again for each sample
	for i := range ballotByGroup {
		ballotByGroup[i].Marks = make([]int, r.Options)
	}

	changeableSamples := 0
	var ballots []Ballot
	for range samples {
		ballots = ballots[:0]
		for i, group := range others {
			drawn := &ballotByGroup[i]
			randomize(drawn)
			for _, v := range group {
				ballots = append(ballots, Ballot{Marks: drawn.Marks, None: drawn.None, Weight: v.Weight, Side: v.Side})
			}
		}

		ballots = slices.Grow(ballots, len(side)) // so that canChange can append without allocating
		if r.canChange(ballots, side, sideChoices) {
			changeableSamples++
		}
	}

	share := float64(changeableSamples) / float64(samples)
	return Power{Share: share, Error: math.Sqrt(share * (1 - share) / float64(samples))}
}

// canChange reports whether the voters in bloc can change the result, given the ballots of the others. It lets the
// whole bloc cast each of the choices in turn, and checks whether any two results differ.
func (r Rule) canChange(others []Ballot, bloc []Voter, choices [][]int) bool {
	var firstResult *Result
	for _, marks := range choices {
		ballots := others
		for _, v := range bloc {
			ballots = append(ballots, Ballot{Marks: marks, Weight: v.Weight, Side: v.Side})
		}
		result := r.outcome(ballots)
		if firstResult == nil {
			firstResult = result
		} else if !result.sameOutcome(firstResult) {
			return true
		}
	}

	return false
}
