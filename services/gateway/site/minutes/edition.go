package minutes

import "tavolo/internal/wording/edition"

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
