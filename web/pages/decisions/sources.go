package decisions

import (
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// SourceName formats the title of a source, which is a questionnaire or a focus group that informed an agenda item. The
// title is a link if href is not empty. A focus group is labelled as such, and a source without a title is shown by its
// kind.
func SourceName(loc doc.Locale, source *apiv1.ItemSource, href string) doc.Line {
	kindName := loc.Say("page/ask")
	if source.FocusGroup {
		kindName = loc.Label(eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP)
	}

	title := doc.Piece{Text: source.Title, Verbatim: true, Href: href}
	switch {
	case source.Title == "":
		return doc.Line{{Text: kindName, Href: href}}
	case source.FocusGroup:
		return doc.Line{{Text: kindName + ", "}, title}
	}

	return doc.Line{title}
}

// RespondentCount formats the number of people who answered a questionnaire or spoke in a focus group. invitedCount is
// 0 if it is unknown.
func RespondentCount(loc doc.Locale, source *apiv1.ItemSource, answered, invitedCount uint32) string {
	switch {
	case source.FocusGroup:
		return loc.Say("page/ask-spoke", "n", answered)
	case invitedCount > 0 && invitedCount >= answered:
		return loc.Say("page/ask-answered-of", "n", answered, "asked", invitedCount)
	}
	return loc.Say("page/ask-answered", "n", answered)
}

// SourceAddress returns the URL of a questionnaire or focus group that informed an agenda item. For a focus group this
// is the meeting's minutes. It returns "" if the ids were redacted because the reader may not open the source.
func SourceAddress(workspace string, source *apiv1.ItemSource) string {
	switch {
	case source.Questionnaire != "":
		return doc.QuestionnaireAddress(workspace, source.Questionnaire)
	case source.Session != "":
		return doc.SessionAddress(workspace, source.Session) + "/minutes"
	}
	return ""
}

// sourcesSection shows only the kinds of the sources on a public page, because a title may contain a person's name.
func (b Builder) sourcesSection(workspace string) []doc.Block {
	var lines []doc.Line
	for _, source := range b.Decision.Sources {
		if b.Anonymous {
			lines = append(lines, SourceName(b.Locale, &apiv1.ItemSource{FocusGroup: source.FocusGroup}, ""))
			continue
		}
		link := SourceName(b.Locale, source, SourceAddress(workspace, source))
		lines = append(lines, link.Add(" – "+RespondentCount(b.Locale, source, source.Answered, source.Asked)))
	}

	if len(lines) == 0 {
		return nil
	}

	return []doc.Block{b.Section("sources", "page/ask-sources", b.Note("page/ask-sources-count"), doc.Bullets(lines))}
}
