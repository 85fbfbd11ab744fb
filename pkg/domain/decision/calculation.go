package decision

import (
	"maps"
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Calculation compares the voting weight of a set of voters with one threshold of the rule. It assumes that every voter
// present votes for or against, and does not depend on the actual ballots.
type Calculation struct {
	// Of lists the constituencies whose votes the threshold counts. It is empty if the threshold counts all voters.
	Of []string
	// Votes is the voting weight of the set of voters. Needed is the weight that reaches the threshold. All is the
	// total weight of which the threshold is a share.
	Votes, Needed, All uint64
	// People is how many other voters from a single constituency are always enough to reach the threshold on their own.
	// It is 0 if no constituency has enough voters.
	People int
	// Constituency is the code of the constituency to which People refers.
	Constituency string
	// Have is the smallest voting weight that any People voters from Constituency have together.
	Have uint64
}

// Calculations compares the voting weight of a set of voters with each threshold of the rule. subset holds the voters'
// indexes in p.Voters. It returns nil for a multi-option vote.
func (p *Poll) Calculations(subset []int) (calculations []Calculation) {
	method := p.rule.GetMethod()
	if p.rule == nil || AmongOptions(method) {
		return nil
	}

	if method == eventv1.Method_METHOD_SOLE { // one person decides alone, so there is only one vote
		switch {
		case slices.Contains(subset, p.soleDeciderIndex):
			return []Calculation{{Votes: 1, Needed: 1, All: 1}}
		case p.soleDeciderIndex >= 0: // one person outside the subset has that vote
			constituency := p.Voters[p.soleDeciderIndex].Constituency
			return []Calculation{{Needed: 1, All: 1, People: 1, Constituency: constituency, Have: 1}}
		}
		return nil
	}

	for _, threshold := range p.thresholds {
		calculations = append(calculations, p.calculate(threshold, subset))
	}

	return calculations
}

// calculate compares the voting weight of some voters with one threshold. subset holds their indexes in p.Voters.
func (p *Poll) calculate(threshold pollThreshold, subset []int) Calculation {
	calculation := Calculation{Of: threshold.constituencies}
	otherWeights := map[string][]uint64{} // weights of the voters present outside the subset, by constituency
	for i, voter := range p.Voters {
		isCounted := voter.Here || threshold.base == eventv1.Base_BASE_MEMBERS
		if !threshold.countsVoter[i] || !isCounted {
			continue
		}
		calculation.All += voter.Weight
		if slices.Contains(subset, i) {
			calculation.Votes += voter.Weight
		} else if voter.Here {
			otherWeights[voter.Constituency] = append(otherWeights[voter.Constituency], voter.Weight)
		}
	}

	calculation.Needed = threshold.neededWeight(calculation.All)

	// Find the constituency that reaches the threshold with the fewest other voters.
	for _, code := range slices.Sorted(maps.Keys(otherWeights)) {
		voterCount, weight := enoughVoters(otherWeights[code], calculation.Needed)
		isFewestSoFar := calculation.People == 0 || voterCount < calculation.People
		if voterCount > 0 && isFewestSoFar {
			calculation.People, calculation.Constituency, calculation.Have = voterCount, code, weight
		}
	}

	return calculation
}

// enoughVoters returns the smallest n such that any n of the weights add up to at least needed. total is the sum of the
// n smallest weights. Both results are 0 if all weights together are less than needed.
func enoughVoters(weights []uint64, needed uint64) (n int, total uint64) {
	for i, weight := range slices.Sorted(slices.Values(weights)) { // the smallest weights are the worst case
		total += weight
		if total >= needed {
			return i + 1, total
		}
	}
	return 0, 0
}
