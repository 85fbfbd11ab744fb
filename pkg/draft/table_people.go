package draft

import (
	"cmp"
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

var totalRow = lazy(`(?i)^\W*(?:totale|totali|total|somma)\b`)

// readPeople fills in the person of each body row. It returns, for each row, the person's index in the draft, or -1 if
// the row has no person. A table within a text is filled in only as a whole, because one doubtful row shows that the
// table may be something else. In a spreadsheet, only the doubtful rows are suggested.
func (t *table) readPeople() []int {
	people, doubtfulRows := t.parseRows()
	isDoubtfulTable := t.isRunningText && len(doubtfulRows) > 0

	indexes, start := slices.Repeat([]int{-1}, len(people)), len(t.draft.People)
	for row, person := range people {
		source := t.bodyRow(row)

		switch {
		case person == nil:
		case isDoubtfulTable, doubtfulRows[row]:
			t.suggestPeopleIn(source.asSentence())
			t.suggestedRows = append(t.suggestedRows, row)
		case row > 0 && indexes[row-1] >= 0 && t.draft.People[indexes[row-1]].Name == person.Name:
			indexes[row] = indexes[row-1] // one cell that is merged over several rows
			t.suggestInRow(row, source.text)
		default:
			indexes[row] = t.roster.add(person, start)
			if t.draft.People[indexes[row]].Absent != person.Absent {
				t.suggestInRow(row, source.text)
			}
		}
	}

	return indexes
}

// parseRows returns the person of each body row, or nil for a row without a person. doubtfulRows has the rows whose
// name or presence may be misread.
func (t *table) parseRows() (people []*apiv1.GuessedPerson, doubtfulRows map[int]bool) {
	people, doubtfulRows = make([]*apiv1.GuessedPerson, len(t.rows)-t.head-1), map[int]bool{}
	t.hasAttendance = t.attendanceFilled()
	heading, recordsAttendance := t.heading, t.recordsAttendance()

	for row := range people {
		source := t.bodyRow(row)
		if found, ok := parseLabel(source.text, false); ok && found.rest == "" && countFilled(source.cells) == 1 {
			heading = found.presence // the label applies to the rows below it
			continue
		}
		if hasNameColumn(source.cells) { // the headings are repeated, as on a new page
			continue
		}

		person := t.readPerson(row)
		if person.Name == "" || totalRow().MatchString(person.Name) {
			if hasInformation(source.text) {
				t.suggestInRow(row, source.text)
			}
			continue
		}

		isClear := t.setAttendance(person, row)
		person.ByProxy = person.ByProxy || heading == byProxy
		person.Absent = person.Absent || heading == absent || heading == byProxy
		people[row] = person

		isListedPerson := (recordsAttendance || heading != unstated) && t.isName(person.Name)
		mayBeMisread := t.isPDF && (!isClear || !hasOnlyFullName(person))
		mayBeAbsent := !person.Absent && t.mayDenyPresence(person, row)
		if !isListedPerson || mayBeMisread || mayBeAbsent || t.claims.contradict(person.Name, person.Absent) {
			doubtfulRows[row] = true
		}
	}

	return people, doubtfulRows
}

// readPerson reads the name, the constituency and the offices in a row.
func (t *table) readPerson(row int) *apiv1.GuessedPerson {
	person := &apiv1.GuessedPerson{Line: uint32(t.bodyRow(row).line)}

	var names []string
	for _, c := range t.columns {
		switch cell := c.cells[row]; {
		case cell == "":
		case c.kind == columnName:
			for _, match := range brackets().FindAllStringSubmatch(cell, -1) {
				describe(person, match[1])
			}
			names = append(names, cmp.Or(parseName(brackets().ReplaceAllString(cell, "")), cell))
		case c.kind == columnConstituency, c.kind == columnOffice:
			person.Constituency = cmp.Or(certainConstituencyIn(cell), person.Constituency)
			person.Offices = append(person.Offices, officesIn(cell)...)
		}
	}

	if name := strings.Join(names, " "); len(name) <= maxNameBytes {
		person.Name = name
	} else {
		t.suggestInRow(row, t.bodyRow(row).text)
	}
	return person
}

// hasOnlyFullName reports whether a name cell has a first name, a surname and nothing more. In a PDF, a cell can
// include text of the next column.
func hasOnlyFullName(person *apiv1.GuessedPerson) bool {
	return strings.Contains(person.Name, " ") && !mayIncludeAffiliation(person.Name)
}

// attendanceFilled reports whether a presence column has any entry. An entirely empty presence column does not mean
// that everyone was absent, so it is only listed as unused text.
func (t *table) attendanceFilled() (filled bool) {
	for _, c := range t.columns {
		if c.kind != columnPresent {
			continue
		}

		if slices.ContainsFunc(c.marks, func(m mark) bool { return m != markNone }) {
			filled = true
		} else {
			t.suggest(sentence{t.headLine(), c.title})
		}
	}
	return filled
}

// setAttendance sets a person's absence and proxy from all attendance columns of a row. It lists the row as unused text
// if the columns contradict each other. isClear is false if the result rests on an empty cell or on unrecognized words.
func (t *table) setAttendance(person *apiv1.GuessedPerson, row int) (isClear bool) {
	isPresent, isAbsent, isGuessed := false, false, false

	for _, c := range t.columns {
		switch m, cell := c.marks[row], c.cells[row]; {
		case c.kind == columnPresent && (m == markYes || m == markUnclear && signatureHead().MatchString(c.title)):
			isPresent = true
		case c.kind == columnPresent && m == markNo,
			c.kind == columnAbsent && (m == markYes || m == markUnclear || absentHead().MatchString(cell)):
			isAbsent = true
		case (c.kind == columnPresent || c.kind == columnAbsent) && m == markProxy,
			c.kind == columnProxyHolder && m != markNone && m != markNo:
			isAbsent, person.ByProxy = true, true
		case c.kind == columnPresent && m == markUnclear:
			isPresent, isGuessed = true, true // readPeople only suggests such a row
		case c.kind == columnOther && c.title != "" && !rowNumber().MatchString(c.title) && hasInformation(cell),
			c.kind == columnOther && m == markUnclear && votesByProxy().MatchString(cell):
			t.suggestInRow(row, strings.Trim(c.title+": "+cell, ": "))
		}
	}

	source := t.bodyRow(row)
	mayBeShifted := t.isPDF && countFilled(source.cells) < countFilled(t.rows[t.head].cells)
	if mayBeShifted || isPresent && isAbsent {
		t.suggestInRow(row, source.text)
	}

	person.Absent = !isPresent && (isAbsent || t.hasAttendance || person.Absent)
	person.ByProxy = person.ByProxy && person.Absent
	return !isGuessed && (isPresent != isAbsent || !isPresent && !t.hasAttendance)
}

// chooseDay selects the column to read from an attendance register that has one column per meeting. It prefers the
// requested day, then the day stated in the document, then the last column with a tick. If there are several days, the
// draft lists them all, so that a person can choose another.
func (t *table) chooseDay() {
	var days []*column
	dayLabel := func(c *column) string {
		if day := dayIn(c.title); day != "" {
			return day
		}
		return c.title
	}
	for _, c := range t.columns {
		if c.kind == columnDay {
			days = append(days, c)
		}
	}
	if len(days) == 0 {
		return
	}

	isStatedDay := func(c *column) bool { return t.draft.Day != nil && dayLabel(c) == t.draft.Day.Value }
	chosen := -1
	for i, c := range days {
		hasTick := slices.ContainsFunc(c.marks, func(m mark) bool { return m == markYes || m == markProxy })
		switch {
		case t.day != "":
			if dayLabel(c) == t.day {
				chosen = i
			}
		case slices.ContainsFunc(days, isStatedDay):
			if isStatedDay(c) {
				chosen = i
			}
		case hasTick:
			chosen = i
		}
	}
	if chosen < 0 {
		chosen = len(days) - 1
	}

	day := dayLabel(days[chosen])
	for i, c := range days {
		if len(days) > 1 {
			t.draft.Days = append(t.draft.Days, dayLabel(c))
		}
		c.kind, c.isOtherDay = columnOther, i != chosen
		if i == chosen {
			c.kind = columnPresent
		}
		c.title = "" // without a title, the column is not listed as unused text
	}

	if dayIn(day) != "" {
		t.draft.Day = &apiv1.Guess{Value: day, Line: uint32(t.headLine())}
	} else if len(days) > 1 {
		t.draft.Day = nil
	}
	if len(days) > 1 { // the selected day comes first
		t.draft.Days = slices.Insert(slices.Delete(t.draft.Days, chosen, chosen+1), 0, day)
	}
}
