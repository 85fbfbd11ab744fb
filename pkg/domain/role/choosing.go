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

// Role rules and figures for decisions among several options (docs/rules/choices.md). Rule 8, power, pivotality and
// success have the same meaning as for yes/no questions, but use package options.

// Flags of figures that are not exact.
const (
	// PowerEstimated means that power was computed from 1,024 random profiles, with a standard error of at most 1.6
	// %.
	PowerEstimated = "power_estimated"
	// PivotalUniform means that only equal ballots of the whole party were tried, and for rankings not every order.
	PivotalUniform = "pivotal_uniform"
	// PowerLater means that power among options is not computed yet, because the figures of this decision take more
	// than maxPowerSteps. A case with AllPower has it.
	PowerLater = "power_later"
)

// estimateSeed is the fixed seed of estimates, so that the same record always gives the same figures.
const estimateSeed = 20260101

func (c *Case) amongOptions() bool { return len(c.Decision.Options) > 0 }

func (c *Case) optionsRule() options.Rule {
	return decision.Choosing(c.Decision.Charter.GetRule(), len(c.Decision.Options))
}

// splitVoters separates some voters and their blocs from all others, who are grouped by bloc. among(i) selects the
// voters to include; nil includes all.
func (c *Case) splitVoters(who []int, among func(i int) bool) (side []options.Voter, others [][]options.Voter) {
	_, player := c.poll().Contract(c.blocs()...)
	mine, at := map[int]bool{}, map[int]int{}
	for _, i := range who {
		mine[player[i]] = true
	}

	for i, v := range c.poll().Voters {
		if among != nil && !among(i) {
			continue
		}

		one := options.Voter{Weight: int64(v.Weight), Side: v.Constituency}
		if mine[player[i]] {
			side = append(side, one)
			continue
		}

		group, met := at[player[i]]
		if !met {
			group = len(others)
			at[player[i]] = group
			others = append(others, nil)
		}

		others[group] = append(others[group], one)
	}

	return side, others
}

// isPowerless reports whether some voters can change nothing, however the others choose. It returns false if that
// cannot be computed.
func (c *Case) isPowerless(who []int, among func(i int) bool) bool {
	side, others := c.splitVoters(who, among)
	null, err := options.PowerlessAmong(c.optionsRule(), side, others)
	return err == nil && null
}

// powerlessAmongOptions implements rule 8. Others may stay away and leave the choice to the party, so it repeats the
// test among those who took part.
func (f *facts) powerlessAmongOptions() bool {
	if !f.c.isPowerless(f.x, nil) {
		return false
	}

	voted := func(i int) bool {
		_, cast := f.c.ballot(i)
		return cast || f.c.tookPartInSecret(f.c.poll().Voters[i].Participant) || slices.Contains(f.x, i)
	}

	if f.c.isPowerless(f.x, voted) {
		return true
	}

	f.addFlag("power_by_participation")
	return false
}

// decidesAlone reports whether all other voters together can change nothing.
func (c *Case) decidesAlone(i int) bool {
	side, others := c.splitVoters([]int{i}, nil)
	null, err := options.PowerlessAmong(c.optionsRule(), slices.Concat(others...), [][]options.Voter{side})
	return err == nil && null
}

// powerAmongOptions returns the joint power of some voters. Its share is nil if the estimate would take too long.
func (c *Case) powerAmongOptions(who []int) chosenPower {
	side, others := c.splitVoters(who, nil)
	return c.powerAgainst(side, others)
}

// powerAmongSides is powerAmongOptions with each other constituency voting as one.
func (c *Case) powerAmongSides(who []int) chosenPower {
	side, others := c.splitVoters(who, nil)
	var sides [][]options.Voter
	at := map[string]int{}
	for _, group := range others {
		i, met := at[group[0].Side]
		if !met {
			i = len(sides)
			at[group[0].Side] = i
			sides = append(sides, nil)
		}
		sides[i] = append(sides[i], group...)
	}

	return c.powerAgainst(side, sides)
}

