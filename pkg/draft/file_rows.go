package draft

import (
	"encoding/csv"
	"slices"
	"strings"
)

// Rows returns the rows of a table: the first sheet of a workbook (.xlsx, .ods) that has several columns, or CSV in any
// common encoding. Sheets with notes often come first.
func Rows(data []byte) ([][]string, error) {
	const name = "table.csv"

	doc, err := openFile(name, data, "")
	if err != nil {
		return nil, err
	}
	if doc.rows == nil {
		return nil, errKind
	}

	hasSeveralCells := func(row []string) bool { return countFilled(row) > 1 }
	for _, sheet := range doc.sheets {
		if other, err := openFile(name, data, sheet); err == nil && slices.ContainsFunc(other.rows, hasSeveralCells) {
			doc = other
			break
		}
	}

	if err := checkTableSize(doc.rows); err != nil {
		return nil, err
	}
	return doc.rows, nil
}

// separatorLine matches the line in which Excel declares the separator.
var separatorLine = lazy(`^"?sep=([,;\t])"?$`)

// parseCSV reads a table with the separator that is most frequent in its first lines. Italian spreadsheets use
// semicolons.
func parseCSV(text string, lines []string) [][]string {
	start, separator := strings.Join(lines[:min(len(lines), 20)], "\n"), ','
	for _, other := range ";\t" {
		if strings.Count(start, string(other)) > strings.Count(start, string(separator)) {
			separator = other
		}
	}
	if declared := separatorLine().FindStringSubmatch(lines[0]); declared != nil {
		text, separator = text[len(lines[0]):], rune(declared[1][0])
	}

	reader := csv.NewReader(strings.NewReader(text))
	reader.Comma, reader.FieldsPerRecord, reader.LazyQuotes = separator, -1, true

	rows := [][]string{}
	for len(rows) <= maxRows {
		row, err := reader.Read()
		if err != nil { // with these options, only the end of the text
			break
		}
		rows = append(rows, cleanRow(row))
	}

	return rows
}

// parsePastedTable returns the rows of a table that was copied from a spreadsheet or is written in Markdown. Short
// lines between them become rows of one cell. It returns nil if the text is more than a table.
func parsePastedTable(lines []string) (rows [][]string) {
	const minRows, maxCellWords = 3, 5

	tableRows := 0
	for _, line := range lines {
		if strings.TrimSpace(line) == "" || isTableRule(line) {
			continue
		}

		cells := splitCells(strings.TrimRight(line, "\t"))
		if len(cells) > 1 {
			tableRows++
		} else if len(rows) > 0 && (len(strings.Fields(line)) > maxCellWords || isResult(line)) {
			return nil
		}
		rows = append(rows, cells)
	}

	if tableRows < minRows || 5*tableRows < 4*(len(rows)-1) {
		return nil
	}
	return rows
}

// isTableRule reports whether a line is the rule below the headings of a Markdown table.
func isTableRule(line string) bool {
	return strings.Contains(line, "|") && strings.Contains(line, "-") && strings.Trim(line, "|-: ") == ""
}

// splitCells splits a line at tabs, or at the bars of a Markdown table.
func splitCells(line string) []string {
	if trimmed := strings.TrimSpace(line); strings.HasPrefix(trimmed, "|") && strings.Count(trimmed, "|") > 2 {
		return cleanRow(strings.Split(strings.TrimSuffix(trimmed[1:], "|"), "|"))
	}
	return cleanRow(strings.Split(line, "\t"))
}

// cleanRow returns the cells of a row, each as a single line. Empty cells beyond maxColumns are dropped.
func cleanRow(row []string) []string {
	cells := make([]string, len(row))
	for i, cell := range row {
		cells[i] = strings.Join(strings.Fields(strings.Join(splitLines(cell), " ")), " ")
	}

	for len(cells) > maxColumns && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	return cells
}

// cellAt returns the cell at an index, or "" outside the row.
func cellAt(row []string, index int) string {
	if index < 0 || index >= len(row) {
		return ""
	}
	return row[index]
}

func countFilled(row []string) (count int) {
	for _, cell := range row {
		if cell != "" {
			count++
		}
	}
	return count
}

func joinFilled(row []string, separator string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(row), func(cell string) bool { return cell == "" }), separator)
}
