package role

import (
	"slices"

	"tavolo/pkg/domain/decision"
)

// RuleRewritten flags a role in a decision whose rule was replaced too late (decision.SettledCharter).
const RuleRewritten = "rule_rewritten"

// rank orders roles, so that a rewritten rule cannot raise one. Other ranks above None, because it leaves the decision
// out of the figures.
var rank = map[Role]int{None: 0, Other: 1, Consultative: 2, Decisive: 3}

// Settled returns the same decision under the rule that was replaced too late, or nil if none was.
func (c *Case) Settled() *Case {
	if c.settledDone {
		return c.settled
	}

	c.settledDone = true
	charter, late := c.Decision.SettledCharter()
	if !late {
		return nil
	}

	if d := c.Decision.Under(charter); d != nil {
		c.settled = &Case{Decision: d, Contributions: c.Contributions, Replies: c.Replies, ProposedBy: c.ProposedBy,
			ProposedSeq:  c.ProposedSeq,
			Participants: c.Participants, AsOf: c.AsOf, Erased: c.Erased, DrawnByLot: c.DrawnByLot, Games: c.Games,
			AllPower: c.AllPower, onlyRoles: c.onlyRoles, settledDone: true}
	}

	return c.settled
}

// unraised returns the lower role of the two rules if the recorded one replaced another too late.
func (c *Case) unraised(p Party, j Judgement) Judgement {
	settled := c.Settled()
	if settled == nil {
		return j
	}

	if was := settled.judgeAsRecorded(p); rank[was.Role] < rank[j.Role] {
		was.Evidence = append(was.Evidence, j.Evidence...)
		slices.Sort(was.Evidence)
		was.Evidence = slices.Compact(was.Evidence)
		j = was
	}

	j.Flags = append(slices.Clone(j.Flags), RuleRewritten)
	return j
}

// Calculations compares the votes of a party with those that the rule needed. It is empty if no number of votes decides,
// or if the party had votes and used none.
func (c *Case) Calculations(p Party) []decision.Calculation {
	f := c.facts(p)
	if len(f.x) == 0 && len(f.b) > 0 {
		return nil
	}
	return f.poll.Calculations(f.x)
}
