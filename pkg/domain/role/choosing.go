package role

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"sync"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/multichoice"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file computes the figures of a role (voting power, pivotality and success) for a decision among several options
// (docs/rules/choices.md). They have the same meaning as in a yes/no vote, but come from package multichoice.

// Flags of a Judgement whose figures are inexact or missing.
const (
	// PowerEstimated means that power was estimated from 1,024 random combinations of the other voters' ballots. The
	// standard error is at most 1.6 %.
	PowerEstimated = "power_estimated"
	// PivotalUniform warns that Judgement.Pivotal (could different ballots have changed the result?) is approximate. In
	// a ranked vote, only some alternative rankings are tried, and all members of a group get the same ranking.
	PivotalUniform = "pivotal_uniform"
	// PowerLater means that the voting power of a person or a group was skipped, because computing it would have taken
	// too long. In a large vote among options, a person's Judgement.Pivotal is missing too. To get these figures, call
	// Judge again without time limits: set Case.AllPower and clear Case.Hurried.
	PowerLater = "power_later"
)

// estimateSeed is the fixed seed of estimates, so that the same record always gives the same figures.
const estimateSeed = 20260101

func (c *Case) isMultiOption() bool { return len(c.Decision.Options) > 0 }

func (c *Case) optionsRule() multichoice.Rule {
	return decision.OptionsRule(c.Decision.Charter.GetRule(), len(c.Decision.Options))
}

// splitVoters prepares the voters for a computation of voting power. selected has the given voters and everyone who
// votes together with them (their blocs). others has one list for each remaining bloc or independent voter. If includes
// is not nil, voters for whom it returns false are left out.
func (c *Case) splitVoters(
	voters []int, includes func(i int) bool,
) (selected []multichoice.Voter, others [][]multichoice.Voter) {
	_, blocByVoter := c.poll().Contract(c.blocs()...)
	isSelectedBloc, positionByBloc := map[int]bool{}, map[int]int{}
	for _, i := range voters {
		isSelectedBloc[blocByVoter[i]] = true
	}

	for i, v := range c.poll().Voters {
		if includes != nil && !includes(i) {
			continue
		}

		voter := multichoice.Voter{Weight: int64(v.Weight), Side: v.CountsFor}
		if isSelectedBloc[blocByVoter[i]] {
			selected = append(selected, voter)
		} else {
			others = addToGroup(others, positionByBloc, blocByVoter[i], voter)
		}
	}

	return selected, others
}

// addToGroup appends the voters v to the group with the given key, or starts a new group at the end of groups. index
// maps each key to the position of its group, and is updated.
func addToGroup[K comparable](groups [][]multichoice.Voter, index map[K]int, key K, v ...multichoice.Voter) [][]multichoice.Voter {
	if i, seen := index[key]; seen {
		groups[i] = append(groups[i], v...)
		return groups
	}
	index[key] = len(groups)
	return append(groups, slices.Clone(v))
}

// powerAmongOptions returns the joint voting power of the given voters in a vote among several options. The result's
// share is nil if the computation was skipped to save time, or is too expensive even to estimate.
func (c *Case) powerAmongOptions(voters []int) optionPower {
	selectedVoters, others := c.splitVoters(voters, nil)
	return c.computeJointPower(selectedVoters, others)
}

// powerAmongConstituencies assumes that all other voters of the same constituency (stakeholder group) vote alike.
func (c *Case) powerAmongConstituencies(voters []int) optionPower {
	selectedVoters, otherBlocs := c.splitVoters(voters, nil)
	var constituencies [][]multichoice.Voter
	indexByConstituency := map[string]int{}
	for _, bloc := range otherBlocs {
		constituency := bloc[0].Side // a bloc counts for its first member's constituency
		constituencies = addToGroup(constituencies, indexByConstituency, constituency, bloc...)
	}

	return c.computeJointPower(selectedVoters, constituencies)
}

