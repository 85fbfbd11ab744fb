package multichoice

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

// Power is the voting power of some voters: the probability that they can change the result if everyone else votes at
// random.
type Power struct {
	// Exact is the voting power as an exact fraction, or nil if the power is estimated.
	Exact *big.Rat
	// Share is the voting power, from 0 to 1. Error is the standard error of an estimate, and 0 for an exact value.
	Share, Error float64
	// Steps is the effort that the computation took. One step is about 20 ns. The number depends only on the rule and
	// the voters, so callers can use it for deterministic limits.
	Steps int
}

// VotersMax is the maximum number of voters for an exact computation of voting power. With more voters, power is
// estimated. Only single-choice votes and approval votes have an exact computation.
const VotersMax = 120

// Voter is one voter, with a weight and a constituency.
type Voter struct {
	Weight int64
	Side   string
}

// Tries is the sample size for an estimate of voting power: the function PowerAmong simulates this many random votes.
// The standard error is then at most 1.6 %.
const Tries = 1024

// preciseSampleCount is the number of random samples from which the function PowerOf estimates voting power. The
// standard error is then below 0.8 %. No user waits for PowerOf, so it can afford more samples than PowerAmong.
const preciseSampleCount = 4096

// maxEstimateSteps limits the steps of one estimate of voting power, because a user may be waiting for it. For example,
// a hundred people who rank twenty options exceed it.
const maxEstimateSteps = 20_000_000

// PowerOf returns the voting power of a bloc of blocSize voters, among voterCount voters who all have the same weight.
// It ignores r.Consent, and uses random only if the power has to be estimated.
func PowerOf(r Rule, voterCount, blocSize int, random func() uint64) Power {
	r.Consent = nil
	oneVoter := []Voter{{Weight: 1}}
	bloc := slices.Repeat(oneVoter, blocSize)
	others := slices.Repeat([][]Voter{oneVoter}, voterCount-blocSize)

	if share, _ := r.computeExactPower(bloc, others); share != nil {
		return exactPower(share)
	}

	return r.estimate(preciseSampleCount, bloc, others, random)
}

// PowerAmong returns the voting power of testedVoters if they vote as one. Each element of others is a group of voters
// who vote alike. Unlike PowerOf, it supports different weights and rules that need a stakeholder group's consent. If
// an exact computation is not feasible, it simulates random votes. ok is false if even that would take too long.
func PowerAmong(r Rule, testedVoters []Voter, others [][]Voter, random func() uint64) (p Power, ok bool) {
	exactFraction, exactAttemptSteps := r.computeExactPower(testedVoters, others)
	if exactFraction != nil {
		p = exactPower(exactFraction)
		p.Steps = exactAttemptSteps
		return p, true
	}

	voterCount := len(testedVoters)
	for _, group := range others {
		voterCount += len(group)
	}

	// The estimate simulates Tries votes. In each vote, it recounts all ballots for every choice of testedVoters.
	choiceCount := r.Options + 1
	samplingSteps := Tries * choiceCount * choiceCount * voterCount
	if r.Method == Ranked {
		samplingSteps *= choiceCount
	}
	if samplingSteps > maxEstimateSteps {
		return Power{Steps: exactAttemptSteps}, false
	}

	p = r.estimate(Tries, testedVoters, others, random)
	p.Steps = exactAttemptSteps + samplingSteps
	return p, true
}

// Fraction returns the voting power as a fraction. An estimate is rounded to a multiple of 1/Tries, the sample size.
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

// estimate estimates the voting power of testedVoters. It draws random ballots for the other voters, and returns the
// share of these samples in which testedVoters can change the result.
func (r Rule) estimate(samples int, testedVoters []Voter, others [][]Voter, random func() uint64) Power {
	fillRandomly := r.ballotGenerator(random)
	ballotsToTry := r.extremeBallots(nil)
	ballotByGroup := make([]Ballot, len(others)) // drawn again for each sample
	for i := range ballotByGroup {
		ballotByGroup[i].Marks = make([]int, r.Options)
	}

	samplesWithPower := 0
	var ballots []Ballot
	for range samples {
		ballots = ballots[:0]
		for i, group := range others {
			groupBallot := &ballotByGroup[i]
			fillRandomly(groupBallot)
			for _, v := range group {
				ballots = append(ballots,
					Ballot{Marks: groupBallot.Marks, None: groupBallot.None, Weight: v.Weight, Side: v.Side})
			}
		}

		ballots = slices.Grow(ballots, len(testedVoters)) // so that canChange can append without allocating
		if r.canChange(ballots, testedVoters, ballotsToTry) {
			samplesWithPower++
		}
	}

	share := float64(samplesWithPower) / float64(samples)
	return Power{Share: share, Error: math.Sqrt(share * (1 - share) / float64(samples))}
}

// canChange reports whether the voters in bloc can change the result, given the ballots of the others. It lets the
// whole bloc cast each of the choices in turn, and checks whether any two results differ.
func (r Rule) canChange(othersBallots []Ballot, bloc []Voter, choices [][]int) bool {
	var firstResult *Result
	for _, marks := range choices {
		allBallots := othersBallots
		for _, v := range bloc {
			allBallots = append(allBallots, Ballot{Marks: marks, Weight: v.Weight, Side: v.Side})
		}
		result := r.outcome(allBallots)
		if firstResult == nil {
			firstResult = result
		} else if !result.sameOutcome(firstResult) {
			return true
		}
	}

	return false
}
