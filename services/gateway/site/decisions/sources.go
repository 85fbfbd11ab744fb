package decisions

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// SourceName returns the title of a source, as a link if href is not empty. It names the kind of a focus group, and of
// a source without a title.
func SourceName(l doc.Locale, s *apiv1.ItemSource, href string) doc.Line {
	kind := l.Say("page/ask")
	if s.FocusGroup {
		kind = l.Label(eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP)
	}

	title := doc.Piece{Text: s.Title, Verbatim: true, Href: href}
	switch {
	case s.Title == "":
		return doc.Line{{Text: kind, Href: href}}
	case s.FocusGroup:
		return doc.Line{{Text: kind + ", "}, title}
	}

	return doc.Line{title}
}

// RespondentCount says how many people answered, or spoke in a focus group. asked is 0 if it is unknown.
func RespondentCount(l doc.Locale, s *apiv1.ItemSource, answered, asked uint32) string {
	switch {
	case s.FocusGroup:
		return l.Say("page/ask-spoke", "n", doc.Itoa(answered))
	case asked >= max(answered, 1):
		return l.Say("page/ask-answered-of", "n", doc.Itoa(answered), "asked", doc.Itoa(asked))
	}
	return l.Say("page/ask-answered", "n", doc.Itoa(answered))
}

// SourceAddress returns the page of a questionnaire, or the minutes that have a source. It returns "" if the reader may
// not open them.
func SourceAddress(workspace string, s *apiv1.ItemSource) string {
	switch {
	case s.Questionnaire != "":
		return doc.QuestionnaireAddress(workspace, s.Questionnaire)
	case s.Session == "":
		return ""
	}
	return doc.SessionAddress(workspace, s.Session) + "/minutes"
}

// sources returns the section with the sources that count for the roles, or nothing. A public page names only their
// kinds, because a title may name a person.
func (c Builder) sources(workspace string) []doc.Block {
	var lines []doc.Line
	for _, s := range c.Decision.Sources {
		if c.Anonymous {
			lines = append(lines, SourceName(c.Locale, &apiv1.ItemSource{FocusGroup: s.FocusGroup}, ""))
			continue
		}
		name := SourceName(c.Locale, s, SourceAddress(workspace, s))
		lines = append(lines, name.Add(" – "+RespondentCount(c.Locale, s, s.Answered, s.Asked)))
	}

	if len(lines) == 0 {
		return nil
	}

	return []doc.Block{c.Section("sources", "page/ask-sources", c.Note("page/ask-sources-count"), doc.Bullets(lines))}
}
