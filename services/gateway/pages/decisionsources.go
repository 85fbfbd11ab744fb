package pages

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// sourceName returns the title of a source, as a link if href is not empty. It names the kind of a focus group, and of
// a source without a title.
func (l locale) sourceName(s *apiv1.ItemSource, href string) Line {
	kind := l.say("page/ask")
	if s.FocusGroup {
		kind = l.label(eventv1.SessionKind_SESSION_KIND_FOCUS_GROUP)
	}

	title := Piece{Text: s.Title, Said: true, Href: href}
	switch {
	case s.Title == "":
		return Line{{Text: kind, Href: href}}
	case s.FocusGroup:
		return Line{{Text: kind + ", "}, title}
	}

	return Line{title}
}

// respondents says how many people answered, or spoke in a focus group. asked is 0 if it is unknown.
func (l locale) respondents(s *apiv1.ItemSource, answered, asked uint32) string {
	switch {
	case s.FocusGroup:
		return l.say("page/ask-spoke", "n", n(answered))
	case asked >= max(answered, 1):
		return l.say("page/ask-answered-of", "n", n(answered), "asked", n(asked))
	}
	return l.say("page/ask-answered", "n", n(answered))
}

// sourceAddress returns the page of a questionnaire, or the minutes that have a source. It returns "" if the reader may
// not open them.
func sourceAddress(workspace string, s *apiv1.ItemSource) string {
	switch {
	case s.Questionnaire != "":
		return QuestionnaireAddress(workspace, s.Questionnaire)
	case s.Session == "":
		return ""
	}
	return SessionAddress(workspace, s.Session) + "/minutes"
}

// sources returns the section with the sources that count for the roles, or nothing. A public page names only their
// kinds, because a title may name a person.
func (c decisionPage) sources(workspace string) []Block {
	var lines []Line
	for _, s := range c.d.Sources {
		if c.anonymous {
			lines = append(lines, c.sourceName(&apiv1.ItemSource{FocusGroup: s.FocusGroup}, ""))
			continue
		}
		name := c.sourceName(s, sourceAddress(workspace, s))
		lines = append(lines, name.Add(" – "+c.respondents(s, s.Answered, s.Asked)))
	}

	if len(lines) == 0 {
		return nil
	}

	return []Block{c.Section("sources", "page/ask-sources", c.Note("page/ask-sources-count"), bullets(lines))}
}
