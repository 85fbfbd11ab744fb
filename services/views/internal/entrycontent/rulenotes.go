package entrycontent

import (
	"tavolo/pkg/wording/rulenotes"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// addRuleNotes completes a published rule with the terms that reveal no person's side.
func (o *Outcome) addRuleNotes(published *feedv1.DecisionRule) {
	rule, electorate := o.Vote.Charter.GetRule(), o.Vote.Charter.GetElectorate()

	published.VotingConstituencies, published.OthersAdvise = electorate.GetConstituencies(), electorate.GetOthersAdvise()
	published.Requires, published.Notes = rule.Requires, rulenotes.Of(rule, o.Vote, o.Meeting)
	published.NamesVeto, published.NamesRequired = len(rule.Veto) > 0, len(rule.RequiresFor) > 0
}
