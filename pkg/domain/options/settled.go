package options

import (
	"cmp"
	"math/big"
	"slices"
)

// This file defines when a side changes nothing, and counts exactly how often that is, for One and Approval.
//
// Whatever the side marks, the score of an option depends on two things only: whether the side marked it, and whether
// the side chose none of these. So a result is settled if no single mark and no empty ballot of the side changes it:
// then no other ballot does. That is the case if
//   - as many options as there are places pass without the side, even if the side chooses none of these, and
//     lead every other option by more than the side weighs; or
//   - fewer options pass in this way, and none of the others would pass with the side's support.
//
// To pass, an option must lead none of these, and have the required support and consent. A tie is never settled.

// maxExactEffort limits the steps of an exact count, so that it takes about half a second at most: a live meeting
// waits for a dozen such counts when a vote opens. Each side whose consent is required multiplies the steps by its
// number of people.
const maxExactEffort = 2_000_000

// The cost of one step of an exact count, in steps of an estimate.
const (
	approvalStepCost = 15
	oneStepCost      = 150
)

// player is one of the others, or several who vote alike. Each of their possible ballots is equally likely.
type player struct {
	weight int64
	side   int // index in Rule.Consent, or len(Rule.Consent) for all other sides
}

// playerClass is the players with the same weight and the same side.
type playerClass struct {
	player
	players int
}

// electorate has the voters in the form that the counts use.
type electorate struct {
	rule               Rule
	classes            []playerClass
	players            int
	weight             int64   // total weight of the players
	sideWeight         int64   // weight of the side whose power is counted
	requiredSupport    int64   // support that a winner needs
	sideConsentWeights []int64 // weight of that side within each side in Rule.Consent
	consentWeights     []int64 // total weight of each side in Rule.Consent
	steps              int     // effort of the count so far, in steps of an estimate
}

// exactShare returns the power as a fraction, or nil if it is not counted exactly, and the steps that this took.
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

	possibleBallots := big.NewInt(int64(r.Options) + 1)
	var settled *big.Int
	switch {
	case r.Method == Approval:
		possibleBallots.Lsh(big.NewInt(1), uint(r.Options))
		settled = e.settledByApproval()
	case len(e.classes) <= 1:
		settled = e.settledByOne()
	default:
		settled = e.settledByOneWeighted()
	}

	if settled == nil {
		return nil, e.steps
	}

	profiles := possibleBallots.Exp(possibleBallots, big.NewInt(int64(e.players)), nil)
	return new(big.Rat).SetFrac(settled.Sub(profiles, settled), profiles), e.steps
}

// newElectorate combines voters with the same weight and side. ok is false if voters who vote alike belong to
// several sides, one of which has to consent.
func (r Rule) newElectorate(side []Voter, others [][]Voter) (e *electorate, ok bool) {
	e = &electorate{
		rule: r, sideConsentWeights: make([]int64, len(r.Consent)), consentWeights: make([]int64, len(r.Consent)),
	}

	sideIndex := func(v Voter) int {
		if i := slices.Index(r.Consent, v.Side); i >= 0 {
			return i
		}
		return len(r.Consent)
	}

	for _, v := range side {
		e.sideWeight += v.Weight
		if i := sideIndex(v); i < len(e.sideConsentWeights) {
			e.sideConsentWeights[i] += v.Weight
			e.consentWeights[i] += v.Weight
		}
	}

	count := map[player]int{}
	for _, group := range others {
		p := player{side: -1} // -1 until the first voter with a weight
		for _, v := range group {
			if v.Weight == 0 {
				continue
			}
			if i := sideIndex(v); p.side >= 0 && i != p.side {
				return e, false
			}
			p.side = sideIndex(v)
			p.weight += v.Weight
		}

		if p.weight == 0 { // without weight its choice does not matter
			continue
		}

		count[p]++
		e.players++
		e.weight += p.weight
		if p.side < len(e.consentWeights) {
			e.consentWeights[p.side] += p.weight
		}
	}

	for p, n := range count {
		e.classes = append(e.classes, playerClass{player: p, players: n})
	}

	slices.SortFunc(e.classes, func(a, b playerClass) int {
		return cmp.Or(cmp.Compare(a.side, b.side), cmp.Compare(a.weight, b.weight))
	})
	e.requiredSupport = r.requiredSupport(e.weight + e.sideWeight)
	return e, true
}

// requiredSupport returns the weight that a winner needs, if cast is the weight of all ballots.
func (r Rule) requiredSupport(cast int64) int64 {
	if r.MinSupport.Of == 0 {
		return 0
	}
	return (cast*r.MinSupport.Num + r.MinSupport.Of - 1) / r.MinSupport.Of
}

// resultIsFixed reports whether a side with sideWeight cannot change the result, if no consent is required. scores are
// in descending order.
func resultIsFixed(scores []int64, noneScore, sideWeight, requiredSupport int64, places int) bool {
	passesAnyway := func(score int64) bool { return score > noneScore+sideWeight && score >= requiredSupport }
	certainWinners := 0
	for certainWinners < min(places, len(scores)) && passesAnyway(scores[certainWinners]) {
		certainWinners++
	}

	switch {
	case certainWinners == len(scores):
		return true
	case certainWinners == places:
		return scores[certainWinners-1]-scores[certainWinners] > sideWeight
	}

	return scores[certainWinners]+sideWeight <= max(noneScore, requiredSupport-1)
}

// binomials returns the binomial coefficients choose[n][k], which are 0 for k > n.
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