// computeJointPower returns the joint voting power of voters in a vote among several options. Each element of others is
// a bloc that votes alike. If c.Stop is closed or c has used up its time budget (maxPowerSteps), it skips the
// computation and marks the result as postponed.
func (c *Case) computeJointPower(voters []multichoice.Voter, others [][]multichoice.Voter) optionPower {
	rule := c.optionsRule()
	voters, others = normalizeVoters(rule, voters, others)
	key := fmt.Sprint(rule, voters, others)
	if result, cached := c.powerCache[key]; cached {
		return result
	}

	select {
	case <-c.Stop: // a nil channel is never ready
		return optionPower{postponed: true}
	default:
	}

	if c.powerSteps > maxPowerSteps && !c.AllPower {
		return optionPower{postponed: true}
	}

	result := processVotingPowerCache.getOrCompute(key, func() optionPower {
		votingPower, ok := multichoice.PowerAmong(rule, voters, others, multichoice.Seeded(estimateSeed))
		if !ok { // even an estimate would take too long
			return optionPower{steps: votingPower.Steps}
		}
		return optionPower{share: votingPower.Fraction(), estimated: votingPower.Exact == nil, steps: votingPower.Steps}
	})

	putLazily(&c.powerCache, key, result)
	// Count the steps even after a hit in the process-wide cache, so that reaching the limit does not depend on it.
	c.powerSteps += result.steps
	return result
}

const (
	// maxPowerSteps limits the computation of voting power for one vote among several options to about a second,
	// because responses wait for it. The unit is that of multichoice.Power.Steps.
	maxPowerSteps = 60_000_000
	// maxQuickSteps is the time budget for individual voters' figures if the caller cannot wait, in steps of about 20
	// ns. It applies separately to computing their power and to testing whether their ballots decided the result. It is
	// enough for a vote with only a few different weights.
	maxQuickSteps = 10_000_000
	// preparationStepsPerVoter is the time, in steps of about 20 ns, to sort and encode one voter before voting power
	// is computed.
	preparationStepsPerVoter = 50
)

func (c *Case) partyPower(partyID string) optionPower {
	if c.powerByPartyID == nil {
		c.powerByPartyID = map[string]optionPower{}
		c.pendingParties = slices.Clone(c.Parties())
		slices.SortStableFunc(c.pendingParties, groupsFirst)
	}

	// Always compute the parties in the same order, groups first. The same parties then fit into the work limit,
	// whichever party the caller asks for first.
	for {
		if result, computed := c.powerByPartyID[partyID]; computed || len(c.pendingParties) == 0 {
			return result
		}
		next := c.pendingParties[0]
		c.pendingParties = c.pendingParties[1:]
		c.powerByPartyID[next.Who] = c.computePartyPower(next)
	}
}

func (c *Case) computePartyPower(party Party) optionPower {
	facts := c.fillFacts(&roleFacts{}, party) // factsAbout would reuse a buffer that the caller still reads
	voters := facts.actualOrEligibleVoters()
	switch {
	case len(voters) == 0:
		return optionPower{}
	case party.Group:
		return c.powerAmongOptions(voters)
	}

	// Only a single person is left. Voters with the same properties have the same power, so these form the cache key.
	cacheKey := c.voterKinds()[voters[0]]
	cacheKey.isHere, cacheKey.isChair = false, false // power among options depends on neither
	if len(c.optionsRule().Consent) == 0 {           // no constituency has to consent, so membership does not matter
		cacheKey.constituency = ""
	}
	if cached, ok := c.powerByKind[cacheKey]; ok {
		return cached
	}
	// If the caller cannot wait, skip individuals once their time budget is spent or the vote is too large.
	if c.Hurried && (c.individualPowerSteps > maxQuickSteps || c.pivotalityTakesLong()) {
		return optionPower{postponed: true}
	}

	spentStepsBefore := c.powerSteps // computing time so far, in steps of about 20 ns
	result := c.powerAmongOptions(voters)
	sortingSteps := preparationStepsPerVoter * len(c.poll().Voters)
	c.individualPowerSteps += c.powerSteps - spentStepsBefore + sortingSteps
	putLazily(&c.powerByKind, cacheKey, result)

	return result
}

