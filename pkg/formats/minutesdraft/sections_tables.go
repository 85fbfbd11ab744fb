package minutesdraft

import (
	"slices"
	"strings"
)

var (
	// topicHeadingPattern matches the heading of a column with the titles of agenda items.
	topicHeadingPattern = lazy(`(?i)^\W*(?:punt[oi](?: all'(?:ordine del giorno|o\.?d\.?g))?|argoment[oi]|oggetto|tema` +
		`|o\.?d\.?g|(?:agenda )?item|topic|subject)\W*$`)
	// cellLabelPattern matches a cell that only says what the next cell is, such as "Ora di inizio".
	cellLabelPattern = lazy(`(?i):$|^(?:data|giorno|ora|orario|inizio|fine|luogo|sede|presidente|segretari[oa]|verbalizzante` +
		`|decisione|esito|date|time|start|end|place|venue|location|chair|secretary|decision|outcome)(?: (?:di |e |and )?\pL+)?$`)
)

// takeTable consumes the rows of one table. The table becomes attendance lists, a table of people, or plain text.
// statedPresence is what a label above the table, such as "Absent:", says about its people.
func (o *outliner) takeTable(statedPresence presence) {
	end := 1
	for end < len(o.blocks) && o.blocks[end].kind == blockRow && !o.blocks[end].afterGap {
		end++
	}
	// Rows with the day or the hours may stand above the headings "Presenti | Assenti".
	if labels := slices.IndexFunc(o.blocks[:end], hasSeveralLabels); labels > 0 {
		end = labels
	}
	rows := unfoldHalves(o.blocks[:end])
	o.blocks = o.blocks[end:]

	if lists := listsByColumn(rows); lists != nil {
		o.sections = append(o.sections, lists...)
		return
	}
	if o.takeTableOfPeople(rows, statedPresence) {
		return
	}

	topicColumn := findTopicColumn(rows)
	if topicColumn >= 0 {
		rows = rows[1:]
	}

	itemAbove := o.item
	for _, row := range rows {
		statedPresence = o.takeRow(row, topicColumn, statedPresence)
	}
	o.item = itemAbove // the text below a table does not continue its last row
}

func hasSeveralLabels(row block) bool {
	return !hasNameColumn(row.cells) && listsByColumn([]block{row}) != nil
}

// unfoldHalves turns a table of people whose columns are repeated side by side into one with a row for each person.
func unfoldHalves(rows []block) []block {
	headings := rows[0].cells
	half := 1 + slices.Index(headings[1:], headings[0])
	if half == 0 || !hasNameColumn(headings) || joinFilled(headings[:half], "\t") != joinFilled(headings[half:], "\t") {
		return rows
	}

	var unfolded []block
	for i, row := range rows {
		left := row.cells[:min(half, len(row.cells))]
		for side, cells := range [][]string{left, row.cells[len(left):]} {
			if countFilled(cells) > 0 && (i > 0 || side == 0) {
				unfolded = append(unfolded, block{kind: blockRow, line: row.line, cells: cells, text: joinFilled(cells, " ")})
			}
		}
	}
	return unfolded
}

func (o *outliner) takeTableOfPeople(rows []block, statedPresence presence) bool {
	cells := make([][]string, len(rows))
	for i, row := range rows {
		cells[i] = row.cells
	}

	headingRow := findHeadingRow(cells)
	if headingRow < 0 || headingRow+1 == len(rows) || !hasNameColumn(cells[headingRow]) || findTopicColumn(rows) >= 0 {
		return false
	}

	// Names can also be authors, candidates or task owners, so the table needs a sign of attendance or votes. If the
	// table starts the document, recordsAttendance looks for that sign in its cells later.
	hasAttendanceWord := o.item == noItem && o.announcesAttendance(rows[:headingRow+1])
	hasAttendanceLabel := statedPresence != presenceUnstated || hasAttendanceWord
	startsDocument := o.item == noItem && len(o.sections) == 0
	if !hasAttendanceLabel && !startsDocument && !hasAttendanceOrVoteHeading(cells[headingRow]) {
		return false
	}

	tableStart := firstHeadingRow(cells, headingRow)
	for _, row := range rows[:tableStart] {
		o.addText(row.sentences()...)
		if label, ok := parseLabel(row.text); ok && label.rest == "" {
			statedPresence = label.presence
		}
	}

	if o.item != noItem {
		o.itemByLine[rows[headingRow].line] = o.item
	}
	o.sections = append(o.sections, &section{
		kind: sectionTable, item: noItem, presence: statedPresence, rows: rows[tableStart:],
		hasAttendanceWord: hasAttendanceWord,
	})
	return true
}

