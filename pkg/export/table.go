// Package export writes tables for other programs: spreadsheets, SPSS, R, open data portals.
//
//	table.go     a common description of tables: columns with codes, types, labels in Italian and English
//	csv.go       RFC 4180, or semicolons and a byte order mark for Italian spreadsheets
//	xlsx.go      a workbook: data, dictionary, method
//	sav.go       an SPSS system file with labels
//	codebook.go  the dictionary as a text for people, and labels for R
//	package.go   all of it as a Frictionless data package in a ZIP file
//	figures.go   which counts of a vote may be published
//	popolo.go    motions and votes for parliamentary monitors
//	ledger.go    the tables of Tavolo
//
// All formats use the same description, so their labels always agree. Tables contain no names, no texts that
// people wrote, and only those counts that package disclosure allows. A hidden count is Suppressed, which each
// format represents in its own way.
package export

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Labels is a text in the languages of an export.
type Labels struct{ It, En string }

const (
	Italian = "it"
	English = "en"
)

// In returns the text in a language; anything but Italian gives English.
func (l Labels) In(lang string) string {
	if lang == Italian {
		return l.It
	}
	return l.En
}

// Kind is the type of a column.
type Kind int

// Types of columns. The cells contain string for Text and Code, int for Integer, float64 for Decimal, time.Time
// for Day and Moment, and nil for a missing value.
const (
	Text Kind = iota
	Code      // a code with labels, from the column's Values
	Integer
	Decimal
	Day
	Moment // a point in time, written in UTC
)

// Value is a code that a column can contain.
type Value struct {
	Code string
	Labels
}

type Column struct {
	// Name is stable: a lower-case letter, then lower-case letters, digits and underscores, at most 64 characters.
	Name string
	Labels
	Kind   Kind
	Values []Value
	// Numeric means that the codes are whole numbers. SPSS files keep them, and treat negative ones as missing values.
	Numeric bool
	// Words explains the codes in a text column, whose cells contain one or more codes separated by spaces. Files
	// with labels replace the codes; SPSS files and files for programs keep them.
	Words []Value
	// About is an optional explanation in one or two sentences.
	About Labels
	// Longest is the width of a text in bytes, in files with fixed widths, which cut longer texts. 0 means the maximum.
	Longest int
}

// Suppressed is the value of a cell whose count is hidden to protect people.
type Suppressed struct{}

// Table is a table with its description.
type Table struct {
	// Name is stable, in the same form as a column's name.
	Name string
	Labels
	Columns []Column
	Rows    [][]any
}

// Document is the content of an export.
type Document struct {
	// Name is stable and used in file names.
	Name  string
	Title Labels
	// Method explains how the figures were obtained, one paragraph each: rules and their version, period, view,
	// exclusions, uncertainty, suppression.
	Method []Labels
	Tables []Table
	// At is the instant to which the data refers. Files are dated with it, so that the same record gives the same
	// bytes.
	At time.Time
	// Sealed contains the public key and the signed checkpoints of the records (package history), as text. Empty
	// if there is no signature.
	Sealed string
}

var namePattern = regexp.MustCompile(`^[a-z][a-z0-9_]{0,63}$`)

// Check returns an error for an inconsistent table: a value without a label, a cell of the wrong type, a row of
// the wrong length. Such errors are bugs of the program.
func (t *Table) Check() error {
	if !namePattern.MatchString(t.Name) {
		return fmt.Errorf("export: invalid table name %q", t.Name)
	}

	seen := map[string]bool{}
	for _, c := range t.Columns {
		if !namePattern.MatchString(c.Name) || seen[c.Name] {
			return fmt.Errorf("export: %s: invalid or duplicate column name %q", t.Name, c.Name)
		}

		seen[c.Name] = true
		if c.It == "" || c.En == "" {
			return fmt.Errorf("export: %s.%s has no label", t.Name, c.Name)
		}

		for _, v := range c.Values {
			if v.It == "" || v.En == "" {
				return fmt.Errorf("export: %s.%s: the value %q has no label", t.Name, c.Name, v.Code)
			}
		}
	}

	for n, row := range t.Rows {
		if len(row) != len(t.Columns) {
			return fmt.Errorf("export: %s: row %d has %d cells, not %d", t.Name, n, len(row), len(t.Columns))
		}
		for i := range row {
			if !t.Columns[i].accepts(row[i]) {
				return fmt.Errorf("export: %s.%s: row %d has a cell of the wrong type %T", t.Name, t.Columns[i].Name, n, row[i])
			}
		}
	}

	return nil
}

func (t *Table) columnIndex(name string) int {
	return slices.IndexFunc(t.Columns, func(c Column) bool { return c.Name == name })
}

func (c *Column) accepts(cell any) bool {
	switch value := cell.(type) {
	case nil, Suppressed:
		return true
	case string:
		return c.Kind == Text || (c.Kind == Code && c.valueIndex(value) >= 0)
	case int:
		return c.Kind == Integer
	case float64:
		return c.Kind == Decimal
	case time.Time:
		return c.Kind == Day || c.Kind == Moment
	}

	return false
}

// label returns the label of a code in a language; other texts stay as they are.
func (c *Column) label(text, lang string) string {
	if c.Kind == Code {
		return c.Values[c.valueIndex(text)].In(lang)
	}
	if len(c.Words) == 0 {
		return text
	}

	var labels []string
	for code := range strings.FieldsSeq(text) {
		labels = append(labels, labelOrCode(c.Words, code, lang))
	}

	return strings.Join(labels, " ")
}

func (c *Column) valueIndex(code string) int {
	return slices.IndexFunc(c.Values, func(v Value) bool { return v.Code == code })
}
