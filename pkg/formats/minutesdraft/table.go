package minutesdraft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

var (
	// nameHeadingPattern matches the heading of a column of names, such as "Name" or "Cognome".
	nameHeadingPattern = lazy(`(?i)^\W*(?:cognome e nome|nome e cognome|nome|cognome|nominativo|componenti|soci[oa]?` +
		`|consiglier[ei]|iscritt[oaie]|members?|partecipant[ei]s?|chi|person[ae]|name|participant|voter_name|surname|first name` +
		`|last name)\W*$`)
	// memberRolePattern matches a word that can be either the heading of a name column or one person's role: "Member".
	memberRolePattern = lazy(`(?i)^\W*(?:soci[oa]|consigliere|iscritt[oa]|member|partecipante|participant)\W*$`)
	// detailLabelPattern matches the label of the day, the place or the title in a row above a table, such as "Date".
	detailLabelPattern = lazy(`(?i)^\W*(giorno|data|day|date|luogo|dove|sede|place|incontro|titolo|title|meeting)\W*$`)
)

// tableReader reads a table that has one row per person, and columns for the person's details, attendance and votes.
type tableReader struct {
	*draftBuilder
	rows       []block
	headingRow int
	columns    []*column
	votes      []*column // one for each question, with the columns for, against and abstain merged

	statedPresence    presence // the presence that a label above the table states for its people
	day               string   // the day to read from a register of several meetings; "" lets chooseDay pick one
	hasAttendance     bool
	hasAttendanceWord bool // the headings or the text above the table have a word for attendance
	hasClearNames     bool
}

