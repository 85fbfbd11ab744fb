package options

import (
	"cmp"
	"slices"
)

// This file counts methods whose marks can be added up: votes, approvals, dots.

// noneWeight is what a ballot for none of these adds to its score: as much as one ballot can give to one option.
func (r Rule) noneWeight() int64 { return int64(r.most()) }

func (r Rule) score(ballots []Ballot, out *Result) {
	out.Scores = make([]int64, r.Options)
	support := make([]int64, r.Options)
	for _, b := range ballots {
		none := true
		for i, m := range b.Marks {
			if m > 0 {
				out.Scores[i] += int64(m) * b.Weight
				support[i] += b.Weight
				none = false
			}
		}

		if none {
			out.NoneScore += r.noneWeight() * b.Weight
		}
	}

	var can []int
	for i, score := range out.Scores {
		if score > out.NoneScore && r.supported(support[i], out.Cast) && r.consented(ballots, i) {
			can = append(can, i)
		}
	}

	slices.SortStableFunc(can, func(a, b int) int { return cmp.Compare(out.Scores[b], out.Scores[a]) })
	places := r.places()
	if len(can) <= places || out.Scores[can[places]] < out.Scores[can[places-1]] {
		out.Order = can[:min(places, len(can))]
		out.Winners = slices.Sorted(slices.Values(out.Order))
		return
	}

	last := out.Scores[can[places-1]]
	for _, i := range can { // more options are level at the last place than it has room for
		switch {
		case out.Scores[i] > last:
			out.Winners = append(out.Winners, i)
		case out.Scores[i] == last:
			out.Tied = append(out.Tied, i)
		}
	}

	slices.Sort(out.Winners)
	slices.Sort(out.Tied)
}

// consented reports whether each side whose consent is required approves of an option with at least half of its
// ballots. A side without ballots blocks nothing.
func (r Rule) consented(ballots []Ballot, option int) bool {
	for _, side := range r.Consent {
		approve, all := int64(0), int64(0)
		for _, b := range ballots {
			if b.Side == side {
				all += b.Weight
				if b.Marks[option] > 0 {
					approve += b.Weight
				}
			}
		}

		if 2*approve < all {
			return false
		}
	}

	return true
}
