package options

import (
	"cmp"
	"slices"
)

// This file counts methods whose marks can be added up: votes, approvals, dots.

// noneWeight returns the points of an empty ballot for "none of these": the most that one option can get from a ballot.
func (r Rule) noneWeight() int64 { return int64(r.maxMark()) }

func (r Rule) countScores(ballots []Ballot, result *Result) {
	result.Scores = make([]int64, r.Options)
	support := make([]int64, r.Options)
	for _, b := range ballots {
		forNone := true
		for i, m := range b.Marks {
			if m > 0 {
				result.Scores[i] += int64(m) * b.Weight
				support[i] += b.Weight
				forNone = false
			}
		}

		if forNone {
			result.NoneScore += r.noneWeight() * b.Weight
		}
	}

	var eligible []int
	for i, score := range result.Scores {
		if score > result.NoneScore && r.hasMinSupport(support[i], result.Cast) && r.hasConsent(ballots, i) {
			eligible = append(eligible, i)
		}
	}

	slices.SortStableFunc(eligible, func(a, b int) int { return cmp.Compare(result.Scores[b], result.Scores[a]) })
	places := r.places()
	if len(eligible) <= places || result.Scores[eligible[places]] < result.Scores[eligible[places-1]] {
		result.Order = eligible[:min(places, len(eligible))]
		result.Winners = slices.Sorted(slices.Values(result.Order))
		return
	}

	lastScore := result.Scores[eligible[places-1]]
	for _, i := range eligible { // more options are level at the last place than it has room for
		switch {
		case result.Scores[i] > lastScore:
			result.Winners = append(result.Winners, i)
		case result.Scores[i] == lastScore:
			result.Tied = append(result.Tied, i)
		}
	}

	slices.Sort(result.Winners)
	slices.Sort(result.Tied)
}

// hasConsent reports whether each side whose consent is required approves of an option with at least half of its
// ballots. A side without ballots blocks nothing.
func (r Rule) hasConsent(ballots []Ballot, option int) bool {
	for _, side := range r.Consent {
		approving, total := int64(0), int64(0)
		for _, b := range ballots {
			if b.Side == side {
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
