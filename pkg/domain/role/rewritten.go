package role

import (
	"slices"

	"tavolo/pkg/domain/decision"
)

// RuleRewritten is a flag in Judgement.Flags. It means that the decision's voting rule was replaced after the time
// allowed for corrections.
const RuleRewritten = "rule_rewritten"

// roleRank orders the roles from worst to best. If a voting rule is changed late, the worse of the old and the new role
// counts. Other (undetermined) ranks above None, so that such a change cannot remove a None from the statistics.
var roleRank = map[Role]int{None: 0, Other: 1, Consultative: 2, Decisive: 3}

// UnderOriginalRule returns a copy of c in which the vote is recounted under its original voting rule. It returns nil
// unless that rule was replaced after the time allowed for corrections.
func (c *Case) UnderOriginalRule() *Case {
	if c.originalRuleChecked {
		return c.underOriginalRule
	}

	c.originalRuleChecked = true
	originalTerms, ruleWasReplacedLate := c.Decision.SettledCharter()
	if !ruleWasReplacedLate {
		return nil
	}

	if recounted := c.Decision.RecountedUnder(originalTerms); recounted != nil {
		recountedCopy := c.withDecision(recounted)
		recountedCopy.Games, recountedCopy.AllPower, recountedCopy.Hurried = c.Games, c.AllPower, c.Hurried
		recountedCopy.originalRuleChecked = true
		c.underOriginalRule = recountedCopy
	}

	return c.underOriginalRule
}

func (c *Case) withDecision(d *decision.State) *Case {
	return &Case{
		Decision: d, Contributions: c.Contributions, Replies: c.Replies, ProposedBy: c.ProposedBy,
		Participants: c.Participants, AsOf: c.AsOf, Erased: c.Erased, DrawnByLot: c.DrawnByLot, OnlyRoles: c.OnlyRoles,
		Turns: c.Turns, Activities: c.Activities,
	}
}

// capByOriginalRule prevents a late change of the voting rule from improving the role of a person or a group. If the
// rule was replaced after the time allowed for corrections, it also derives their role under the original rule. It then
// returns the result with the less influential role, and adds the flag RuleRewritten.
func (c *Case) capByOriginalRule(party Party, currentResult Judgement) Judgement {
	recountedVote := c.UnderOriginalRule()
	if recountedVote == nil {
		return currentResult
	}

	originalResult := recountedVote.deriveRoleUnderCurrentRule(party)
	if roleRank[originalResult.Role] < roleRank[currentResult.Role] {
		evidence := slices.Concat(originalResult.Evidence, currentResult.Evidence)
		originalResult.Evidence = slices.Compact(slices.Sorted(slices.Values(evidence)))
		currentResult = originalResult
	}

	currentResult.Flags = append(slices.Clone(currentResult.Flags), RuleRewritten)
	return currentResult
}

// Calculations returns, for each threshold of the voting rule, how many votes the person or group p has and how many
// are needed. It is empty if the rule does not depend on a number of votes.
func (c *Case) Calculations(p Party) []decision.Calculation {
	participation := c.factsAbout(p)
	if !c.hasPowerFigures() || p.ByStanding || len(participation.actualVoters) == 0 && len(participation.eligibleVoters) > 0 {
		return nil
	}
	return participation.poll.Calculations(participation.actualVoters)
}
