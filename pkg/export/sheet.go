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

// The rows of a table in a workbook. excelize writes the sheet with its header, and insert adds the rows, because
// excelize takes several times as long for them, and cannot write two sheets at the same time.

// endOfRows is where further rows belong in a sheet.
var endOfRows = []byte("</sheetData>")

// insert writes a sheet with further rows.
func insert(w io.Writer, sheet []byte, rows func(w io.Writer) error) error {
	before, after, found := bytes.Cut(sheet, endOfRows)
	if !found {
		return errors.New("export: the sheet has no place for rows")
	}
	if _, err := w.Write(before); err != nil {
		return err
	}
	if err := rows(w); err != nil {
		return err
	}

	_, err := w.Write(append(bytes.Clone(endOfRows), after...))
	return err
}

// writeRows writes the rows of a table below a header in the first row.
func (b *workbook) writeRows(w io.Writer, t *Table, labels bool) error {
	letters := make([]string, len(t.Columns))
	for i := range letters {
		name, err := excelize.ColumnNumberToName(i + 1)
		if err != nil {
			return err
		}
		letters[i] = `<c r="` + name
	}

	const full = 64 << 10 // bytes
	var out []byte
	for n, row := range t.Rows {
		number := strconv.Itoa(n + 2)
		out = append(append(append(out, `<row r="`...), number...), `">`...)
		for i := range row {
			if row[i] != nil {
				out = append(append(append(out, letters[i]...), number...), '"')
				out = b.appendCell(out, &t.Columns[i], row[i], labels)
			}
		}

		if out = append(out, `</row>`...); len(out) >= full {
			if _, err := w.Write(out); err != nil {
				return err
			}
			out = out[:0]
		}
	}

	_, err := w.Write(out)
	return err
}

// appendCell appends the style, the type and the value of a cell.
func (b *workbook) appendCell(out []byte, c *Column, cell any, labels bool) []byte {
	switch x := cell.(type) {
	case string:
		if labels {
			x = c.label(x, b.lang)
		}
		return appendText(out, x)
	case int:
		out = strconv.AppendInt(append(out, `><v>`...), int64(x), 10)
	case float64:
		if math.IsNaN(x) || math.IsInf(x, 0) {
			return appendText(out, strconv.FormatFloat(x, 'f', -1, 64))
		}
		out = strconv.AppendFloat(append(out, `><v>`...), x, 'f', -1, 64)
	case time.Time:
		if x.Before(firstDate) {
			return appendText(out, formatTime(c, x))
		}
		if c.Kind == Day { // the date as written, independent of the time zone
			x = time.Date(x.Year(), x.Month(), x.Day(), 0, 0, 0, 0, time.UTC)
		}
		const day, unixEpoch = 24 * 60 * 60, 25569 // the day that spreadsheets give to 1 January 1970
		out = append(strconv.AppendInt(append(out, ` s="`...), int64(b.dates[c.Kind]), 10), `"><v>`...)
		out = strconv.AppendFloat(out, unixEpoch+float64(x.Unix())/day, 'f', -1, 64)
	default: // Suppressed
		return appendText(out, hidden)
	}

	return append(out, `</v></c>`...)
}

// escapedInSheets finds texts that spreadsheets would read as the code of a character, such as _x000A_.
var escapedInSheets = regexp.MustCompile(`_x[0-9A-Fa-f]{4}_`)

func appendText(out []byte, text string) []byte {
	out = append(out, ` t="inlineStr"><is><t`...)
	if plain(text) {
		return append(append(append(out, '>'), text...), `</t></is></c>`...)
	}

	if len(text) > excelize.TotalCellChars {
		if units := utf16.Encode([]rune(text)); len(units) > excelize.TotalCellChars {
			text = strings.TrimSuffix(string(utf16.Decode(units[:excelize.TotalCellChars])), "\uFFFD")
		}
	}

	var escaped bytes.Buffer
	_ = xml.EscapeText(&escaped, []byte(escapedInSheets.ReplaceAllString(text, "_x005F$0"))) // a Buffer never fails
	return append(append(append(out, ` xml:space="preserve">`...), escaped.Bytes()...), `</t></is></c>`...)
}

// plain reports whether a sheet can contain a text as it is. Most cells are ids and codes.
func plain(text string) bool {
	for i := range len(text) {
		switch c := text[i]; {
		case c < ' ' || c > '~' || c == '<' || c == '>' || c == '&' || c == '"' || c == '\'':
			return false
		case c == '_' && i+1 < len(text) && text[i+1] == 'x':
			return false
		}
	}

	return text == "" || len(text) <= excelize.TotalCellChars && text[0] != ' ' && text[len(text)-1] != ' '
}
