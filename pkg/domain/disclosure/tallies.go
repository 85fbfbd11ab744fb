package disclosure

// Tally is how one constituency voted, by head.
type Tally struct{ For, Against, Abstain int }

func (t Tally) voters() int { return t.For + t.Against + t.Abstain }

// Unanimous reports whether all voters chose the same, so that the total reveals each choice.
func (t Tally) Unanimous() bool {
	n := t.voters()
	return t.For == n || t.Against == n || t.Abstain == n
}

// Tallies reports whether the tallies by constituency of one vote may be shown: each constituency has at least
// threshold voters, and in none all or all but one chose the same. Either all are shown or none, because the total is
// public: a single missing tally would be the difference.
func Tallies(byConstituency map[string]Tally, threshold int) bool {
	for _, t := range byConstituency {
		if t.voters() < threshold || t.almostUnanimous() {
			return false
		}
	}
	return len(byConstituency) > 0
}
