package draft

import (
	"slices"
	"strings"
)

// sectionKind says what a part of a document is for. It determines which values may be read from that part.
type sectionKind int

const (
	sectionOpening sectionKind = iota // before the agenda and the first item
	sectionAttendance
	sectionTable
	sectionDiscussion
	sectionAnnex // quoted rules and attachments, which are not acts of the meeting
)

// noItem is the item index of a section that belongs to no agenda item.
const noItem = -1

// section is a run of blocks with one purpose, such as an attendance list or the discussion of an agenda item.
type section struct {
	kind      sectionKind
	sentences []sentence
	item      int      // index in outline.items, or noItem
	presence  presence // what the label of a list or a table says about its people
	label     sentence
	rows      []block

	// hasAttendanceWord is set if the headings of a table, or the text above it, have a word for attendance.
	hasAttendanceWord bool

	// mayEndInHeading is set if the layout of a list leaves open whether its last line is the heading of the next text.
	mayEndInHeading bool
}

// If an attendance list starts in the line of its label, the first sentence includes the label.
func (s *section) sentencesWithLabel() []sentence {
	if s.kind == sectionAttendance && len(s.sentences) > 0 && s.sentences[0].line == s.label.line {
		return append([]sentence{s.label}, s.sentences[1:]...)
	}
	return s.sentences
}

// outline is a document divided into agenda items and sections.
type outline struct {
	items    []sentence
	origins  []itemOrigin
	sections []*section

	lowerCaseWords    vocabulary
	isOneLabelledLine bool

	continuesBelow  map[int]bool // by line number: the line's text may go on in the next line
	allBlocks       []block
	attendanceHints []sentence // the sentences that may list participants, judged by their position
	afterLists      []sentence // the sentences that follow an attendance list in its paragraph
	decisionHints   []sentence // the lines below a heading or a column heading such as "Decisions"
}

func (o outline) isWrapped(line int) bool { return o.continuesBelow[line] || o.continuesBelow[line-1] }

func (o outline) title(item int) string {
	if item == noItem {
		return ""
	}
	return o.items[item].text
}

// outliner holds the state of splitSections while it consumes the blocks of a document.
type outliner struct {
	outline
	blocks []block

	kind sectionKind
	item int

	hasAgenda   bool
	itemByTitle map[string]int // indexes of the items, by foldedKey
	lastNumber  int
	countByText map[string]int // how often each line occurs; a repeated line is probably a page header
}

// splitSections tries takeAttendance, takeAgenda and takeHeading on each block; a block that none of them consumes is
// plain text.
func splitSections(frontMatter, blocks []block) outline {
	o := &outliner{blocks: blocks, item: noItem, itemByTitle: map[string]int{}, countByText: map[string]int{}}

	// Collect facts about the whole document first. The front matter is used only here, to look for people.
	o.attendanceHints = append(findAttendanceHints(frontMatter), findAttendanceHints(blocks)...)
	o.decisionHints = append(findDecisionListLines(blocks), findInDecisionColumns(blocks)...)
	o.allBlocks, o.lowerCaseWords, o.continuesBelow = blocks, newVocabulary(blocks), findContinuedLines(blocks)
	o.isOneLabelledLine = len(blocks) == 1 && leadingLabelPattern().MatchString(blocks[0].text)
	for _, next := range blocks {
		o.countByText[next.text]++
	}

	for len(o.blocks) > 0 {
		if o.blocks[0].kind == blockRow {
			if !o.takeLabelledRow() {
				o.takeTable(presenceUnstated)
			}
			continue
		}

		next := o.takeBlock()
		if !o.takeAttendance(next) && !o.takeAgenda(next) && !o.takeHeading(next) {
			o.addText(next.sentences()...)
		}
	}

	return o.outline
}

func (o *outliner) takeBlock() block {
	next := o.blocks[0]
	o.blocks = o.blocks[1:]
	return next
}

func (o *outliner) addText(sentences ...sentence) {
	lastIndex := len(o.sections) - 1
	if lastIndex < 0 || o.sections[lastIndex].kind != o.kind || o.sections[lastIndex].item != o.item {
		o.sections = append(o.sections, &section{kind: o.kind, item: o.item})
		lastIndex++
	}

	if o.item != noItem && len(sentences) > 0 && o.origins[o.item].firstTextLine == 0 {
		o.origins[o.item].firstTextLine = sentences[0].line
	}
	o.sections[lastIndex].sentences = append(o.sections[lastIndex].sentences, sentences...)
}

