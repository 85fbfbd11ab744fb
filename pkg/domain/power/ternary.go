package power

import (
	"math/big"
	"slices"
)

// maxTallies limits how many combinations of yes, no and abstain counts the function Ternary examines, so that it takes
// two or three seconds at most.
const maxTallies = 1 << 24

// Ternary computes voting power when abstaining is a third way to vote (Felsenthal & Machover 1997). A profile is one
// way in which all other voters can vote yes, no or abstain. A voter is critical in a profile if their yes and their no
// give different outcomes. Ternary returns the number of profiles in which one voter of voterType is critical, and the
// number of all profiles, 3^(voters-1). Their ratio is that voter's power.
//
// counts[t] is the number of voters of type t. outcome gets the numbers of yes, no and abstaining voters of each type,
// and must not keep or change its arguments. It need not be monotone: under a quorum of votes cast, a no can carry a
// proposal that would fail if the voter stayed away.
//
// Ternary calls outcome twice for each distinct profile; their number is the product of (c+1)(c+2)/2 over the other
// voters' counts c. Errors: power/no-such-player (no voter of that type), power/negative-count, power/too-large (more
// than 2^24 distinct profiles).
//
// Deprecated: Tavolo does not call it.
func Ternary(
	counts []int, outcome func(yes, no, abstain []int) bool, voterType int,
) (critical, profiles *big.Int, err error) {
	if voterType < 0 || voterType >= len(counts) || counts[voterType] == 0 {
		return nil, nil, refuse(CodeNoSuchPlayer, "no voter of type %d; ask about a type that has voters", voterType)
	}

	others := slices.Clone(counts)
	others[voterType]--

	otherVoters := 0
	tallyCount := 1.0 // number of different yes/no/abstain tallies; a float, because the product can be huge
	for t, count := range counts {
		if count < 0 {
			return nil, nil, refuse(CodeNegativeCount, "type %d has %d voters; counts are 0 or more", t, count)
		}
		otherVoters += others[t]
		tallyCount *= (float64(others[t]) + 1) * (float64(others[t]) + 2) / 2
	}

	if tallyCount > maxTallies {
		return nil, nil, refuse(CodeTooLarge, "%.0f different profiles of yes, no and abstain, at most %d are "+
			"counted; join the types the rule does not tell apart", tallyCount, maxTallies)
	}

	counter := yesNoAbstainCounter{otherVotersByType: others, passes: outcome, voterType: voterType,
		decidingCases: new(big.Int),
		yes:           make([]int, len(counts)), no: make([]int, len(counts)), abstain: make([]int, len(counts))}
	counter.count(0, big.NewInt(1))

	profiles = new(big.Int).Exp(big.NewInt(3), big.NewInt(int64(otherVoters)), nil)
	return counter.decidingCases, profiles, nil
}

// yesNoAbstainCounter counts the cases in which one voter decides a vote that allows abstention. Interchangeable voters
// have the same type, and all slices are indexed by that type.
type yesNoAbstainCounter struct {
	// otherVotersByType has the number of voters of each type, without the voter whose power is measured.
	otherVotersByType []int
	// passes reports whether a proposal passes, given the yes, no and abstain counts for each type of voter.
	passes           func(yes, no, abstain []int) bool
	voterType        int
	yes, no, abstain []int
	// decidingCases counts the combinations of the others' ballots in which the voter decides the outcome.
	decidingCases *big.Int
}

// count recursively tries every way to split the other voters into yes, no and abstain, starting at voter type t. ways
// is the number of ballot combinations behind the splits of the earlier types. If one more vote would decide the
// outcome of a complete split, count adds ways to c.decidingCases.
func (c *yesNoAbstainCounter) count(t int, ways *big.Int) {
	if t == len(c.otherVotersByType) {
		if c.voteChangesOutcome() {
			c.decidingCases.Add(c.decidingCases, ways)
		}
		return
	}

	votersOfType := int64(c.otherVotersByType[t])
	// withYes is ways * C(votersOfType, yes), and withNo is withYes * C(votersOfType-yes, no). Each loop updates its
	// binomial coefficient with C(m, k+1) = C(m, k) * (m-k) / (k+1).
	withYes, withNo, factor := new(big.Int).Set(ways), new(big.Int), new(big.Int)
	for yes := int64(0); yes <= votersOfType; yes++ {
		withNo.Set(withYes)
		for no := int64(0); no <= votersOfType-yes; no++ {
			c.yes[t], c.no[t], c.abstain[t] = int(yes), int(no), int(votersOfType-yes-no)
			c.count(t+1, withNo)
			withNo.Quo(withNo.Mul(withNo, factor.SetInt64(votersOfType-yes-no)), factor.SetInt64(no+1))
		}
		withYes.Quo(withYes.Mul(withYes, factor.SetInt64(votersOfType-yes)), factor.SetInt64(yes+1))
	}
}

// voteChangesOutcome reports whether one more yes and one more no give different outcomes. The extra vote comes from
// the voter whose power is measured, and is added to the current counts of all other voters.
func (c *yesNoAbstainCounter) voteChangesOutcome() bool {
	c.yes[c.voterType]++
	passesWithExtraYes := c.passes(c.yes, c.no, c.abstain)
	c.yes[c.voterType]--
	c.no[c.voterType]++
	passesWithExtraNo := c.passes(c.yes, c.no, c.abstain)
	c.no[c.voterType]--
	return passesWithExtraYes != passesWithExtraNo
}
