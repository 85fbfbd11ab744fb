package multichoice

import (
	"cmp"
	"slices"
)

// This file counts the methods One, Approval and Dots, in which an option's score is the weighted sum of its marks.

// emptyBallotPoints returns how many points an empty ballot gives to "none of these". It equals the most that a ballot
// can give to one option.
func (r Rule) emptyBallotPoints() int64 { return int64(r.maxMark()) }

// countScores counts a vote with the method One, Approval or Dots, and sets the scores, winners and ties in result.
// result.Cast must be set already.
func (r Rule) countScores(ballots []Ballot, result *Result) {
	result.Scores = make([]int64, r.Options)
	support := make([]int64, r.Options)
	for _, b := range ballots {
		isEmpty := true
		for i, mark := range b.Marks {
			if mark > 0 {
				result.Scores[i] += int64(mark) * b.Weight
				support[i] += b.Weight
				isEmpty = false
			}
		}

		if isEmpty {
			result.NoneScore += r.emptyBallotPoints() * b.Weight
		}
	}

	var eligible []int
	for i, score := range result.Scores {
		if score > result.NoneScore && r.hasMinSupport(support[i], result.Cast) && r.hasConsent(ballots, i) {
			eligible = append(eligible, i)
		}
	}

	result.pickWinners(eligible, r.places())
}

// pickWinners makes the eligible options with the highest scores the winners. places is the maximum number of winners.
// Options that tie for the last place go to r.Tied instead.
func (r *Result) pickWinners(eligible []int, places int) {
	slices.SortStableFunc(eligible, func(a, b int) int { return cmp.Compare(r.Scores[b], r.Scores[a]) })
	lastPlaceIsTied := len(eligible) > places && r.Scores[eligible[places]] == r.Scores[eligible[places-1]]
	if !lastPlaceIsTied {
		r.Order = eligible[:min(places, len(eligible))]
		r.Winners = slices.Sorted(slices.Values(r.Order))
		return
	}

	tiedScore := r.Scores[eligible[places-1]]
	for _, i := range eligible {
		switch {
		case r.Scores[i] > tiedScore:
			r.Winners = append(r.Winners, i)
		case r.Scores[i] == tiedScore:
			r.Tied = append(r.Tied, i)
		}
	}

	slices.Sort(r.Winners)
	slices.Sort(r.Tied)
}

// A constituency consents if at least half of its ballots, by weight, approve the option, or if it cast no ballots.
func (r Rule) hasConsent(ballots []Ballot, option int) bool {
	for _, constituency := range r.Consent {
		approving, total := int64(0), int64(0)
		for _, b := range ballots {
			if b.Side == constituency {
				total += b.Weight
				if b.Marks[option] > 0 {
					approving += b.Weight
				}
			}
		}

		if 2*approving < total {
			return false
		}
	}

	return true
}
