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
func Thresholds(d *apiv1.DecisionView) disclosure.Thresholds {
	return disclosure.ThresholdsOf(d.SmallCells)
}

// Figures returns the counts of a vote that may be published (disclosure.Vote). There are none before the close,
// and none for a corrected decision, because comparison with the earlier counts could reveal ballots.
func Figures(d *apiv1.DecisionView) disclosure.Figures { return figuresUnder(d, Thresholds(d)) }

func figuresUnder(d *apiv1.DecisionView, thresholds disclosure.Thresholds) disclosure.Figures {
	if d.Phase != apiv1.DecisionPhase_DECISION_PHASE_CLOSED || d.Corrections > 0 {
		return disclosure.Figures{}
	}
	return Count(d).FiguresUnder(thresholds)
}

// Count returns all counts of a vote. Before the vote it uses the planned electorate. Only people who may read the
// record may see the result.
func Count(d *apiv1.DecisionView) disclosure.Vote {
	voters := Voters(d)
	v := disclosure.Vote{
		Voters: map[string]int{},
		All: disclosure.Tally{
			For: int(d.Tally.GetFor()), Against: int(d.Tally.GetAgainst()), Abstain: int(d.Tally.GetAbstain()),
		},
		Parts: countByConstituency(d, voters),
	}

	for _, e := range voters {
		v.Voters[e.Constituency]++
		v.Weighted = v.Weighted || e.Weight > 1
	}

	return v
}

var binding = []eventv1.Standing{eventv1.Standing_STANDING_BINDING_VOTE, eventv1.Standing_STANDING_CONSENT, eventv1.Standing_STANDING_VETO, eventv1.Standing_STANDING_DELEGATED}

// Electors returns the electorate, before the vote the planned one.
func Electors(d *apiv1.DecisionView) []*eventv1.Elector {
	if len(d.Electors) > 0 {
		return d.Electors
	}
	return d.PlannedElectors
}

// Voters returns the electors with a binding standing who are not recused.
func Voters(d *apiv1.DecisionView) (voters []*eventv1.Elector) {
	for _, e := range Electors(d) {
		if slices.Contains(binding, e.Standing) && !e.Recused {
			voters = append(voters, e)
		}
	}
	return voters
}

// countByConstituency counts ballots by constituency. It returns nil if the counts are not known for every constituency. For a
// secret vote they are known where its thresholds state them.
func countByConstituency(d *apiv1.DecisionView, voters []*eventv1.Elector) map[string]disclosure.Tally {
	parts := map[string]disclosure.Tally{}
	if d.Charter.GetSecret() {
		for _, x := range d.Count.GetConditions() {
			if len(x.Of) == 1 {
				parts[x.Of[0]] = disclosure.Tally{For: int(x.For), Against: int(x.Against), Abstain: int(x.Abstain)}
			}
		}

		for _, e := range voters {
			if _, stated := parts[e.Constituency]; !stated {
				return nil
			}
		}

		return parts
	}

	chose := map[string]eventv1.Choice{}
	for _, b := range d.Ballots {
		chose[b.Participant] = b.Choice
	}

	for _, e := range voters {
		t := parts[e.Constituency]
		switch chose[e.Participant] {
		case eventv1.Choice_CHOICE_FOR:
			t.For++
		case eventv1.Choice_CHOICE_AGAINST:
			t.Against++
		case eventv1.Choice_CHOICE_ABSTAIN:
			t.Abstain++
		}
		parts[e.Constituency] = t
	}

	return parts
}
