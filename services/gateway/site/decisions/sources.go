package decisions

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
	"tavolo/services/gateway/site/doc"
)

// SourceName returns the title of a source, as a link if href is not empty. It names the kind of a focus group, and of
// a source without a title.
func SourceName(loc doc.Locale, source *apiv1.ItemSource, href string) doc.Line {
	kind := loc.Say("page/ask")
	if source.FocusGroup {
		kind = loc.Label(eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP)
	}

	title := doc.Piece{Text: source.Title, Verbatim: true, Href: href}
	switch {
	case source.Title == "":
		return doc.Line{{Text: kind, Href: href}}
	case source.FocusGroup:
		return doc.Line{{Text: kind + ", "}, title}
	}

	return doc.Line{title}
}

// RespondentCount says how many people answered, or spoke in a focus group. asked is 0 if it is unknown.
func RespondentCount(loc doc.Locale, s *apiv1.ItemSource, answered, invited uint32) string {
	switch {
	case s.FocusGroup:
		return loc.Say("page/ask-spoke", "n", doc.Itoa(answered))
	case invited >= max(answered, 1):
		return loc.Say("page/ask-answered-of", "n", doc.Itoa(answered), "asked", doc.Itoa(invited))
	}
	return loc.Say("page/ask-answered", "n", doc.Itoa(answered))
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
func (b Builder) sources(workspace string) []doc.Block {
	var lines []doc.Line
	for _, s := range b.Decision.Sources {
		if b.Anonymous {
			lines = append(lines, SourceName(b.Locale, &apiv1.ItemSource{FocusGroup: s.FocusGroup}, ""))
			continue
		}
		name := SourceName(b.Locale, s, SourceAddress(workspace, s))
		lines = append(lines, name.Add(" – "+RespondentCount(b.Locale, s, s.Answered, s.Asked)))
	}

	if len(lines) == 0 {
		return nil
	}

	return []doc.Block{b.Section("sources", "page/ask-sources", b.Note("page/ask-sources-count"), doc.Bullets(lines))}
}