// readSheet builds the draft of a spreadsheet, or of another document that is only a table. Rows above the table can
// give the title, day and place. day selects a column of an attendance register.
func readSheet(cells [][]string, day string) *apiv1.ReadDocumentResponse {
	const maxRowsAbovePoll = 8 // a Loomio export starts with the cell "poll", but a title may have been added above
	for i, row := range cells[:min(len(cells), maxRowsAbovePoll)] {
		if strings.EqualFold(stringAt(row, 0), "poll") && countFilled(row) == 1 {
			if draft := readLoomioPoll(cells, i); draft != nil {
				return draft
			}
		}
	}

	rows := make([]block, len(cells))
	for i, row := range cells {
		rows[i] = block{kind: blockRow, line: i + 1, cells: row, text: joinFilled(row, " ")}
	}

	b, statedPresence, tableStart := newBuilder(), presenceUnstated, len(rows)
	if headingRow := findHeadingRow(cells); headingRow >= 0 {
		tableStart = firstHeadingRow(cells, headingRow)
	}
	for _, row := range rows[:tableStart] {
		if found, ok := parseLabel(row.text); ok && found.rest == "" && found.presence != present {
			statedPresence = found.presence // a label such as "Absent:" applies to everyone in the table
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
		b.withdrawPartialAttendance(outline{})
		b.suggestRemainder(outline{sections: lists})
		return b.draft
	}

	hasAttendanceWord := hasNameColumn(cells[tableStart]) && mentionsAttendance(rows[:tableStart+1])
	b.draft.Items = b.readTable(&section{
		rows: rows[tableStart:], presence: statedPresence, hasAttendanceWord: hasAttendanceWord,
	}, day)
	for _, parts := range b.voteParts {
		b.offerPassages(outline{}, parts)
	}
	return b.draft
}

// listsDecisions reports whether a sheet has a column of topics or a decision in words, and no column of names. It is
// then read like a table in a text.
func listsDecisions(rows [][]string) bool {
	statesDecision := func(cell string) bool {
		return topicHeadingPattern().MatchString(cell) || (hasSeveralWords(cell) && statesResult(cell))
	}
	hasDecision := func(row []string) bool { return slices.ContainsFunc(row, statesDecision) }

	firstRows := rows[:min(len(rows), maxOpeningSentences)]
	return !slices.ContainsFunc(rows, hasNameColumn) && slices.ContainsFunc(firstRows, hasDecision)
}

// findHeadingRow returns the index of the row with the column headings, or -1. It prefers a row with a heading such as
// "Name", and takes the last of several consecutive such rows. Otherwise it takes the first row with several cells.
func findHeadingRow(rows [][]string) int {
	headingRow := slices.IndexFunc(rows, hasNameColumn)
	if headingRow < 0 {
		return slices.IndexFunc(rows, func(row []string) bool {
			return countFilled(row) > 1 && !detailLabelPattern().MatchString(row[0])
		})
	}

	for headingRow+1 < len(rows) && hasNameColumn(rows[headingRow+1]) {
		headingRow++
	}
	return headingRow
}

// firstHeadingRow returns the row in which the column headings start: headingRow, or the row above if they take two.
func firstHeadingRow(rows [][]string, headingRow int) int {
	if headingRow > 0 && hasNameColumn(rows[headingRow-1]) {
		return headingRow - 1
	}
	return headingRow
}

// hasNameColumn reports whether a row holds column headings that include one for names. An empty first heading before
// "Presente" and "Assente" also counts.
func hasNameColumn(row []string) bool {
	if len(row) > 2 && row[0] == "" &&
		presentHeadingPattern().MatchString(row[1]) && absentWordPattern().MatchString(row[2]) {
		return true
	}
	nameColumn := slices.IndexFunc(row, nameHeadingPattern().MatchString)
	return countFilled(row) > 1 && nameColumn >= 0 && !isRoleAfterName(row, nameColumn)
}

// isRoleAfterName reports whether the cell at an index is the role of a person named in the cells before it. Words
// such as "socio" and "member" can be either a role or the heading of a column of names.
func isRoleAfterName(row []string, index int) bool {
	before := strings.TrimLeft(joinFilled(row[:index], " "), "0123456789.) ") // without the number of the row
	return memberRolePattern().MatchString(row[index]) && hasSeveralWords(parseName(before))
}

func isAttendanceOrVoteHeading(heading string) bool {
	isAttendance := presentHeadingPattern().MatchString(heading) || absentWordPattern().MatchString(heading) ||
		signatureHeadingPattern().MatchString(heading)
	return isAttendance || choiceHeadingPattern().MatchString(heading) || questionHeadingPattern().MatchString(heading)
}

// readDetailRow reads a row such as "Place | Town Hall", in English or Italian. A row without a label that seems to
// hold information is shown to the user.
func (b *draftBuilder) readDetailRow(row block) {
	label, value := "", row.text
	if firstCell, _, _ := strings.Cut(stringAt(row.cells, 0), ":"); detailLabelPattern().MatchString(firstCell) {
		label, value = foldedKey(firstCell), strings.TrimLeft(strings.TrimPrefix(row.text, firstCell), ": ")
	}
	if value == "" {
		return
	}

	rowSentence := sentence{row.line, row.text}
	switch label {
	case "luogo", "dove", "sede", "place":
		b.draft.Place = newGuess(value, rowSentence)
		return
	case "incontro", "titolo", "title", "meeting":
		b.draft.Title = newGuess(value, rowSentence)
	case "":
		if b.draft.Title == nil && isPlainTitle(value) {
			b.draft.Title = newGuess(value, rowSentence)
		} else if hasInformation(value) {
			b.suggest(rowSentence)
		}
	}

	// A date in a cell labelled "date" wins over a date found earlier, for instance in the title.
	date, ok := findDate(value)
	isLabelled := label == "giorno" || label == "data" || label == "day" || label == "date"
	if date.mayBeMonthFirst && label == "date" { // 3/4/2026 may be American; "Day" is the label of Tavolo's template
		b.suggest(rowSentence)
	} else if ok && (b.draft.Day == nil || isLabelled) && !datesSomethingElse(value[:date.start], label != "") {
		b.draft.Day = newGuess(date.day, rowSentence)
	} else if !ok && isLabelled {
		b.suggest(rowSentence)
	}
}

// fileEventPattern matches a word with which a program dates its file, such as "Exported" or "Stampa".
var fileEventPattern = lazy(`(?i)\b(?:export|esporta|estra[tz]|stampa|generat|creat(?:ed|[oa])\b|aggiorna|modifi|scaricat|download)`)

// datesSomethingElse reports whether the words before a date give it to another event, to the file or to an unknown label.
func datesSomethingElse(before string, hasKnownLabel bool) bool {
	hasOtherLabel := strings.HasSuffix(strings.TrimSpace(before), ":") && !meetingWordPattern().MatchString(before)
	return otherEventPattern().MatchString(before) || !hasKnownLabel && (hasOtherLabel || fileEventPattern().MatchString(before))
}

// readTable requires that the section's rows start with the column headings.
func (b *draftBuilder) readTable(part *section, day string) []*apiv1.GuessedItem {
	t := &tableReader{
		draftBuilder: b, rows: part.rows, statedPresence: part.presence,
		hasAttendanceWord: part.hasAttendanceWord, day: day,
	}
	if len(t.rows) > 1 && hasNameColumn(t.rows[1].cells) {
		t.headingRow = 1
	}

	t.classify()
	t.chooseDay()
	t.votes = t.voteColumns()
	people := t.readPeople()
	t.suggestUnusedColumns()
	return t.readVotes(people)
}

func (t *tableReader) bodyRow(index int) block { return t.rows[t.headingRow+1+index] }

func (t *tableReader) headingLine() int { return t.rows[t.headingRow].line }

func (t *tableReader) suggestInRow(index int, text string) {
	t.suggest(sentence{t.bodyRow(index).line, text})
}
