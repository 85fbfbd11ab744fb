package role

import (
	"cmp"
	"slices"
	"sort"

	"tavolo/pkg/domain/options"
)

// This file implements rule 8 for decisions among several options: can a party change the result at all? One search
// for the answer can take a tenth of a second or more, so the people of a case share a few searches.

// powerlessAmongOptions reports whether the party cannot change the result of a vote among several options. The party
// must be powerless both in the whole electorate and among the people who actually voted. If only other people's
// absence gave it power, it gets the flag power_by_participation.
func (f *partyFacts) powerlessAmongOptions() bool {
	if !f.roleCase.isPowerlessAmongOptions(f.actualVoters, wholeElectorate) {
		return false
	}
	if f.roleCase.isPowerlessAmongOptions(f.actualVoters, actualTurnout) {
		return true
	}

	f.addFlag("power_by_participation")
	return false
}

// voterScope says which voters are included when a party's power is tested: everyone who may vote, or only those who
// did.
type voterScope int

const (
	wholeElectorate voterScope = iota // everyone who may vote
	actualTurnout                     // only those who cast a ballot
)

// powerlessKey is the key of Case.maxPowerlessWeights. Among voters with the same key, power depends only on weight.
type powerlessKey struct {
	scope        voterScope
	constituency string // "" unless the rule requires the consent of a constituency
}

// isPowerlessAmongOptions reports whether the given voters together certainly cannot change the result of a vote among
// several options, however the others vote.
func (c *Case) isPowerlessAmongOptions(voters []int, scope voterScope) bool {
	if len(voters) != 1 || !c.isJudgedByWeight(voters[0], scope) {
		return c.searchPowerless(voters, scope)
	}

	// For a single voter, it is enough to compare their weight with the largest powerless weight, which is cached.
	key := c.powerlessKey(voters[0], scope)
	if _, cached := c.maxPowerlessWeights[key]; !cached {
		putLazily(&c.maxPowerlessWeights, key, c.maxPowerlessWeight(key))
	}
	return c.playerWeights()[voters[0]] <= c.maxPowerlessWeights[key]
}

// isJudgedByWeight reports whether the voter's weight is enough to tell if they are powerless (see maxPowerlessWeight).
// Other voters need a search of their own.
func (c *Case) isJudgedByWeight(voter int, scope voterScope) bool {
	if scope == actualTurnout && !c.hasCastBallot(voter) {
		return false
	}
	// A bloc may span several constituencies, which matters if the rule requires the consent of one.
	votesAlone := c.voterKinds()[voter].bloc == 0
	return votesAlone || len(c.optionsRule().Consent) == 0
}

// powerlessKey returns the cache key for testing whether a voter is powerless. The voter's constituency matters only if
// the rule requires the consent of a constituency.
func (c *Case) powerlessKey(voter int, scope voterScope) powerlessKey {
	if len(c.optionsRule().Consent) == 0 {
		return powerlessKey{scope: scope}
	}
	return powerlessKey{scope: scope, constituency: c.poll().Voters[voter].Constituency}
}

// maxPowerlessWeight returns the largest weight of a powerless voter among the voters who match key, or -1 if none is
// powerless. A lighter voter never has more power than a heavier one, so it uses a binary search.
func (c *Case) maxPowerlessWeight(key powerlessKey) int64 {
	var voters []int // one for each weight, the lightest first
	for i := range c.poll().Voters {
		if c.isJudgedByWeight(i, key.scope) && c.powerlessKey(i, key.scope) == key {
			voters = append(voters, i)
		}
	}

	weights := c.playerWeights()
	slices.SortStableFunc(voters, func(a, b int) int { return cmp.Compare(weights[a], weights[b]) })
	voters = slices.CompactFunc(voters, func(a, b int) bool { return weights[a] == weights[b] })

	mayHavePower := func(n int) bool { return !c.searchPowerless([]int{voters[n]}, key.scope) }
	if mayHavePower(0) { // usually even the lightest voter has power
		return -1
	}

	// Find the voter just before the first one who may have power.
	heaviestPowerless := sort.Search(len(voters)-1, func(n int) bool { return mayHavePower(n + 1) })
	return weights[voters[heaviestPowerless]]
}

// playerWeights returns for each voter of the poll the total weight of their bloc, or their own weight if they are in
// no bloc.
func (c *Case) playerWeights() []int64 {
	if c.playerWeightCache != nil {
		return c.playerWeightCache
	}

	playerCount, playerOf := c.poll().Contract(c.blocs()...) // the voters of a bloc share one player number
	weightByPlayer := make([]int64, playerCount)
	for i, v := range c.poll().Voters {
		weightByPlayer[playerOf[i]] += int64(v.Weight)
	}
	for _, player := range playerOf {
		c.playerWeightCache = append(c.playerWeightCache, weightByPlayer[player])
	}

	return c.playerWeightCache
}

// searchPowerless reports whether the given voters together can never change the result of a vote among several
// options. It uses no cache, and returns false if the search exceeds its work limit.
func (c *Case) searchPowerless(voters []int, scope voterScope) bool {
	var isIncluded func(i int) bool
	if scope == actualTurnout {
		isIncluded = func(i int) bool { return c.hasCastBallot(i) || slices.Contains(voters, i) }
	}

	c.powerlessSearches++
	examined, others := c.splitVoters(voters, isIncluded)
	isPowerless, err := options.PowerlessAmong(c.optionsRule(), examined, others)
	return err == nil && isPowerless
}

// hasCastBallot reports whether a voter of the poll cast an open or a secret ballot.
func (c *Case) hasCastBallot(voter int) bool {
	_, castOpenly := c.ballot(voter)
	return castOpenly || c.tookPartInSecret(c.poll().Voters[voter].Participant)
}

// decidesAlone reports whether voter i decides a choice among options alone: all others together can change nothing.
func (c *Case) decidesAlone(i int) bool {
	if _, cached := c.soleDeciders[i]; !cached {
		voterBloc, otherBlocs := c.splitVoters([]int{i}, nil)
		everyoneElse := slices.Concat(otherBlocs...)
		arePowerless, err := options.PowerlessAmong(c.optionsRule(), everyoneElse, [][]options.Voter{voterBloc})
		putLazily(&c.soleDeciders, i, err == nil && arePowerless)
	}
	return c.soleDeciders[i]
}
