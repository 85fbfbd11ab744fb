// Package edition numbers the wordings of the minutes, so that approved minutes keep their words when the pages get
// new ones. The catalogue has the former texts in <language>/edition-<number>.json.
package edition

import (
	"strconv"
	"strings"
)

// An approval stores its edition, so a number never changes its meaning.
const (
	// Original is the wording up to version 1.5.0, whose approvals have no number.
	Original uint32 = 0
	// Formal has the words of an Italian office, and counts requests to other bodies apart.
	Formal uint32 = 1
	// WithRuleNotes says who voted if not everyone did, and has the other notes on a vote's rule. It also tells
	// a task's day from the decision's, keeps an item's title of the close, and lists only items as unfinished.
	WithRuleNotes uint32 = 2
	// WithOwnDeadlines gives a decision its own deadline, if it has one, instead of the day of its tasks.
	WithOwnDeadlines uint32 = 3
	// AsSaid calls a decision by the whole text that was voted, and tells the day of an entry from the day of the deed.
	// It gives the ballots of a vote with only totals as unknown.
	AsSaid uint32 = 4

	// Current is the edition of drafts and of new approvals.
	Current = AsSaid
)

const suffix = "-edition-"

// Language returns the name under which the catalogue has lang in the given edition. It is no language tag, and
// belongs in no address or lang attribute.
func Language(lang string, number uint32) string {
	lang = Tag(lang)
	if number >= Current {
		return lang
	}
	return lang + suffix + strconv.Itoa(int(number))
}

// Number returns the edition of a result of Language.
func Number(lang string) uint32 {
	_, digits, _ := strings.Cut(lang, suffix)
	number, err := strconv.ParseUint(digits, 10, 32)
	if err != nil {
		return Current
	}
	return uint32(number)
}

// Tag returns the language tag of a result of Language.
func Tag(lang string) string {
	tag, _, _ := strings.Cut(lang, suffix)
	return tag
}
