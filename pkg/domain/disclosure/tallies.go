package disclosure

// Tally is the number of people who voted for, voted against and abstained, regardless of their weights.
type Tally struct{ For, Against, Abstain int }

func (t Tally) voters() int { return t.For + t.Against + t.Abstain }

// CanShowTallies reports whether a vote's tallies per constituency (stakeholder group) may be shown. Each constituency
// must have at least threshold voters, and must not be unanimous or unanimous but for one voter. If one constituency
// fails, none is shown, because its tally could be computed from the public total.
func CanShowTallies(byConstituency map[string]Tally, threshold int) bool {
	for _, t := range byConstituency {
		if t.voters() < threshold || t.almostUnanimous() {
			return false
		}
	}
	return len(byConstituency) > 0
}

// revealsNonMembership reports whether the tallies per constituency would reveal that a voter is not in a certain
// constituency. Members see open ballots by name. So if Ada voted against and no service user did, they learn that Ada
// is not a service user.
func revealsNonMembership(total Tally, byConstituency map[string]Tally) bool {
	for _, group := range byConstituency {
		onlyOthersVotedFor := group.For == 0 && total.For > 0
		onlyOthersVotedAgainst := group.Against == 0 && total.Against > 0
		onlyOthersAbstained := group.Abstain == 0 && total.Abstain > 0
		if onlyOthersVotedFor || onlyOthersVotedAgainst || onlyOthersAbstained {
			return true
		}
	}
	return false
}
