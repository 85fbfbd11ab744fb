package draft

import (
	"slices"
	"strconv"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// unreadable stands in the text for a character or a page that could not be read.
const unreadable = "\ufffd"

var (
	fullName   = lazy(`\p{Lu}(?:\.\s?|[\pL']+\s+)\p{Lu}[\pL']+`)
	titledName = lazy(`(?i:\b(?:dott|prof|sig|avv|ing|dr|mr|mrs|ms)[\pL.]*)\s+\p{Lu}\p{Ll}`)
	anyHour    = lazy(`(?i)\b` + clock)

	// aboutDecisions matches words that a decision could have, also where the sentence is not understood.
	aboutDecisions = lazy(`(?i)\b(?:deci[ds]|vot[aio]|approv|d'accord|un accordo|astien|asten|contrar|favorevol` +
		`|rinvi|delibera|unanim|agree|vote|motion|resol[uv]|postpone|defer|object|consensus)`)
)

// hasInformation reports whether a text has something that a draft could need: a number, a name or a decision.
func hasInformation(text string) bool {
	if strings.ContainsAny(text, "0123456789"+unreadable) || aboutDecisions().MatchString(text) ||
		titledName().MatchString(text) {
		return true
	}

	isName := func(words string) bool { return !startsWithNoun(words) && !articles[cellAt(foldedWords(words), 0)] }
	isCount := func(word string) bool {
		count, ok := parseNumber(word)
		return ok && count > 1
	}
	return slices.ContainsFunc(fullName().FindAllString(text, -1), isName) ||
		slices.ContainsFunc(strings.Fields(text), isCount)
}

// suggestRemainder suggests the sentences that have information which the draft lacks. It also suggests the last
// sentence of each item without a decision, because a decision in any words usually stands there.
func (b *builder) suggestRemainder(doc outline) {
	lastOfItem := map[int]sentence{}

	for _, part := range doc.sections {
		sentences := part.sentences
		if part.kind == sectionAttendance && len(sentences) > 0 && sentences[0].line == part.label.line {
			sentences = append([]sentence{part.label}, sentences[1:]...) // the label has the whole first line
		}

		for _, s := range sentences {
			isTitle := uint32(s.line) == b.draft.Title.GetLine() && (b.draft.Day != nil || dayIn(s.text) == "")
			if part.kind == sectionAttendance && b.hasLostEntry(s, part) ||
				!b.settled[s] && !isTitle && hasInformation(b.removeFilled(s.text)) {
				b.suggest(s)
			}
			if part.kind == sectionDiscussion && part.item != noItem {
				lastOfItem[part.item] = s
			}
		}
	}

	for item, title := range doc.items {
		if len(b.draft.Items[item].Decisions) == 0 {
			b.suggest(lastOfItem[item])
		}
		if strings.Contains(title.text, unreadable) {
			b.suggest(title)
		}
	}
}

// hasLostEntry reports whether a line of a list has an entry that looks like a name and gave no person.
func (b *builder) hasLostEntry(s sentence, list *section) bool {
	if s == list.label {
		s = list.sentences[0]
	}

	names := 0
	for _, entry := range splitEntries(s.text) {
		if parsePerson(entry) != nil {
			names++
		}
	}

	return names > len(parseEntries(s.text))
}

// removeFilled removes from a text what the draft contains: the day, the hours, the place, the people and their number.
func (b *builder) removeFilled(text string) string {
	if found, ok := findDate(text); ok && found.day == b.draft.Day.GetValue() {
		text = text[:found.start] + text[found.end:]
	}
	if place := b.draft.Place.GetValue(); place != "" {
		text = strings.ReplaceAll(text, place, " ")
	}

	text = anyHour().ReplaceAllStringFunc(text, func(hour string) string {
		match := anyHour().FindStringSubmatch(hour)
		value := formatTime(match[1], match[2], match[3])
		isHour := func(filled *apiv1.Guess) bool { return filled != nil && filled.Value == value }
		if isHour(b.draft.From) || isHour(b.draft.Until) {
			return " "
		}
		return hour
	})

	words := strings.Fields(text)
	for i, word := range words {
		parts := foldedWords(word)
		isListed := len(parts) > 0 && len(b.roster.byWord[parts[len(parts)-1]]) > 0
		if isListed || b.draft.Present > 0 && cellAt(parts, 0) == strconv.Itoa(int(b.draft.Present)) {
			words[i] = "·"
		}
	}

	return strings.Join(words, " ")
}
