package draft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

var (
	// nameHead matches the heading of a column of names.
	nameHead = lazy(`(?i)^\W*(?:cognome e nome|nome e cognome|nome|cognome|nominativo|componenti|soci[oa]?` +
		`|iscritt[oaie]|members?|partecipant[ei]s?|chi|person[ae]|name|participant|voter_name|surname|first name` +
		`|last name)\W*$`)
	// memberRole matches the headings of nameHead that can also describe one person.
	memberRole = lazy(`(?i)^\W*(?:soci[oa]|iscritt[oa]|member|partecipante|participant)\W*$`)
	// detailLabel matches the label of the day, the place or the title in a row above a table.
	detailLabel = lazy(`(?i)^\W*(giorno|data|day|date|luogo|dove|sede|place|incontro|titolo|title|meeting)\W*$`)
)

// table reads a table that has one row per person, and columns for the person's details, attendance and votes.
type table struct {
	*builder
	rows    []block
	head    int // index of the last row with headings
	columns []*column

	heading       presence // the presence that a label above the table states for its people
	day           string   // the day to read from a register of several meetings; "" lets chooseDay pick one
	hasAttendance bool     // a column shows who was present
	isAnnounced   bool     // the headings or the text above the table have a word for attendance
	suggestedRows []int    // the body rows that may name a person, but are only suggested
}

// readSheet builds the draft of a spreadsheet, or of another document that is only a table. Rows above the table can
// give the title, day and place. day selects a column of an attendance register.
func readSheet(cells [][]string, day string) *apiv1.ReadDocumentResponse {
	for i, row := range cells[:min(len(cells), 8)] { // saving the file again may have added a title above
		if strings.EqualFold(cellAt(row, 0), "poll") && countFilled(row) == 1 {
			if draft := readLoomioPoll(cells, i); draft != nil {
				return draft
			}
		}
	}

	rows := make([]block, len(cells))
	for i, row := range cells {
		rows[i] = block{kind: blockRow, line: i + 1, cells: row, text: joinFilled(row, " ")}
	}

	b, heading, tableStart := newBuilder(), unstated, len(rows)
	if head := findHead(cells); head >= 0 {
		tableStart = firstHeadRow(cells, head)
	}
	for _, row := range rows[:tableStart] {
		if found, ok := parseLabel(row.text, false); ok && found.rest == "" && found.presence != present {
			heading = found.presence
		} else {
			b.readDetailRow(row)
		}
	}
	if tableStart == len(rows) {
		return b.draft
	}

	if lists := listsByColumn(rows[tableStart:]); lists != nil {
		for _, list := range lists {
			b.readList(list)
		}
		b.suggestRemainder(outline{sections: lists})
		return b.draft
	}

	isAnnounced := hasNameColumn(cells[tableStart]) && mentionsAttendance(rows[:tableStart+1])
	b.draft.Items = b.readTable(&section{rows: rows[tableStart:], presence: heading, isAnnounced: isAnnounced}, day)
	return b.draft
}

// findHead returns the index of the row with the column headings. That is the first row with a heading such as "Nome",
// or the last of several consecutive such rows. If there is none, it is the first row with several cells. findHead
// returns -1 if there is no such row either.
func findHead(rows [][]string) int {
	head := slices.IndexFunc(rows, hasNameColumn)
	if head < 0 {
		return slices.IndexFunc(rows, func(row []string) bool {
			return countFilled(row) > 1 && !detailLabel().MatchString(row[0])
		})
	}

	for head+1 < len(rows) && hasNameColumn(rows[head+1]) {
		head++
	}
	return head
}

// firstHeadRow returns the index of the row in which the column headings start. It is head-1 if the headings take two
// rows, and otherwise head.
func firstHeadRow(rows [][]string, head int) int {
	if head > 0 && hasNameColumn(rows[head-1]) {
		return head - 1
	}
	return head
}

// hasNameColumn reports whether a row holds column headings that include one for names. An empty first heading before
// "Presente" and "Assente" also counts.
func hasNameColumn(row []string) bool {
	hasEmptyCorner := len(row) > 2 && row[0] == "" && presentHead().MatchString(row[1]) && absentHead().MatchString(row[2])
	heading := slices.IndexFunc(row, nameHead().MatchString)
	return hasEmptyCorner || countFilled(row) > 1 && heading >= 0 && !isRoleAfterName(row, heading)
}

// isRoleAfterName reports whether the cell at an index is the role of a person named in the cells before it. Words
// such as "socio" and "member" can be either a role or the heading of a column of names.
func isRoleAfterName(row []string, index int) bool {
	before := strings.TrimLeft(joinFilled(row[:index], " "), "0123456789.) ") // without the number of the row
	return memberRole().MatchString(row[index]) && strings.Contains(parseName(before), " ")
}

// isAttendanceOrVoteHead reports whether a column heading announces attendance, signatures or votes.
func isAttendanceOrVoteHead(title string) bool {
	return presentHead().MatchString(title) || absentHead().MatchString(title) || signatureHead().MatchString(title) ||
		choiceHead().MatchString(title) || questionHead().MatchString(title)
}

// readDetailRow reads the title, the day or the place from a row above a table, and suggests other rows.
func (b *builder) readDetailRow(row block) {
	label, value := "", row.text
	if first, _, _ := strings.Cut(cellAt(row.cells, 0), ":"); detailLabel().MatchString(first) {
		label, value = foldedKey(first), strings.TrimLeft(strings.TrimPrefix(row.text, first), ": ")
	}
	if value == "" {
		return
	}

	source := sentence{row.line, row.text}
	switch label {
	case "luogo", "dove", "sede", "place":
		b.draft.Place = newGuess(value, source)
		return
	case "incontro", "titolo", "title", "meeting":
		b.draft.Title = newGuess(value, source)
	case "":
		if b.draft.Title == nil && len(value) <= maxMeetingTitle {
			b.draft.Title = newGuess(value, source)
		} else if hasInformation(value) {
			b.suggest(source)
		}
	}

	// A date in a cell labelled "date" wins over a date found earlier, for instance in the title.
	found, ok := findDate(value)
	isLabelled := label == "giorno" || label == "data" || label == "day" || label == "date"
	if ok && (b.draft.Day == nil || isLabelled) && !otherOccasion().MatchString(value[:found.start]) {
		b.draft.Day = newGuess(found.day, source)
	} else if !ok && isLabelled {
		b.suggest(source)
	}
}

// readTable fills in the people of a table, and returns an agenda item for each column of votes. The rows of the
// section must start with the column headings.
func (b *builder) readTable(part *section, day string) []*apiv1.GuessedItem {
	t := &table{builder: b, rows: part.rows, heading: part.presence, isAnnounced: part.isAnnounced, day: day}
	if len(t.rows) > 1 && hasNameColumn(t.rows[1].cells) {
		t.head = 1
	}

	t.classify()
	t.chooseDay()
	people := t.readPeople()
	t.suggestLostColumns()
	return t.readVotes(people)
}

// bodyRow returns the row at an index, counted from the first row below the headings.
func (t *table) bodyRow(index int) block { return t.rows[t.head+1+index] }

// headLine returns the line number of the column headings.
func (t *table) headLine() int { return t.rows[t.head].line }

// suggestInRow lists a text as unused, at the line of the body row with the given index.
func (t *table) suggestInRow(index int, text string) {
	t.suggest(sentence{t.bodyRow(index).line, text})
}
