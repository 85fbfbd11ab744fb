package power

import (
	"math/big"
	"slices"
)

// maxProfiles limits how many combinations of yes, no and abstain counts Ternary examines, so that it takes two or
// three seconds at most.
const maxProfiles = 1 << 24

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
	distinctProfiles := 1.0
	for t, count := range counts {
		if count < 0 {
			return nil, nil, refuse(CodeNegativeCount, "type %d has %d voters; counts are 0 or more", t, count)
		}
		otherVoters += others[t]
		distinctProfiles *= (float64(others[t]) + 1) * (float64(others[t]) + 2) / 2
	}

	if distinctProfiles > maxProfiles {
		return nil, nil, refuse(CodeTooLarge, "%.0f different profiles of yes, no and abstain, at most %d are "+
			"counted; join the types the rule does not tell apart", distinctProfiles, maxProfiles)
	}

	counter := ternaryCount{others: others, outcome: outcome, voterType: voterType, critical: new(big.Int),
		yes: make([]int, len(counts)), no: make([]int, len(counts)), abstain: make([]int, len(counts))}
	counter.count(0, big.NewInt(1))

	profiles = new(big.Int).Exp(big.NewInt(3), big.NewInt(int64(otherVoters)), nil)
	return counter.critical, profiles, nil
}

// ternaryCount holds the state of the enumeration in Ternary. All slices are indexed by voter type.
type ternaryCount struct {
	// others has the numbers of voters, not counting the voter whose power is measured.
	others []int
	// outcome reports whether a proposal passes with the given numbers of ballots.
	outcome          func(yes, no, abstain []int) bool
	voterType        int // the type of the voter whose power is measured
	yes, no, abstain []int
	// critical counts the combinations of the others' ballots in which the voter decides the outcome.
	critical *big.Int
}

// count recursively tries every split of the voters of type t, and of all later types, into yes, no and abstain. ways
// is the number of ballot combinations that give the splits already chosen for the earlier types. If the examined voter
// decides the outcome of a complete split, count adds ways to c.critical.
func (c *ternaryCount) count(t int, ways *big.Int) {
	if t == len(c.others) {
		if c.decides() {
			c.critical.Add(c.critical, ways)
		}
		return
	}

	n := int64(c.others[t])
	// withYes is ways * C(n, yes), and withNo is withYes * C(n-yes, no). Each loop updates its binomial coefficient
	// with C(m, k+1) = C(m, k) * (m-k) / (k+1).
	withYes, withNo, factor := new(big.Int).Set(ways), new(big.Int), new(big.Int)
	for yes := int64(0); yes <= n; yes++ {
		withNo.Set(withYes)
		for no := int64(0); no <= n-yes; no++ {
			c.yes[t], c.no[t], c.abstain[t] = int(yes), int(no), int(n-yes-no)
			c.count(t+1, withNo)
			withNo.Quo(withNo.Mul(withNo, factor.SetInt64(n-yes-no)), factor.SetInt64(no+1))
		}
		withYes.Quo(withYes.Mul(withYes, factor.SetInt64(n-yes)), factor.SetInt64(yes+1))
	}
}

// decides reports whether the outcome with the examined voter's yes differs from the outcome with their no, given the
// current counts of all other voters.
func (c *ternaryCount) decides() bool {
	c.yes[c.voterType]++
	ifYes := c.outcome(c.yes, c.no, c.abstain)
	c.yes[c.voterType]--
	c.no[c.voterType]++
	ifNo := c.outcome(c.yes, c.no, c.abstain)
	c.no[c.voterType]--
	return ifYes != ifNo
}
