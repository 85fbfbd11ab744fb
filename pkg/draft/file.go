package draft

import (
	"bytes"
	"encoding/csv"
	"path/filepath"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/unicode/norm"

	"tavolo/pkg/minutes"
	"tavolo/pkg/typed"
)

// Detection of the file type from its first bytes, because the file name can be wrong.

// Rows returns the rows of a table: the first sheet of a workbook (.xlsx, .ods) that has several columns, or CSV in any
// common encoding. Sheets with notes often come first.
func Rows(data []byte) ([][]string, error) {
	const name = "table.csv"
	d, err := open(name, data, "")
	switch {
	case err != nil:
		return nil, err
	case d.rows == nil:
		return nil, errKind
	}
	for _, sheet := range d.sheets {
		if of, err := open(name, data, sheet); err == nil && slices.ContainsFunc(of.rows, hasSeveralCells) {
			return of.rows, nil
		}
	}
	return d.rows, nil
}

func hasSeveralCells(row []string) bool {
	first := slices.IndexFunc(row, isFilled)
	return first >= 0 && slices.ContainsFunc(row[first+1:], isFilled)
}

func isFilled(cell string) bool { return strings.TrimSpace(cell) != "" }

func open(name string, data []byte, sheet string) (*document, error) {
	begins := func(with string) bool { return bytes.HasPrefix(data, []byte(with)) }
	switch {
	case len(bytes.TrimSpace(data)) == 0:
		return nil, errNoText
	case begins("PK\x03\x04"):
		return openOffice(data, sheet)
	case begins("%PDF-"):
		return openPDF(data)
	case begins("\xd0\xcf\x11\xe0"): // Office files from before 2007, and current ones with a password
		if bytes.Contains(data, []byte("E\x00n\x00c\x00r\x00y\x00p\x00t\x00e\x00d\x00P\x00a\x00c\x00k\x00a\x00g\x00e\x00")) {
			return nil, errEncrypted
		}
		return nil, errOldOffice
	case begins(`{\rtf`):
		return nil, errOldOffice
	case begins("\x89PNG"), begins("\xff\xd8\xff"), begins("GIF8"), begins("II*\x00"), begins("MM\x00*"), len(data) > 12 && string(data[4:8]) == "ftyp":
		return nil, errPicture
	}
	text, ok := decoded(data)
	if !ok {
		return nil, errKind
	}
	lines := linesOf(text)
	if d, err := draftFromMinutes(name, data, lines); d != nil || err != nil {
		return &document{lines: lines, draft: d}, err
	}
	if strings.EqualFold(filepath.Ext(name), ".csv") || strings.EqualFold(filepath.Ext(name), ".tsv") || strings.HasPrefix(text, "poll\n") {
		return &document{rows: rowsOf(text, lines)}, nil
	}
	if rows := pastedRows(lines); rows != nil {
		return &document{rows: rows}, nil
	}
	return &document{lines: paragraphs(lines)}, nil
}

// decoded returns a text in any common encoding of Windows, Macs and spreadsheets as UTF-8. ok is false if it
// contains characters that texts do not have.
func decoded(data []byte) (string, bool) {
	data = minutes.Text(data)
	if !utf8.Valid(data) && mostlyUTF8(data) { // a damaged byte
		data = bytes.ToValidUTF8(data, []byte("\ufffd"))
	}
	if !utf8.Valid(data) {
		windows, err := charmap.Windows1252.NewDecoder().Bytes(data)
		if err != nil {
			return "", false
		}
		data = windows
	}
	text := lineEnds.Replace(string(data))
	return text, !strings.ContainsAny(text, "\x00\x01\x02\x03\x04\x05\x06\x07\x08\x0e\x0f")
}

// mostlyUTF8 reports whether more letters are whole in UTF-8 than broken: text of another encoding hardly has any.
func mostlyUTF8(data []byte) bool {
	whole, broken := 0, 0
	for len(data) > 0 {
		r, size := utf8.DecodeRune(data)
		if r == utf8.RuneError && size == 1 {
			broken++
		} else if size > 1 {
			whole++
		}
		data = data[size:]
	}
	return whole > broken
}

// lineEnds normalizes the line ends of Windows and old Macs.
var lineEnds = strings.NewReplacer("\r\n", "\n", "\r", "\n")

// linesOf returns the lines of a text with plain spaces and quotes. It composes letters with their accents, which
// Macs store separately.
func linesOf(text string) []string {
	text = typed.BreakLines(privateToUnicode(norm.NFC.String(text)), "\n")
	text = strings.NewReplacer(
		"\r\n", "\n", "\r", "\n", "\u00a0", " ", "\u202f", " ", "\u200b", "", "\u00ad", "", "’", "'", "‘", "'", "´", "'",
	).Replace(text)
	lines := strings.Split(text, "\n")
	for i, l := range lines {
		lines[i] = strings.TrimRight(l, " ")
	}
	return lines
}

// sepLine matches the line in which Excel declares the separator.
var sepLine = lazy(`^"?sep=([,;\t])"?$`)

// rowsOf reads a table with the separator that is most frequent in its first lines. Italian spreadsheets use
// semicolons.
func rowsOf(text string, lines []string) [][]string {
	first, comma := strings.Join(lines[:min(len(lines), 20)], "\n"), ','
	if said := sepLine().FindStringSubmatch(lines[0]); said != nil {
		text, comma = text[len(lines[0]):], rune(said[1][0])
	} else {
		for _, c := range ";\t" {
			if strings.Count(first, string(c)) > strings.Count(first, string(comma)) {
				comma = c
			}
		}
	}
	r := csv.NewReader(strings.NewReader(text))
	r.Comma, r.FieldsPerRecord, r.LazyQuotes = comma, -1, true
	var rows [][]string
	for len(rows) < maxRows {
		row, err := r.Read()
		if err != nil {
			break
		}
		rows = append(rows, clean(row))
	}
	if rows == nil {
		rows = [][]string{}
	}
	return rows
}

// clean returns the cells of a row, each as a single line.
func clean(row []string) []string {
	cells := make([]string, min(len(row), maxColumns))
	for i := range cells {
		cells[i] = strings.Join(strings.Fields(linesOf(row[i])[0]+" "+strings.Join(linesOf(row[i])[1:], " ")), " ")
	}
	return cells
}

// pastedRows returns the rows of a table that was copied from a spreadsheet or is written in Markdown. It returns
// nil if most of the text is something else.
func pastedRows(lines []string) [][]string {
	var rows [][]string
	said := 0
	for _, l := range lines {
		t := strings.TrimSpace(l)
		if t == "" {
			continue
		}
		said++
		switch {
		case strings.HasPrefix(t, "|") && strings.Count(t, "|") > 2:
			if strings.Trim(t, "|-: ") != "" {
				rows = append(rows, clean(strings.Split(strings.Trim(t, "|"), "|")))
			}
		case strings.Count(strings.TrimRight(l, "\t"), "\t") > 0:
			rows = append(rows, clean(strings.Split(l, "\t")))
		}
	}
	if len(rows) < 3 || 5*len(rows) < 4*(said-1) || len(rows) > maxRows {
		return nil
	}
	return rows
}
