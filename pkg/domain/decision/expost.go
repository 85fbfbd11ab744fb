package decision

import (
	"slices"

	"google.golang.org/protobuf/proto"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file computes ex-post voting power: whether some voters could have changed the outcome of a finished vote, and
// with how few ballots.

// allChoices lists the choices that are tried in place of a voter's actual ballot.
var allChoices = []eventv1.Choice{
	eventv1.Choice_CHOICE_FOR, eventv1.Choice_CHOICE_AGAINST, eventv1.Choice_CHOICE_ABSTAIN,
}

// Pivotal reports whether the given voters could have changed the outcome by all voting for, all voting against or all
// abstaining, with every other ballot unchanged (ex-post power, Napel and Widgren 2002). Mixed ballots need not be
// tried, because they achieve nothing more in a yes/no vote.
//
// choiceOf(i) is the actual ballot of Voters[i], and voters holds indexes into Voters.
func (p *Poll) Pivotal(choiceOf func(i int) eventv1.Choice, voters []int) bool {
	totals := p.sumBallots(choiceOf)
	actualOutcome := p.applyRule(totals).Outcome
	return p.pivotalFrom(totals, actualOutcome, choiceOf, voters)
}

// pivotalFrom reports whether the given voters could have changed the actual outcome by all voting the same way. totals
// must include all actual ballots. The function modifies totals temporarily, and restores it before returning.
func (p *Poll) pivotalFrom(
	totals *voteTotals, actualOutcome eventv1.Outcome, choiceOf func(i int) eventv1.Choice, voters []int,
) (pivotal bool) {
	for _, alternative := range allChoices {
		for _, i := range voters {
			p.replaceBallot(totals, i, choiceOf(i), alternative)
		}
		pivotal = pivotal || p.applyRule(totals).Outcome != actualOutcome
		for _, i := range voters {
			p.replaceBallot(totals, i, alternative, choiceOf(i))
		}
	}

	return pivotal
}

// replaceBallot updates the vote totals as if the voter had cast newChoice instead of oldChoice.
func (p *Poll) replaceBallot(totals *voteTotals, voter int, oldChoice, newChoice eventv1.Choice) {
	p.applyBallot(totals, voter, oldChoice, -1)
	p.applyBallot(totals, voter, newChoice, +1)
}

// voterClass holds all properties of a voter that affect the count. Voters of the same class are interchangeable.
type voterClass struct {
	constituency string
	weight       uint64
	// isRequired is true if no proposal can pass without this voter's vote in favour.
	hasVeto, isRequired, isChair, isSoleDecider, isPresent bool
	ballot                                                 eventv1.Choice
}

// classify returns the properties of voter i that affect the count, given their ballot.
func (p *Poll) classify(i int, ballot eventv1.Choice) voterClass {
	v := p.Voters[i]
	return voterClass{
		constituency: v.Constituency, weight: v.Weight, ballot: ballot, isPresent: v.Here,
		hasVeto: p.hasVeto[i], isRequired: p.isRequired[i],
		isChair: i == p.chairIndex, isSoleDecider: i == p.soleDeciderIndex,
	}
}

// PivotalEach reports, for each voter, whether that voter alone could have changed the outcome. It evaluates only one
// voter of each class of interchangeable voters, so that large electorates stay cheap.
func (p *Poll) PivotalEach(choiceOf func(i int) eventv1.Choice) []bool {
	totals := p.sumBallots(choiceOf)
	actualOutcome := p.applyRule(totals).Outcome
	pivotalByClass := map[voterClass]bool{}
	pivotal := make([]bool, len(p.Voters))

	for i := range p.Voters {
		class := p.classify(i, choiceOf(i))
		isPivotal, cached := pivotalByClass[class]
		if !cached {
			isPivotal = p.pivotalFrom(totals, actualOutcome, choiceOf, []int{i})
			pivotalByClass[class] = isPivotal
		}
		pivotal[i] = isPivotal
	}

	return pivotal
}

// PivotalOfTotals reports whether some constituencies could have changed the outcome by all voting the same way. It is
// the counterpart of Pivotal for a vote where only the totals are known.
func (p *Poll) PivotalOfTotals(reported *eventv1.TallyReported, constituencies []string) bool {
	actualOutcome := p.OutcomeOfTotals(reported).Outcome
	for _, alternative := range allChoices {
		hypothetical := &eventv1.TallyReported{
			Total: proto.CloneOf(reported.Total), ByConstituency: map[string]*eventv1.Tally{}, TookPart: reported.TookPart,
		}
		for code, subtotal := range reported.ByConstituency {
			if !slices.Contains(constituencies, code) {
				hypothetical.ByConstituency[code] = subtotal
				continue
			}

			unanimous := unanimousTally(alternative, tallyWeight(subtotal))
			hypothetical.ByConstituency[code] = unanimous
			hypothetical.Total.For += unanimous.For - subtotal.For
			hypothetical.Total.Against += unanimous.Against - subtotal.Against
			hypothetical.Total.Abstain += unanimous.Abstain - subtotal.Abstain
		}

		if p.OutcomeOfTotals(hypothetical).Outcome != actualOutcome {
			return true
		}
	}

	return false
}

// unanimousTally returns a tally in which the whole weight went to one choice.
func unanimousTally(choice eventv1.Choice, weight uint64) *eventv1.Tally {
	switch choice {
	case eventv1.Choice_CHOICE_FOR:
		return &eventv1.Tally{For: weight}
	case eventv1.Choice_CHOICE_AGAINST:
		return &eventv1.Tally{Against: weight}
	}
	return &eventv1.Tally{Abstain: weight}
}

// maxMarginTries limits the number of steps in one search by Poll.Margin. It is enough for two constituencies of 250
// people, or three of 40.
const maxMarginTries = 1 << 16

// Margin returns how many of the given voters would have had to vote differently to change the outcome, with all other
// ballots unchanged. It returns 0 if these voters could not have changed it, or if the search exceeds maxMarginTries.
//
// The changed ballots all switch to the same choice: for, against or abstain. choiceOf(i) is the actual ballot of
// Voters[i].
func (p *Poll) Margin(choiceOf func(i int) eventv1.Choice, voters []int) int {
	search := marginSearch{poll: p, totals: p.sumBallots(choiceOf), choiceOf: choiceOf}
	search.outcomeBefore = p.applyRule(search.totals).Outcome
	margin := 0
	for _, newChoice := range allChoices {
		search.newChoice, search.tries = newChoice, 0
		search.groupVoters(voters)
		for ballotsToChange := 1; ballotsToChange <= search.changeable; ballotsToChange++ {
			if margin > 0 && ballotsToChange >= margin {
				break // no better than the margin found so far
			}
			const firstGroup = 0
			if search.canChangeOutcome(firstGroup, ballotsToChange) {
				margin = ballotsToChange
			}
			if search.tries > maxMarginTries {
				return 0
			}
		}
	}

	return margin
}

// marginSearch is the state of a search for the fewest ballots that change the outcome when switched to newChoice.
type marginSearch struct {
	poll          *Poll
	totals        *voteTotals
	outcomeBefore eventv1.Outcome
	choiceOf      func(i int) eventv1.Choice
	newChoice     eventv1.Choice
	// groups holds the voters whose ballot differs from newChoice. The voters in one group are interchangeable, so the
	// search varies only how many of them change. Abstaining voters come last in each group.
	groups [][]int
	// changeable is the total number of voters in groups.
	changeable int
	// tries counts the steps of the search, which stops after maxMarginTries.
	tries int
}

// groupVoters sorts the given voters into groups of interchangeable voters, and stores the groups in m.groups. It skips
// voters who cast no ballot or already chose m.newChoice.
func (m *marginSearch) groupVoters(voters []int) {
	m.groups, m.changeable = nil, 0
	groupIndexByClass := map[voterClass]int{}
	for _, i := range voters {
		actualChoice := m.choiceOf(i)
		if actualChoice == m.newChoice || actualChoice == eventv1.Choice_CHOICE_UNSPECIFIED {
			continue
		}

		// A voter's actual ballot normally does not affect the grouping. Under a non-monotone rule, it does.
		groupingChoice := eventv1.Choice_CHOICE_UNSPECIFIED
		if m.poll.isNonMonotone() {
			groupingChoice = actualChoice
		}

		class := m.poll.classify(i, groupingChoice)
		index, hasGroup := groupIndexByClass[class]
		if !hasGroup {
			index = len(m.groups)
			groupIndexByClass[class] = index
			m.groups = append(m.groups, nil)
		}

		m.groups[index] = append(m.groups[index], i)
		m.changeable++
	}

	abstentionsLast := func(i, j int) int { return abstentionRank(m.choiceOf(i)) - abstentionRank(m.choiceOf(j)) }
	for _, group := range m.groups {
		slices.SortStableFunc(group, abstentionsLast)
	}
}

// isNonMonotone reports whether switching a ballot to an abstention can give an outcome that switching it to the
// opposite choice cannot. The poll's rule allows this in three cases:
//   - A tie defers the decision. That is an outcome of its own, and a larger change can jump over it.
//   - The chair breaks ties, and the threshold refers to those present or to all members. An abstention can then
//     prevent adoption, while a ballot against causes a tie that the chair breaks.
//   - One person decides alone and has not decided. Lifting a veto then changes the outcome, but withdrawing a vote in
//     favour does not.
func (p *Poll) isNonMonotone() bool {
	countsNonVoters := func(c pollThreshold) bool {
		return c.base == eventv1.Base_BASE_PRESENT || c.base == eventv1.Base_BASE_MEMBERS
	}
	tie := p.rule.GetTie()
	defersTie := tie == eventv1.Tie_TIE_DEFER || tie == eventv1.Tie_TIE_LOT
	chairBreaksTie := tie == eventv1.Tie_TIE_CHAIR && slices.ContainsFunc(p.thresholds, countsNonVoters)
	hasSoleDecider := p.rule.GetMethod() == eventv1.Method_METHOD_SOLE
	return defersTie || chairBreaksTie || hasSoleDecider
}

// abstentionRank returns 1 for an abstention and 0 otherwise. It is used to sort abstentions last, because changing an
// abstention moves the count less than changing an opposite ballot.
func abstentionRank(c eventv1.Choice) int { return int(oneIf(c == eventv1.Choice_CHOICE_ABSTAIN)) }

// canChangeOutcome reports whether switching exactly n ballots to m.newChoice can change the outcome. It takes the
// ballots from the voters in m.groups[groupIndex:].
func (m *marginSearch) canChangeOutcome(groupIndex, n int) bool {
	m.tries++
	if n == 0 {
		return m.poll.applyRule(m.totals).Outcome != m.outcomeBefore
	}
	if groupIndex == len(m.groups) || m.tries > maxMarginTries {
		return false
	}

	// Change none of this group's ballots, then one, two and so on; the later groups supply the rest.
	group, changedCount := m.groups[groupIndex], 0
	changesOutcome := m.canChangeOutcome(groupIndex+1, n)
	for !changesOutcome && changedCount < min(n, len(group)) {
		voter := group[changedCount]
		m.poll.replaceBallot(m.totals, voter, m.choiceOf(voter), m.newChoice)
		changedCount++
		changesOutcome = m.canChangeOutcome(groupIndex+1, n-changedCount)
	}

	for _, i := range group[:changedCount] { // restore the actual ballots
		m.poll.replaceBallot(m.totals, i, m.newChoice, m.choiceOf(i))
	}

	return changesOutcome
}
