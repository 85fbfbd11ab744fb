package role

import (
	"cmp"
	"fmt"
	"math/big"
	"slices"
	"sync"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/options"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file computes the figures of a role (voting power, pivotality and success) for a decision among several options
// (docs/rules/choices.md). They have the same meaning as in a yes/no vote, but come from package options.

// Flags of a Judgement whose figures are inexact or missing.
const (
	// PowerEstimated means that power was estimated from 1,024 random combinations of the other voters' ballots. The
	// standard error is at most 1.6 %.
	PowerEstimated = "power_estimated"
	// PivotalUniform means that Judgement.Pivotal is approximate. In a ranked vote, the test tries only some
	// alternative rankings, and gives all members of the party the same ranking.
	PivotalUniform = "pivotal_uniform"
	// PowerLater means that the party's voting power was not computed, because that would have taken too long. In a
	// large vote among options, a person's pivotality is missing too. To get the figures, judge again with
	// Case.AllPower set and Case.Hurried unset.
	PowerLater = "power_later"
)

// estimateSeed is the fixed seed of estimates, so that the same record always gives the same figures.
const estimateSeed = 20260101

// isMultiOption reports whether the decision is a choice among several options, as opposed to a yes/no vote.
func (c *Case) isMultiOption() bool { return len(c.Decision.Options) > 0 }

// optionsRule returns the decision's rule in the form that package options uses.
func (c *Case) optionsRule() options.Rule {
	return decision.OptionsRule(c.Decision.Charter.GetRule(), len(c.Decision.Options))
}

// splitVoters divides the poll's voters in two, as input for package options. examined has the given voters and
// everyone who votes in a bloc with them. others has one list for each remaining bloc or independent voter. If includes
// is not nil, it selects the voters to consider.
func (c *Case) splitVoters(
	voters []int, includes func(i int) bool,
) (examined []options.Voter, others [][]options.Voter) {
	_, playerOf := c.poll().Contract(c.blocs()...) // the voters of a bloc share one player number
	isExaminedPlayer, groupByPlayer := map[int]bool{}, map[int]int{}
	for _, i := range voters {
		isExaminedPlayer[playerOf[i]] = true
	}

	for i, v := range c.poll().Voters {
		if includes != nil && !includes(i) {
			continue
		}

		voter := options.Voter{Weight: int64(v.Weight), Side: v.Constituency}
		if isExaminedPlayer[playerOf[i]] {
			examined = append(examined, voter)
		} else {
			others = addToGroup(others, groupByPlayer, playerOf[i], voter)
		}
	}

	return examined, others
}

// addToGroup appends the voters v to the group with the given key, or starts a new group at the end of groups. index
// maps each key to the position of its group, and is updated.
func addToGroup[K comparable](groups [][]options.Voter, index map[K]int, key K, v ...options.Voter) [][]options.Voter {
	if i, seen := index[key]; seen {
		groups[i] = append(groups[i], v...)
		return groups
	}
	index[key] = len(groups)
	return append(groups, slices.Clone(v))
}

// powerAmongOptions returns the power of the given voters as a bloc, in a vote among several options. The result's
// share is nil if the computation was postponed or is too expensive even to estimate.
func (c *Case) powerAmongOptions(voters []int) optionPower {
	examined, others := c.splitVoters(voters, nil)
	return c.powerAgainst(examined, others)
}

// powerAmongConstituencies returns the joint power of the given voters in a vote among several options. It assumes that
// all other voters of the same constituency (stakeholder group) vote alike.
func (c *Case) powerAmongConstituencies(voters []int) optionPower {
	examined, others := c.splitVoters(voters, nil)
	var constituencies [][]options.Voter
	indexByCode := map[string]int{}
	for _, bloc := range others {
		code := bloc[0].Side // a bloc belongs to the constituency of its first voter
		constituencies = addToGroup(constituencies, indexByCode, code, bloc...)
	}

	return c.powerAgainst(examined, constituencies)
}

// powerAgainst returns the joint power of the examined voters in a vote among several options. Each element of others
// is a bloc that votes alike. The result is marked as postponed if the case has used up maxPowerSteps or was stopped.
func (c *Case) powerAgainst(examined []options.Voter, others [][]options.Voter) optionPower {
	rule := c.optionsRule()
	examined, others = normalizeVoters(rule, examined, others)
	key := fmt.Sprint(rule, examined, others)
	if result, cached := c.powerCache[key]; cached {
		return result
	}

	select {
	case <-c.Stop: // a nil channel is never ready
		return optionPower{postponed: true}
	default:
	}

	if c.powerSteps > maxPowerSteps && !c.AllPower { // AllPower lifts the limit
		return optionPower{postponed: true}
	}

	result := sharedPowers.getOrCompute(key, func() optionPower {
		computed, ok := options.PowerAmong(rule, examined, others, options.Seeded(estimateSeed))
		if !ok { // even an estimate would take too long
			return optionPower{steps: computed.Steps}
		}
		return optionPower{share: computed.Fraction(), estimated: computed.Exact == nil, steps: computed.Steps}
	})

	putLazily(&c.powerCache, key, result)
	// Count the steps even after a hit in sharedPowers, so that reaching the limit does not depend on that cache.
	c.powerSteps += result.steps
	return result
}

const (
	// maxPowerSteps limits the computation of voting power for one vote among several options to about a second,
	// because responses wait for it. The unit is that of options.Power.Steps.
	maxPowerSteps = 60_000_000
	// maxHurriedSteps limits the work for individual voters if the caller cannot wait (Case.Hurried). Their power and
	// their pivotality each get this many steps, which is enough for a vote with only a few different weights.
	maxHurriedSteps = 10_000_000
	// preparationStepsPerVoter is the cost of sorting and encoding the electorate before one computation of power.
	preparationStepsPerVoter = 50
)

// partyPower returns the power of a party in a vote among several options.
func (c *Case) partyPower(partyID string) optionPower {
	if c.partyPowers == nil {
		c.partyPowers = map[string]optionPower{}
		c.pendingParties = slices.Clone(c.Parties())
		slices.SortStableFunc(c.pendingParties, groupsFirst)
	}

	// Always compute the parties in the same order, groups first. The same parties then fit into the work limit,
	// whichever party the caller asks for first.
	for {
		if result, computed := c.partyPowers[partyID]; computed || len(c.pendingParties) == 0 {
			return result
		}
		next := c.pendingParties[0]
		c.pendingParties = c.pendingParties[1:]
		c.partyPowers[next.Who] = c.computePartyPower(next)
	}
}

// computePartyPower returns the power of a party in a vote among several options, or the zero value if the party has no
// vote.
func (c *Case) computePartyPower(party Party) optionPower {
	facts := c.fillFacts(&partyFacts{}, party) // c.facts would reuse a buffer that the caller still reads
	voters := facts.powerVoters()
	switch {
	case len(voters) == 0:
		return optionPower{}
	case party.Group:
		return c.powerAmongOptions(voters)
	}

	// The party is one person. Interchangeable voters share a cached result.
	kind := c.voterKinds()[voters[0]]
	kind.isHere, kind.isChair = false, false // power among options depends on neither
	if len(c.optionsRule().Consent) == 0 {   // no constituency has to consent, so membership does not matter
		kind.constituency = ""
	}
	if cached, ok := c.powerByKind[kind]; ok {
		return cached
	}
	// A caller that cannot wait gets no figure once the work limit for individuals is reached.
	if c.Hurried && (c.personSteps > maxHurriedSteps || c.pivotalityTakesLong()) {
		return optionPower{postponed: true}
	}

	stepsBefore := c.powerSteps
	result := c.powerAmongOptions(voters)
	preparationSteps := preparationStepsPerVoter * len(c.poll().Voters)
	c.personSteps += c.powerSteps - stepsBefore + preparationSteps
	putLazily(&c.powerByKind, kind, result)

	return result
}

// pivotalityTakesLong reports whether it would take more than maxHurriedSteps to find out which voters could have
// changed the result. That test recounts all ballots once for each alternative ballot of each voter.
func (c *Case) pivotalityTakesLong() bool {
	rule, ballots := c.optionsRule(), len(c.Decision.Ballots)
	choices := rule.Options + 1 // the options and "none of these"
	alternatives, stepsPerBallot := choices, choices
	if rule.Method == options.Ranked {
		alternatives *= 1 + max(1, rule.Places) // each also has variants that rank a winner last
		stepsPerBallot *= choices               // options are compared in pairs
	}

	recounts, stepsPerRecount := ballots*alternatives, ballots*stepsPerBallot
	return recounts*stepsPerRecount > maxHurriedSteps
}

// normalizeVoters returns copies of the voters in a canonical form that has the same voting power. Interchangeable
// voters then share one cache key and get the same result. Otherwise, 300 equal voters would need 300 separate
// estimates.
func normalizeVoters(
	rule options.Rule, examined []options.Voter, others [][]options.Voter,
) ([]options.Voter, [][]options.Voter) {
	normalize := func(group []options.Voter) []options.Voter {
		group = slices.Clone(group)
		if len(rule.Consent) == 0 { // no constituency has to consent, so a voter's constituency (Side) is irrelevant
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

	slices.SortFunc(others, func(a, b []options.Voter) int { return slices.CompareFunc(a, b, byWeight) })
	return normalize(examined), others
}

// byWeight orders voters by weight, and then by constituency (Side).
func byWeight(a, b options.Voter) int {
	return cmp.Or(cmp.Compare(a.Weight, b.Weight), cmp.Compare(a.Side, b.Side))
}

// groupsFirst orders parties that are groups before individual people.
func groupsFirst(a, b Party) int {
	switch {
	case a.Group == b.Group:
		return 0
	case a.Group:
		return -1
	}
	return 1
}

// optionPower is the power of a party in a choice among options.
type optionPower struct {
	share     *big.Rat // share of ballot combinations in which the party can change the result; nil if unknown
	estimated bool     // share is an estimate
	postponed bool     // share is nil because the case reached its limit of steps
	steps     int      // cost of the computation, in the unit of options.Power.Steps
}

// powerCache caches power among options across cases, keyed by the rule and the voters. An estimate takes about 30 ms,
// an exact figure for a large group up to half a second, and the same decisions are read repeatedly.
type powerCache struct {
	mu    sync.Mutex
	byKey map[string]optionPower
}

// maxCachedPowers is the maximum number of cached results, of about 300 bytes each. The cache is cleared when it is
// full.
const maxCachedPowers = 4096

// sharedPowers is the powerCache of the whole process.
var sharedPowers powerCache

// getOrCompute returns the cached power for key, or calls compute and caches its result.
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

// addStrengthAmongOptions sets in j the party's voting power in a vote among several options, and whether its ballots
// were pivotal (could have changed the result). It adds flags if the power is postponed, estimated or weak.
func (f *partyFacts) addStrengthAmongOptions(j *Judgement) {
	power := f.roleCase.partyPower(f.party.Who)
	j.Power = power.share
	if power.postponed {
		f.addFlag(PowerLater)
	}
	if power.estimated {
		f.addFlag(PowerEstimated)
	}
	if power.share != nil && power.share.Cmp(weakPower) < 0 {
		f.addFlag(Weak)
	}
	if f.decision.Charter.GetSecret() && len(f.actualVoters) > 0 {
		j.Pivotal = Suppressed
	}

	if len(f.actualVoters) == 0 || len(f.decision.Ballots) == 0 {
		return
	}

	if f.roleCase.optionsRule().Method == options.Ranked {
		f.addFlag(PivotalUniform) // the test below does not try every ranking
	}
	if f.roleCase.Hurried && !f.party.Group && f.roleCase.pivotalityTakesLong() {
		return // the caller cannot wait; this person's power was postponed too, so PowerLater is already set
	}
	j.Pivotal = pivotalIf(f.isPivotalAmongOptions())
}

// isPivotalAmongOptions reports whether different ballots from the party would have changed the result of a vote among
// several options.
func (f *partyFacts) isPivotalAmongOptions() bool {
	rule, ballots, voterByBallot := f.decision.OptionBallots(f.poll)
	// The quorum must have been met both at the opening and at the close.
	quorate := f.poll.Quorate(nil) && !f.decision.ShortAtOpening
	isPartyVoter := make([]bool, len(f.poll.Voters))
	for _, i := range f.actualVoters {
		isPartyVoter[i] = true
	}
	isPartyBallot := func(ballot int) bool { return isPartyVoter[voterByBallot[ballot]] }
	return quorate && options.Pivotal(rule, ballots, isPartyBallot)
}

// successAmongOptions returns "yes" if the party's ballots alone would have chosen the options that actually won, and
// "no" if not. It returns "" if there was no decision, or if the party's own ballots are missing or tied.
func (f *partyFacts) successAmongOptions() string {
	partyWinners, known := f.winnersByPartyBallots()
	switch {
	case !known || f.outcome == eventv1.Outcome_OUTCOME_NO_DECISION:
		return ""
	case slices.Equal(partyWinners, sorted(f.decision.Winners)):
		return "yes"
	}

	return "no"
}

// winnersByPartyBallots returns the sorted ids of the options that would have won if only the party's ballots were
// counted. known is false if the party cast no open ballots, or if its ballots are tied.
func (f *partyFacts) winnersByPartyBallots() (ids []string, known bool) {
	if len(f.actualVoters) == 0 {
		return nil, false
	}

	rule, ballots, voterByBallot := f.decision.OptionBallots(f.poll)
	rule.Consent = nil // require no consent from other groups, because their ballots are left out
	var partyBallots []options.Ballot
	for i, b := range ballots {
		if slices.Contains(f.actualVoters, voterByBallot[i]) {
			partyBallots = append(partyBallots, b)
		}
	}

	partyResult := options.Count(rule, partyBallots)
	known = len(partyBallots) > 0 && len(partyResult.Tied) == 0
	return sorted(f.decision.OptionIDsAt(partyResult.Winners)), known
}

// LostApart reports whether the ballots of two parties favoured different options. It is false for a yes/no vote.
// Despite its name, it does not check that the parties lost; the caller does that.
func (c *Case) LostApart(first, second Party) bool {
	if !c.isMultiOption() {
		return false
	}
	firstWinners, firstKnown := c.facts(first).winnersByPartyBallots()
	secondWinners, secondKnown := c.facts(second).winnersByPartyBallots()
	return firstKnown && secondKnown && !slices.Equal(firstWinners, secondWinners)
}

// adviceAmongOptionsAdopted reports whether the options that the party advised have won. It is false if the responsible
// authority later decided otherwise.
func (f *partyFacts) adviceAmongOptionsAdopted() bool {
	isMember := func(id string) bool { return slices.Contains(f.party.Members, id) }
	adviceTally := f.decision.AdviceResult(isMember)
	hasClearAdvice := adviceTally.Cast > 0 && len(adviceTally.Tied) == 0
	if !f.authorityAgrees() || !hasClearAdvice {
		return false
	}
	advisedIDs := f.decision.OptionIDsAt(adviceTally.Winners)
	return slices.Equal(sorted(advisedIDs), sorted(f.decision.Winners))
}

func sorted(ids []string) []string { return slices.Sorted(slices.Values(ids)) }
