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
