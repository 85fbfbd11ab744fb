package options

// This file compares the options in pairs: the method of Schulze, with winning votes. An option wins if no other has
// a stronger chain of majorities over it than it has over the other.

// place returns the place of an option in an order, behind all others if it has none. The last number is none of
// these, which has the first place on an empty ballot.
func (b Ballot) place(option int) int {
	last := len(b.Marks) + 2
	at := b.None
	if option < len(b.Marks) {
		at = b.Marks[option]
	} else if at == 0 && b.empty() {
		return 1
	}

	if at == 0 {
		return last
	}

	return at
}

func (b Ballot) empty() bool {
	for _, m := range b.Marks {
		if m > 0 {
			return false
		}
	}
	return true
}

// compare adds the weight of a ballot to each pair in which it prefers the first option to the second.
func compare(beats [][]int64, b Ballot, weight int64) {
	places := make([]int, len(beats))
	for i := range places {
		places[i] = b.place(i)
	}

	for i := range beats {
		for j := range beats {
			if places[i] < places[j] {
				beats[i][j] += weight
			}
		}
	}
}

func table(n int) [][]int64 {
	rows := make([][]int64, n)
	all := make([]int64, n*n)
	for i := range rows {
		rows[i] = all[i*n : (i+1)*n]
	}
	return rows
}

func (r Rule) schulze(ballots []Ballot, out *Result) {
	out.Beats = table(r.Options + 1)
	for _, b := range ballots {
		compare(out.Beats, b, b.Weight)
	}

	winners := strongest(out.Beats)
	for _, w := range winners {
		if w == r.Options {
			return // none of these wins, or is level
		}
	}

	var can []int
	for _, w := range winners {
		if r.supported(r.ranked(ballots, w), out.Cast) {
			can = append(can, w)
		}
	}

	if len(can) > 1 {
		out.Tied = can
	} else {
		out.Winners = can
	}
}

// ranked returns the weight of the ballots that put an option before none of these.
func (r Rule) ranked(ballots []Ballot, option int) (weight int64) {
	for _, b := range ballots {
		if b.place(option) < b.place(r.Options) {
			weight += b.Weight
		}
	}
	return weight
}

// strongest returns the options that no other beats by a stronger chain.
func strongest(beats [][]int64) (winners []int) {
	n := len(beats)
	chain := table(n)
	for i := range n {
		for j := range n {
			if beats[i][j] > beats[j][i] {
				chain[i][j] = beats[i][j]
			}
		}
	}

	for k := range n {
		for i := range n {
			if i == k {
				continue
			}
			for j := range n {
				if j != k && j != i {
					chain[i][j] = max(chain[i][j], min(chain[i][k], chain[k][j]))
				}
			}
		}
	}

	for i := range n {
		wins := true
		for j := range n {
			wins = wins && chain[i][j] >= chain[j][i]
		}
		if wins {
			winners = append(winners, i)
		}
	}

	return winners
}
