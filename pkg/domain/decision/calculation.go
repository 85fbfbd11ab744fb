package decision

import (
	"maps"
	"slices"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Calculation shows whether a subset of the voters, such as the service users, has enough voting weight to reach one
// threshold of the rule. It ignores the actual ballots, and assumes that nobody who is present abstains.
type Calculation struct {
	// Of lists the stakeholder groups whose votes count toward the threshold. It is empty if all votes count.
	Of []string
	// Votes, Needed and All are voting weights. For example, if the voters under study hold 4 of 10 votes and a
	// majority is required, Votes is 4, Needed is 6 and All is 10.
	Votes, Needed, All uint64
	// People is the size of the smallest rival bloc. For example, 3 means that any 3 of the other voters in
	// Constituency can reach the threshold without help. It is 0 if no constituency has enough voters.
	People int
	// Constituency is the code of the stakeholder group that needs the fewest voters to reach the threshold alone.
	Constituency string
	// Have is a voting weight: the sum of the n smallest weights in Constituency, where n is the field People.
	Have uint64
}

// Calculations returns, for each threshold of the rule, the voting weight that a subset of the voters has (Votes), the
// weight required (Needed) and the total weight (All). subset holds indexes into p.Voters. It returns nil for a
// multi-option vote.
func (p *Poll) Calculations(subset []int) (calculations []Calculation) {
	method := p.rule.GetMethod()
	if p.rule == nil || AmongOptions(method) {
		return nil
	}

	if method == eventv1.Method_METHOD_SOLE {
		switch {
		case slices.Contains(subset, p.soleDeciderIndex):
			return []Calculation{{Votes: 1, Needed: 1, All: 1}}
		case p.soleDeciderIndex >= 0:
			constituency := p.Voters[p.soleDeciderIndex].Constituency
			return []Calculation{{Needed: 1, All: 1, People: 1, Constituency: constituency, Have: 1}}
		}
		return nil
	}

	for _, threshold := range p.thresholds {
		calculations = append(calculations, p.compareWithThreshold(threshold, subset))
	}

	return calculations
}

func (p *Poll) compareWithThreshold(threshold pollThreshold, subset []int) Calculation {
	comparison := Calculation{Of: threshold.constituencies}
	otherWeights := map[string][]uint64{}
	for i, voter := range p.Voters {
		isCounted := voter.Here || threshold.base == eventv1.Base_BASE_MEMBERS
		if !threshold.countsVoter[i] || !isCounted {
			continue
		}
		comparison.All += voter.Weight
		if slices.Contains(subset, i) {
			comparison.Votes += voter.Weight
		} else if voter.Here {
			otherWeights[voter.Constituency] = append(otherWeights[voter.Constituency], voter.Weight)
		}
	}

	comparison.Needed = threshold.neededWeight(comparison.All)

	for _, code := range slices.Sorted(maps.Keys(otherWeights)) {
		voterCount, weight := enoughVoters(otherWeights[code], comparison.Needed)
		if voterCount > 0 && (comparison.People == 0 || voterCount < comparison.People) {
			comparison.People, comparison.Constituency, comparison.Have = voterCount, code, weight
		}
	}

	return comparison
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