func (o *outliner) announcesAttendance(headings []block) bool {
	var above []sentence
	if len(o.sections) > 0 {
		above = o.sections[len(o.sections)-1].sentences
	}
	isAnnouncedAbove := len(above) > 0 && attendanceWordPattern().MatchString(above[len(above)-1].text)
	return isAnnouncedAbove || mentionsAttendance(headings)
}

// findTopicColumn returns the column whose heading says that it has the titles of agenda items, or -1. A column "Punto"
// often has only their numbers, and a row "Oggetto | Festa" is a label with its value.
func findTopicColumn(rows []block) int {
	if len(rows) < 2 || slices.ContainsFunc(rows[0].cells, statesResult) || cellLabelPattern().MatchString(rows[1].cells[0]) {
		return -1
	}

	for column, heading := range rows[0].cells {
		if topicHeadingPattern().MatchString(heading) && !isNumber(stringAt(rows[1].cells, column)) {
			return column
		}
	}
	return -1
}

// takeRow consumes one row of a table that has no column of names. Such a table often only arranges text on the page.
// statedPresence comes from a label in an earlier row, such as "Absent". The result applies to the next row.
func (o *outliner) takeRow(row block, topicColumn int, statedPresence presence) presence {
	if label, ok := parseLabel(joinFilled(row.cells, ": ")); ok {
		o.addList(label.presence, sentence{row.line, row.text}, sentence{row.line, label.rest})
		return label.presence
	}

	if entry := rowAsEntry(row.cells); statedPresence != presenceUnstated && isNameList(entry, requireSurname) {
		o.addList(statedPresence, sentence{row.line, row.text}, sentence{row.line, entry})
		return statedPresence
	}

	o.beginItemOfRow(row, topicColumn)
	o.addText(row.sentences()...)
	return presenceUnstated
}

// beginItemOfRow starts the item that a row's topic names. Without a column of topics, the first text of a row is its
// topic only if a later cell states a result.
func (o *outliner) beginItemOfRow(row block, topicColumn int) {
	column, source := topicColumn, fromAgenda
	if column < 0 {
		column = slices.IndexFunc(row.cells, func(cell string) bool { return cell != "" && !isNumber(cell) })
		source = fromMarkup
	}

	title := parseBlock(stringAt(row.cells, column)).text
	if item, ok := o.itemByTitle[foldedKey(title)]; ok {
		o.kind, o.item = sectionDiscussion, item
		return
	}

	hasResult := slices.ContainsFunc(row.cells[min(column+1, len(row.cells)):], statesResult)
	isTopic := hasResult && isCleanItemTitle(title, false) && !cellLabelPattern().MatchString(title)
	if title == "" || (source != fromAgenda && !isTopic) {
		return
	}

	if o.hasAgenda {
		source = fromMarkup // the row does not add to the agenda
	}
	o.beginItem(sentence{row.line, title}, itemOrigin{source: source})
}

// cellTexts returns the cells that have text. A label and the value beside it are one text: "Data: 5 marzo".
func cellTexts(cells []string) (texts []string) {
	followsLabel, followsChoice := false, false
	for _, cell := range cells {
		if cell == "" {
			continue
		}

		if followsLabel || (followsChoice && isNumber(cell)) {
			texts[len(texts)-1] = strings.TrimSuffix(lastString(texts), ":") + ": " + cell
			followsLabel, followsChoice = false, false
			continue
		}

		texts = append(texts, cell)
		followsLabel, followsChoice = cellLabelPattern().MatchString(cell), choiceHeadingPattern().MatchString(cell)
	}
	return texts
}
