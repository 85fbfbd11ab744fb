package aggregate

import (
	"bytes"
	"slices"

	"tavolo/pkg/domain/decider"
	"tavolo/pkg/domain/item"
	"tavolo/pkg/domain/session"
	eventv1 "tavolo/proto/tavolo/event/v1"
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

// KeysTakenBack returns the ids of the keys of the texts that an event takes back without a trace. They must be
// destroyed like those of Event.DestroyedKeys. They follow from the state before the event, so that events of earlier
// versions destroy them too.
func (a *Aggregate) KeysTakenBack(event *eventv1.Event) [][]byte {
	switch a.Kind {
	case Decision:
		return a.Decision.KeysTakenBack(event)
	case Initiative:
		return a.Initiative.KeysTakenBack(event)
	}
	return nil
}
