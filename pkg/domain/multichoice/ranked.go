package multichoice

import "slices"

// This file counts a ranked vote for one place by the Schulze method, with winning votes as the strength of a majority.
// It compares the options head to head. An option wins if no other option beats it through a stronger chain of
// majorities than the chain in the opposite direction.

// rank returns the rank of an option on the ballot, where 1 is the best. The index after the last option stands for
// "none of these".
func (b Ballot) rank(option int) int {
	rank := b.None
	if option < len(b.Marks) {
		rank = b.Marks[option]
	} else if rank == 0 && b.isEmpty() { // an empty ballot ranks "none of these" first
		return 1
	}

	if rank == 0 {
		// Unranked options come after the last valid rank, which is len(b.Marks)+1.
		return len(b.Marks) + 2
	}
	return rank
}

func (b Ballot) isEmpty() bool {
	return !slices.ContainsFunc(b.Marks, func(mark int) bool { return mark > 0 })
}

func addPreferences(beats [][]int64, b Ballot) {
	var ranks [Most + 1]int
	for i := range beats {
		ranks[i] = b.rank(i)
	}

	for i := range beats {
		for j := range beats {
			if ranks[i] < ranks[j] {
				beats[i][j] += b.Weight
			}
		}
	}
}

func newMatrix(n int) [][]int64 {
	rows := make([][]int64, n)
	cells := make([]int64, n*n)
	for i := range rows {
		rows[i] = cells[i*n : (i+1)*n]
	}
	return rows
}

func (r Rule) countSchulze(ballots []Ballot, result *Result) {
	noneIndex := r.Options
	result.Beats = newMatrix(r.Options + 1)
	for _, b := range ballots {
		addPreferences(result.Beats, b)
	}

	winners := unbeaten(result.Beats)
	if slices.Contains(winners, noneIndex) {
		return // "none of these" wins or ties, so nothing is adopted
	}

	var eligible []int
	for _, w := range winners {
		if r.hasMinSupport(r.rankedSupport(ballots, w), result.Cast) {
			eligible = append(eligible, w)
		}
	}

	if len(eligible) > 1 {
		result.Tied = eligible
	} else {
		result.Winners = eligible
	}
}

func (r Rule) rankedSupport(ballots []Ballot, option int) (weight int64) {
	for _, b := range ballots {
		if noneRank := b.rank(r.Options); b.rank(option) < noneRank {
			weight += b.Weight
		}
	}
	return weight
}

// unbeaten returns the Schulze winners: the options that no other option beats through a stronger chain of majorities.
// It finds the strongest chains with the Floyd-Warshall algorithm.
func unbeaten(pairwiseVotes [][]int64) (winners []int) {
	optionCount := len(pairwiseVotes)
	strength := newMatrix(optionCount) // [i][j]: the weakest majority in the strongest chain from option i to j
	for i := range optionCount {
		for j := range optionCount {
			if pairwiseVotes[i][j] > pairwiseVotes[j][i] {
				strength[i][j] = pairwiseVotes[i][j]
			}
		}
	}

	for via := range optionCount {
		for i := range optionCount {
			if i == via {
				continue
			}
			for j := range optionCount {
				if j != via && j != i {
					strength[i][j] = max(strength[i][j], min(strength[i][via], strength[via][j]))
				}
			}
		}
	}

	for i := range optionCount {
		isUnbeaten := true
		for j := range optionCount {
			isUnbeaten = isUnbeaten && strength[i][j] >= strength[j][i]
		}
		if isUnbeaten {
			winners = append(winners, i)
		}
	}

	return winners
}
