package questionnaire

import (
	"math"
	"slices"
)

// This file computes statistics on answers (docs/rules/asking.md, "Figures"). The answers on a scale are passed as
// counts: the number of people who chose each point, from the lowest to the highest.

type integer interface{ ~int | ~uint32 }

// Quantile returns the num/den quantile of values, with linear interpolation (type 7, as in R). For example, 1/2 gives
// the median. It returns 0 if values is empty.
func Quantile[N integer | float64](values []N, num, den int) float64 {
	if len(values) == 0 {
		return 0
	}

	// The quantile lies remainder/den of the way from sorted[index] to the next value.
	sorted := slices.Sorted(slices.Values(values))
	scaledIndex := (len(sorted) - 1) * num
	index, remainder := scaledIndex/den, scaledIndex%den
	if remainder == 0 {
		return float64(sorted[index])
	}

	low, high := float64(sorted[index]), float64(sorted[index+1])
	return low + (high-low)*float64(remainder)/float64(den)
}

func median[N integer](values []N) float64 { return Quantile(values, 1, 2) }

// ExpandRatings expands the counts for each point of a rating scale into a list of individual ratings. Points are
// numbered from 1, so {2, 0, 1} gives {1, 1, 3}.
func ExpandRatings(counts []int) (ratings []int) {
	for i, people := range counts {
		ratings = append(ratings, slices.Repeat([]int{i + 1}, people)...)
	}
	return ratings
}

func sumCounts(counts []int) (people int) {
	for _, n := range counts {
		people += n
	}
	return people
}

// Status is the verdict on a statement that respondents rated from "disagree" to "agree": agreed, refused or undecided.
type Status string

const (
	// Agreed is the verdict on a statement in a questionnaire if at least 75% agree with it and at most 15% disagree.
	Agreed Status = "agreed"
	// Refused is the verdict on a statement in a questionnaire if at least 75% disagree with it and at most 15% agree.
	Refused Status = "refused"
	// Undecided is the verdict on a statement in a questionnaire if neither side has a large majority: it stays open.
	Undecided Status = "open"
	// NotAssessed means that there are too few ratings.
	NotAssessed Status = ""
)

// StatusOf classifies a statement from the counts on its five-point scale. It is Agreed if at least 75% chose the two
// highest points and at most 15% the two lowest. It is Refused in the opposite case, and Undecided otherwise. With too
// few answers it is NotAssessed.
func StatusOf(counts []int) Status {
	people := sumCounts(counts)
	if len(counts) != scalePoints || people < minAnswersToPublish {
		return NotAssessed
	}

	// One side prevails if it has at least 75% of the respondents and the other side has at most 15%.
	prevails := func(majority, minority int) bool { return 100*majority >= 75*people && 100*minority <= 15*people }
	disagreeing, agreeing := counts[0]+counts[1], counts[3]+counts[4] // the two lowest and two highest of five ratings
	switch {
	case prevails(agreeing, disagreeing):
		return Agreed
	case prevails(disagreeing, agreeing):
		return Refused
	}

	return Undecided
}

// Stratum holds the counts for a subset of the surveyed organisations, such as those in one area: how many were Asked,
// how many Answered, and how many Chose the option in question.
type Stratum struct{ Chose, Answered, Asked int }

// minStratumAnswers is the minimum number of answers in a stratum. A stratum with fewer is merged with its neighbour.
const minStratumAnswers = 5

// z95 is the z-value of a two-sided 95% confidence interval.
const z95 = 1.959963984540054

// Estimate extrapolates from the organisations that answered a survey to all that were asked. It returns the stratified
// estimate of the share that would choose an option, with its 95% confidence interval. ok is false if there are no
// answers.
func Estimate(strata []Stratum) (share, low, high float64, ok bool) {
	mergedStrata := mergeSmallStrata(strata)
	totalAnswered, totalAsked := 0, 0
	for _, stratum := range mergedStrata {
		totalAnswered += stratum.Answered
		totalAsked += stratum.Asked
	}
	if totalAnswered == 0 {
		return 0, 0, 0, false
	}

	variance := 0.0
	for _, stratum := range mergedStrata {
		if stratum.Answered == 0 { // defensive: merging leaves no empty stratum if there are any answers
			continue
		}
		weight := float64(stratum.Asked) / float64(totalAsked)
		stratumShare := float64(stratum.Chose) / float64(stratum.Answered)
		share += weight * stratumShare
		if stratum.Answered > 1 {
			finiteCorrection := 1 - float64(stratum.Answered)/float64(stratum.Asked)
			variance += weight * weight * finiteCorrection * stratumShare * (1 - stratumShare) / float64(stratum.Answered-1)
		}
	}

	var effectiveSampleSize float64
	switch {
	case totalAnswered >= totalAsked: // everyone answered, so the share is exact
		return share, share, share, true
	case variance > 0:
		effectiveSampleSize = share * (1 - share) / variance
	default: // the formula above would divide by zero, so use only the finite population correction
		effectiveSampleSize = float64(totalAnswered*(totalAsked-1)) / float64(totalAsked-totalAnswered)
	}

	low, high = wilsonInterval(share, effectiveSampleSize)
	return share, low, high, true
}

// mergeSmallStrata merges each stratum that has fewer than minStratumAnswers answers with a neighbouring stratum.
func mergeSmallStrata(strata []Stratum) (merged []Stratum) {
	isLargeEnough := func(s Stratum) bool { return s.Answered >= minStratumAnswers }
	for _, s := range strata {
		if len(merged) == 0 {
			merged = append(merged, s)
		} else if previous := &merged[len(merged)-1]; isLargeEnough(s) && isLargeEnough(*previous) {
			merged = append(merged, s)
		} else {
			previous.Chose += s.Chose
			previous.Answered += s.Answered
			previous.Asked += s.Asked
		}
	}
	return merged
}

func wilsonInterval(share, n float64) (low, high float64) {
	zSquared := z95 * z95
	denominator := 1 + zSquared/n
	centre := (share + zSquared/(2*n)) / denominator
	halfWidth := z95 / denominator * math.Sqrt(share*(1-share)/n+zSquared/(4*n*n))
	return max(centre-halfWidth, 0), min(centre+halfWidth, 1)
}

// minMedianDistance is how many scale points two groups' median ratings must differ by to count as a disagreement.
const minMedianDistance = 2

// ConstituenciesDiffer reports whether the median ratings of any two constituencies (stakeholder groups) are at least
// minMedianDistance scale points apart. Each histogram counts one constituency's answers per point of the scale.
func ConstituenciesDiffer(histograms [][]int) bool {
	lowest, highest := math.Inf(1), math.Inf(-1)
	for _, counts := range histograms {
		if sumCounts(counts) > 0 {
			medianRating := median(ExpandRatings(counts))
			lowest, highest = min(lowest, medianRating), max(highest, medianRating)
		}
	}

	return highest-lowest >= minMedianDistance
}
