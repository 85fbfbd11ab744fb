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

// maxListLine is the most words that a line may have to count as one entry of a list of people.
const maxListLine = 12

// finalTick matches a tick or an X at the end of a line.
var finalTick = lazy(`\s[xX` + ticks + `]$`)

// peopleLabel matches the words that can introduce the participants at the start of a document without being a word for
// attendance: "Board members", "Call to order", or the key "members_present" of front matter.
var peopleLabel = lazy(`(?i)\b(?:members|directors|trustees|councill?ors|officers|observers|visitors|delegates|staff` +
	`|apology|missing|chair(?:man|person)?|roll-call|to order|introductions|presidenza` +
	`|membri|componenti|soci|consiglieri|ospiti|invitati|uditori)\b|_(?:present|absent|attend)`)

// findNearAttendance returns the sentences that may list participants. These are sentences with a word for attendance,
// lines with a name and a tick, and lines of names shortly below either of them, below a label such as
// "Trustees", or below a "Name" column heading.
func findNearAttendance(blocks []block) (near []sentence) {
	distance := maxListGap

	for i, next := range blocks {
		isShort := len(strings.Fields(next.text)) <= maxListLine
		isTitle := next.kind == blockHeading || next.kind == blockNumbered && !isNameList(next.text, true)
		isNextInList := distance == 0 && (!next.afterGap || next.kind == blockBullet) // then one word can be a name
		namesPerson := hasName(next.text) || isNextInList && isNameList(afterLabel(next.text), false)
		namesSeveral := next.kind != blockRow && hasCommaList(next.text) || isMostlyNames(next.text)
		isEntry := isShort && namesPerson || namesSeveral
		isTicked := finalTick().MatchString(next.text)
		distance++
		if isEntry && (distance <= maxListGap || isTicked) && !isTitle && !aboutAttendance().MatchString(next.text) {
			near, distance = append(near, next.asSentence()), 0
			continue
		}

		isLabel := i < maxOpening && isPeopleLabel(next.text)
		if isLabel || hasNameColumn(next.cells) {
			distance = 0
		}
		if !aboutAttendance().MatchString(next.text) {
			if _, names, _ := strings.Cut(next.text, ":"); isLabel && isNameList(strings.Trim(names, " ["), false) {
				near = append(near, next.asSentence())
			}
			continue
		}

		if isShort || strings.HasSuffix(next.text, ":") || next.kind == blockRow || labelMark().MatchString(next.text) {
			distance = 0
		}
		if next.kind == blockRow {
			near = append(near, next.asSentence())
			continue
		}
		for _, s := range next.sentences() {
			if isShort || aboutAttendance().MatchString(s.text) {
				near = append(near, s)
			}
		}
	}

	return near
}

// isPeopleLabel reports whether a line is, or starts with, a short label that can introduce the participants.
func isPeopleLabel(line string) bool {
	const maxWords = 6

	labelText, _, _ := strings.Cut(line, ":")
	return len(strings.Fields(labelText)) <= maxWords && peopleLabel().MatchString(labelText) &&
		!proseWord().MatchString(labelText)
}

// afterLabel returns the text after the last colon, or the whole text if it has none.
func afterLabel(text string) string { return text[strings.LastIndex(text, ":")+1:] }

var (
	// severalDecisions and oneDecision match the nouns with which a heading speaks of decisions.
	severalDecisions = lazy(`(?i)\b(?:decisioni|delibere|deliberazioni|risoluzioni|mozioni|votazioni|esiti|conclusioni` +
		`|accordi|decisions|resolutions|motions|votes|outcomes|conclusions|agreements|agreed (?:actions|points|items))\b`)
	oneDecision = lazy(`(?i)\b(?:decisione?|delibera(?:zione|to)?|esito|conclusione?|resolution|outcome)\b`)

	// sectionNumber matches a number before a heading that numberMark does not accept: "4 Decisioni", "4.1 Decisioni".
	sectionNumber = lazy(`^(\d{1,2})(?:\.\d{1,2})*\.? \p{Lu}`)
)

