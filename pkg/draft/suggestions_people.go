package draft

import (
	"slices"
	"strings"
	"unicode"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file suggests the lines outside the attendance lists that may name people who were there.

// arrivalPattern matches the words with which minutes note that a person comes in.
var arrivalPattern = lazy(`(?i)\b(?:entra(?:no)?|arriva(?:no)?|si unisc\pL+|sopraggiung\pL+` +
	`|arrive[ds]|join(?:ed|s) the meeting)\b`)

func (b *draftBuilder) suggestPeople(doc outline) {
	b.suggestPeopleAfterLists(doc)

	kindByLine := sectionKindsByLine(doc)
	for _, s := range doc.belowLists {
		if kindByLine[s.line] != sectionAttendance && !b.isInPassage[s.line] && !b.statesKnownOffice(s.text) {
			b.suggestPeopleIn(s)
		}
	}

	// A name that occurs in more than two lines is probably an organisation, not a person.
	countByName := map[string]int{}
	for _, s := range doc.attendanceHints {
		for _, name := range fullNamePattern().FindAllString(b.withoutKnownValues(s.text), -1) {
			countByName[name]++
		}
	}

	isSuggested := b.linesOfSuggestedPeople()
	for _, s := range doc.attendanceHints {
		if kind := kindByLine[s.line]; kind == sectionAttendance || kind == sectionTable || isSuggested[s.line] {
			continue // the line is read or suggested already
		}

		if b.isInPassage[s.line] && !attendanceWordPattern().MatchString(s.text) {
			continue
		}

		unknownText := fullNamePattern().ReplaceAllStringFunc(b.withoutKnownValues(s.text), func(name string) string {
			if countByName[name] > 2 {
				return ""
			}
			return name
		})
		if hasName(unknownText) || hasCommaList(unknownText) || b.listsNamesInAnyForm(afterLabel(unknownText)) {
			b.suggestPeopleIn(s)
		}
	}

	b.suggestListGaps(doc.allBlocks)
	b.suggestArrivals(doc)
}

func (b *draftBuilder) suggestPeopleAfterLists(doc outline) {
	for _, s := range doc.afterLists {
		if namesSomeone(b.withoutKnownValues(s.text)) {
			b.suggestPeopleIn(s)
		}
	}
}

// suggestArrivals suggests the sentences in which someone arrives whom no list names: "Alle 16 entra Olga Fonte".
func (b *draftBuilder) suggestArrivals(doc outline) {
	isSuggested := b.linesOfSuggestedPeople()
	isUnlisted := func(name string) bool { return !b.attendance.listedPresent[foldedKey(name)] }

	for _, part := range doc.sections {
		for _, s := range part.sentences {
			if part.kind == sectionAttendance || isSuggested[s.line] || !arrivalPattern().MatchString(s.text) {
				continue
			}

			_, afterFirstWord, _ := strings.Cut(b.withoutKnownValues(s.text), " ")
			if slices.ContainsFunc(fullNamePattern().FindAllString(afterFirstWord, -1), isUnlisted) {
				b.suggestPeopleIn(s)
			}
		}
	}
}

func (b *draftBuilder) linesOfSuggestedPeople() map[int]bool {
	lines := map[int]bool{}
	for _, unused := range b.draft.Unused {
		if unused.Suggestion == peopleSuggestion {
			lines[int(unused.Line)] = true
		}
	}
	return lines
}

func (b *draftBuilder) listsNamesInAnyForm(text string) bool {
	text = strings.ReplaceAll(text, removedWord, "") // the placeholder for names that the draft already has
	isName := func(p *apiv1.GuessedPerson) bool {
		word := strings.ToLower(p.Name)
		return b.lowerCaseWords.isPlainName(p.Name) && !isLabelWord(word) && !presenceMarks[word]
	}
	return isNameList(text, allowOneWord) && slices.ContainsFunc(parsePeople(text), isName)
}

// suggestListGaps suggests each short line that stands directly between two lines of people, so that a list does not
// lose a person whose name has an unusual form.
func (b *draftBuilder) suggestListGaps(blocks []block) {
	hasPeople := b.linesOfSuggestedPeople()
	for _, person := range b.draft.People {
		hasPeople[int(person.Line)] = true
	}

	for _, next := range blocks {
		isGap := !hasPeople[next.line] && hasPeople[next.line-1] && hasPeople[next.line+1]
		if !isGap || wordCount(next.text) > maxListLineWords {
			continue
		}

		isLabel := strings.HasSuffix(next.text, ":") || attendanceWordPattern().MatchString(next.text) ||
			peopleLabelPattern().MatchString(next.text)
		if !isLabel && strings.ContainsFunc(b.withoutKnownValues(next.text), unicode.IsUpper) {
			b.suggestPeopleIn(next.asSentence())
		}
	}
}
