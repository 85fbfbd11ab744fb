package export

import (
	"slices"

	"tavolo/pkg/domain/disclosure"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// Counts of a vote from the API, and the rule for which of them may be published. Files and public pages use the
// same rule.

// Thresholds returns the thresholds for small counts that apply to a vote.
func Thresholds(decision *apiv1.DecisionView) disclosure.Thresholds {
	return disclosure.ThresholdsOf(decision.SmallCells)
}

// Figures returns the counts of a vote that may be published (disclosure.Vote). There are none before the close,
// and none for a corrected decision, because comparison with the earlier counts could reveal ballots.
func Figures(view *apiv1.DecisionView) disclosure.Figures {
	return publishableFigures(view, Thresholds(view))
}

func publishableFigures(decision *apiv1.DecisionView, thresholds disclosure.Thresholds) disclosure.Figures {
	if decision.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED || decision.Corrections > 0 {
		return disclosure.Figures{}
	}
	return Count(decision).FiguresUnder(thresholds)
}

// Count returns all counts of a vote. Before the vote it uses the planned electorate. Only people who may read the
// record may see the result.
func Count(decision *apiv1.DecisionView) disclosure.Vote {
	voters, tally := Voters(decision), decision.Tally
	vote := disclosure.Vote{
		Voters: map[string]int{}, Parts: countByConstituency(decision, voters),
		SimpleMajority: disclosure.IsSimpleMajority(decision.GetCharter().GetRule()),
		All:            disclosure.Tally{For: int(tally.GetFor()), Against: int(tally.GetAgainst()), Abstain: int(tally.GetAbstain())},
	}
	for _, voter := range voters {
		vote.Voters[voter.Constituency]++
		vote.Weighted = vote.Weighted || voter.Weight > 1
	}

	return vote
}

var bindingStandings = []eventv1.Standing{
	eventv1.Standing_STANDING_BINDING_VOTE, eventv1.Standing_STANDING_CONSENT, eventv1.Standing_STANDING_VETO,
	eventv1.Standing_STANDING_DELEGATED,
}

// Electors returns the electorate, before the vote the planned one.
func Electors(decision *apiv1.DecisionView) []*eventv1.Elector {
	if len(decision.Electors) > 0 {
		return decision.Electors
	}
	return decision.PlannedElectors
}

// Voters returns the electors with a binding standing who are not recused.
func Voters(decision *apiv1.DecisionView) (voters []*eventv1.Elector) {
	for _, elector := range Electors(decision) {
		if slices.Contains(bindingStandings, elector.Standing) && !elector.Recused {
			voters = append(voters, elector)
		}
	}
	return voters
}

// countByConstituency counts ballots by constituency. It returns nil unless the counts are known for every
// constituency. For a secret vote, only the conditions of its count reveal them.
func countByConstituency(decision *apiv1.DecisionView, voters []*eventv1.Elector) map[string]disclosure.Tally {
	tallies := map[string]disclosure.Tally{}
	if decision.Charter.GetSecret() {
		for _, c := range decision.Count.GetConditions() {
			if len(c.Of) == 1 {
				tallies[c.Of[0]] = disclosure.Tally{For: int(c.For), Against: int(c.Against), Abstain: int(c.Abstain)}
			}
		}

		for _, voter := range voters {
			if _, stated := tallies[voter.Constituency]; !stated {
				return nil
			}
		}

		return tallies
	}

	choices := map[string]eventv1.Choice{}
	for _, ballot := range decision.Ballots {
		choices[ballot.Participant] = ballot.Choice
	}

	for _, voter := range voters {
		tally := tallies[voter.Constituency]
		switch choices[voter.Participant] {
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
