package minutesdraft

import (
	"slices"
	"strings"

	eventv1 "tavolo/proto/tavolo/event/v1"
)

// columnKind says what a table column contains.
type columnKind int

const (
	columnOther columnKind = iota
	columnName
	columnConstituency
	columnOffice
	columnPresent // also signatures, because people who signed were present
	columnAbsent
	columnProxyHolder // who votes for an absent person by proxy
	columnDay         // attendance on one day
	columnChoice      // the column of one answer, such as "For", in which voters are ticked
	columnVote        // each person's vote on one question
)

var (
	// constituencyHeadingPattern matches the heading of a column of stakeholder groups, such as "Category".
	constituencyHeadingPattern = lazy(`(?i)^\W*(?:per chi (?:siede|è qui)|siede per|componente|ruolo|funzione|rappresentanza` +
		`|rappresenta|qualifica|categoria|gruppo|ente|organizzazione|organi[sz]ation|category|side|role|group` +
		`|constituency)\W*$`)
	// absentWordPattern matches a word for an absence in a column heading or a cell, such as "Absent".
	absentWordPattern = lazy(`(?i)\bassent[ei]?\b|\babsent\b|giustificat|\bapologies\b`)
	// presentHeadingPattern matches the heading of an attendance column, such as "Present".
	presentHeadingPattern = lazy(`(?i)^\W*(?:pres(?:en(?:te|ti|za|ze|t))?|c'era|attended)\W*$`)
	// presentWordPattern matches the word "present" or "presente" anywhere in a column heading or a cell.
	presentWordPattern = lazy(`(?i)\bpresent[ei]?\b`)
	// officeHeadingPattern matches the heading of a column of offices (chair, secretary), such as "Position".
	officeHeadingPattern = lazy(`(?i)^\W*(?:carica|incarico|office|position)\W*$`)
	// proxyHolderHeadingPattern matches the heading of a column of proxy holders, such as "Represented by".
	proxyHolderHeadingPattern = lazy(`(?i)\b(?:delega a|delegat[oa]|rappresentat[oa] da|represented by|proxy)\b`)
	// signatureHeadingPattern matches the heading of a column of signatures, such as "Firma" or "Signed".
	signatureHeadingPattern = lazy(`(?i)\bfirm[ae]\b|\bsignatures?\b|\bsigned\b`)
	// ignoredHeadingPattern matches the heading of a column that is not imported: notes, row numbers or contacts.
	ignoredHeadingPattern = lazy(
		`(?i)^\W*(?:note?s?\b.*|reason|motivo|n\.?|nr\.?|num\.?|#|e-?mail|tel\.?|telefono|cell\.?|phone)\W*$`,
	)
	// rowNumberHeadingPattern matches the heading of a column of row numbers, such as "Nr." or "#".
	rowNumberHeadingPattern = lazy(`(?i)^\W*(?:n\.?|nr\.?|num\.?|#)\W*$`)
	// dateHeadingPattern matches a column heading that is a full or partial date, such as "14/3" or "Mar 2026".
	dateHeadingPattern = lazy(`(?i)^\W*(?:(?:lun|mar|mer|gio|ven|sab|dom|mon|tue|wed|thu|fri|sat|sun)\pL*\W+)?` +
		`(?:\d{1,2}[./-]\d{1,2}(?:[./-]\d{2,4})?|\d{1,2}[\s-]\pL{3,9}(?:[\s-]\d{2,4})?|\pL{3,9}[\s-]\d{2,4}` +
		`|gen|feb|mar|apr|mag|giu|lug|ago|set|ott|nov|dic|jan|may|jun|jul|aug|sep|oct|dec)\W*$`)
	// questionHeadingPattern matches the heading of a column of votes on a question, such as "Buy a tent?".
	questionHeadingPattern = lazy(`(?i)\?|\b(?:voto|votazione|decisione|decision|proposta|proposal|mozione|motion|delibera` +
		`|approva\pL*|vote|bilancio)\b` +
		`|^\W*(?:\pL+[aei]r(?:e|si|lo|la|li|le)|apertura|chiusura|acquisto)\b`)
	// choiceHeadingPattern matches and captures the heading "For", "Against" or "Abstain" in group 1, 2 or 3.
	choiceHeadingPattern = lazy(`(?i)^\W*(?:vot[oi]\s+)?(?:(favorevol[ei]|a favore|sì|si|for|in favou?r|yes)` +
		`|(contrari[oae]?|against|no)|(ast\.?|astenut[oiae]|astensioni?|abstain(?:ed)?|abstentions?))\W*$`)
)

