package role

import (
	"slices"

	"tavolo/pkg/domain/decision"
)

// A person who has stated no side may belong to any, so she can leave a side's role unknown.

func (p Party) isSide() bool { return p.Group && !p.ByStanding && !p.Undeclared }

// mayBeOfAnySide reports whether a person was present or had a vote without stating a side. It excludes the
// department's employees, and organisations that list whom they represent.
func (c *Case) mayBeOfAnySide(p Participant) bool {
	if p.Constituency != "" || p.EmployedByDepartment || len(p.SpeaksFor) > 0 {
		return false
	}
	if elector := c.findElector(p.ID); elector != nil {
		return elector.Present || decision.CanVote(elector.Standing)
	}
	return !p.Away
}

func (c *Case) hasUndeclaredPerson() bool {
	return slices.ContainsFunc(c.Participants, c.mayBeOfAnySide)
}

// undeclaredMayHaveHadSay reports whether a side would have another role than None if those people belonged to it.
func (c *Case) undeclaredMayHaveHadSay(side Party) bool {
	if !side.isSide() {
		return false
	}

	side.Members = nil
	for _, p := range c.Participants {
		if c.mayBeOfAnySide(p) {
			side.Members = append(side.Members, p.ID)
		}
	}
	return len(side.Members) > 0 && c.fillFacts(&roleFacts{}, side).applyRules().Role != None
}
