package views

import (
	"time"

	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/initiative"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// restsOn returns the group's standing rule that a decision uses, or nil if it has its own rule or none.
func restsOn(d *decision.State, home *initiative.State) *initiative.StandingRule {
	if !d.Charter.GetStandingRule() {
		return nil
	}

	var since time.Time
	if d.StandingSince != nil {
		since = d.StandingSince.AsTime()
	}

	return home.StandingRuleSince(since)
}

// standingRuleOf returns the view of a standing rule, which applies to decisions that state none.
func standingRuleOf(r *initiative.StandingRule, open opener) *apiv1.StandingRuleView {
	if r == nil {
		return nil
	}
	return &apiv1.StandingRuleView{Rule: r.Rule, Source: open(r.Source), Since: timestamp(r.Since), Sequence: r.Seq}
}
