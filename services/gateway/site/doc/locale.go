package doc

import (
	"strings"
	_ "time/tzdata" // embeds the time zones for machines without them

	"tavolo/pkg/catalogue"
)

// Locale is the language of a page.
type Locale string

// Say returns a text; its arguments are pairs of name and value.
func (l Locale) Say(key string, pairs ...string) string {
	return catalogue.Pages.Say(string(l), key, pairs...)
}

// List joins words with commas and a final "and".
func (l Locale) List(parts []string) string {
	if len(parts) < 2 {
		return strings.Join(parts, "")
	}
	last := len(parts) - 1
	return strings.Join(parts[:last], ", ") + " " + l.Say("page/and") + " " + parts[last]
}

// Easy returns easy Italian for Italian, for sheets that go to people whom the facilitator may not know.
func (l Locale) Easy() Locale {
	if l == catalogue.Italian {
		return catalogue.EasyItalian
	}
	return l
}
