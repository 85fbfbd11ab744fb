package export

import (
	"bytes"
	"encoding/csv"
	"fmt"
	"slices"

	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// The names of the tables that can be cited (docs/rules/figures.md, "Citations").
const (
	Decisions = "decisions"
	Table3    = "table3"
)

// CitedTable3 returns the table "table3" as a citation has it.
func CitedTable3(response *apiv1.GetTable3Response) Table {
	return (&Evaluation{Table3: response}).surveyComparisonTable()
}

// CitedDecisions returns the table "decisions" as a citation has it. It leaves out the department's name and the later
// course of a decision, of which the label is enough.
func (e *Evaluation) CitedDecisions() Table {
	decisions := decisionsTable(e.rolesTable(evidence.IsUserGroup))

	var indexes []int
	for i := range decisions.columnIndex("session_kind") + 1 {
		indexes = append(indexes, i)
	}
	for _, name := range []string{"matter", "matter_assumed", "label"} {
		indexes = append(indexes, decisions.columnIndex(name))
	}

	cited := Table{Name: decisions.Name, Labels: decisions.Labels, Rows: make([][]any, len(decisions.Rows))}
	for _, i := range indexes {
		cited.Columns = append(cited.Columns, decisions.Columns[i])
	}
	for n, row := range decisions.Rows {
		cited.Rows[n] = make([]any, len(indexes))
		for column, i := range indexes {
			cited.Rows[n][column] = row[i]
		}
	}
	return cited
}

// CitedFile is the stored CSV file of a citation. Any earlier version of Tavolo may have written it, so a column or a
// code that has no label today stands for itself.
type CitedFile struct {
	// Rows has the cells of each row by the name of their column.
	Rows  []map[string]string
	today Table
}

// ReadCitedFile parses the file of the named table.
func ReadCitedFile(table string, content []byte) (*CitedFile, error) {
	records, err := csv.NewReader(bytes.NewReader(content)).ReadAll()
	if err != nil {
		return nil, fmt.Errorf("read cited %s: %w", table, err)
	}

	file := &CitedFile{today: decisionsTable(newRolesTable())}
	if table == Table3 {
		file.today = CitedTable3(nil)
	}
	for _, record := range records[min(1, len(records)):] {
		row := make(map[string]string, len(record))
		for i, cell := range record {
			row[records[0][i]] = cell
		}
		file.Rows = append(file.Rows, row)
	}
	return file, nil
}

// Heading returns the label of a column.
func (f *CitedFile) Heading(column, lang string) string {
	if f.today.columnIndex(column) < 0 {
		return column
	}
	return f.today.column(column).In(lang)
}

// Label returns the label of a code in a column.
func (f *CitedFile) Label(column, code, lang string) string {
	if f.today.columnIndex(column) < 0 {
		return code
	}
	described := f.today.column(column)
	return labelOrCode(slices.Concat(described.Values, described.Words), code, lang)
}
