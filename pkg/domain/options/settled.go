package options

import (
	"cmp"
	"math/big"
	"slices"
)

// This file counts exactly how often the examined voters (the side) cannot change the result, for the methods One and
// Approval. A combination of the other voters' ballots in which they cannot is called a settled profile.
//
// The side affects an option in only two ways: by marking it, or by choosing "none of these". So if neither a single
// mark nor an empty ballot from the side changes the result, no other ballot does. That is the case if
//   - as many options as there are places pass even if the side chooses "none of these", and lead every other option by
//     more than the side's weight; or
//   - fewer options pass in this way, and no other option would pass even with the side's support.
//
// To pass, an option must be ahead of "none of these", and have the required support and consent. A tie is never
// settled.

// maxExactSteps limits one exact computation of voting power to about half a second, because a live meeting waits for a
// dozen such computations when a vote opens. The steps grow quickly if constituencies must consent: each multiplies
// them by its number of people.
const maxExactSteps = 2_000_000

// The cost of one step of an exact count, in the unit of Power.Steps, for an approval vote and a single-choice vote.
const (
	approvalStepCost     = 15
	singleChoiceStepCost = 150
)

// player is one voter, or a bloc that votes alike, other than the voters whose power is being computed.
type player struct {
	weight       int64
	constituency int // index of its constituency in Rule.Consent, or len(Rule.Consent) if not listed
}

// playerClass stands for several players with the same weight and constituency.
type playerClass struct {
	player
	players int // how many there are
}

// electorate is the input of an exact computation of voting power. The "side" is the set of voters whose power is
// computed, and the "players" are all other voters.
type electorate struct {
	rule               Rule
	classes            []playerClass // the players, grouped by weight and constituency
	players            int           // number of players
	weight             int64         // total weight of the players
	sideWeight         int64         // total weight of the voters whose power is computed
	requiredSupport    int64         // weight that an option needs to win
	sideConsentWeights []int64       // sideWeight, split by the constituencies in Rule.Consent
	consentWeights     []int64       // total weight of each constituency of Rule.Consent
	steps              int           // effort of the count so far, in the unit of Power.Steps
}

// exactShare returns the exact power of the voters in side: the share of the others' ballot combinations in which side
// can change the result. It also returns the steps spent. share is nil if the method has no exact computation, or the
// electorate is too large or too complex for one.
func (r Rule) exactShare(side []Voter, others [][]Voter) (share *big.Rat, steps int) {
	if r.Method != One && r.Method != Approval {
		return nil, 0
	}

	e, ok := r.newElectorate(side, others)
	if !ok || e.players+len(side) > VotersMax {
		return nil, 0
	}
	if e.sideWeight == 0 {
		return new(big.Rat), 0
	}

	possibleBallots := big.NewInt(int64(r.Options) + 1) // one of the options, or none
	var unchangeable *big.Int
	switch {
	case r.Method == Approval:
		possibleBallots.Lsh(big.NewInt(1), uint(r.Options)) // any subset of the options
		unchangeable = e.countUnchangeableApproval()
	case len(e.classes) <= 1:
		unchangeable = e.countUnchangeableEqualWeights()
	default:
		unchangeable = e.countUnchangeableWeighted()
	}

	if unchangeable == nil { // the count gave up
		return nil, e.steps
	}

	combinations := possibleBallots.Exp(possibleBallots, big.NewInt(int64(e.players)), nil)
	changeable := new(big.Int).Sub(combinations, unchangeable)
	return new(big.Rat).SetFrac(changeable, combinations), e.steps
}

// newElectorate prepares the exact computation of the power of the voters in side. Each element of others is a group
// that votes alike, and becomes one player. Players with the same weight and constituency form a class.
func (r Rule) newElectorate(side []Voter, others [][]Voter) (e *electorate, ok bool) {
	e = &electorate{
		rule: r, sideConsentWeights: make([]int64, len(r.Consent)), consentWeights: make([]int64, len(r.Consent)),
	}

	constituencyIndex := func(v Voter) int {
		if i := slices.Index(r.Consent, v.Side); i >= 0 {
			return i
		}
		return len(r.Consent) // shared by all constituencies whose consent is not required
	}

	for _, v := range side {
		e.sideWeight += v.Weight
		if i := constituencyIndex(v); i < len(e.sideConsentWeights) {
			e.sideConsentWeights[i] += v.Weight
			e.consentWeights[i] += v.Weight
		}
	}

	countByPlayer := map[player]int{}
	for _, group := range others {
		p := player{constituency: -1} // -1 until the first voter with a weight
		for _, v := range group {
			if v.Weight == 0 {
				continue
			}
			if i := constituencyIndex(v); p.constituency >= 0 && i != p.constituency {
				return e, false // the exact counts cannot handle a group that spans constituencies
			}
			p.constituency = constituencyIndex(v)
			p.weight += v.Weight
		}

		if p.weight == 0 { // a player without weight cannot affect the result
			continue
		}

		countByPlayer[p]++
		e.players++
		e.weight += p.weight
		if p.constituency < len(e.consentWeights) {
			e.consentWeights[p.constituency] += p.weight
		}
	}

	for p, n := range countByPlayer {
		e.classes = append(e.classes, playerClass{player: p, players: n})
	}

	slices.SortFunc(e.classes, func(a, b playerClass) int {
		return cmp.Or(cmp.Compare(a.constituency, b.constituency), cmp.Compare(a.weight, b.weight))
	})
	e.requiredSupport = r.requiredSupport(e.weight + e.sideWeight)
	return e, true
}

// requiredSupport returns the weight that an option needs to reach r.MinSupport, if cast is the total weight of all
// ballots.
func (r Rule) requiredSupport(cast int64) int64 {
	if r.MinSupport.Of == 0 {
		return 0
	}
	numerator, denominator := r.MinSupport.Num, r.MinSupport.Of
	return (cast*numerator + denominator - 1) / denominator // rounded up
}

// resultIsFixed reports whether additional votes of extraWeight cannot change the result. scores has the options'
// scores so far in descending order, and noneScore the score of "none of these". places is the maximum number of
// winners. It assumes that no constituency's consent is required.
func resultIsFixed(scores []int64, noneScore, extraWeight, requiredSupport int64, places int) bool {
	passesAnyway := func(score int64) bool { return score > noneScore+extraWeight && score >= requiredSupport }
	certainWinners := 0
	for certainWinners < min(places, len(scores)) && passesAnyway(scores[certainWinners]) {
		certainWinners++
	}

	if certainWinners == len(scores) {
		return true
	}

	runnerUpScore := scores[certainWinners]
	if certainWinners == places { // all places are taken, so the last winner's lead must be safe
		return scores[certainWinners-1]-runnerUpScore > extraWeight
	}

	// A place is free, so the runner-up must fail even with the additional votes.
	highestFailingScore := max(noneScore, requiredSupport-1)
	return runnerUpScore+extraWeight <= highestFailingScore
}

// binomials returns a table of the binomial coefficients choose[n][k] for n and k up to largest. Entries with k > n are
// 0.
func binomials(largest int) [][]*big.Int {
	choose := make([][]*big.Int, largest+1)
	for n := range choose {
		choose[n] = make([]*big.Int, largest+1)
		for k := range choose[n] {
			choose[n][k] = new(big.Int)
			if k <= n {
				choose[n][k].Binomial(int64(n), int64(k))
			}
		}
	}

	return choose
}
