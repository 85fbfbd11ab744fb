package export

import (
	"bytes"
	"encoding/xml"
	"errors"
	"io"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
	"unicode/utf16"

	"github.com/xuri/excelize/v2"
)

// This file writes the data rows of a worksheet directly as XML. excelize writes only the sheet and its header, because
// it is several times slower for rows and cannot write two sheets in parallel.

func insertRows(w io.Writer, sheet []byte, writeRows func(w io.Writer) error) error {
	before, _, found := bytes.Cut(sheet, []byte("</sheetData>"))
	if !found {
		return errors.New("export: insert rows: sheet has no </sheetData>")
	}

	if _, err := w.Write(before); err != nil {
		return err
	}
	if err := writeRows(w); err != nil {
		return err
	}

	_, err := w.Write(sheet[len(before):])
	return err
}

// writeRows writes the rows of a table as worksheet XML. They are numbered from 2, because row 1 is the header.
func (b *workbook) writeRows(w io.Writer, t *Table, useLabels bool) error {
	cellPrefixes := make([]string, len(t.Columns))
	for i := range cellPrefixes {
		name, err := excelize.ColumnNumberToName(i + 1)
		if err != nil {
			return err
		}
		cellPrefixes[i] = `<c r="` + name
	}

	const flushSize = 64 << 10 // bytes
	var buf []byte
	for n, row := range t.Rows {
		rowNumber := strconv.Itoa(n + 2)
		buf = appendStrings(buf, `<row r="`, rowNumber, `">`)
		for i := range row {
			if row[i] != nil {
				buf = appendStrings(buf, cellPrefixes[i], rowNumber, `"`) // for example <c r="B2"
				buf = b.appendCell(buf, &t.Columns[i], row[i], useLabels)
			}
		}

		buf = append(buf, `</row>`...)
		if len(buf) >= flushSize {
			if _, err := w.Write(buf); err != nil {
				return err
			}
			buf = buf[:0]
		}
	}

	_, err := w.Write(buf)
	return err
}

func appendStrings(buf []byte, texts ...string) []byte {
	for _, text := range texts {
		buf = append(buf, text...)
	}
	return buf
}

// appendCell appends the rest of a worksheet cell to buf, which must end with the unclosed tag `<c r="A1"`.
func (b *workbook) appendCell(buf []byte, c *Column, cell any, useLabels bool) []byte {
	switch value := cell.(type) {
	case string:
		if useLabels {
			value = c.label(value, b.lang)
		}
		return appendText(buf, value)
	case int:
		buf = strconv.AppendInt(append(buf, `><v>`...), int64(value), 10)
	case float64:
		if math.IsNaN(value) || math.IsInf(value, 0) { // spreadsheets have no such numbers
			return appendText(buf, strconv.FormatFloat(value, 'f', -1, 64))
		}
		buf = strconv.AppendFloat(append(buf, `><v>`...), value, 'f', -1, 64)
	case time.Time:
		if value.Before(earliestSheetDate) { // spreadsheet programs disagree about such dates
			return appendText(buf, formatTime(c, value))
		}
		if c.Kind == Day {
			value = withoutTime(value)
		}
		const secondsPerDay = 24 * 60 * 60
		const unixEpochSerial = 25569 // the day number that spreadsheets give to 1 January 1970
		serialDay := unixEpochSerial + float64(value.Unix())/secondsPerDay
		buf = append(buf, ` s="`...)
		buf = strconv.AppendInt(buf, int64(b.dateStyles[c.Kind]), 10)
		buf = append(buf, `"><v>`...)
		buf = strconv.AppendFloat(buf, serialDay, 'f', -1, 64)
	default:
		return appendText(buf, suppressedMarker)
	}

	return append(buf, `</v></c>`...)
}

// characterEscapePattern matches text such as _x000A_, which spreadsheets would decode as an escaped character.
var characterEscapePattern = regexp.MustCompile(`_x[0-9A-Fa-f]{4}_`)

// appendText completes an open worksheet cell in buf with an inline string. It escapes the text, and truncates it to
// the maximum length of a cell.
func appendText(buf []byte, text string) []byte {
	buf = append(buf, ` t="inlineStr"><is><t`...)
	if isPlainText(text) {
		return appendStrings(buf, `>`, text, `</t></is></c>`)
	}

	const maxUnits = excelize.TotalCellChars // in UTF-16 code units
	if len(text) > maxUnits {
		if units := utf16.Encode([]rune(text)); len(units) > maxUnits {
			text = string(utf16.Decode(units[:maxUnits]))
			text = strings.TrimSuffix(text, "\uFFFD") // the remainder of a surrogate pair that was cut in two
		}
	}

	// Spreadsheets would decode text such as _x000A_, so escape its underscore (U+005F).
	text = characterEscapePattern.ReplaceAllString(text, "_x005F$0")
	var escaped strings.Builder
	_ = xml.EscapeText(&escaped, []byte(text)) // a Builder never fails
	return appendStrings(buf, ` xml:space="preserve">`, escaped.String(), `</t></is></c>`)
}

// isPlainText reports whether text can be written to a worksheet without escaping or truncation. It is a fast path,
// because most cells are ids and codes.
func isPlainText(text string) bool {
	for i := range len(text) {
		c := text[i]
		needsXMLEscape := c < ' ' || c > '~' || c == '<' || c == '>' || c == '&' || c == '"' || c == '\''
		startsCharacterCode := c == '_' && i+1 < len(text) && text[i+1] == 'x' // as in _x000A_
		if needsXMLEscape || startsCharacterCode {
			return false
		}
	}

	hasOuterSpace := strings.HasPrefix(text, " ") || strings.HasSuffix(text, " ")
	return len(text) <= excelize.TotalCellChars && !hasOuterSpace
}
