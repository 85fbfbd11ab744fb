package aggregate

import (
	"bytes"
	"slices"

	"tavolo/pkg/decider"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
)

// StandingText reports whether a wording, title or place of the aggregate was replaced, corrected or struck. If so,
// standing is the text that has taken its place, and is empty if there is none.
func (a *Aggregate) StandingText(text decider.Words) (standing decider.Words, isOutdated bool) {
	isText := func(other decider.Words) bool { return bytes.Equal(other.Sealed.GetKeyId(), text.Sealed.GetKeyId()) }
	isOfDocument := func(document session.Document) bool { return isText(document.Title) }
	isEarlierTitle := func(wording item.Wording) bool { return isText(wording.Title) }

	switch {
	case a.Kind == Decision:
		return a.Decision.StandingText(text)
	case a.Kind == Session && text.Field == "place":
		standing = a.Session.Place
	case a.Kind == Initiative && text.Field == "title",
		a.Kind == Session && text.Field == "title" && !slices.ContainsFunc(a.Session.Documents, isOfDocument),
		a.Kind == Item && slices.ContainsFunc(a.Item.Wordings, isEarlierTitle):
		standing = a.Title()
	default:
		return text, false
	}

	return standing, !isText(standing)
}
