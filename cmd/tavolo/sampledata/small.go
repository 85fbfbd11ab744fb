package sampledata

import (
	"fmt"

	"tavolo/pkg/formats/minutesfile"
)

// A planning table that follows the survey settles many small things by itself, whatever say it has on the plans. The
// median of all its decisions would then overstate the role of service users.

// smallPercent is the share of small agreements among a department's decisions that are not on plans.
const smallPercent = 60

func (g *generator) smallItem(sessionIndex, itemIndex int) minutesfile.Item {
	topic := pick(g.rng, italianTexts().SmallTopics)
	agreement := minutesfile.Decision{
		ID: fmt.Sprint("d", itemIndex+1), Question: pick(g.rng, topic.Questions), Electorate: g.consentElectors(noBallot),
		Charter: &minutesfile.Charter{Rule: &minutesfile.Rule{Method: minutesfile.MethodAgreement}, Matter: minutesfile.MatterGroup},
	}
	g.addFollowUp(&agreement, smallAgreement)

	return minutesfile.Item{
		ID: itemID(sessionIndex, itemIndex), Title: topic.Title, ProposedBy: g.proposer(),
		Decisions: []minutesfile.Decision{agreement},
	}
}

// topics returns the subjects of the group's other items.
func (g *generator) topics() []itemTopic {
	if g.matter == minutesfile.MatterPlans {
		return italianTexts().PlanTopics
	}
	return italianTexts().Topics
}
