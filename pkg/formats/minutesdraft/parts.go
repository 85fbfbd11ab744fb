package minutesdraft

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// textPart is a sentence of a paragraph or of one cell. A document is split into parts only once, and a passage is a run
// of parts, so that no text can be offered twice.
type textPart struct {
	sentence
	block block

	isTitle   bool // the part is the title of an agenda item, and no sentence
	isInList  bool // its line is in an attendance list
	isInAnnex bool
	isBallots bool // the part stands for a column of a table that has each person's vote

	strength  strength
	continues bool // the part belongs to the passage of the part before it, whatever its words are
}

// strength says how clearly a part looks like a decision.
type strength int

const (
	unmarked strength = iota
	weakSign
	clearSign
)

// splitParts returns the parts of a document. The votes in a table of people take the place of its rows.
func (b *draftBuilder) splitParts(doc outline) (parts []textPart) {
	kindByLine := sectionKindsByLine(doc)
	titles := wordSet{}
	for _, title := range doc.items {
		titles[foldedKey(title.text)] = isMereTitle(title.text)
	}

	var headings []string // of the current table
	for _, next := range doc.allBlocks {
		if next.kind != blockRow || next.afterGap {
			headings = nil
		}

		kind := kindByLine[next.line]
		switch {
		case kind == sectionTable:
			parts = append(parts, b.voteParts[next.line]...)
		case next.kind == blockRow && headings == nil && isHeadingRow(next.cells):
			headings = next.cells
		default:
			next.cells = withChoiceHeadings(next.cells, headings)
			for _, s := range next.sentences() {
				parts = append(parts, textPart{
					sentence: s, block: next, isTitle: titles[foldedKey(s.text)],
					isInList: kind == sectionAttendance, isInAnnex: kind == sectionAnnex,
				})
			}
		}
	}

	return parts
}

// isMereTitle reports false for a sentence that stands where a title would, such as "1. Si chiede un pulmino."
func isMereTitle(title string) bool {
	mainClause, _, _ := strings.Cut(title, " che ")
	return !proseWordPattern().MatchString(mainClause) && !statesResult(title) && findVerbs(newPhrase(title)) == nil &&
		!reportsRequestOrOutsideDecision(title)
}

func sectionKindsByLine(doc outline) map[int]sectionKind {
	kinds := map[int]sectionKind{}
	for _, part := range doc.sections {
		for _, s := range part.sentences {
			if kinds[s.line] != sectionAttendance {
				kinds[s.line] = part.kind
			}
		}
		for _, row := range part.rows {
			kinds[row.line] = sectionTable
		}
	}
	return kinds
}

// isHeadingRow reports whether a row has only headings, of which one names a topic, a decision or a choice.
func isHeadingRow(cells []string) bool {
	const maxWords = 4

	isKnown := func(cell string) bool {
		return topicHeadingPattern().MatchString(cell) || choiceHeadingPattern().MatchString(cell) ||
			oneDecisionPattern().MatchString(cell) || severalDecisionsPattern().MatchString(cell)
	}
	isValue := func(cell string) bool {
		isResult := !isKnown(cell) && (isNumber(cell) || statesResult(cell))
		return wordCount(cell) > maxWords || strings.ContainsFunc(cell, unicode.IsDigit) || isResult
	}
	return slices.ContainsFunc(cells, isKnown) && !slices.ContainsFunc(cells, isValue)
}

// withChoiceHeadings writes each cell under a heading such as "Favorevoli" as "Favorevoli: 5".
func withChoiceHeadings(cells, headings []string) []string {
	cells = slices.Clone(cells)
	for column, cell := range cells {
		if heading := stringAt(headings, column); cell != "" && choiceHeadingPattern().MatchString(heading) {
			cells[column] = strings.TrimSuffix(heading, ":") + ": " + cell
		}
	}
	return cells
}

// hasOnlyVotes reports whether the part has votes, and neither a topic nor a result.
func (part textPart) hasOnlyVotes() bool {
	p := newPhrase(part.text)
	return part.isBallots || (mentionsVotes(p) && !mentionsTopic(p) && findVerbs(p) == nil)
}

// isBareResult reports whether the part has votes or a result, but does not say what they are about: "Approvata."
func (part textPart) isBareResult() bool {
	return part.hasOnlyVotes() || (statesResult(part.text) && !mentionsTopic(newPhrase(part.text)))
}

// withFullStop ends a title or a cell with a full stop, so that it does not run into the next part of its passage.
func (part textPart) withFullStop(doc outline) string {
	last, _ := utf8.DecodeLastRuneInString(part.text)
	if unicode.IsLetter(last) && !doc.continuesBelow[part.line] && !part.hasOnlyVotes() {
		return part.text + "."
	}
	return part.text
}
