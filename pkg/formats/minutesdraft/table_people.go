package minutesdraft

import (
	"cmp"
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// totalRowPattern matches the start of a table row of totals, such as "Total".
var totalRowPattern = lazy(`(?i)^\W*(?:totale|totali|total|somma)\b`)

// readPeople adds the person of each body row to the draft. It returns, for each row, the person's index in the draft,
// or -1. If one row is doubtful, it adds no one and suggests every row, because a partial list looks like a whole one.
func (t *tableReader) readPeople() []int {
	people, isUnderstood := t.parseRows()

	personByRow, listStart := slices.Repeat([]int{-1}, len(people)), len(t.draft.People)
	for row, person := range people {
		if person == nil {
			continue
		}

		offer := offerOfPeople(t.asEntry(person, row), listedAs(person))
		if !isUnderstood {
			t.draft.Unused = append(t.draft.Unused, offer)
			continue
		}

		personByRow[row] = t.roster.add(person, listStart)
		t.filledEntries = append(t.filledEntries, offer)
		t.suggestNotes(row)
		if t.draft.People[personByRow[row]].Absent != person.Absent { // an earlier table says the opposite
			t.hasUnreadPeople = true
		}
	}

	return personByRow
}

// parseRows returns the person of each body row, or nil for a row without a person. isUnderstood is false if a name or
// a presence may be misread.
func (t *tableReader) parseRows() (people []*apiv1.GuessedPerson, isUnderstood bool) {
	people, isUnderstood = make([]*apiv1.GuessedPerson, len(t.rows)-t.headingRow-1), t.hasClearNames
	t.hasAttendance = t.checkPresenceColumns()
	statedPresence, recordsAttendance := t.statedPresence, t.recordsAttendance()

	for row := range people {
		bodyRow := t.bodyRow(row)
		if rowLabel, ok := parseLabel(bodyRow.text); ok && rowLabel.rest == "" && countFilled(bodyRow.cells) == 1 {
			statedPresence = rowLabel.presence
			continue
		}
		if hasNameColumn(bodyRow.cells) { // the headings are repeated, as on a new page
			continue
		}

		person := t.readPerson(row)
		isTotal := totalRowPattern().MatchString(cmp.Or(person.Name, bodyRow.text))
		if isTotal || (person.Name == "" && !t.hasEntry(row)) {
			if hasInformation(bodyRow.text) {
				t.suggestInRow(row, bodyRow.text)
			}
			continue
		}

		isAttendanceClear := t.setAttendance(person, row)
		person.ByProxy = person.ByProxy || statedPresence == byProxy
		person.Absent = person.Absent || statedPresence.isAway() || t.missedVotes(row)
		person.Excused = person.Excused || statedPresence == excused || t.hasApology(row)
		people[row] = person

		isListedPerson := (recordsAttendance || statedPresence != presenceUnstated) && t.isName(person.Name)
		repeatsName := row > 0 && people[row-1].GetName() == person.Name // as a cell does that is merged over rows
		mayBeMisread := !isAttendanceClear || (t.isPDF && !hasOnlyFullName(person))
		mayBeAbsent := !person.Absent && t.hasHintOfAbsence(person, row)
		votedWhileAbsent := person.Absent && !person.ByProxy && t.hasVoted(row)
		isContradicted := votedWhileAbsent || t.attendance.contradicts(person.Name, person.Absent)
		if !isListedPerson || repeatsName || mayBeMisread || mayBeAbsent || isContradicted {
			isUnderstood = false
		}
	}

	return people, isUnderstood
}

// asEntry words a row as an entry of an attendance list: "Carla Neri (Familiare)".
func (t *tableReader) asEntry(person *apiv1.GuessedPerson, row int) sentence {
	entry := t.bodyRow(row).asSentence()
	if !t.hasClearNames || person.Name == "" {
		return entry
	}

	var names, details []string
	for _, c := range t.columns {
		isAttendance := c.kind == columnPresent || c.kind == columnAbsent
		switch {
		case c.kind == columnName:
			names = append(names, c.cells[row])
		case c.isOtherDay, c.kind == columnProxyHolder, rowNumberHeadingPattern().MatchString(c.heading):
		case isAttendance && (c.marks[row] != markUnclear || c.isSignedBy(person, row)): // the offer's label says that
		default:
			details = append(details, c.cells[row])
		}
	}

	entry.text = joinFilled(names, " ")
	if countFilled(details) > 0 {
		entry.text += " (" + joinFilled(details, ", ") + ")"
	}
	return entry
}

// suggestNotes shows the user the cells of a row that the draft has no place for.
func (t *tableReader) suggestNotes(row int) {
	for _, c := range t.columns {
		isUnread := c.kind == columnOther && c.heading != "" && !rowNumberHeadingPattern().MatchString(c.heading)
		if isUnread && hasInformation(c.cells[row]) {
			t.suggestInRow(row, c.heading+": "+c.cells[row])
		}
	}
}

func (t *tableReader) readPerson(row int) *apiv1.GuessedPerson {
	person := &apiv1.GuessedPerson{Line: uint32(t.bodyRow(row).line)}

	var names []string
	for _, c := range t.columns {
		switch cell := c.cells[row]; {
		case cell == "":
		case c.kind == columnName:
			for _, match := range bracketsPattern().FindAllStringSubmatch(cell, -1) {
				applyDescription(person, match[1])
			}
			withoutBrackets := bracketsPattern().ReplaceAllString(cell, "")
			names = append(names, cmp.Or(parseName(withoutBrackets), cell))
		case c.kind == columnConstituency, c.kind == columnOffice:
			person.Constituency = cmp.Or(certainConstituencyIn(cell), person.Constituency)
			person.Offices = append(person.Offices, officesIn(cell)...)
		}
	}

	if name := strings.Join(names, " "); len(name) <= maxNameBytes {
		person.Name = name
	}
	return person
}

func (t *tableReader) hasApology(row int) bool {
	return slices.ContainsFunc(t.columns, func(c *column) bool {
		isTicked := c.kind == columnAbsent && c.marks[row] == markYes && statesApology(c.heading)
		return isTicked || c.kind != columnName && !c.isOtherDay && statesApology(c.cells[row])
	})
}

// hasOnlyFullName reports whether a name cell has a first name, a surname and nothing more. In a PDF, a cell can
// include text of the next column.
func hasOnlyFullName(person *apiv1.GuessedPerson) bool {
	return hasSeveralWords(person.Name) && !mayIncludeAffiliation(person.Name)
}

// checkPresenceColumns reports whether any attendance column has an entry. As a side effect, it shows the user the
// heading of each empty attendance column, because such a column does not mean that everyone was absent.
func (t *tableReader) checkPresenceColumns() (filled bool) {
	for _, c := range t.columns {
		if c.kind != columnPresent {
			continue
		}

		if slices.ContainsFunc(c.marks, func(m cellMark) bool { return m != markNone }) {
			filled = true
		} else {
			t.suggest(sentence{t.headingLine(), c.heading})
		}
	}
	return filled
}

// setAttendance sets a person's absence and proxy from all attendance columns of a row. isClear is false if the columns
// contradict each other, if a cell under "Absent" is not understood, or if a note mentions a proxy.
func (t *tableReader) setAttendance(person *apiv1.GuessedPerson, row int) (isClear bool) {
	isPresent, isAbsent, hasDoubt := false, false, false

	for _, c := range t.columns {
		mark, cell := c.marks[row], c.cells[row]

		switch c.kind {
		case columnPresent:
			switch mark {
			case markYes:
				isPresent = true
			case markNo:
				isAbsent = true
			case markProxy:
				isAbsent, person.ByProxy = true, true
			case markUnclear: // a signature, or else hasHintOfAbsence rejects the row
				isPresent = true
			}
		case columnAbsent:
			hasDoubt = hasDoubt || (mark == markUnclear && !statesApology(cell))
			if mark == markYes || mark == markUnclear || absentWordPattern().MatchString(cell) {
				isAbsent = true
			} else if mark == markProxy {
				isAbsent, person.ByProxy = true, true
			}
		case columnProxyHolder:
			if mark != markNone && mark != markNo {
				isAbsent, person.ByProxy = true, true
			}
		case columnOther:
			hasDoubt = hasDoubt || (!c.isOtherDay && votesByProxyPattern().MatchString(cell))
		}
	}

	person.Absent = !isPresent && (isAbsent || t.hasAttendance || person.Absent)
	person.ByProxy = person.ByProxy && person.Absent

	// A PDF has no empty cells, so a mark that follows one may stand in the wrong column, or may have been lost.
	lacksCell := countFilled(t.bodyRow(row).cells) < countFilled(t.rows[t.headingRow].cells)
	lacksMark := t.hasAttendance && !isPresent && !isAbsent
	mayBeMisplaced := t.isPDF && (lacksCell || lacksMark)
	isBoth := isPresent && isAbsent
	return !isBoth && !hasDoubt && !mayBeMisplaced
}

// chooseDay selects the column to read from an attendance register that has one column per meeting. It prefers the
// requested day, then the day stated in the document, then the last column with a tick. If there are several days, the
// draft lists them all, so that a person can choose another.
func (t *tableReader) chooseDay() {
	var dayColumns []*column
	dayLabel := func(c *column) string { return cmp.Or(firstDayIn(c.heading), c.heading) }
	for _, c := range t.columns {
		if c.kind == columnDay {
			dayColumns = append(dayColumns, c)
		}
	}
	if len(dayColumns) == 0 {
		return
	}

	isStatedDay := func(c *column) bool { return t.draft.Day != nil && dayLabel(c) == t.draft.Day.Value }
	chosen := -1
	for i, c := range dayColumns {
		hasTick := slices.ContainsFunc(c.marks, func(m cellMark) bool { return m == markYes || m == markProxy })
		switch {
		case t.day != "":
			if dayLabel(c) == t.day {
				chosen = i
			}
		case slices.ContainsFunc(dayColumns, isStatedDay):
			if isStatedDay(c) {
				chosen = i
			}
		case hasTick:
			chosen = i
		}
	}
	if chosen < 0 {
		chosen = len(dayColumns) - 1
	}

	day := dayLabel(dayColumns[chosen])
	for i, c := range dayColumns {
		if len(dayColumns) > 1 {
			t.draft.Days = append(t.draft.Days, dayLabel(c))
		}
		c.kind, c.isOtherDay = columnOther, i != chosen
		if i == chosen {
			c.kind = columnPresent
		}
		c.heading = "" // suggestUnusedColumns skips columns without a heading
	}

	if firstDayIn(day) != "" {
		t.draft.Day = &apiv1.Guess{Value: day, Line: uint32(t.headingLine())}
	} else if len(dayColumns) > 1 {
		t.draft.Day = nil
	}
	if len(dayColumns) > 1 {
		t.draft.Days = slices.Insert(slices.Delete(t.draft.Days, chosen, chosen+1), 0, day)
	}
}
