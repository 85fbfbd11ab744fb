package minutesdraft

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// This file finds the lines in which people or decisions are likely to stand, independently of the sections. These
// lines are only suggested, never filled in.

// Distances, counted in non-empty lines (blocks).
const (
	maxListGapLines      = 3  // the most lines from one name, or from a label like "Present", to the next name
	maxDecisionListLines = 40 // the lines that are searched below a heading such as "Decisions"
	maxDecisionLines     = 3  // the lines that are searched below the heading of a single decision
)

// maxListLineWords is the most words that a line may have to count as one entry of a list of people.
const maxListLineWords = 12

// finalTickPattern matches a tick or an X at the end of a line, as in "Ada Riva X".
var finalTickPattern = lazy(`\s[xX` + ticks + `]$`)

// peopleLabelPattern matches a label that is often followed by the attendees' names: "Board members", the metadata key
// "members_present", or "Call to order", under which minutes often give the roll call.
var peopleLabelPattern = lazy(`(?i)\b(?:members|directors|trustees|councill?ors|officers|observers|visitors|delegates|staff` +
	`|apology|missing|chair(?:man|person)?|roll-call|to order|introductions|presidenza` +
	`|membri|componenti|soci|consiglieri|ospiti|invitati|uditori|utenti|familiari|operatori|users|carers)\b|_(?:present|absent|attend)`)

// findAttendanceHints returns the sentences that may list participants: sentences with a word such as "present", ticked
// names, and lines of names. A line of names must closely follow a label or another line of names.
func findAttendanceHints(blocks []block) (hints []sentence) {
	linesSinceList := maxListGapLines // reset to 0 by a label or a line of names; starts out of range

	for i, next := range blocks {
		if isHeadingRow(next.cells) && !hasNameColumn(next.cells) { // a table of topics or decisions begins
			linesSinceList = maxListGapLines
			continue
		}

		hasAttendanceWord := attendanceWordPattern().MatchString(next.text)
		isDirectlyBelow := linesSinceList == 0 && (!next.afterGap || next.kind == blockBullet)
		linesSinceList++
		isInList := linesSinceList <= maxListGapLines || finalTickPattern().MatchString(next.text)
		if isInList && !hasAttendanceWord && looksLikeListEntry(next, isDirectlyBelow) {
			hints, linesSinceList = append(hints, next.asSentence()), 0
			continue
		}

		isLabel := i < maxOpeningSentences && isPeopleLabel(next.text) // such as "Trustees"
		if isLabel || hasNameColumn(next.cells) {
			linesSinceList = 0
		}
		if !hasAttendanceWord {
			_, names, _ := strings.Cut(next.text, ":")
			if isLabel && isNameList(strings.Trim(names, " ["), allowOneWord) {
				hints = append(hints, next.asSentence())
			}
			continue
		}

		if next.kind == blockRow {
			hints, linesSinceList = append(hints, next.asSentence()), 0
			continue
		}
		isShort := wordCount(next.text) <= maxListLineWords
		if isShort || strings.HasSuffix(next.text, ":") || leadingLabelPattern().MatchString(next.text) {
			linesSinceList = 0
		}
		for _, s := range next.sentences() {
			if isShort || attendanceWordPattern().MatchString(s.text) || isMostlyNames(s.text) {
				hints = append(hints, s)
			}
		}
	}

	return hints
}

// looksLikeListEntry reports whether a block has the form of a line in a list of people. Directly below another line
// of the list (isDirectlyBelow), a single word can be a name.
func looksLikeListEntry(b block, isDirectlyBelow bool) bool {
	isNumberedTitle := b.kind == blockNumbered && !isNameList(b.text, requireSurname)
	if b.kind == blockHeading || isNumberedTitle {
		return false
	}

	continuesList := isDirectlyBelow && isNameList(afterLabel(b.text), allowOneWord)
	isSentence := strings.HasSuffix(b.text, ".") && proseWordPattern().MatchString(b.text) // see suggestUnlisted
	isShortEntry := wordCount(b.text) <= maxListLineWords && !isSentence && (hasName(b.text) || continuesList)
	isCommaList := b.kind != blockRow && hasCommaList(b.text)
	return isShortEntry || isCommaList || isMostlyNames(b.text)
}

func isPeopleLabel(line string) bool {
	const maxWords = 6

	labelText, _, _ := strings.Cut(line, ":")
	return wordCount(labelText) <= maxWords && peopleLabelPattern().MatchString(labelText) &&
		!proseWordPattern().MatchString(labelText)
}

func afterLabel(text string) string { return text[strings.LastIndex(text, ":")+1:] }

