package decision

import (
	"maps"
	"slices"
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file breaks the count of a vote down into its quorums and thresholds, so that people can check the outcome. The
// counting rules themselves are in poll.go.

// Count is the breakdown of a vote's result: each quorum and threshold, with the numbers that were reached.
type Count struct {
	// Needed is the attendance that the overall quorum requires, or 0 if there is no quorum. Present is the actual
	// attendance. Both count voters, or voting weight if the quorum is by weight. Attendance is checked at the opening
	// and at the close of the vote. These fields show the check in which Present minus Needed was lower.
	Needed, Present int
	// AtOpening is true if the quorum was missed at the opening, and more voters arrived later.
	AtOpening bool
	// Quorums lists the minimum attendances of individual constituencies (stakeholder groups). Those from the rule's
	// quorum come first, sorted by code. Those from the rule's thresholds follow.
	Quorums []QuorumCount
	// Quorate is true if every quorum was met.
	Quorate bool
	// Conditions lists what the proposal needed in order to pass. The order is: each constituency's threshold, the
	// overall threshold, the minimum number of voters in favour, and the approval of named people. Conditions that the
	// rule does not have are left out.
	Conditions []ConditionCount
	// Tie is true if the vote was tied: some threshold got exactly half of the votes, and the others passed or tied
	// too. The outcome's reason says how the tie was resolved.
	Tie bool
}

// QuorumCount compares the number of voters present with the number that a quorum needs.
type QuorumCount struct {
	// Constituency is the code of the stakeholder group to which the quorum applies. Several codes are joined by "+".
	Constituency    string
	Needed, Present int
}

// ConditionCount shows whether the votes met one condition for passing, such as "two thirds in favour".
//
// A vote by consent or consensus passes if all voters present answered and none objected. Needed is then 0, and Base is
// the total weight of those who had to answer. If one person decides alone, only their vote is counted.
type ConditionCount struct {
	// Of lists the stakeholder groups whose votes count toward this condition. It is empty if all votes count.
	Of []string
	// For, Against and Abstain are the total weights of the ballots with each choice.
	For, Against, Abstain uint64
	// Base is the voting weight of which the threshold is a share. Needed is the weight that must be in favour.
	Base, Needed uint64
	// Passed is true if the votes reach the threshold.
	Passed bool
}

// Count returns the breakdown of a closed vote: its quorums and thresholds, with the numbers that were reached. It
// returns nil if the vote is not closed or has no rule, and for an outside decision. An agreement has only quorums.
func (s *State) Count() *Count {
	if s.Phase != Closed || s.Charter.GetRule() == nil || s.IsOutside() {
		return nil
	}

	poll := s.Poll()
	var count *Count
	if s.ReportedTotals() != nil {
		count = poll.CountOfTotals(s.ReportedTotals())
	} else {
		choiceOf := func(i int) eventv1.Choice { return s.Choice(poll.Voters[i].Participant) }
		count = poll.Count(choiceOf)
	}

	if s.Charter.GetSecret() {
		totalsPublished := s.TotalsPublished()
		count.Conditions = slices.DeleteFunc(count.Conditions, func(condition ConditionCount) bool {
			return !totalsPublished || len(condition.Of) > 0
		})
		// Without its totals, a side would count as a tie of 0 to 0. So would a vote without any.
		count.Tie = count.Tie && tallyWeight(s.Tally) > 0 && !HasThresholdsBySide(s.Charter.Rule)
	}

	if s.IsAgreement() {
		count.Conditions, count.Tie = nil, false
	}

	count.applyOpeningQuorum(s.pollAtOpening())
	return count
}

// applyOpeningQuorum replaces c's attendance figures, which come from the close of the vote, wherever attendance was
// worse at the opening. A quorum must be met at both moments.
func (c *Count) applyOpeningQuorum(opening *Poll) {
	// Compare how far attendance exceeds the quorum, because the quorum can change when voters join during the vote.
	present, needed := opening.attendance(), opening.quorumNeeded()
	aboveQuorumAtOpening, aboveQuorumAtClose := present-needed, c.Present-c.Needed
	if aboveQuorumAtOpening < aboveQuorumAtClose {
		c.Present, c.Needed, c.AtOpening = present, needed, present < needed
	}

	c.Quorate = c.Present >= c.Needed
	for i, atOpening := range opening.constituencyQuorums() {
		c.Quorums[i].Present = min(c.Quorums[i].Present, atOpening.Present)
		c.Quorate = c.Quorate && c.Quorums[i].Present >= atOpening.Needed
	}
}

// Count returns the breakdown of a non-secret vote: its quorums and thresholds, with the numbers that were reached.
// choiceOf(i) is the ballot of Voters[i], or CHOICE_UNSPECIFIED if they cast none.
func (p *Poll) Count(choiceOf func(i int) eventv1.Choice) *Count {
	nonVoterWeight := uint64(0)
	abstainByThreshold := make([]uint64, len(p.thresholds))
	for i, v := range p.Voters {
		switch choiceOf(i) {
		case eventv1.Choice_CHOICE_UNSPECIFIED:
			if v.Here {
				nonVoterWeight += v.Weight
			}
		case eventv1.Choice_CHOICE_ABSTAIN:
			p.addToThresholds(abstainByThreshold, i, v.Weight)
		}
	}

	return p.buildBreakdown(p.sumBallots(choiceOf), abstainByThreshold, nonVoterWeight)
}

// CountOfTotals returns the quorums and thresholds of a vote, with the numbers that were reached. It is for votes where
// only the totals are known, such as secret votes.
func (p *Poll) CountOfTotals(reported *eventv1.TallyReported) *Count {
	totals := p.convertReportedTotals(reported)
	nonVoterWeight := uint64(0)
	for _, v := range p.Voters {
		if v.Here && !slices.Contains(reported.GetTookPart(), v.Participant) {
			nonVoterWeight += v.Weight
		}
	}
	if len(reported.GetTookPart()) == 0 { // imported minutes may give the totals without listing who voted
		nonVoterWeight -= min(nonVoterWeight, tallyWeight(reported.GetTotal()))
	}

	abstainByThreshold := make([]uint64, len(p.thresholds))
	for k, threshold := range p.thresholds {
		if threshold.constituencies == nil {
			abstainByThreshold[k] = totals.tally.Abstain
		}
		for _, code := range p.subtotalCodes(threshold) {
			abstainByThreshold[k] += reported.GetByConstituency()[code].GetAbstain()
		}
	}

	return p.buildBreakdown(totals, abstainByThreshold, nonVoterWeight)
}

func (p *Poll) buildBreakdown(totals *voteTotals, abstentions []uint64, nonVoterWeight uint64) *Count {
	count := &Count{Needed: p.quorumNeeded(), Present: p.attendance(), Quorate: p.quorate}
	count.Quorums = p.constituencyQuorums()
	anyTied, anyFailed := false, false
	for k, threshold := range p.thresholds {
		weightFor, weightAgainst := totals.weightFor[k], totals.weightAgainst[k]
		row := ConditionCount{Of: threshold.constituencies, For: weightFor, Against: weightAgainst, Abstain: abstentions[k]}
		switch p.rule.GetMethod() {
		case eventv1.Method_METHOD_SOLE:
			row = soleDeciderCount(totals.soleDeciderChoice)
		case eventv1.Method_METHOD_CONSENT, eventv1.Method_METHOD_CONSENSUS:
			row.Base = totals.tally.For + totals.tally.Against + totals.tally.Abstain + nonVoterWeight
			row.Passed = totals.ballotCount > 0 && totals.presentNonVoters == 0 && weightAgainst == 0
		default:
			row.Base = threshold.baseWeight(weightFor, weightAgainst)
			row.Needed = threshold.neededWeight(row.Base)
			verdict := threshold.evaluate(weightFor, weightAgainst)
			row.Passed = verdict == passed
			anyTied = anyTied || verdict == tied
			anyFailed = anyFailed || verdict == failed
		}

		count.Conditions = append(count.Conditions, row)
	}
	count.Tie = anyTied && !anyFailed

	addHeadCount := func(inFavour, needed, outOf int) {
		count.Conditions = append(count.Conditions, ConditionCount{
			For: uint64(inFavour), Base: uint64(outOf), Needed: uint64(needed), Passed: inFavour >= needed,
		})
	}
	if minInFavour := int(p.rule.GetMinMembersFor()); minInFavour > 0 {
		addHeadCount(totals.votersInFavour, minInFavour, len(p.Voters))
	}
	if p.requiredVoterCount > 0 {
		addHeadCount(totals.requiredInFavour, p.requiredVoterCount, p.requiredVoterCount)
	}

	return count
}

func soleDeciderCount(deciderChoice eventv1.Choice) ConditionCount {
	return ConditionCount{
		For:     uint64(oneIf(deciderChoice == eventv1.Choice_CHOICE_FOR)),
		Against: uint64(oneIf(deciderChoice == eventv1.Choice_CHOICE_AGAINST)),
		Abstain: uint64(oneIf(deciderChoice == eventv1.Choice_CHOICE_ABSTAIN)),
		Base:    1, Needed: 1, Passed: deciderChoice == eventv1.Choice_CHOICE_FOR,
	}
}

// neededWeight returns the smallest weight in favour that passes the threshold. base is the weight of which the
// threshold is a share, such as that of all votes cast.
func (t *pollThreshold) neededWeight(base uint64) uint64 {
	switch t.kind {
	case atLeastWeight:
		return t.minWeight
	case atLeastShare:
		return uint64(shareOf(t.numerator, base, t.denominator))
	case allInFavour:
		return max(base, 1)
	default:
		return base/2 + 1
	}
}

// constituencyQuorums returns the minimum attendances of constituencies, each with the number of voters present. They
// come from the rule's quorum and from its thresholds. A threshold can cover several constituencies, as in "a+b".
func (p *Poll) constituencyQuorums() []QuorumCount {
	var quorums []QuorumCount
	neededByConstituency := p.rule.GetQuorum().GetConstituencies()
	for _, code := range slices.Sorted(maps.Keys(neededByConstituency)) {
		present := p.countPresent(func(i int) bool { return p.Voters[i].CountsFor == code })
		needed := int(neededByConstituency[code])
		quorums = append(quorums, QuorumCount{Constituency: code, Needed: needed, Present: present})
	}

	for k := range p.thresholds {
		if threshold := &p.thresholds[k]; threshold.minPresent > 0 {
			present := p.countPresent(func(i int) bool { return threshold.countsVoter[i] })
			codes := strings.Join(threshold.constituencies, "+")
			quorums = append(quorums, QuorumCount{Constituency: codes, Needed: threshold.minPresent, Present: present})
		}
	}

	return quorums
}

// QuorumsNow returns the quorums of a vote that has not closed yet, each with the number of voters currently present.
// The quorum over all voters comes first and has an empty Constituency. It returns nil if the decision is neither posed
// nor open, or has no rule.
func (s *State) QuorumsNow() []QuorumCount {
	electors := s.Electors
	switch {
	case s.Charter.GetRule() == nil:
		return nil
	case s.isBeforeVoting():
		electors = s.Planned
	case s.Phase != Open:
		return nil
	}

	poll := NewPoll(s.Charter.Rule, s.withUnnamedVoters(electors))
	quorumCounts := poll.constituencyQuorums()
	if needed := poll.quorumNeeded(); needed > 0 {
		quorumCounts = append([]QuorumCount{QuorumCount{Needed: needed, Present: poll.attendance()}}, quorumCounts...)
	}

	return quorumCounts
}

func (p *Poll) countPresent(isIncluded func(i int) bool) (n int) {
	for i, v := range p.Voters {
		if v.Here && isIncluded(i) {
			n++
		}
	}
	return n
}

func (p *Poll) attendance() int {
	return p.countOrWeight(func(i int) bool { return p.Voters[i].Here })
}

func (p *Poll) countOrWeight(isIncluded func(i int) bool) (n int) {
	byWeight := p.rule.GetQuorum().GetByWeight()
	for i, v := range p.Voters {
		if !isIncluded(i) {
			continue
		}
		if byWeight {
			n += int(v.Weight)
		} else {
			n++
		}
	}

	return n
}

func (p *Poll) quorumNeeded() int {
	quorum := p.rule.GetQuorum()
	needed := int(quorum.GetCount())
	if fraction := quorum.GetFraction(); fraction != nil {
		everyVoter := func(int) bool { return true }
		if total := p.countOrWeight(everyVoter); total > 0 {
			quorumFromFraction := shareOf(uint64(fraction.Numerator), uint64(total), uint64(fraction.Denominator))
			needed = max(needed, int(quorumFromFraction))
		}
	}

	return needed
}
