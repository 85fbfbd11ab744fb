package entrycontent

import (
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/disclosure"
	eventv1 "tavolo/proto/tavolo/event/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
	"tavolo/services/views/internal/present"
)

// publishableFigures withholds every count that would reveal something about fewer people than the privacy threshold. It
// returns nil if nothing remains.
func publishableFigures(vote *decision.State) *feedv1.Figures {
	if vote.HidesVoters() {
		return nil
	}

	exactCounts := disclosure.Vote{Voters: map[string]int{}, SimpleMajority: disclosure.IsSimpleMajority(vote.Charter.GetRule())}
	for _, voter := range vote.Poll().Voters {
		exactCounts.Voters[voter.CountsFor]++
		exactCounts.Weighted = exactCounts.Weighted || voter.Weight != 1
	}
	exactCounts.All, exactCounts.Parts = tallies(vote)

	publishable := exactCounts.FiguresWithoutSides(vote.SmallCells)
	if vote.ReleasesFiguresBySide() {
		publishable = exactCounts.FiguresUnder(vote.SmallCells)
	}
	// The tallies of a vote among several options are never published.
	if len(vote.Options) > 0 || vote.CorrectedTotals == eventv1.CorrectedTotals_CORRECTED_TOTALS_WITHHELD {
		publishable.Tally, publishable.Parts = nil, nil
	}
	if publishable.Voters == nil && len(publishable.Sizes) == 0 && publishable.Tally == nil {
		return nil
	}

	figures := &feedv1.Figures{
		VotersByConstituency: present.Counts(publishable.Sizes), TallyByConstituency: map[string]*eventv1.Tally{},
	}
	if publishable.Voters != nil {
		figures.Voters = new(uint32(*publishable.Voters))
	}
	if publishable.Tally != nil {
		figures.Tally = tallyMessage(*publishable.Tally)
		figures.Tally.AbstainUnknown = vote.Tally.GetAbstainUnknown()
	}
	for code, tally := range publishable.Parts {
		figures.TallyByConstituency[code] = tallyMessage(tally)
	}

	return figures
}

func tallyMessage(t disclosure.Tally) *eventv1.Tally {
	return &eventv1.Tally{For: uint64(t.For), Against: uint64(t.Against), Abstain: uint64(t.Abstain)}
}

func tallyFromMessage(t *eventv1.Tally) disclosure.Tally {
	return disclosure.Tally{For: int(t.GetFor()), Against: int(t.GetAgainst()), Abstain: int(t.GetAbstain())}
}

// tallies ignores weights. byConstituency is nil for a vote that has only totals.
func tallies(vote *decision.State) (total disclosure.Tally, byConstituency map[string]disclosure.Tally) {
	if vote.Charter.GetSecret() {
		return tallyFromMessage(vote.Tally), nil
	}
	if totals := vote.ReportedTotals(); totals != nil {
		return tallyFromMessage(totals.Total), nil
	}

	byConstituency = map[string]disclosure.Tally{}
	for _, voter := range vote.Poll().Voters {
		choice := vote.Choice(voter.Participant)
		total = addChoice(total, choice)
		byConstituency[voter.CountsFor] = addChoice(byConstituency[voter.CountsFor], choice)
	}

	return total, byConstituency
}

func addChoice(tally disclosure.Tally, choice eventv1.Choice) disclosure.Tally {
	switch choice {
	case eventv1.Choice_CHOICE_FOR:
		tally.For++
	case eventv1.Choice_CHOICE_AGAINST:
		tally.Against++
	case eventv1.Choice_CHOICE_ABSTAIN:
		tally.Abstain++
	}

	return tally
}
