package disclosure

// This file decides which counts of one vote an evaluator may read (figures.md, "What evaluators read"). Evaluators
// know who took part, so the absence of a count must not reveal what the count would have revealed. Figures, for the
// public, starts from these counts.

// Counts are the counts of one vote that an evaluator may read.
type Counts struct {
	// Total: the numbers of votes for, against and abstained.
	Total bool
	// Sides: the same numbers by constituency.
	Sides bool
}

// ForEvaluators withholds a count if all voters, or all but one, chose the same. If it withheld a count only when all
// did, its absence would reveal each choice.
func (v Vote) ForEvaluators(threshold int) Counts {
	total := !v.Weighted && v.All.voters() >= threshold && !v.All.almostUnanimous()
	return Counts{total, total && Tallies(v.Parts, threshold)}
}

// almostUnanimous reports whether all voters, or all but one, chose the same.
func (t Tally) almostUnanimous() bool { return max(t.For, t.Against, t.Abstain) >= t.voters()-1 }

// Open reports whether the total leaves open what most voters in a group of this size wanted.
func (t Tally) Open(group int) bool {
	// Whether most of the group can have chosen own: as many of its voters as possible did, and as few as possible
	// chose the other.
	canPrefer := func(own, other int) bool {
		own = min(own, group)
		return own > max(0, min(group-own-t.Abstain, other))
	}
	return canPrefer(t.For, t.Against) && canPrefer(t.Against, t.For)
}
