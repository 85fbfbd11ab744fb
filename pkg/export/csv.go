package export

import (
	"encoding/csv"
	"io"
	"strconv"
	"strings"
	"time"
)

// CSV files.
//
// Spreadsheets execute texts that look like formulas. Such texts get a leading apostrophe, which spreadsheets
// hide. Numbers keep their sign, because they are not texts. A hidden count becomes an asterisk, a missing value
// an empty cell.

// CSV selects the format of a table.
type CSV struct {
	// Spreadsheet selects semicolons, a byte order mark and decimal commas, as Italian spreadsheets expect. The
	// default is RFC 4180 in UTF-8.
	Spreadsheet bool
	// Labels replaces codes by labels in the language Lang, in the header and in the cells.
	Labels bool
	Lang   string
}

// hidden represents a hidden count.
const hidden = "*"

const byteOrderMark = "\uFEFF"

// Write writes a table.
func (f CSV) Write(w io.Writer, t *Table) error {
	if err := t.Check(); err != nil {
		return err
	}

	if f.Spreadsheet {
		if _, err := io.WriteString(w, byteOrderMark); err != nil {
			return err
		}
	}

	out := csv.NewWriter(w)
	out.UseCRLF = true
	if f.Spreadsheet {
		out.Comma = ';'
	}

	line := make([]string, len(t.Columns))
	for i, c := range t.Columns {
		line[i] = c.Name
		if f.Labels {
			line[i] = guard(c.In(f.Lang))
		}
	}

	if err := out.Write(line); err != nil {
		return err
	}

	for _, row := range t.Rows {
		for i := range row {
			line[i] = f.cell(&t.Columns[i], row[i])
		}
		if err := out.Write(line); err != nil {
			return err
		}
	}

	out.Flush()
	return out.Error()
}

func (f CSV) cell(c *Column, cell any) string {
	switch x := cell.(type) {
	case string:
		if f.Labels {
			x = c.label(x, f.Lang)
		} else if c.Numeric {
			return x
		}
		return guard(x)
	case int:
		return strconv.Itoa(x)
	case float64:
		s := strconv.FormatFloat(x, 'f', -1, 64)
		if f.Spreadsheet {
			s = strings.Replace(s, ".", ",", 1)
		}
		return s
	case time.Time:
		return formatTime(c, x)
	case Suppressed:
		return hidden
	}

	return ""
}

// formatTime formats a day as yyyy-mm-dd and a moment as RFC 3339 in UTC.
func formatTime(c *Column, t time.Time) string {
	if c.Kind == Day {
		return t.Format(time.DateOnly)
	}
	return t.UTC().Format(time.RFC3339)
}

// guard adds an apostrophe to texts that a spreadsheet would treat as formulas.
func guard(text string) string {
	if strings.HasPrefix(text, "'") || strings.IndexAny(text, "=+-@\t\r\n＝＋－＠") == 0 {
		return "'" + text
	}
	return text
}
