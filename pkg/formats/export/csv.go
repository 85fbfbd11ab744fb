package export

import (
	"encoding/csv"
	"io"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"tavolo/pkg/domain/italy"
)

// CSV is a writer of tables in the CSV format. Its fields are the formatting options; see its method Write.
type CSV struct {
	// Spreadsheet selects semicolons, a byte order mark and decimal commas, as Italian spreadsheets expect. The
	// default is RFC 4180 in UTF-8.
	Spreadsheet bool
	// Labels replaces codes by labels in the language Lang, in the header and in the cells.
	Labels bool
	Lang   string
}

// suppressedMarker is written in place of a count that is suppressed because it could identify people.
const suppressedMarker = "*"

const byteOrderMark = "\uFEFF"

// Write validates the table and writes it to w, starting with a header row.
func (f CSV) Write(w io.Writer, t *Table) error {
	if err := t.Check(); err != nil {
		return err
	}

	writer := csv.NewWriter(w)
	writer.UseCRLF = true
	if f.Spreadsheet {
		writer.Comma = ';'
		if _, err := io.WriteString(w, byteOrderMark); err != nil {
			return err
		}
	}

	record := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		record[i] = c.Name
		if f.Labels {
			record[i] = escapeFormula(c.In(f.Lang))
		}
	}

	if err := writer.Write(record); err != nil {
		return err
	}

	for _, row := range t.Rows {
		for i := range row {
			record[i] = f.formatCell(&t.Columns[i], row[i])
		}
		if err := writer.Write(record); err != nil {
			return err
		}
	}

	writer.Flush()
	return writer.Error()
}

func (f CSV) formatCell(c *Column, cell any) string {
	switch value := cell.(type) {
	case string:
		if f.Labels {
			value = c.label(value, f.Lang)
		} else if c.Numeric { // a code such as -1 is a number, and must not be escaped as a formula
			return value
		}
		return escapeFormula(value)
	case int:
		return strconv.Itoa(value)
	case float64:
		text := strconv.FormatFloat(value, 'f', -1, 64)
		if f.Spreadsheet {
			text = strings.Replace(text, ".", ",", 1)
		}
		return text
	case time.Time:
		return formatTime(c, value)
	case Suppressed:
		return suppressedMarker
	}

	return ""
}

// withoutTime returns the Italian day of a moment for a format that counts days and has no time zones.
func withoutTime(t time.Time) time.Time {
	year, month, day := t.In(italy.Zone).Date()
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

func formatTime(c *Column, t time.Time) string {
	if c.Kind == Day {
		return italy.Day(t)
	}
	return formatUTC(t)
}

// escapeFormula prefixes an apostrophe to a text that a spreadsheet would otherwise execute as a formula.
func escapeFormula(text string) string {
	switch first, _ := utf8.DecodeRuneInString(text); first {
	case '=', '+', '-', '@', '\t', '\r', '\n', '＝', '＋', '－', '＠':
		return "'" + text
	case '\'': // it is doubled, so that a reader can always remove the first one
		return "'" + text
	}
	return text
}
