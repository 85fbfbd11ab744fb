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
	return p.isPivotalGivenTotals(totals, p.applyRule(totals).Outcome, choiceOf, voters)
}

// isPivotalGivenTotals modifies totals temporarily, and restores it before returning. totals must include all actual
// ballots.
func (p *Poll) isPivotalGivenTotals(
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

func (p *Poll) replaceBallot(totals *voteTotals, voter int, oldChoice, newChoice eventv1.Choice) {
	p.applyBallot(totals, voter, oldChoice, -1)
	p.applyBallot(totals, voter, newChoice, +1)
}

// voterClass holds all properties of a voter that affect the count. Voters of the same class are interchangeable.
type voterClass struct {
	constituency string
	weight       uint64
	// hasVeto means that the voter can block a proposal. isRequired means that it needs their vote in favour.
	hasVeto, isRequired, isChair, isSoleDecider, isPresent bool
	ballot                                                 eventv1.Choice
}

func (p *Poll) classify(i int, ballot eventv1.Choice) voterClass {
	v := p.Voters[i]
	return voterClass{
		constituency: v.CountsFor, weight: v.Weight, ballot: ballot, isPresent: v.Here,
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
			isPivotal = p.isPivotalGivenTotals(totals, actualOutcome, choiceOf, []int{i})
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
	for _, sharedChoice := range allChoices {
		whatIfTotals := &eventv1.TallyReported{
			Total: proto.CloneOf(reported.Total), ByConstituency: map[string]*eventv1.Tally{}, TookPart: reported.TookPart,
		}
		for code, subtotal := range reported.ByConstituency {
			if !slices.Contains(constituencies, code) {
				whatIfTotals.ByConstituency[code] = subtotal
				continue
			}

			unanimousSubtotal := unanimousTally(sharedChoice, tallyWeight(subtotal))
			whatIfTotals.ByConstituency[code] = unanimousSubtotal
			whatIfTotals.Total.For += unanimousSubtotal.For - subtotal.For
			whatIfTotals.Total.Against += unanimousSubtotal.Against - subtotal.Against
			whatIfTotals.Total.Abstain += unanimousSubtotal.Abstain - subtotal.Abstain
		}

		if p.OutcomeOfTotals(whatIfTotals).Outcome != actualOutcome {
			return true
		}
	}

	return false
}

func unanimousTally(choice eventv1.Choice, weight uint64) *eventv1.Tally {
	switch choice {
	case eventv1.Choice_CHOICE_FOR:
		return &eventv1.Tally{For: weight}
	case eventv1.Choice_CHOICE_AGAINST:
		return &eventv1.Tally{Against: weight}
	}
	return &eventv1.Tally{Abstain: weight}
}

// maxMarginSearchSteps limits the search for the fewest ballots that would change an outcome (Poll.Margin). It is
// enough for two constituencies of 250 people, or three of 40.
const maxMarginSearchSteps = 1 << 16

// Margin returns how many of the given voters would have had to vote differently to change the outcome, with all other
// ballots unchanged. It returns 0 if they could not have changed it, or if the search exceeds maxMarginSearchSteps.
//
// The changed ballots all switch to the same choice: for, against or abstain. choiceOf(i) is the actual ballot of
// Voters[i].
func (p *Poll) Margin(choiceOf func(i int) eventv1.Choice, voters []int) int {
	search := marginSearch{poll: p, totals: p.sumBallots(choiceOf), choiceOf: choiceOf}
	search.outcomeBefore = p.applyRule(search.totals).Outcome
	margin := 0
	for _, newChoice := range allChoices {
		search.newChoice, search.steps = newChoice, 0
		search.groupVoters(voters)
		for ballotsToChange := 1; ballotsToChange <= search.switchableCount; ballotsToChange++ {
			if margin > 0 && ballotsToChange >= margin {
				break
			}
			const firstGroup = 0
			if search.canChangeOutcome(firstGroup, ballotsToChange) {
				margin = ballotsToChange
			}
			if search.steps > maxMarginSearchSteps {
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
	// groups partitions the voters who did not choose newChoice. Each group lists the indexes of interchangeable
	// voters, abstainers last. The search only needs to try how many voters of a group switch, not which ones.
	groups [][]int
	// switchableCount is the number of voters whose ballot could be switched to newChoice.
	switchableCount int
	// steps counts the steps of the search, which stops after maxMarginSearchSteps.
	steps int
}

// groupVoters sorts the given voters into groups of interchangeable voters, and stores the groups in m.groups. It skips
// voters who cast no ballot or already chose m.newChoice, the choice to which the search switches ballots. Abstainers
// come last in each group, because switching them moves the result least.
func (m *marginSearch) groupVoters(voters []int) {
	m.groups, m.switchableCount = nil, 0
	groupIndexByClass := map[voterClass]int{}
	for _, i := range voters {
		actualChoice := m.choiceOf(i)
		if actualChoice == m.newChoice || actualChoice == eventv1.Choice_CHOICE_UNSPECIFIED {
			continue
		}

		// Normally, voters are interchangeable however they voted. Under a few rules, they must also have voted alike.
		ballotInGroupKey := eventv1.Choice_CHOICE_UNSPECIFIED
		if m.poll.isNonMonotone() {
			ballotInGroupKey = actualChoice
		}

		groupKey := m.poll.classify(i, ballotInGroupKey)
		index, hasGroup := groupIndexByClass[groupKey]
		if !hasGroup {
			index = len(m.groups)
			groupIndexByClass[groupKey] = index
			m.groups = append(m.groups, nil)
		}

		m.groups[index] = append(m.groups[index], i)
		m.switchableCount++
	}

	abstentionsLast := func(i, j int) int { return abstentionRank(m.choiceOf(i)) - abstentionRank(m.choiceOf(j)) }
	for _, group := range m.groups {
		slices.SortStableFunc(group, abstentionsLast)
	}
}

// isNonMonotone reports whether a voter could reach some outcome by abstaining, but not by voting the opposite way. The
// poll's rule allows this in three cases:
//   - A tie defers the decision. Abstaining can produce the tie, while the opposite vote turns a win straight into a
//     loss.
//   - The chair breaks ties, and the threshold refers to those present or to all members. An abstention can then
//     prevent adoption, while a ballot against causes a tie that the chair breaks.
//   - One person decides alone and has not decided. Lifting a veto then changes the outcome, but withdrawing a vote in
//     favour does not.
func (p *Poll) isNonMonotone() bool {
	baseIncludesAbstainers := func(c pollThreshold) bool {
		return c.base == eventv1.Base_BASE_PRESENT || c.base == eventv1.Base_BASE_MEMBERS
	}
	tie := p.rule.GetTie()
	defersTie := tie == eventv1.Tie_TIE_DEFER || tie == eventv1.Tie_TIE_LOT
	// The chair's casting vote matters here only if abstainers count toward the total that a threshold refers to.
	chairTieMatters := tie == eventv1.Tie_TIE_CHAIR && slices.ContainsFunc(p.thresholds, baseIncludesAbstainers)
	return defersTie || chairTieMatters || p.rule.GetMethod() == eventv1.Method_METHOD_SOLE
}

// abstentionRank is a sort key that puts abstentions last: 1 for an abstention, and 0 otherwise. Turning a "no" into a
// "yes" shifts the lead by two votes, but turning an abstention into a "yes" shifts it by only one.
func abstentionRank(c eventv1.Choice) int { return int(oneIf(c == eventv1.Choice_CHOICE_ABSTAIN)) }

// canChangeOutcome reports whether switching exactly n ballots to m.newChoice can change the outcome. It takes the
// ballots from the voters in m.groups[groupIndex:].
func (m *marginSearch) canChangeOutcome(groupIndex, n int) bool {
	m.steps++
	if n == 0 {
		return m.poll.applyRule(m.totals).Outcome != m.outcomeBefore
	}
	if groupIndex == len(m.groups) || m.steps > maxMarginSearchSteps {
		return false
	}

	group, changedCount := m.groups[groupIndex], 0
	// Try switching 0, 1, 2, ... ballots of this group. The recursion takes the rest of the n from the later groups.
	changesOutcome := m.canChangeOutcome(groupIndex+1, n)
	for !changesOutcome && changedCount < min(n, len(group)) {
		voter := group[changedCount]
		m.poll.replaceBallot(m.totals, voter, m.choiceOf(voter), m.newChoice)
		changedCount++
		changesOutcome = m.canChangeOutcome(groupIndex+1, n-changedCount)
	}

	for _, i := range group[:changedCount] {
		m.poll.replaceBallot(m.totals, i, m.newChoice, m.choiceOf(i))
	}

	return changesOutcome
}