// pivotalityTakesLong reports whether it would exceed the time budget maxQuickSteps to find out which voters could have
// changed the result. That test recounts all ballots once for each alternative ballot of each voter.
func (c *Case) pivotalityTakesLong() bool {
	rule, ballots := c.optionsRule(), len(c.Decision.Ballots)
	choiceCount := rule.Options + 1
	alternativeBallots, costPerBallot := choiceCount, choiceCount
	if rule.Method == multichoice.Ranked {
		alternativeBallots *= 1 + max(1, rule.Places) // the test also tries ranking each winner last
		costPerBallot *= choiceCount                  // options are compared in pairs
	}

	recounts, stepsPerRecount := ballots*alternativeBallots, ballots*costPerBallot
	return recounts*stepsPerRecount > maxQuickSteps
}

// normalizeVoters returns copies of the voters in a canonical form that has the same voting power. Interchangeable
// voters then share one cache key and get the same result. Otherwise, 300 equal voters would need 300 separate
// estimates.
func normalizeVoters(
	rule multichoice.Rule, examined []multichoice.Voter, others [][]multichoice.Voter,
) ([]multichoice.Voter, [][]multichoice.Voter) {
	normalize := func(group []multichoice.Voter) []multichoice.Voter {
		group = slices.Clone(group)
		if len(rule.Consent) == 0 { // no constituency has to consent, so membership does not matter
			for i := range group {
				group[i].Side = ""
			}
		}
		slices.SortFunc(group, byWeight)
		return group
	}

	others = slices.Clone(others)
	for i := range others {
		others[i] = normalize(others[i])
	}

	slices.SortFunc(others, func(a, b []multichoice.Voter) int { return slices.CompareFunc(a, b, byWeight) })
	return normalize(examined), others
}

func byWeight(a, b multichoice.Voter) int {
	return cmp.Or(cmp.Compare(a.Weight, b.Weight), cmp.Compare(a.Side, b.Side))
}

func groupsFirst(a, b Party) int {
	switch {
	case a.Group == b.Group:
		return 0
	case a.Group:
		return -1
	}
	return 1
}

// optionPower is the voting power of a person or a group in a choice among options.
type optionPower struct {
	share     *big.Rat // share of ballot combinations in which these voters can change the result; nil if unknown
	estimated bool
	postponed bool // the computation was skipped to save time, so share is nil
	steps     int  // computing time, in steps of about 20 ns
}

// powerCache caches the voting power in votes among several options. The key encodes the rule and the voters, so
// different decisions can share an entry. An estimate takes about 30 ms, an exact figure for a large group up to half a
// second, and the same decisions are read repeatedly.
type powerCache struct {
	mu    sync.Mutex
	byKey map[string]optionPower
}

// maxCachedPowers is the maximum number of cached results, of about 300 bytes each. The cache is cleared when it is
// full.
const maxCachedPowers = 4096

// processVotingPowerCache caches voting power for all decisions that this process evaluates.
var processVotingPowerCache powerCache

func (m *powerCache) getOrCompute(key string, compute func() optionPower) optionPower {
	m.mu.Lock()
	p, cached := m.byKey[key]
	m.mu.Unlock()
	if cached {
		return p
	}

	p = compute() // without the lock; two callers may compute the same value

	m.mu.Lock()
	defer m.mu.Unlock()
	if m.byKey == nil || len(m.byKey) >= maxCachedPowers {
		m.byKey = map[string]optionPower{}
	}
	m.byKey[key] = p
	return p
}

// addMultiOptionPower sets j.Power and j.Pivotal for a person or a group in a vote among several options. Pivotal says
// whether their ballots could have changed the result. It adds flags if a figure was skipped to save time (PowerLater)
// or is approximate (PowerEstimated, PivotalUniform), and if the power is low (Weak).
func (f *roleFacts) addMultiOptionPower(j *Judgement) {
	power := f.input.partyPower(f.personOrGroup.Who)
	j.Power = power.share
	if power.postponed {
		f.addFlag(PowerLater)
	}
	if power.estimated {
		f.addFlag(PowerEstimated)
	}
	if power.share != nil && power.share.Cmp(weakPowerThreshold) < 0 {
		f.addFlag(Weak)
	}
	if f.decision.Charter.GetSecret() && len(f.actualVoters) > 0 {
		j.Pivotal = Suppressed
	}

	if len(f.actualVoters) == 0 || len(f.decision.Ballots) == 0 {
		return
	}

	if f.input.optionsRule().Method == multichoice.Ranked {
		f.addFlag(PivotalUniform) // the test below does not try every ranking
	}
	if f.input.Hurried && !f.personOrGroup.Group && f.input.pivotalityTakesLong() {
		return // the caller cannot wait; this person's power was postponed too, so PowerLater is already set
	}
	j.Pivotal = pivotalIf(f.isPivotalAmongOptions())
}

