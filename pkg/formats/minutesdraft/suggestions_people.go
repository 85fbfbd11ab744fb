package minutesdraft

import (
	"slices"
	"strings"
	"unicode"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file suggests the lines outside the attendance lists that may name people who were there.

// takesPartPattern matches the words with which minutes note that a person comes in, or takes part from afar.
var takesPartPattern = lazy(`(?i)\b(?:entra(?:no)?|arriva(?:no)?|si unisc\pL+|sopraggiung\pL+|assist(?:e|ono)|si collega(?:no)?` +
	`|si aggiung\pL+|raggiung(?:e|ono)|collegat[oaie]|in collegamento|in videochiamata|da remoto` +
	`|c'era\pL*|eravamo|arrive[ds]|join(?:ed|s) the meeting)\b`)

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

		isOtherSentence := b.isInPassage[s.line] || officeVerbPattern().MatchString(s.text)
		if isOtherSentence && !attendanceWordPattern().MatchString(s.text) {
			continue
		}

		unknownText := fullNamePattern().ReplaceAllStringFunc(b.withoutKnownValues(s.text), func(name string) string {
			if countByName[name] > 2 {
				return ""
			}
			return name
		})
		item := doc.itemAt(s.line)
		hasTitle := item != noItem && doc.items[item].line == s.line // as a row of topics does, whose cells are no names
		mayHaveFirstNames := !hasTitle && !b.isInPassage[s.line]
		hasFirstNames := hasCommaList(unknownText) || b.listsNamesInAnyForm(afterLabel(unknownText))
		if hasName(unknownText) || (hasFirstNames && mayHaveFirstNames) {
			b.suggestPeopleIn(s)
		}
	}

	b.suggestListGaps(doc.allBlocks)
	b.suggestUnlisted(doc)
}

func (b *draftBuilder) suggestPeopleAfterLists(doc outline) {
	for _, s := range doc.afterLists {
		if namesSomeone(b.withoutKnownValues(s.text)) {
			b.suggestPeopleIn(s)
		}
	}
}

// suggestUnlisted suggests the sentences by which someone was there whom no list names: "Alle 16 entra Olga Fonte", and
// before the first item also "Presiede Olga Fonte" or "Docenti: Olga Fonte, Leo Dini".
func (b *draftBuilder) suggestUnlisted(doc outline) {
	isSuggested := b.linesOfSuggestedPeople()

	for _, part := range doc.sections {
		for _, s := range part.sentences {
			if part.kind == sectionAttendance || isSuggested[s.line] {
				continue
			}

			takesPart := takesPartPattern().MatchString(s.text)
			if (takesPart || (part.item == noItem && b.introducesPeople(s.text))) && b.namesUnlisted(s.text) {
				b.suggestPeopleIn(s)
			}
		}
	}
}

func (b *draftBuilder) introducesPeople(text string) bool {
	hasOnlyHeadCount := b.draft.Present > 0 && len(b.draft.People) == 0 // which includes the chair
	givesOffice := func(statement officeStatement) bool { return !hasOnlyHeadCount && statement.words().MatchString(text) }

	label, names, hasLabel := strings.Cut(text, ":")
	isDetail := cellLabelPattern().MatchString(label) || placeLabelPattern().MatchString(label) ||
		topicHeadingPattern().MatchString(label) || meetingWordPattern().MatchString(label) || mentionsVotes(newPhrase(text))

	return slices.ContainsFunc(officeStatements, givesOffice) || (hasLabel && !isDetail && isNameList(names, requireSurname))
}

// namesUnlisted needs a full name, a title or several names, because a single capitalized word is mostly a place.
func (b *draftBuilder) namesUnlisted(text string) bool {
	text = takesPartPattern().ReplaceAllString(officeVerbPattern().ReplaceAllString(text, ""), removedWord)
	unlisted := fullNamePattern().ReplaceAllStringFunc(b.withoutKnownValues(text), func(name string) string {
		if b.attendance.listedPresent[foldedKey(name)] {
			return removedWord
		}
		return name
	})

	_, afterFirstWord, _ := strings.Cut(unlisted, " ")
	names, _ := namesInProse(strings.ReplaceAll(afterFirstWord, ",", " ,"))
	return hasName(unlisted) || len(names) > 1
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
