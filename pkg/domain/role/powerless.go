package role

import (
	"cmp"
	"slices"
	"sort"

	"tavolo/pkg/domain/multichoice"
)

// This file implements rule 8 for decisions among several options: can a party change the result at all? One search
// for the answer can take a tenth of a second or more, so the people of a case share a few searches.

// powerlessAmongOptions reports whether a person or a group cannot change the result of a vote among several options.
// It tests this twice: with everyone who may vote, and with only the people who voted. If only the second test finds
// power, it returns false and adds the flag power_by_participation.
func (f *roleFacts) powerlessAmongOptions() bool {
	if !f.input.isPowerlessAmongOptions(f.actualVoters, wholeElectorate) {
		return false
	}
	if f.input.isPowerlessAmongOptions(f.actualVoters, onlyActualVoters) {
		return true
	}

	f.addFlag("power_by_participation")
	return false
}

// voterScope selects which other voters are considered when testing whether someone can change the result.
type voterScope int

const (
	wholeElectorate voterScope = iota
	onlyActualVoters
)

// voterCategory is a cache key for voters who differ only in weight, as far as their voting power is concerned.
type voterCategory struct {
	scope        voterScope
	constituency string // the voters' stakeholder group; "" if the rule needs no group's consent
}

// isPowerlessAmongOptions reports whether the given voters together certainly cannot change the result of a vote among
// several options, however the others vote. scope says whether the others include people who did not vote.
func (c *Case) isPowerlessAmongOptions(voters []int, scope voterScope) bool {
	if len(voters) != 1 || !c.weightDeterminesPower(voters[0], scope) {
		return c.provePowerless(voters, scope)
	}

	// Similar voters have no power up to a certain weight. Compute that weight once for each category of voter.
	category := c.categoryOf(voters[0], scope)
	if _, cached := c.maxPowerlessWeights[category]; !cached {
		putLazily(&c.maxPowerlessWeights, category, c.maxPowerlessWeight(category))
	}
	return c.blocWeights()[voters[0]] <= c.maxPowerlessWeights[category]
}

// weightDeterminesPower reports whether comparing the voter's weight with a threshold is enough to tell if they can
// change the result. If not, the caller must run the slow search provePowerless for this voter.
func (c *Case) weightDeterminesPower(voter int, scope voterScope) bool {
	if scope == onlyActualVoters && !c.hasCastBallot(voter) {
		return false
	}
	votesAlone := c.voterKinds()[voter].bloc == 0 // bloc is 0 for a voter who does not vote jointly with others
	// Joint voters may belong to different stakeholder groups, which matters if the rule needs a group's consent.
	return votesAlone || len(c.optionsRule().Consent) == 0
}

// categoryOf returns the cache key that the voter shares with all voters whose power differs only by weight. The
// voter's constituency (stakeholder group) is part of the key only if the rule requires some constituency's consent.
func (c *Case) categoryOf(voter int, scope voterScope) voterCategory {
	if len(c.optionsRule().Consent) == 0 {
		return voterCategory{scope: scope}
	}
	return voterCategory{scope: scope, constituency: c.poll().Voters[voter].CountsFor}
}

// maxPowerlessWeight returns the largest weight at which a voter of this category can never change the result, or -1 if
// all of them may have power. A lighter voter never has more power than a heavier voter, so it uses a binary search.
func (c *Case) maxPowerlessWeight(category voterCategory) int64 {
	var sampleVoters []int
	for i := range c.poll().Voters {
		if c.weightDeterminesPower(i, category.scope) && c.categoryOf(i, category.scope) == category {
			sampleVoters = append(sampleVoters, i)
		}
	}

	weights := c.blocWeights()
	slices.SortStableFunc(sampleVoters, func(a, b int) int { return cmp.Compare(weights[a], weights[b]) })
	sampleVoters = slices.CompactFunc(sampleVoters, func(a, b int) bool { return weights[a] == weights[b] })

	mayHavePower := func(n int) bool { return !c.provePowerless([]int{sampleVoters[n]}, category.scope) }
	if mayHavePower(0) { // usually even the lightest voter has power
		return -1
	}

	// The voters without power are at the start of the list. Find the last of them.
	lastPowerlessIndex := sort.Search(len(sampleVoters)-1, func(n int) bool { return mayHavePower(n + 1) })
	return weights[sampleVoters[lastPowerlessIndex]]
}

// blocWeights returns for each voter the total weight of their bloc, the people who vote jointly with them. A voter who
// votes independently is a bloc of size 1.
func (c *Case) blocWeights() []int64 {
	if c.blocWeightByVoter != nil {
		return c.blocWeightByVoter
	}

	blocCount, blocByVoter := c.poll().Contract(c.blocs()...)
	weightByBloc := make([]int64, blocCount)
	for i, v := range c.poll().Voters {
		weightByBloc[blocByVoter[i]] += int64(v.Weight)
	}
	for _, bloc := range blocByVoter {
		c.blocWeightByVoter = append(c.blocWeightByVoter, weightByBloc[bloc])
	}

	return c.blocWeightByVoter
}

// provePowerless reports whether the given voters together can never change the result of a vote among several options.
// scope says whether people who did not vote are considered. It uses no cache, and returns false if the search exceeds
// its work limit.
func (c *Case) provePowerless(voters []int, scope voterScope) bool {
	var isIncluded func(i int) bool
	if scope == onlyActualVoters {
		isIncluded = func(i int) bool { return c.hasCastBallot(i) || slices.Contains(voters, i) }
	}

	c.powerlessSearches++
	selectedVoters, others := c.splitVoters(voters, isIncluded)
	isPowerless, err := multichoice.PowerlessAmong(c.optionsRule(), selectedVoters, others)
	return err == nil && isPowerless
}

func (c *Case) hasCastBallot(voter int) bool {
	_, castOpenly := c.ballot(voter)
	return castOpenly || c.tookPartInSecret(c.poll().Voters[voter].Participant)
}

// decidesAlone reports whether voter i alone determines the result of a vote among several options. That is the case if
// all other voters together cannot change the result.
func (c *Case) decidesAlone(i int) bool {
	if _, cached := c.soleDeciders[i]; !cached {
		voterBloc, otherBlocs := c.splitVoters([]int{i}, nil)
		everyoneElse := slices.Concat(otherBlocs...)
		othersHaveNoPower, err := multichoice.PowerlessAmong(c.optionsRule(), everyoneElse, [][]multichoice.Voter{voterBloc})
		putLazily(&c.soleDeciders, i, err == nil && othersHaveNoPower)
	}
	return c.soleDeciders[i]
}
