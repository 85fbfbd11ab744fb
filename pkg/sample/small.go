package sample

import (
	"fmt"

	"tavolo/pkg/minutes"
)

// A planning table that follows the survey settles many small things by itself, whatever say it has on the plans. The
// median of all its decisions would then overstate the role of service users.

// smallPercent is the share of small agreements among a department's decisions that are not on plans.
const smallPercent = 60

func (g *generator) smallItem(sessionIndex, itemIndex int) minutes.Item {
	topic := pick(g.rng, italianTexts().SmallTopics)
	agreement := minutes.Decision{
		ID: fmt.Sprint("d", itemIndex+1), Question: pick(g.rng, topic.Questions), Electorate: g.consentElectors(noBallot),
		Charter: &minutes.Charter{Rule: &minutes.Rule{Method: minutes.MethodAgreement}, Matter: minutes.MatterGroup},
	}
	g.addFollowUp(&agreement, smallAgreement)

	return minutes.Item{
		ID: itemID(sessionIndex, itemIndex), Title: topic.Title, ProposedBy: g.proposer(),
		Decisions: []minutes.Decision{agreement},
	}
}

// topics returns the subjects of the group's other items.
func (g *generator) topics() []itemTopic {
	if g.matter == minutes.MatterPlans {
		return italianTexts().PlanTopics
	}
	return italianTexts().Topics
}
