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

// The rows of a table in a workbook. excelize writes the sheet with its header, and insertRows adds the rows, as
// excelize takes several times as long for them, and cannot write two sheets at the same time.

// insertRows writes a sheet with further rows at the end of its data.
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

// writeRows writes the rows of a table below a header in the first row.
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
		number := strconv.Itoa(n + 2)
		buf = append(append(append(buf, `<row r="`...), number...), `">`...)
		for i := range row {
			if row[i] != nil {
				buf = append(buf, cellPrefixes[i]...)
				buf = append(buf, number...)
				buf = append(buf, '"')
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
		if math.IsNaN(value) || math.IsInf(value, 0) {
			return appendText(buf, strconv.FormatFloat(value, 'f', -1, 64))
		}
		buf = strconv.AppendFloat(append(buf, `><v>`...), value, 'f', -1, 64)
	case time.Time:
		if value.Before(firstDate) {
			return appendText(buf, formatTime(c, value))
		}
		if c.Kind == Day { // the date as written, independent of the time zone
			value = time.Date(value.Year(), value.Month(), value.Day(), 0, 0, 0, 0, time.UTC)
		}
		const secondsPerDay = 24 * 60 * 60
		const unixEpochSerial = 25569 // the day number that spreadsheets give to 1 January 1970
		buf = append(buf, ` s="`...)
		buf = strconv.AppendInt(buf, int64(b.dateStyles[c.Kind]), 10)
		buf = append(buf, `"><v>`...)
		buf = strconv.AppendFloat(buf, unixEpochSerial+float64(value.Unix())/secondsPerDay, 'f', -1, 64)
	default: // Suppressed
		return appendText(buf, hiddenMark)
	}

	return append(buf, `</v></c>`...)
}

// escapedInSheets finds texts that spreadsheets would read as the code of a character, such as _x000A_.
var escapedInSheets = regexp.MustCompile(`_x[0-9A-Fa-f]{4}_`)

func appendText(buf []byte, text string) []byte {
	buf = append(buf, ` t="inlineStr"><is><t`...)
	if isPlainText(text) {
		return append(append(append(buf, '>'), text...), `</t></is></c>`...)
	}

	if len(text) > excelize.TotalCellChars {
		if units := utf16.Encode([]rune(text)); len(units) > excelize.TotalCellChars {
			text = strings.TrimSuffix(string(utf16.Decode(units[:excelize.TotalCellChars])), "\uFFFD")
		}
	}

	var escaped bytes.Buffer
	_ = xml.EscapeText(&escaped, []byte(escapedInSheets.ReplaceAllString(text, "_x005F$0"))) // a Buffer never fails
	return append(append(append(buf, ` xml:space="preserve">`...), escaped.Bytes()...), `</t></is></c>`...)
}

// isPlainText reports whether a sheet can contain a text as it is. Most cells are ids and codes.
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