func (o *outliner) addSentencesOf(line int, text string) {
	o.addText(block{line: line, text: text}.sentences()...)
}

// takeTable consumes the rows of one table. The table becomes vote totals, attendance lists, a table of people, or
// plain text. statedPresence is what a label above the table, such as "Absent:", says about its people.
func (o *outliner) takeTable(statedPresence presence) {
	end := 1
	for end < len(o.blocks) && o.blocks[end].kind == blockRow && !o.blocks[end].afterGap {
		end++
	}
	rows := o.blocks[:end]
	o.blocks = o.blocks[end:]

	cells := make([][]string, len(rows))
	for i, row := range rows {
		cells[i] = row.cells
	}

	if totals := totalsAsText(cells); totals != "" {
		o.addText(sentence{rows[1].line, totals})
		return
	}

	if lists := listsByColumn(rows); lists != nil {
		o.sections = append(o.sections, lists...)
		return
	}

	headingRow := findHeadingRow(cells)
	hasNames := headingRow >= 0 && headingRow+1 < len(rows) && hasNameColumn(cells[headingRow])
	hasAttendanceWord := o.item == noItem && o.announcesAttendance(rows[:headingRow+1])
	hasAttendanceLabel := statedPresence != presenceUnstated || hasAttendanceWord
	startsDocument := o.item == noItem && len(o.sections) == 0
	// Names can also be authors, candidates or task owners, so the table needs a sign of attendance or votes. If the
	// table starts the document, recordsAttendance looks for that sign in its cells later.
	if hasNames &&
		(hasAttendanceLabel || startsDocument || slices.ContainsFunc(cells[headingRow], isAttendanceOrVoteHeading)) {
		tableStart := firstHeadingRow(cells, headingRow)
		for _, row := range rows[:tableStart] {
			o.addText(sentence{row.line, joinFilled(row.cells, ": ")})
			if label, ok := parseLabel(row.text); ok && label.rest == "" {
				statedPresence = label.presence
			}
		}

		o.sections = append(o.sections, &section{
			kind: sectionTable, item: noItem, presence: statedPresence, rows: rows[tableStart:],
			hasAttendanceWord: hasAttendanceWord,
		})
		return
	}

	for _, row := range rows {
		statedPresence = o.takeRow(row, statedPresence)
	}
}

func (o *outliner) announcesAttendance(headings []block) bool {
	var above []sentence
	if len(o.sections) > 0 {
		above = o.sections[len(o.sections)-1].sentences
	}
	isAnnouncedAbove := len(above) > 0 && attendanceWordPattern().MatchString(above[len(above)-1].text)
	return isAnnouncedAbove || mentionsAttendance(headings)
}

// totalsAsText converts a table with one number under each choice to "For: 5, Against: 2", and other tables to "".
func totalsAsText(rows [][]string) string {
	if len(rows) != 2 {
		return ""
	}

	var totals []string
	for i, choice := range rows[0] {
		if !choiceHeadingPattern().MatchString(choice) || !isNumber(stringAt(rows[1], i)) {
			return ""
		}
		totals = append(totals, choice+": "+rows[1][i])
	}
	return strings.Join(totals, ", ")
}

// takeRow consumes one row of a table that has no column of names. Such a table often only arranges text on the page.
// statedPresence comes from a label in an earlier row, such as "Absent". The result applies to the next row.
func (o *outliner) takeRow(row block, statedPresence presence) presence {
	text := joinFilled(row.cells, ": ")
	if label, ok := parseLabel(text); ok {
		o.addList(label.presence, sentence{row.line, row.text}, sentence{row.line, label.rest})
		return label.presence
	}

	if entry := rowAsEntry(row.cells); statedPresence != presenceUnstated && isNameList(entry, requireSurname) {
		o.addList(statedPresence, sentence{row.line, row.text}, sentence{row.line, entry})
		return statedPresence
	}

	// A row with a topic, a proposal and a result is an agenda item of its own.
	hasTopicAndTwoCells := row.cells[0] != "" && countFilled(row.cells) > 2
	if !o.hasAgenda && hasTopicAndTwoCells && statesResult(joinFilled(row.cells[2:], ": ")) {
		o.beginItem(sentence{row.line, row.cells[0]}, itemOrigin{source: fromMarkup})
		text = joinFilled(row.cells[1:], ": ")
	}

	o.addSentencesOf(row.line, strings.ReplaceAll(text, "::", ":")) // a cell may have ended in a colon already
	return presenceUnstated
}