// column is one column of a table.
type column struct {
	kind         columnKind
	heading      string
	upperHeading string // the upper heading that the column shares with its neighbours, if any
	choice       eventv1.Choice
	cells        []string
	marks        []cellMark

	// usesVoteInitials is set if the column has an Italian "f" (for) or "c" (against). Without them, "a" may mean absent
	// and not abstained.
	usesVoteInitials bool

	hasTicks   bool
	isOtherDay bool // the column belongs to another meeting of an attendance register
}

func (t *tableReader) classify() {
	width := 0
	for _, r := range t.rows {
		width = max(width, len(r.cells))
	}

	upperHeading := ""
	for i := range width {
		c := &column{heading: stringAt(t.rows[t.headingRow].cells, i)}
		// With two rows of headings, an upper heading also covers the columns to its right.
		if t.headingRow > 0 {
			if above := stringAt(t.rows[t.headingRow-1].cells, i); above != "" {
				upperHeading = above
			}
			c.upperHeading = upperHeading
			if c.heading == "" || c.heading == upperHeading {
				c.heading, c.upperHeading = upperHeading, ""
			}
		}
		for _, r := range t.rows[t.headingRow+1:] {
			c.cells = append(c.cells, tickedText(stringAt(r.cells, i)))
		}
		c.marks = parseMarks(c.cells)
		c.hasTicks = slices.Contains(c.marks, markYes)
		c.usesVoteInitials = slices.ContainsFunc(c.cells, func(cell string) bool {
			return strings.EqualFold(cell, "f") || strings.EqualFold(cell, "c")
		})
		c.kind, c.choice = c.classify()
		if last := len(t.columns) - 1; last >= 0 && abbreviatesAttendance(t.columns[last].heading, c.heading) {
			t.columns[last].kind = columnPresent
			c.kind = columnAbsent
		}
		headingSaysPresent := presentWordPattern().MatchString(c.heading) &&
			!strings.Contains(foldedKey(c.heading), "non ") // "non presente" means absent
		if c.kind == columnAbsent && headingSaysPresent { // "Present/Absent"
			c.treatAsPresentOrAbsent()
		}
		t.columns = append(t.columns, c)
	}

	t.hasClearNames = t.findNames()

	choiceColumns := 0
	for _, c := range t.columns {
		if c.kind == columnChoice {
			choiceColumns++
		}
	}
	for _, c := range t.columns {
		if c.kind == columnChoice && choiceColumns < 2 { // "Sì" alone is not a set of answers
			c.kind = columnOther
		}
	}
}

// abbreviatesAttendance reports whether two neighbouring headings mean present and absent. Alone, "Ass." may be an
// association, and "A" an abstention.
func abbreviatesAttendance(first, second string) bool {
	return slices.Contains([]string{"p a", "pres ass"}, cellWord(first)+" "+cellWord(second))
}

func hasAttendanceOrVoteHeading(headings []string) bool {
	for i, heading := range headings {
		if isAttendanceOrVoteHeading(heading) || abbreviatesAttendance(heading, stringAt(headings, i+1)) {
			return true
		}
	}
	return false
}

// namePartHeadingPattern matches the heading of a column that can hold only a part of each name, such as "Surname".
var namePartHeadingPattern = lazy(`(?i)^\W*(?:nome|cognome|(?:sur|first |last )?name)\W*$`)

// findNames takes the first column for the names if no heading names one. It returns false if another column may hold
// the people, as in "Dipartimento | Nome direttore".
func (t *tableReader) findNames() (isClear bool) {
	named := slices.DeleteFunc(slices.Clone(t.columns), func(c *column) bool { return c.kind != columnName })
	if len(named) > 0 || len(t.columns) == 0 {
		hasWholeNames := func(c *column) bool { return !namePartHeadingPattern().MatchString(c.heading) }
		return len(named) == 1 || !slices.ContainsFunc(named, hasWholeNames)
	}

	t.columns[0].kind = columnName
	return !slices.ContainsFunc(t.columns, func(c *column) bool {
		isUnknown := c.kind == columnOther && !ignoredHeadingPattern().MatchString(c.heading)
		return isUnknown && slices.ContainsFunc(c.cells, hasName)
	})
}

