package minutesdraft

import "cmp"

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

	// isInSentence is set if the names of a list continue the sentence that introduces them, without a colon.
	isInSentence bool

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

	lowerCaseWords vocabulary
	itemByLine     map[int]int // the index of the item in whose text a line stands; other lines have no entry

	continuesBelow  map[int]bool // by line number: the line's text may go on in the next line
	allBlocks       []block
	attendanceHints []sentence // the sentences that may list participants, judged by their position
	afterLists      []sentence // the sentences that follow an attendance list in its paragraph
	belowLists      []sentence // the lines directly below an attendance list that may continue it
	decisionHints   []sentence // the lines below a heading or a column heading such as "Decisions"
}

func (o outline) isWrapped(line int) bool { return o.continuesBelow[line] || o.continuesBelow[line-1] }

func (o outline) itemAt(line int) int {
	if item, ok := o.itemByLine[line]; ok {
		return item
	}
	return noItem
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
	o.itemByLine = map[int]int{}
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

	if o.item != noItem && len(sentences) > 0 {
		origin := &o.origins[o.item]
		origin.firstTextLine = cmp.Or(origin.firstTextLine, sentences[0].line)
		o.itemByLine[sentences[0].line] = o.item
	}
	o.sections[lastIndex].sentences = append(o.sections[lastIndex].sentences, sentences...)
}

func (o *outliner) addSentencesOf(line int, text string) {
	o.addText(block{line: line, text: text}.sentences()...)
}
