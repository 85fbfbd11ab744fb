package draft

import (
	"slices"
	"strconv"
	"strings"
	"unicode"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// removedWord marks the place of a word that withoutFilledValues has removed from a text.
const removedWord = "·"

// unreadable is the character that replaces each character or page that could not be read.
const unreadable = "\ufffd"

var (
	// fullNamePattern matches two capitalized words, or an initial and a surname: "Ada Riva", "A. Riva".
	fullNamePattern = lazy(`\p{Lu}(?:\.\s?|[\pL']+\s+)\p{Lu}[\pL']+`)
	// titledNamePattern matches a name after a title, such as "Mrs Reed".
	titledNamePattern = lazy(`(?i:\b(?:dott|prof|sig|avv|ing|dr|mr|mrs|ms)[\pL.]*)\s+\p{Lu}\p{Ll}`)
	// nameWithInitialPattern matches a surname with an initial: "Riva A.", "J Reed". A bare "A" or "I" is a word.
	nameWithInitialPattern = lazy(`\p{Lu}\p{Ll}+ \p{Lu}\.|(?:^|\s)[B-HJ-Z] \p{Lu}\p{Ll}`)
	// anyHourPattern matches anything that could be a time of day, from "6:30 pm" to a bare "18".
	anyHourPattern = lazy(`(?i)\b` + clockExpr)

	// attendanceWordPattern matches a word for attending or missing a meeting, such as "present" or "apologies".
	attendanceWordPattern = lazy(`(?i)\b(?:(?:pre|as)sent[ei]?|presenza d\pL+|presenze|partecipa\pL*|intervenuti|absent` +
		`|absence|attend\pL+|apologies|regrets|guests?|participants|roll call)\b`)
)

const (
	suggestedDecision = apiv1.Suggestion_SUGGESTION_DECISION
	suggestedPeople   = apiv1.Suggestion_SUGGESTION_PEOPLE
)

// suggest lists a sentence as unused text, for a person to check, without saying what kind of information it holds.
func (b *builder) suggest(s sentence) { b.suggestAs(apiv1.Suggestion_SUGGESTION_UNSPECIFIED, s) }

// suggestAs adds a sentence to the suggestions of the draft, unless a value or a suggestion already covers it.
func (b *builder) suggestAs(kind apiv1.Suggestion, s sentence) {
	if !b.isCovered[s] && strings.TrimSpace(s.text) != "" {
		b.isCovered[s] = true
		b.draft.Unused = append(b.draft.Unused, &apiv1.UnusedText{Line: uint32(s.line), Words: s.text, Suggestion: kind})
	}
}

// hasInformation reports whether a text has something that a draft could need: a number, a name or a decision.
func hasInformation(text string) bool {
	isCount := func(word string) bool {
		count, ok := parseNumber(word)
		return ok && count > 1
	}
	hasNumber := strings.ContainsAny(text, "0123456789") || slices.ContainsFunc(strings.Fields(text), isCount)
	return hasNumber || strings.Contains(text, unreadable) || decidingWordPattern().MatchString(text) || hasName(text)
}

// hasName reports whether a text seems to contain a person's name, such as "Ada Riva", "Mrs Reed" or "Riva A.".
func hasName(text string) bool {
	isName := func(words string) bool { return !startsWithNoun(words) && !articles[stringAt(foldedWords(words), 0)] }
	return titledNamePattern().MatchString(text) || nameWithInitialPattern().MatchString(text) ||
		slices.ContainsFunc(fullNamePattern().FindAllString(text, -1), isName)
}

// suggestRemainder lists as unused text the remaining sentences that have a number, a name or a deciding word.
func (b *builder) suggestRemainder(doc outline) {
	for _, part := range doc.sections {
		for _, s := range part.sentencesWithLabel() {
			// A title with a date that was not filled in as the day still has unused information.
			isUsedAsTitle := int(b.draft.Title.GetLine()) == s.line && (b.draft.Day != nil || firstDayIn(s.text) == "")
			if !b.isCovered[s] && !isUsedAsTitle && hasInformation(b.withoutFilledValues(s.text)) {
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

// suggestPeople suggests the lines near a word for attendance that may name people who are not yet in the draft.
func (b *builder) suggestPeople(doc outline) {
	// A name that occurs in more than two lines is probably an organisation, not a person.
	countByName := map[string]int{}
	for _, s := range doc.nearAttendance {
		for _, name := range fullNamePattern().FindAllString(b.withoutFilledValues(s.text), -1) {
			countByName[name]++
		}
	}

	// Text that is already suggested is skipped. Otherwise a whole table row would be suggested, and would mix the
	// people of a "Present" column with those of an "Absent" column.
	suggestedByLine := map[int]string{}
	for _, unused := range b.draft.Unused {
		if unused.Suggestion == suggestedPeople {
			suggestedByLine[int(unused.Line)] = unused.Words
		}
	}

	for _, s := range doc.nearAttendance {
		unsuggested := strings.Replace(s.text, suggestedByLine[s.line], "", 1)
		rest := fullNamePattern().ReplaceAllStringFunc(b.withoutFilledValues(unsuggested), func(name string) string {
			if countByName[name] > 2 {
				return ""
			}
			return name
		})
		if hasName(rest) || hasCommaList(rest) || b.listsShortNames(afterLabel(rest)) {
			b.suggestAs(suggestedPeople, s)
		}
	}

	b.suggestListGaps(doc.allBlocks)
}

// listsShortNames reports whether a text is a list of names in any form, such as "Ann, Tom" or "Ada R M".
func (b *builder) listsShortNames(text string) bool {
	text = strings.ReplaceAll(text, removedWord, "")
	isName := func(p *apiv1.GuessedPerson) bool {
		word := strings.ToLower(p.Name)
		return b.vocabulary.isPlainName(p.Name) && !isLabelWord(word) && !presenceMarks[word]
	}
	return isNameList(text, allowOneWord) && slices.ContainsFunc(parsePeople(text), isName)
}

// suggestListGaps suggests each short line that stands directly between two lines of people, so that a list does not
// lose a person whose name has an unusual form.
func (b *builder) suggestListGaps(blocks []block) {
	hasPeople := map[int]bool{} // by line number
	for _, person := range b.draft.People {
		hasPeople[int(person.Line)] = true
	}
	for _, unused := range b.draft.Unused {
		hasPeople[int(unused.Line)] = hasPeople[int(unused.Line)] || unused.Suggestion == suggestedPeople
	}

	for _, next := range blocks {
		isGap := !hasPeople[next.line] && hasPeople[next.line-1] && hasPeople[next.line+1]
		if !isGap || wordCount(next.text) > maxListLineWords {
			continue
		}

		isLabel := strings.HasSuffix(next.text, ":") || attendanceWordPattern().MatchString(next.text) ||
			peopleLabelPattern().MatchString(next.text)
		if !isLabel && strings.ContainsFunc(b.withoutFilledValues(next.text), unicode.IsUpper) {
			b.suggestAs(suggestedPeople, next.asSentence())
		}
	}
}

// withoutFilledValues removes from a text what the draft already has: day, hours, place, names and head count.
func (b *builder) withoutFilledValues(text string) string {
	if found, ok := findDate(text); ok && found.day == b.draft.Day.GetValue() {
		text = text[:found.start] + text[found.end:]
	}
	if place := b.draft.Place.GetValue(); place != "" {
		text = strings.ReplaceAll(text, place, " ")
	}

	text = anyHourPattern().ReplaceAllStringFunc(text, func(hour string) string {
		match := anyHourPattern().FindStringSubmatch(hour)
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
		isListedName := len(parts) > 0 && len(b.roster.byWord[lastString(parts)]) > 0
		isHeadCount := b.draft.Present > 0 && stringAt(parts, 0) == strconv.Itoa(int(b.draft.Present))
		if isListedName || isHeadCount {
			words[i] = removedWord
		}
	}

	return strings.Join(words, " ")
}
