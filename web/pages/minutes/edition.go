package minutes

import (
	"tavolo/pkg/domain/decision"
	"tavolo/pkg/domain/edition"
	apiv1 "tavolo/proto/tavolo/api/v1"
	feedv1 "tavolo/proto/tavolo/feed/v1"
)

// inCurrentWords returns a builder for what stands around the minutes, and is no part of what the group approved.
func (b builder) inCurrentWords() builder {
	b.Locale = b.InEdition(edition.Current)
	return b
}

func (b builder) isFormal() bool {
	return b.input.Session.GetMinutesFrame().GetEdition() >= edition.Formal
}

// statesOnlyItsMeeting is false for earlier editions, which also list waiting requests as open, and have each item's
// title of the day of their approval.
func (b builder) statesOnlyItsMeeting() bool {
	return b.input.Session.GetMinutesFrame().GetEdition() >= edition.WithRuleNotes
}

// decisionTitle returns what headings and lists call a decision. Earlier editions have the question, or the start of a
// text that was changed in a round.
func (b builder) decisionTitle(view *apiv1.DecisionView) string {
	switch {
	case b.titlesHaveVotedText():
		return feedv1.Wording(view)
	case view.AmendedInRound:
		return decision.ShortLine(view.Proposal)
	}
	return view.Question
}

func (b builder) titlesHaveVotedText() bool {
	return b.input.Session.GetMinutesFrame().GetEdition() >= edition.AsSaid
}

// lacksTimesOfEntries is true for a meeting that was written up later, whose entries all have the time of its start.
// Earlier editions print that time.
func (b builder) lacksTimesOfEntries() bool {
	return b.input.Session.GetSession().GetWrittenLater() && b.input.Session.GetMinutesFrame().GetEdition() >= edition.AsSaid
}
