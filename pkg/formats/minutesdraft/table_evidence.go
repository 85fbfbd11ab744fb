package minutesdraft

import (
	"slices"
	"strings"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The checks in this file apply to every kind of table. If one row fails a check, all rows are only suggested.

// representsHeadingPattern matches an Italian column heading that asks whom each person represents at the meeting, such
// as "Per chi siede". Such a column implies attendance.
var representsHeadingPattern = lazy(`(?i)\b(?:siede|chi è qui)\b`)

// recordsAttendance reports whether the table says who attended or voted. A column of names is not enough, because it
// can also list authors, candidates or all members.
func (t *tableReader) recordsAttendance() bool {
	showsAttendance := func(c *column) bool {
		attendanceOrVoteKinds := []columnKind{columnPresent, columnAbsent, columnProxyHolder, columnChoice, columnVote}
		return slices.Contains(attendanceOrVoteKinds, c.kind) || representsHeadingPattern().MatchString(c.heading)
	}
	return t.hasAttendanceWord || t.statedPresence != presenceUnstated ||
		slices.ContainsFunc(t.columns, showsAttendance)
}

func mentionsAttendance(rows []block) bool {
	return slices.ContainsFunc(rows, func(row block) bool { return attendanceWordPattern().MatchString(row.text) })
}

func (t *tableReader) isName(text string) bool {
	if !t.isRunningText && text == strings.ToLower(text) { // people often type a spreadsheet without capitals
		text = capitalizeWords(strings.ToUpper(text))
	}
	return parseName(text) != "" && t.lowerCaseWords.isPlainName(text) && !hasSuspectSpelling(text)
}

// contactHeadingPattern matches the heading of a column of contact details, such as "Email" or "Phone".
var contactHeadingPattern = lazy(`(?i)^\W*(?:e-?mail|tel|telefono|cell|phone)\W*$`)

// hasHintOfAbsence reports whether a row has a cell that is not understood and could mean that the person was absent.
// If the row has a tick, a signature or a vote, only an unclear attendance cell or a word of absence counts.
func (t *tableReader) hasHintOfAbsence(person *apiv1.GuessedPerson, row int) bool {
	hasTickOrVote := t.hasVoted(row)
	hasUnknownCell := slices.ContainsFunc(t.votes, func(c *column) bool { return c.isUnclearVote(row) })

	for _, c := range t.columns {
		cell, mark := c.cells[row], c.marks[row]
		switch c.kind {
		case columnPresent:
			if mark == markUnclear && !c.isSignedBy(person, row) {
				return true
			}
			hasTickOrVote = hasTickOrVote || mark == markYes || mark == markUnclear // unclear text is a signature here
		case columnName, columnConstituency, columnOffice:
			hasUnknownCell = hasUnknownCell || presenceRemarkPattern().MatchString(cell) || absenceNotePattern().MatchString(cell)
		case columnOther:
			isRowNumber := rowNumberHeadingPattern().MatchString(c.heading) || (c.heading == "" && isNumber(cell))
			if c.isOtherDay || isRowNumber || contactHeadingPattern().MatchString(c.heading) {
				continue
			}
			if absenceNotePattern().MatchString(cell) {
				return true
			}
			// In a column of ticks, an empty cell can be the sign of absence.
			hasUnknownCell = hasUnknownCell || mark != markNone || c.hasTicks
		}
	}

	return hasUnknownCell && !hasTickOrVote
}

func (c *column) isSignedBy(person *apiv1.GuessedPerson, row int) bool {
	return signatureHeadingPattern().MatchString(c.heading) &&
		newWordSet(foldedKey(person.Name)).anyIn(foldedWords(c.cells[row]))
}

// hasEntry reports whether a row says something about a person. The row number and the unticked boxes of a blank form
// do not.
func (t *tableReader) hasEntry(row int) bool {
	return slices.ContainsFunc(t.columns, func(c *column) bool {
		return c.kind != columnOther && c.marks[row] != markNone && c.marks[row] != markNo
	})
}
