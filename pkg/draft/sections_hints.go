package draft

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// This file finds the lines in which people or decisions are likely to stand, independently of the sections. These
// lines are only suggested, never filled in.

// Distances, counted in blocks.
const (
	maxListGap      = 3  // how far a name may stand below the previous name or a word for attendance
	maxDecisionList = 40 // how far a list of decisions may reach
	maxOneDecision  = 3  // how far the text under a heading such as "Decisione" may reach
)

// maxListLineWords is the most words that a line may have to count as one entry of a list of people.
const maxListLineWords = 12

// finalTickPattern matches a tick or an X at the end of a line, as in "Ada Riva X".
var finalTickPattern = lazy(`\s[xX` + ticks + `]$`)

// peopleLabelPattern matches a label that can introduce the participants although it has no word for attendance: "Board
// members", "Call to order", or the key "members_present" of front matter.
var peopleLabelPattern = lazy(`(?i)\b(?:members|directors|trustees|councill?ors|officers|observers|visitors|delegates|staff` +
	`|apology|missing|chair(?:man|person)?|roll-call|to order|introductions|presidenza` +
	`|membri|componenti|soci|consiglieri|ospiti|invitati|uditori)\b|_(?:present|absent|attend)`)

// findNearAttendance returns the sentences that may list participants. These are the sentences with a word for
// attendance, the ticked names, and the lines of names shortly below the start of a list or below another such line.
func findNearAttendance(blocks []block) (near []sentence) {
	distance := maxListGap // blocks since the last line of a list, or since a line that can start one

	for i, next := range blocks {
		hasAttendanceWord := attendanceWordPattern().MatchString(next.text)
		isDirectlyBelow := distance == 0 && (!next.afterGap || next.kind == blockBullet)
		distance++
		isInList := distance <= maxListGap || finalTickPattern().MatchString(next.text)
		if isInList && !hasAttendanceWord && looksLikeListEntry(next, isDirectlyBelow) {
			near, distance = append(near, next.asSentence()), 0
			continue
		}

		isLabel := i < maxOpening && isPeopleLabel(next.text) // such as "Trustees"
		if isLabel || hasNameColumn(next.cells) {
			distance = 0
		}
		if !hasAttendanceWord {
			_, names, _ := strings.Cut(next.text, ":")
			if isLabel && isNameList(strings.Trim(names, " ["), allowOneWord) {
				near = append(near, next.asSentence())
			}
			continue
		}

		if next.kind == blockRow {
			near, distance = append(near, next.asSentence()), 0
			continue
		}
		isShort := wordCount(next.text) <= maxListLineWords
		if isShort || strings.HasSuffix(next.text, ":") || leadingLabelPattern().MatchString(next.text) {
			distance = 0
		}
		for _, s := range next.sentences() {
			if isShort || attendanceWordPattern().MatchString(s.text) || isMostlyNames(s.text) {
				near = append(near, s)
			}
		}
	}

	return near
}

// looksLikeListEntry reports whether a block has the form of a line in a list of people. Directly below another line
// of the list (isDirectlyBelow), a single word can be a name.
func looksLikeListEntry(b block, isDirectlyBelow bool) bool {
	isNumberedTitle := b.kind == blockNumbered && !isNameList(b.text, requireSurname)
	if b.kind == blockHeading || isNumberedTitle {
		return false
	}

	continuesList := isDirectlyBelow && isNameList(afterLabel(b.text), allowOneWord)
	isShortEntry := wordCount(b.text) <= maxListLineWords && (hasName(b.text) || continuesList)
	isCommaList := b.kind != blockRow && hasCommaList(b.text)
	return isShortEntry || isCommaList || isMostlyNames(b.text)
}

// isPeopleLabel reports whether a line is, or starts with, a short label that can introduce the participants.
func isPeopleLabel(line string) bool {
	const maxWords = 6

	labelText, _, _ := strings.Cut(line, ":")
	return wordCount(labelText) <= maxWords && peopleLabelPattern().MatchString(labelText) &&
		!proseWordPattern().MatchString(labelText)
}

// afterLabel returns the text after the last colon, or the whole text if it has none.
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

// blocksUnderDecisionHeading returns how many blocks to search for decisions below a heading such as "3. Conclusions
// and next steps". It returns 0 if the block is no heading, or does not mention decisions.
func blocksUnderDecisionHeading(heading block) int {
	const maxWords, maxLabelWords = 8, 4

	if heading.kind == blockRow {
		if isNumber(heading.cells[len(heading.cells)-1]) { // a page number in the table of contents
			return 0
		}
		firstCapitalized := slices.IndexFunc(heading.cells, startsUpper)
		heading.text = stringAt(heading.cells, firstCapitalized)
	}

	words := wordCount(heading.text)
	isMarked := heading.kind == blockHeading || strings.HasSuffix(heading.text, ":")
	isText := strings.HasSuffix(heading.text, ".") || startsLower(heading.text) || proseWordPattern().MatchString(heading.text)
	isShortLabel := !isText && words <= maxLabelWords
	isLongHeading := !isText && words <= maxWords && heading.kind != blockBullet
	isLabel := isMarked || isShortLabel

	switch {
	case (isLabel || isLongHeading) && severalDecisionsPattern().MatchString(heading.text):
		return maxDecisionList
	case isLabel && oneDecisionPattern().MatchString(heading.text):
		return maxOneDecision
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

// findUnderDecisions returns the lines under each heading that speaks of decisions.
func findUnderDecisions(blocks []block) (entries []sentence) {
	var heading block
	remainingBlocks, lastNumber := 0, 0

	for _, next := range blocks {
		if endsSection(heading, next, lastNumber) {
			remainingBlocks = 0
		}

		switch reach := blocksUnderDecisionHeading(next); {
		case reach > remainingBlocks:
			heading, remainingBlocks, lastNumber = next, reach, 0
			if len(next.cells) > 1 && severalDecisionsPattern().MatchString(next.cells[0]) { // "Decisioni | Si compra la tenda"
				entries = append(entries, next.asSentence())
			}
		case remainingBlocks > 0 && !pageFooterPattern().MatchString(next.text):
			remainingBlocks, lastNumber = remainingBlocks-1, cmp.Or(next.number, lastNumber)
			words := len(foldedWords(next.text))
			if words > 2 || (words == 2 && next.kind != blockParagraph) { // a shorter line cannot state a decision
				entries = append(entries, next.asSentence())
			}
		}
	}

	return entries
}

// findInDecisionColumns returns the table rows that have text in a column whose heading speaks of decisions.
func findInDecisionColumns(blocks []block) (rows []sentence) {
	column := -1 // the index of the decision column in the current table, or -1
	for _, next := range blocks {
		switch {
		case next.kind != blockRow:
			if next.afterGap || next.kind != blockParagraph { // otherwise the line may be part of a wrapped cell
				column = -1
			}
		case column < 0:
			isAboutDecisions := func(cell string) bool { return blocksUnderDecisionHeading(parseBlock(cell)) > 0 }
			column = slices.IndexFunc(next.cells, isAboutDecisions)
		case stringAt(next.cells, column) != "":
			rows = append(rows, next.asSentence())
		}
	}
	return rows
}
