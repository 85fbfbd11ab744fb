package draft

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// unreadable is the character that replaces each character or page that could not be read.
const unreadable = "\ufffd"

var (
	fullName   = lazy(`\p{Lu}(?:\.\s?|[\pL']+\s+)\p{Lu}[\pL']+`)
	titledName = lazy(`(?i:\b(?:dott|prof|sig|avv|ing|dr|mr|mrs|ms)[\pL.]*)\s+\p{Lu}\p{Ll}`)
	// initialAfterName matches "Riva A."
	initialAfterName = lazy(`\p{Lu}\p{Ll}+ \p{Lu}\.`)
	anyHour          = lazy(`(?i)\b` + clock)

	// aboutAttendance matches the words for attending or missing a meeting.
	aboutAttendance = lazy(`(?i)\b(?:(?:pre|as)sent[ei]?|presenza d\pL+|presenze|partecipa\pL*|intervenuti|absent` +
		`|absence|attend\pL+|apologies|regrets|guests?|participants|roll call)\b`)
)

const (
	maybeDecision = apiv1.Suggestion_SUGGESTION_DECISION
	maybePeople   = apiv1.Suggestion_SUGGESTION_PEOPLE
)

// suggest lists a sentence as unused text: it has information that the draft lacks, but of no particular kind.
func (b *builder) suggest(s sentence) { b.suggestAs(apiv1.Suggestion_SUGGESTION_UNSPECIFIED, s) }

// suggestAs adds a sentence to the suggestions of the draft, unless a value or a suggestion already covers it.
func (b *builder) suggestAs(kind apiv1.Suggestion, s sentence) {
	if !b.covered[s] && strings.TrimSpace(s.text) != "" {
		b.covered[s] = true
		b.draft.Unused = append(b.draft.Unused, &apiv1.UnusedText{Line: uint32(s.line), Words: s.text, Suggestion: kind})
	}
}

// hasInformation reports whether a text has something that a draft could need: a number, a name or a decision.
func hasInformation(text string) bool {
	isCount := func(word string) bool {
		count, ok := parseNumber(word)
		return ok && count > 1
	}
	return strings.ContainsAny(text, "0123456789"+unreadable) || decidingWord().MatchString(text) || hasName(text) ||
		slices.ContainsFunc(strings.Fields(text), isCount)
}

// hasName reports whether a text seems to contain the name of a person: two capitalized words, or a name with a title
// or an initial.
func hasName(text string) bool {
	isName := func(words string) bool { return !startsWithNoun(words) && !articles[cellAt(foldedWords(words), 0)] }
	return titledName().MatchString(text) || initialAfterName().MatchString(text) ||
		slices.ContainsFunc(fullName().FindAllString(text, -1), isName)
}

// suggestRemainder lists as unused text the remaining sentences that have a number, a name or a deciding word.
func (b *builder) suggestRemainder(doc outline) {
	for _, part := range doc.sections {
		for _, s := range part.sentencesWithLabel() {
			isTitle := uint32(s.line) == b.draft.Title.GetLine() && (b.draft.Day != nil || dayIn(s.text) == "")
			if !b.covered[s] && !isTitle && hasInformation(b.removeFilled(s.text)) {
				b.suggest(s)
			}
		}
	}

	for _, title := range doc.items {
		if strings.Contains(title.text, unreadable) {
			b.suggest(title)
		}
	}
}

// suggestPeople suggests the lines that may name participants who are not filled in. These are the lines near a word
// for attendance.
func (b *builder) suggestPeople(doc outline) {
	// A name that occurs in more than two lines is probably an organisation, not a person.
	repeats := map[string]int{}
	for _, s := range doc.nearAttendance {
		for _, name := range fullName().FindAllString(b.removeFilled(s.text), -1) {
			repeats[name]++
		}
	}

	// Names that are suggested already do not count again. A suggestion of their whole table row would also take in the
	// people of the other columns, whose presence differs.
	suggestedByLine := map[int]string{}
	for _, unused := range b.draft.Unused {
		if unused.Suggestion == maybePeople {
			suggestedByLine[int(unused.Line)] = unused.Words
		}
	}

	for _, s := range doc.nearAttendance {
		unsuggested := strings.Replace(s.text, suggestedByLine[s.line], "", 1)
		rest := fullName().ReplaceAllStringFunc(b.removeFilled(unsuggested), func(name string) string {
			if repeats[name] > 2 {
				return ""
			}
			return name
		})
		if hasName(rest) || hasCommaList(rest) || b.listsShortNames(afterLabel(rest)) {
			b.suggestAs(maybePeople, s)
		}
	}

	b.suggestListGaps(doc.allBlocks)
}

// listsShortNames reports whether a text is a list of names in any form, such as "Ann, Tom" or "Ada R M". The text
// can be what removeFilled leaves of a name that shares a word with a filled-in person.
func (b *builder) listsShortNames(text string) bool {
	text = strings.ReplaceAll(text, "·", "")
	isName := func(p *apiv1.GuessedPerson) bool {
		word := strings.ToLower(p.Name)
		return b.vocabulary.isPlainName(p.Name) && !isLabelWord(word) && !presenceMarks[word]
	}
	return isNameList(text, false) && slices.ContainsFunc(parsePeople(text), isName)
}

// suggestListGaps suggests each short line that stands directly between two lines of people, so that a list does not
// lose a person whose name has an unusual form.
func (b *builder) suggestListGaps(blocks []block) {
	hasPeople := map[int]bool{} // by line number
	for _, person := range b.draft.People {
		hasPeople[int(person.Line)] = true
	}
	for _, unused := range b.draft.Unused {
		hasPeople[int(unused.Line)] = hasPeople[int(unused.Line)] || unused.Suggestion == maybePeople
	}

	for _, next := range blocks {
		isGap := !hasPeople[next.line] && hasPeople[next.line-1] && hasPeople[next.line+1]
		if !isGap || len(strings.Fields(next.text)) > maxListLine {
			continue
		}

		isLabel := strings.HasSuffix(next.text, ":") || aboutAttendance().MatchString(next.text) ||
			peopleLabel().MatchString(next.text)
		if !isLabel && strings.ContainsFunc(b.removeFilled(next.text), unicode.IsUpper) {
			b.suggestAs(maybePeople, next.asSentence())
		}
	}
}

// removeFilled returns a text without the values that are already filled in: the day, the hours, the place, the names
// and the number of people.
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