// powerAgainst computes power as long as the case has steps left. It counts the steps of cached figures too, so that
// the same record always gives the same figures.
func (c *Case) powerAgainst(side []options.Voter, others [][]options.Voter) chosenPower {
	rule := c.optionsRule()
	side, others = normalizeVoters(rule, side, others)
	key := fmt.Sprint(rule, side, others)
	if found, known := c.powerCache[key]; known {
		return found
	}

	select {
	case <-c.Stop: // a nil channel never is ready
		return chosenPower{later: true}
	default:
	}

	if c.powerSteps > maxPowerSteps && !c.AllPower {
		return chosenPower{later: true}
	}

	found := estimates.getOrCompute(key, func() chosenPower {
		p, known := options.PowerAmong(rule, side, others, options.Seeded(estimateSeed))
		if !known {
			return chosenPower{steps: p.Steps}
		}
		return chosenPower{share: p.Fraction(), estimated: p.Exact == nil, steps: p.Steps}
	})

	if c.powerCache == nil {
		c.powerCache = map[string]chosenPower{}
	}

	c.powerCache[key] = found
	c.powerSteps += found.steps
	return found
}

// maxPowerSteps is after how many steps a case computes no further power among options, about a second. Roles, minutes
// and pages wait for these figures.
const maxPowerSteps = 60_000_000

// powerOfParty returns the power of a party among options. It computes the figures in a fixed order, groups first, so
// that which ones fit into the limit does not depend on who is asked about.
func (c *Case) powerOfParty(who string) chosenPower {
	if c.partyPowers == nil {
		c.partyPowers = map[string]chosenPower{}
		c.powerOrder = slices.Clone(c.Parties())
		slices.SortStableFunc(c.powerOrder, groupsFirst)
	}

	for {
		if p, known := c.partyPowers[who]; known || len(c.powerOrder) == 0 {
			return p
		}

		next := c.powerOrder[0]
		c.powerOrder = c.powerOrder[1:]
		current := c.reusedFacts // in use by the caller
		c.reusedFacts = facts{}
		voters := c.facts(next).powerVoters()
		c.reusedFacts = current

		if len(voters) == 0 {
			c.partyPowers[next.Who] = chosenPower{}
			continue
		}

		c.partyPowers[next.Who] = c.powerAmongOptions(voters)
	}
}

// normalizeVoters sorts the voters, and clears their constituency unless the rule requires the consent of some. Neither
// affects power, so equal voters share one computation and one result, even if it is an estimate. Otherwise an
// assembly of three hundred would need three hundred estimates.
func normalizeVoters(
	rule options.Rule, side []options.Voter, others [][]options.Voter,
) ([]options.Voter, [][]options.Voter) {
	order := func(group []options.Voter) []options.Voter {
		group = slices.Clone(group)
		if len(rule.Consent) == 0 {
			for i := range group {
				group[i].Side = ""
			}
		}
		slices.SortFunc(group, byWeight)
		return group
	}

	others = slices.Clone(others)
	for i := range others {
		others[i] = order(others[i])
	}

	slices.SortFunc(others, func(a, b []options.Voter) int { return slices.CompareFunc(a, b, byWeight) })
	return order(side), others
}

