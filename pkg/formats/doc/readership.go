package doc

import (
	"cmp"
	"slices"
	"strings"

	"tavolo/pkg/text/usertext"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// Readership loads what a line on readers depends on. If it is nil or returns nil, a line names no one and assumes no
// refusal, so that it never promises too much. The client's counterpart is parts/ownreaders.tsx.
type Readership func() *apiv1.ReadersView

// unquotedLines replaces the line of each text that the group does not read while its writer refuses her words.
// Administrators still find reasons, disputes and reports among the texts that they can erase.
var unquotedLines = map[string]string{
	"page/ask-with-name":       "page/who-reads-answers-unquoted",
	"page/who-reads-claim":     "page/who-reads-claim-unquoted",
	"page/who-reads-dispute":   "page/who-reads-dispute-unquoted",
	"page/who-reads-objection": "page/who-reads-objection-unquoted",
	"page/who-reads-report":    "page/who-reads-report-unquoted",
	"page/who-reads-words":     "page/who-reads-words-unquoted",
	"page/wrong-words-what":    "page/who-reads-words-unquoted",
}

// View returns nil if the readers are unknown.
func (load Readership) View() *apiv1.ReadersView {
	if load == nil {
		return nil
	}
	return load()
}

// Line words a line on readers for the member's present consents.
func (load Readership) Line(loc Locale, key string) string {
	view := load.View()
	if view.GetRefusesWords() {
		key = cmp.Or(unquotedLines[key], key)
	}

	when := loc.Say("page/readers-ever")
	if names := loc.ReaderNames(slices.Concat(view.GetFacilitators(), view.GetAdministrators())); names != "" {
		when = loc.Say("page/readers-today", "names", names)
	}

	// The clause on her name ends a sentence, so further sentences can follow it before the line's own full stop.
	signed := loc.Say("page/readers-signed")
	switch {
	case view.GetRefusesName():
		signed = loc.Say("page/readers-unsigned") + ". " + loc.Say("page/readers-number", "when", when)
	case view.GetAnswersWithheld():
		signed += ". " + loc.Say("page/readers-unknown")
	}
	return loc.Say(key, "when", when, "signed", strings.TrimSuffix(signed, "."))
}

// ReaderNames lists names so that the full stop of "Dott. Neri" does not end a line's first sentence.
func (l Locale) ReaderNames(names []string) string {
	var shown []string
	for _, name := range names {
		shown = append(shown, usertext.Isolate(strings.ReplaceAll(cmp.Or(name, l.Say("page/somebody")), ". ", ".\u00a0")))
	}
	return l.List(shown)
}
