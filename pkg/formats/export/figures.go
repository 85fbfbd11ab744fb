package export

import (
	"slices"

	rules "tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file computes the totals of a vote from the API's view of a decision, and selects those that may be published.
// Exported files and public pages both use it.

// Thresholds returns a vote's privacy thresholds. A count of fewer people than a threshold must not be published.
func Thresholds(decision *apiv1.DecisionView) disclosure.Thresholds {
	return disclosure.ThresholdsOf(decision.SmallCells)
}

// Figures returns the publishable vote counts of a decision. It is publishableFigures with the decision's own privacy
// thresholds. The result is empty until the vote closes. It is also empty after a correction, because comparing the old
// and the new counts could reveal a ballot.
func Figures(view *apiv1.DecisionView) disclosure.Figures {
	return publishableFigures(view, Thresholds(view))
}

// PublicFigures is Figures for the public, which gets numbers by side only if the vote's rule counts sides. A view
// without Sides lacks some that the vote counted.
func PublicFigures(view *apiv1.DecisionView) disclosure.Figures {
	hasSides := rules.HasFiguresBySide(view.Charter.GetRule()) && len(view.Sides) > 0
	if hasFinalTotals(view) && !hasSides {
		return Count(view).FiguresWithoutSides(Thresholds(view))
	}
	return Figures(view)
}

func hasFinalTotals(view *apiv1.DecisionView) bool {
	return view.Phase == apiv1.DecisionPhase_DECISION_PHASE_CLOSED &&
		view.CorrectedTotals.StayPublic(int(view.Corrections))
}

// publishableFigures returns the totals of a vote that may be published under the given privacy thresholds. The result
// is empty until the vote closes. It is also empty after a correction, because comparing the old and the new totals
// could reveal a ballot.
func publishableFigures(decision *apiv1.DecisionView, thresholds disclosure.Thresholds) disclosure.Figures {
	if !hasFinalTotals(decision) {
		return disclosure.Figures{}
	}
	return Count(decision).FiguresUnder(thresholds)
}

// Count tallies a vote and returns the unredacted totals, overall and by constituency (stakeholder group). Before
// voting opens, it uses the planned electorate. Show the result only to people who may read the group's full record.
func Count(decision *apiv1.DecisionView) disclosure.Vote {
	voters, tally := Voters(decision), decision.Tally
	vote := disclosure.Vote{
		Voters:         map[string]int{},
		Parts:          countByConstituency(decision, voters),
		SimpleMajority: disclosure.IsSimpleMajority(decision.GetCharter().GetRule()),
		All:            disclosure.Tally{For: int(tally.GetFor()), Against: int(tally.GetAgainst()), Abstain: int(tally.GetAbstain())},
	}
	for _, voter := range voters {
		vote.Voters[voter.Constituency]++
		vote.Weighted = vote.Weighted || voter.Weight > 1
	}

	return vote
}

// bindingVotingRights lists the voting rights (the enum Standing) whose ballots count towards the result.
var bindingVotingRights = []eventv1.Standing{
	eventv1.Standing_STANDING_BINDING_VOTE, eventv1.Standing_STANDING_CONSENT, eventv1.Standing_STANDING_VETO,
	eventv1.Standing_STANDING_DELEGATED,
}

// Electors returns the electorate of a decision. Before voting opens, it returns the planned electorate.
func Electors(decision *apiv1.DecisionView) []*eventv1.Elector {
	if len(decision.Electors) > 0 {
		return decision.Electors
	}
	return decision.PlannedElectors
}

// Voters returns the electors who have a binding vote and are not recused.
func Voters(decision *apiv1.DecisionView) (voters []*eventv1.Elector) {
	for _, elector := range Electors(decision) {
		if slices.Contains(bindingVotingRights, elector.Standing) && !elector.Recused {
			voters = append(voters, elector)
		}
	}
	return voters
}

// countByConstituency returns nil for a vote that has no totals by side.
func countByConstituency(decision *apiv1.DecisionView, voters []*eventv1.Elector) map[string]disclosure.Tally {
	if decision.Charter.GetSecret() || decision.SidesChanged {
		return nil
	}

	tallies := map[string]disclosure.Tally{}
	choicesByVoter := map[string]eventv1.Choice{}
	for _, ballot := range decision.Ballots {
		choicesByVoter[ballot.Participant] = ballot.Choice
	}

	for _, voter := range voters {
		tally := tallies[voter.Constituency]
		switch choicesByVoter[voter.Participant] {
		case eventv1.Choice_CHOICE_FOR:
			tally.For++
		case eventv1.Choice_CHOICE_AGAINST:
			tally.Against++
		case eventv1.Choice_CHOICE_ABSTAIN:
			tally.Abstain++
		}
		tallies[voter.Constituency] = tally
	}

	return tallies
}