func (c *column) classify() (columnKind, eventv1.Choice) {
	switch heading := c.heading; {
	case strings.Join(c.cells, "") == "" && heading == "":
		return columnOther, 0
	case nameHeadingPattern().MatchString(heading):
		return columnName, 0
	case officeHeadingPattern().MatchString(heading):
		return columnOffice, 0
	case constituencyHeadingPattern().MatchString(heading):
		return columnConstituency, 0
	case ignoredHeadingPattern().MatchString(heading):
		return columnOther, 0
	case presentHeadingPattern().MatchString(heading), strings.EqualFold(heading, "p"):
		return columnPresent, 0
	case absentWordPattern().MatchString(heading),
		strings.EqualFold(heading, "a") && presentHeadingPattern().MatchString(c.upperHeading): // "A" for absent
		return columnAbsent, 0
	case signatureHeadingPattern().MatchString(heading):
		return columnPresent, 0
	case proxyHolderHeadingPattern().MatchString(heading):
		return columnProxyHolder, 0
	}

	return c.classifyByCells()
}

func (c *column) classifyByCells() (columnKind, eventv1.Choice) {
	var voteWordCells, yesNoCells, attendanceCells, otherCells int
	seenAnswers := map[string]bool{}
	for i, cell := range c.cells {
		word := cellWord(cell)
		_, isVoteWord := unambiguousVotes[word]
		_, isAmbiguous := ambiguousVotes[word]
		switch {
		case c.marks[i] == markNone:
		case isVoteWord:
			voteWordCells++
		case absentWordPattern().MatchString(cell): // fits a column of votes as well as a column of attendance
		case word == "p", presentWordPattern().MatchString(cell):
			attendanceCells++
		case isAmbiguous, c.marks[i] == markYes, c.marks[i] == markNo:
			yesNoCells++
			seenAnswers[word] = true
		default:
			otherCells++
		}
	}

	hasDateHeading := firstDayIn(c.heading) != "" || dateHeadingPattern().MatchString(c.heading)
	markedCells := yesNoCells + attendanceCells
	usesVoteLetters := seenAnswers["f"] && seenAnswers["c"] // "favorevole" and "contrario"
	asksQuestion := questionHeadingPattern().MatchString(c.heading + " " + c.upperHeading)
	switch choiceMatch := choiceHeadingPattern().FindStringSubmatch(c.heading); {
	case choiceMatch != nil && voteWordCells == 0:
		for i, choice := range []eventv1.Choice{choiceFor, choiceAgainst, choiceAbstain} {
			if choiceMatch[i+1] != "" {
				return columnChoice, choice
			}
		}
	case voteWordCells > 0 && attendanceCells == 0:
		return columnVote, 0
	case hasDateHeading && markedCells > 0 && otherCells <= markedCells:
		return columnDay, 0
	case attendanceCells > 2*otherCells: // mostly "present"; the user checks the other rows
		return columnPresent, 0
	case otherCells == 0 && yesNoCells > 0 && (asksQuestion || usesVoteLetters):
		return columnVote, 0
	case otherCells > 0 && c.namesConstituencies():
		return columnConstituency, 0
	}
	return columnOther, 0
}

// treatAsPresentOrAbsent makes a column with a heading such as "Present/Absent" an attendance column. A tick or a cross
// could mean either, so it marks such cells as unclear.
func (c *column) treatAsPresentOrAbsent() {
	c.kind = columnPresent
	for i, cell := range c.cells {
		if c.marks[i] != markNone && strings.Trim(cell, " xX"+ticks+crosses) == "" {
			c.marks[i] = markUnclear
		}
	}
}

func (c *column) namesConstituencies() bool {
	return !slices.ContainsFunc(c.cells, func(cell string) bool {
		return cell != "" && (constituencyIn(cell) == "" || wordCount(cell) > 3)
	})
}

// suggestUnusedColumns shows the user the heading and up to three values of each column that the draft ignores. It
// skips columns with numbers or names, because readPeople has already shown those cells.
func (t *tableReader) suggestUnusedColumns() {
	for _, c := range t.columns {
		if c.kind != columnOther || c.heading == "" || ignoredHeadingPattern().MatchString(c.heading) {
			continue
		}
		if slices.ContainsFunc(c.cells, hasInformation) {
			continue
		}
		var values []string
		for _, cell := range c.cells {
			if strings.Trim(cell, dashes+emptyBoxes+" ") != "" && !slices.Contains(values, cell) && len(values) < 3 {
				values = append(values, cell)
			}
		}
		if len(values) > 0 {
			t.suggest(sentence{t.headingLine(), c.heading + ": " + strings.Join(values, ", ")})
		}
	}
}