func (f *roleFacts) isPivotalAmongOptions() bool {
	countingRule, ballots, voterByBallot := f.decision.OptionBallots(f.poll)
	// The quorum must be met at the close (nil excludes nobody) and must not have been missed when voting opened.
	hadQuorum := f.poll.Quorate(nil) && !f.decision.ShortAtOpening
	isMember := make([]bool, len(f.poll.Voters))
	for _, i := range f.actualVoters {
		isMember[i] = true
	}
	isMemberBallot := func(ballot int) bool { return isMember[voterByBallot[ballot]] }
	return hadQuorum && multichoice.Pivotal(countingRule, ballots, isMemberBallot)
}

// successAmongOptions returns Strength.Success for a vote among options: "yes" if the person or group preferred the
// options that won, and "no" if not. It returns "" if there was no decision, or their ballots are missing or tied.
func (f *roleFacts) successAmongOptions() string {
	preferredOptions, known := f.winnersByOwnBallots()
	switch {
	case !known || f.outcome == eventv1.Outcome_OUTCOME_NO_DECISION:
		return ""
	case slices.Equal(preferredOptions, sorted(f.decision.Winners)):
		return "yes"
	}

	return "no"
}

// winnersByOwnBallots returns the sorted ids of the options that would have won if only the ballots of this person or
// group were counted. known is false if their ballots are missing, secret or tied.
func (f *roleFacts) winnersByOwnBallots() (ids []string, known bool) {
	if len(f.actualVoters) == 0 {
		return nil, false
	}

	countingRule, ballots, voterByBallot := f.decision.OptionBallots(f.poll)
	countingRule.Consent = nil // require no consent from other groups, because their ballots are left out
	var memberBallots []multichoice.Ballot
	for i, b := range ballots {
		if slices.Contains(f.actualVoters, voterByBallot[i]) {
			memberBallots = append(memberBallots, b)
		}
	}

	memberResult := multichoice.Count(countingRule, memberBallots)
	known = len(memberBallots) > 0 && len(memberResult.Tied) == 0
	return sorted(f.decision.OptionIDsAt(memberResult.Winners)), known
}

// LostApart reports whether two people or groups voted for different options. It is meant for two losers of a vote, and
// does not check that they lost. It is false for a yes/no vote.
func (c *Case) LostApart(first, second Party) bool {
	if !c.isMultiOption() {
		return false
	}
	firstFavourites, firstKnown := c.factsAbout(first).winnersByOwnBallots()
	secondFavourites, secondKnown := c.factsAbout(second).winnersByOwnBallots()
	return firstKnown && secondKnown && !slices.Equal(firstFavourites, secondFavourites)
}

// advisedOptionsWon reports whether the vote chose the options that the person or group recommended on their advisory
// ballots. It is false if an outside authority later decided against the result of the vote.
func (f *roleFacts) advisedOptionsWon() bool {
	isMember := func(id string) bool { return slices.Contains(f.personOrGroup.Members, id) }
	advisoryResult := f.decision.AdviceResult(isMember)
	hasClearAdvice := advisoryResult.Cast > 0 && len(advisoryResult.Tied) == 0
	if !f.authorityAgrees() || !hasClearAdvice {
		return false
	}
	return slices.Equal(sorted(f.decision.OptionIDsAt(advisoryResult.Winners)), sorted(f.decision.Winners))
}

func sorted(ids []string) []string { return slices.Sorted(slices.Values(ids)) }
