package role

import (
	"slices"

	"tavolo/pkg/domain/decision"
)

// RuleRewritten is a flag in Judgement.Flags. It means that the decision's voting rule was replaced after the time
// allowed for corrections.
const RuleRewritten = "rule_rewritten"

// roleRank orders the roles from worst to best for capByOriginalRule. Other (undetermined) ranks above None, so that a
// late change of the voting rule cannot hide the bad result None from the statistics by turning it into Other.
var roleRank = map[Role]int{None: 0, Other: 1, Consultative: 2, Decisive: 3}

// UnderOriginalRule returns this case under its original voting rule, if that rule was replaced after the time allowed
// for corrections. Otherwise it returns nil.
func (c *Case) UnderOriginalRule() *Case {
	if c.isOriginalCaseCached {
		return c.originalCase
	}

	c.isOriginalCaseCached = true
	originalCharter, replacedLate := c.Decision.SettledCharter()
	if !replacedLate {
		return nil
	}

	if recounted := c.Decision.RecountedUnder(originalCharter); recounted != nil {
		original := c.withDecision(recounted)
		// Compute voting power with the same cache and the same work limits as c.
		original.Games, original.AllPower, original.Hurried = c.Games, c.AllPower, c.Hurried
		original.isOriginalCaseCached = true // the copy has no earlier rule of its own
		c.originalCase = original
	}

	return c.originalCase
}

// withDecision returns a copy of c with a different state of the decision, and with empty caches.
func (c *Case) withDecision(d *decision.State) *Case {
	return &Case{
		Decision: d, Contributions: c.Contributions, Replies: c.Replies, ProposedBy: c.ProposedBy, ProposedSeq: c.ProposedSeq,
		Participants: c.Participants, AsOf: c.AsOf, Erased: c.Erased, DrawnByLot: c.DrawnByLot, OnlyRoles: c.OnlyRoles,
	}
}

// capByOriginalRule prevents a late change of the voting rule from raising a role. If the rule was replaced after the
// time allowed for corrections, it also judges the party under the original rule. It then returns the lower judgement,
// with the flag RuleRewritten.
func (c *Case) capByOriginalRule(party Party, judgement Judgement) Judgement {
	originalCase := c.UnderOriginalRule()
	if originalCase == nil {
		return judgement
	}

	original := originalCase.judgeAsRecorded(party)
	if roleRank[original.Role] < roleRank[judgement.Role] {
		evidence := slices.Concat(original.Evidence, judgement.Evidence)
		original.Evidence = slices.Compact(slices.Sorted(slices.Values(evidence)))
		judgement = original
	}

	judgement.Flags = append(slices.Clone(judgement.Flags), RuleRewritten)
	return judgement
}

// Calculations returns, for each threshold of the rule, how many votes the party had and how many were needed. It is
// empty if the rule does not depend on a number of votes, or if the party had votes and used none of them.
func (c *Case) Calculations(p Party) []decision.Calculation {
	f := c.facts(p)
	if len(f.actualVoters) == 0 && len(f.voters) > 0 {
		return nil
	}
	return f.poll.Calculations(f.actualVoters)
}