// decisionReach returns how many blocks below a block can be decisions. It returns 0 unless the block is a heading that
// speaks of decisions, whatever its other words: "3. Conclusioni e prossimi passi".
func decisionReach(heading block) int {
	const maxWords, maxLabelWords = 8, 4

	if heading.kind == blockRow {
		if isNumber(heading.cells[len(heading.cells)-1]) { // a page number in the table of contents
			return 0
		}
		heading.text = cellAt(heading.cells, slices.IndexFunc(heading.cells, startsUpper)) // the first cell with a word
	}

	words := len(strings.Fields(heading.text))
	isMarked := heading.kind == blockHeading || strings.HasSuffix(heading.text, ":")
	isText := strings.HasSuffix(heading.text, ".") || startsLower(heading.text) || proseWord().MatchString(heading.text)
	isLabel := isMarked || !isText && words <= maxLabelWords
	isHeading := isLabel || !isText && words <= maxWords && heading.kind != blockBullet

	switch {
	case isHeading && severalDecisions().MatchString(heading.text):
		return maxDecisionList
	case isLabel && oneDecision().MatchString(heading.text):
		return maxOneDecision
	}
	return 0
}

// topNumber returns the number of a block, such as 4 for "4. Garden", "4 Garden" and "4.1 Garden", or 0 if it has none.
func topNumber(b block) int {
	match := sectionNumber().FindStringSubmatch(b.text)
	number, _ := strconv.Atoi(cellAt(match, 1))
	return cmp.Or(b.number, number)
}

// endsSection reports whether the next block starts a section beside or above a heading. lastNumber is the latest number
// under that heading; a block that counts on from it belongs to an inner list.
func endsSection(heading, next block, lastNumber int) bool {
	if next.kind == blockHeading {
		return heading.kind != blockHeading || next.level <= heading.level
	}

	isCapitals := next.text == strings.ToUpper(next.text) && next.text != strings.ToLower(next.text)
	isNextNumber := topNumber(heading) > 0 && topNumber(next) == topNumber(heading)+1 && topNumber(next) != lastNumber+1
	return isNextNumber || isCapitals && next.kind == blockParagraph && heading.kind != blockHeading
}

// findUnderDecisions returns the lines under each heading that speaks of decisions.
func findUnderDecisions(blocks []block) (entries []sentence) {
	var heading block
	remainingBlocks, lastNumber := 0, 0

	for _, next := range blocks {
		if endsSection(heading, next, lastNumber) {
			remainingBlocks = 0
		}

		switch reach := decisionReach(next); {
		case reach > remainingBlocks:
			heading, remainingBlocks, lastNumber = next, reach, 0
			if len(next.cells) > 1 && severalDecisions().MatchString(next.cells[0]) { // "Decisioni | Si compra la tenda"
				entries = append(entries, next.asSentence())
			}
		case remainingBlocks > 0 && !pageFooter().MatchString(next.text):
			remainingBlocks, lastNumber = remainingBlocks-1, cmp.Or(next.number, lastNumber)
			words := len(foldedWords(next.text))
			if words > 2 || words == 2 && next.kind != blockParagraph {
				entries = append(entries, next.asSentence())
			}
		}
	}

	return entries
}

// findInDecisionColumns returns the table rows that have text in a column whose heading speaks of decisions.
func findInDecisionColumns(blocks []block) (rows []sentence) {
	column := -1
	for _, next := range blocks {
		switch {
		case next.kind != blockRow:
			if next.afterGap || next.kind != blockParagraph { // otherwise the line may be part of a wrapped cell
				column = -1
			}
		case column < 0:
			column = slices.IndexFunc(next.cells, func(cell string) bool { return decisionReach(parseBlock(cell)) > 0 })
		case cellAt(next.cells, column) != "":
			rows = append(rows, next.asSentence())
		}
	}
	return rows
}