var (
	// severalDecisionsPattern matches a plural noun for decisions in a heading, such as "Resolutions".
	severalDecisionsPattern = lazy(`(?i)\b(?:decisioni|delibere|deliberazioni|risoluzioni|mozioni|votazioni|esiti|conclusioni` +
		`|accordi|decisions|resolutions|motions|votes|outcomes|conclusions|agreements|agreed (?:actions|points|items))\b`)
	// oneDecisionPattern matches a singular noun for a decision in a heading, such as "Outcome".
	oneDecisionPattern = lazy(`(?i)\b(?:decisione?|delibera(?:zione|to)?|esito|conclusione?|resolution|outcome)\b`)

	// sectionNumberPattern matches the heading numbers that numberMarkPattern rejects: "4 Decisioni", "4.1 Decisioni".
	sectionNumberPattern = lazy(`^(\d{1,2})(?:\.\d{1,2})*\.? \p{Lu}`)
)

// decisionLinesBelow returns how many lines to search for decisions below a heading such as "3. Conclusions and next
// steps". It returns 0 if the block is no heading, or does not mention decisions. A singular noun such as "Outcome"
// counts only in a marked or very short heading; a plural also counts in a longer one.
func decisionLinesBelow(heading block) int {
	const maxWords, maxLabelWords = 8, 4

	if heading.kind == blockRow {
		if isNumber(heading.cells[len(heading.cells)-1]) { // a page number in the table of contents
			return 0
		}
		heading.text = stringAt(heading.cells, slices.IndexFunc(heading.cells, startsUpper))
	}

	length := wordCount(heading.text)
	hasMarkOrColon := heading.kind == blockHeading || strings.HasSuffix(heading.text, ":")
	isProse := strings.HasSuffix(heading.text, ".") || startsLower(heading.text) ||
		proseWordPattern().MatchString(heading.text)
	isShortLabel := !isProse && length <= maxLabelWords
	fitsHeadingLength := !isProse && length <= maxWords && heading.kind != blockBullet
	isLabel := hasMarkOrColon || isShortLabel

	switch {
	case (isLabel || fitsHeadingLength) && severalDecisionsPattern().MatchString(heading.text):
		return maxDecisionListLines
	case isLabel && oneDecisionPattern().MatchString(heading.text):
		return maxDecisionLines
	}
	return 0
}

// topNumber returns the number of a block, such as 4 for "4. Garden", "4 Garden" and "4.1 Garden", or 0 if it has none.
func topNumber(b block) int {
	match := sectionNumberPattern().FindStringSubmatch(b.text)
	number, _ := strconv.Atoi(stringAt(match, 1))
	return cmp.Or(b.number, number)
}

// endsSection reports whether the next block ends the section under a heading, because it is a heading of the same or
// a higher level. lastNumber is the number of the latest list entry inside the section.
func endsSection(heading, next block, lastNumber int) bool {
	if next.kind == blockHeading {
		return heading.kind != blockHeading || next.level <= heading.level
	}

	isCapitals := next.text == strings.ToUpper(next.text) && next.text != strings.ToLower(next.text)
	isHeadingInCapitals := isCapitals && next.kind == blockParagraph && heading.kind != blockHeading
	hasNextNumber := topNumber(heading) > 0 && topNumber(next) == topNumber(heading)+1
	continuesInnerList := topNumber(next) == lastNumber+1
	return isHeadingInCapitals || (hasNextNumber && !continuesInnerList)
}

func findDecisionListLines(blocks []block) (entries []sentence) {
	var heading block
	remainingBlocks, lastNumber := 0, 0

	for _, next := range blocks {
		if endsSection(heading, next, lastNumber) {
			remainingBlocks = 0
		}

		switch linesToSearch := decisionLinesBelow(next); {
		case linesToSearch > remainingBlocks:
			heading, remainingBlocks, lastNumber = next, linesToSearch, 0
			if len(next.cells) > 1 && severalDecisionsPattern().MatchString(next.cells[0]) { // "Decisioni | Si compra la tenda"
				entries = append(entries, sentence{next.line, joinFilled(next.cells[1:], " ")})
			}
		case remainingBlocks > 0 && !pageFooterPattern().MatchString(next.text):
			remainingBlocks, lastNumber = remainingBlocks-1, cmp.Or(next.number, lastNumber)
			wordTotal := len(foldedWords(next.text))
			if wordTotal > 2 || (wordTotal == 2 && next.kind != blockParagraph) { // anything shorter states no decision
				entries = append(entries, next.asSentence())
			}
		}
	}

	return entries
}

func findInDecisionColumns(blocks []block) (rows []sentence) {
	column := -1 // the index of the decision column in the current table, or -1
	for _, next := range blocks {
		switch {
		case next.kind != blockRow:
			if next.afterGap || next.kind != blockParagraph { // otherwise the line may be part of a wrapped cell
				column = -1
			}
		case column < 0:
			isAboutDecisions := func(cell string) bool { return decisionLinesBelow(parseBlock(cell)) > 0 }
			column = slices.IndexFunc(next.cells, isAboutDecisions)
		case stringAt(next.cells, column) != "":
			rows = append(rows, sentence{next.line, next.cells[column]})
		}
	}
	return rows
}