func byWeight(a, b options.Voter) int {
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

type chosenPower struct {
	share     *big.Rat
	estimated bool
	later     bool // the case had no steps left
	steps     int
}

// powerCache caches power by rule and electorate. An estimate takes about 30 ms and an exact figure for a large group
// up to half a second, and the same decisions are read repeatedly.
type powerCache struct {
	mu    sync.Mutex
	found map[string]chosenPower
}

// maxCachedPowers is the maximum number of cached results, of about 300 bytes each. The cache is cleared when it is
// full.
const maxCachedPowers = 4096

var estimates powerCache

func (m *powerCache) getOrCompute(key string, find func() chosenPower) chosenPower {
	m.mu.Lock()
	p, known := m.found[key]
	m.mu.Unlock()

	if known {
		return p
	}

	p = find()
	m.mu.Lock()
	defer m.mu.Unlock()

	if m.found == nil || len(m.found) >= maxCachedPowers {
		m.found = map[string]chosenPower{}
	}

	m.found[key] = p
	return p
}

// strengthAmongOptions adds power and pivotality to a judgement.
func (f *facts) strengthAmongOptions(j *Judgement) {
	if f.d.Charter.GetRule() == nil || len(f.b) == 0 {
		return
	}

	power := f.c.powerOfParty(f.party.Who)
	j.Power = power.share

	if power.later {
		f.addFlag(PowerLater)
	}
	if power.estimated {
		f.addFlag(PowerEstimated)
	}
	if power.share != nil && power.share.Cmp(weakPower) < 0 {
		f.addFlag(Weak)
	}
	if f.d.Charter.GetSecret() && len(f.x) > 0 {
		j.Pivotal = Suppressed
	}

	if len(f.x) == 0 || len(f.d.Ballots) == 0 {
		return
	}

	rule, ballots, of := f.d.Selected(f.poll)
	if rule.Method == options.Ranked {
		f.addFlag(PivotalUniform)
	}

	j.Pivotal = NotPivotal
	if f.poll.Quorate(nil) && !f.d.ShortAtOpening && options.Pivotal(rule, ballots, func(i int) bool { return slices.Contains(f.x, of[i]) }) {
		j.Pivotal = IsPivotal
	}
}

// successAmongOptions reports whether the party's ballots alone would have chosen the same options: "yes", "no", or
// "" if that is undefined.
func (f *facts) successAmongOptions() string {
	alone, known := f.ownWinners()
	switch {
	case !known || f.outcome == eventv1.Outcome_OUTCOME_NO_DECISION:
		return ""
	case slices.Equal(alone, slices.Sorted(slices.Values(f.d.Winners))):
		return "yes"
	}

	return "no"
}

// ownWinners returns the ids of the options that the party's ballots alone would have chosen. known is false
// without ballots or in a tie.
func (f *facts) ownWinners() (ids []string, known bool) {
	if len(f.x) == 0 {
		return nil, false
	}

	rule, ballots, of := f.d.Selected(f.poll)
	rule.Consent = nil // the party needs no other side's consent
	var own []options.Ballot
	for i, b := range ballots {
		if slices.Contains(f.x, of[i]) {
			own = append(own, b)
		}
	}

	alone := options.Count(rule, own)
	return slices.Sorted(slices.Values(f.d.Names(alone.Winners))), len(own) > 0 && len(alone.Tied) == 0
}

// LostApart reports whether two parties that both lost wanted different options. Both may have lost to a third one.
func (c *Case) LostApart(one, other Party) bool {
	if !c.amongOptions() {
		return false
	}
	a, known := c.facts(one).ownWinners()
	b, both := c.facts(other).ownWinners()
	return known && both && !slices.Equal(a, b)
}

// adviceAmongOptionsAdopted reports whether the options chosen are those that the party advised, and the final act
// did not change them.
func (f *facts) adviceAmongOptionsAdopted() bool {
	advised := f.d.Advised(func(id string) bool { return slices.Contains(f.party.Members, id) })
	holds := true
	for _, a := range f.d.Acts {
		if a.Kind == eventv1.ActKind_ACT_KIND_FINAL_ACT {
			f.prove(a.Seq)
			holds = a.SameAsOutcome
		}
	}

	return holds && advised.Cast > 0 && len(advised.Tied) == 0 && slices.Equal(slices.Sorted(slices.Values(f.d.Names(advised.Winners))), slices.Sorted(slices.Values(f.d.Winners)))
}
