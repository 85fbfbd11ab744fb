// Package export writes tables for other programs: spreadsheets, SPSS, R and open data portals.
//
//	table.go     the common description of tables: columns with codes, types, and labels in Italian and English
//	csv.go       RFC 4180, or semicolons and a byte order mark for Italian spreadsheets
//	xlsx.go      a workbook with the data, a data dictionary and the method
//	sav.go       an SPSS system file with labels
//	codebook.go  the data dictionary as Markdown, and labels for R
//	package.go   a Frictionless data package in a ZIP file
//	figures.go   the totals of a vote that may be published
//	popolo.go    motions and votes for parliamentary monitoring tools
//	ledger.go    the tables of an evaluation
//
// All formats use the same description, so their labels always agree. The tables that this package builds contain no
// personal names, no free text, and only the counts that package disclosure allows. Any other count is replaced by
// Suppressed, which each format represents in its own way.
package export

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// Labels is a text in Italian and in English.
type Labels struct{ It, En string }

const (
	Italian = "it"
	English = "en"
)

// In returns the Italian text if lang is "it", and otherwise the English text.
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
	Code      // a categorical column: each cell is one of the strings listed in Column.Values
	Integer
	Decimal
	Day    // without a time of day
	Moment // a point in time, written in UTC
)

// Value is one category of a categorical column: the code that the cells contain, and its translated labels.
type Value struct {
	Code string
	Labels
}

// Column describes one column of a Table.
type Column struct {
	// Name identifies the column and never changes. It has at most 64 lowercase letters, digits and underscores, and
	// starts with a letter.
	Name string
	Labels
	Kind Kind
	// Values are the codes that a column of kind Code may contain.
	Values []Value
	// Numeric is true if the codes in Values are integers. SPSS files then store those integers, and treat negative
	// codes as missing values.
	Numeric bool
	// Words maps codes to readable labels. It is set for a Text column whose cells are lists of codes, separated by
	// spaces. Only exports that show labels use it. SPSS files and exports for programs keep the codes.
	Words []Value
	// About is an optional explanation in one or two sentences.
	About Labels
	// Longest is the maximum length in bytes of a Text cell in fixed-width formats such as SPSS, which truncate longer
	// texts. Zero means the format's own maximum.
	Longest int
}

// Suppressed is the value of a cell whose count is hidden to protect people.
type Suppressed struct{}

// Table holds rows of data with a description of their columns.
type Table struct {
	// Name identifies the table and never changes. It has the same form as Column.Name.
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
	// Method has paragraphs that explain how the data was obtained: the version of the rules, the period, the
	// definition of service users, exclusions, uncertainty and suppression.
	Method []Labels
	Tables []Table
	// At is the point in time that the data describes. It is also used as the files' timestamp, so that the same data
	// always gives the same bytes.
	At time.Time
	// Sealed is a proof of integrity, not encrypted data: the public key and the signed checkpoints of the event logs,
	// as text (see package logproof). It is empty if there is no signature.
	Sealed string

	// isOpenData permits reuse. Any other document can have private groups and rows of single people.
	isOpenData bool
}

var namePattern = regexp.MustCompile(`^[a-z][a-z0-9_]{0,63}$`)

// Check returns an error for an inconsistent table: a value without a label, a cell of the wrong type, a row of
// the wrong length. Such errors are bugs of the program.
func (t *Table) Check() error {
	if !namePattern.MatchString(t.Name) {
		return fmt.Errorf("export: invalid table name %q", t.Name)
	}

	seen := map[string]bool{}
	for _, column := range t.Columns {
		if !namePattern.MatchString(column.Name) || seen[column.Name] {
			return fmt.Errorf("export: table %s has the invalid or duplicate column name %q", t.Name, column.Name)
		}

		seen[column.Name] = true
		if column.It == "" || column.En == "" {
			return fmt.Errorf("export: column %s.%s lacks an Italian or English label", t.Name, column.Name)
		}

		for _, value := range column.Values {
			if value.It == "" || value.En == "" {
				return fmt.Errorf("export: column %s.%s: code %q lacks an Italian or English label",
					t.Name, column.Name, value.Code)
			}
		}
	}

	for rowIndex, row := range t.Rows {
		if len(row) != len(t.Columns) {
			return fmt.Errorf("export: table %s: row %d has %d cells for %d columns",
				t.Name, rowIndex, len(row), len(t.Columns))
		}
		for i, cell := range row {
			if column := &t.Columns[i]; !column.accepts(cell) {
				return fmt.Errorf("export: column %s.%s: row %d has an unknown code or the wrong type (%T)",
					t.Name, column.Name, rowIndex, cell)
			}
		}
	}

	return nil
}

func (t *Table) columnIndex(name string) int {
	return slices.IndexFunc(t.Columns, func(c Column) bool { return c.Name == name })
}

// column panics if the table has no column with that name.
func (t *Table) column(name string) *Column { return &t.Columns[t.columnIndex(name)] }

func (c *Column) accepts(cell any) bool {
	switch value := cell.(type) {
	case nil, Suppressed:
		return true
	case string:
		if c.Kind == Code {
			return c.valueIndex(value) >= 0
		}
		return c.Kind == Text
	case int:
		return c.Kind == Integer
	case float64:
		return c.Kind == Decimal
	case time.Time:
		return c.Kind == Day || c.Kind == Moment
	}

	return false
}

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

func labelOrCode(values []Value, code, lang string) string {
	if i := slices.IndexFunc(values, func(v Value) bool { return v.Code == code }); i >= 0 {
		return values[i].In(lang)
	}
	return code
}
