package minutesdraft

import (
	"slices"
	"strings"

	"tavolo/pkg/text/textfile"
)

// Rows returns the rows of a CSV file or of a workbook (.xlsx, .ods). In a workbook it reads the first visible sheet
// that has several columns, because a sheet with notes often comes first.
func Rows(data []byte) ([][]string, error) {
	const name = "table.csv"

	// A PDF never gives rows, and can take long to read.
	if content, _ := withoutSignatures(data); isPDF(content) {
		return nil, errFileType
	}

	doc, err := openFile(name, data, "")
	if err != nil {
		return nil, err
	}
	if doc.rows == nil {
		return nil, errFileType
	}

	hasSeveralCells := func(row []string) bool { return countFilled(row) > 1 }
	for _, sheet := range doc.sheets {
		other, err := openFile(name, data, sheet)
		if err != nil {
			return nil, err
		}
		if slices.ContainsFunc(other.rows, hasSeveralCells) {
			doc = other
			break
		}
	}

	if err := checkTableSize(doc.rows); err != nil {
		return nil, err
	}
	return doc.rows, nil
}

// parseCSV stops just beyond maxRows.
func parseCSV(text string) [][]string {
	rows := [][]string{}
	for row := range textfile.Rows(text) {
		if len(row) > 0 {
			rows = append(rows, cleanRow(row))
		}
		if len(rows) > maxRows {
			break
		}
	}
	return rows
}

// parsePastedTable returns the rows of a table that was copied from a spreadsheet or is written in Markdown. A short
// line between the rows becomes a row with one cell. It returns nil if the text also has running text, or if fewer than
// four fifths of its lines are table rows.
func parsePastedTable(lines []string) (rows [][]string) {
	const minRows, maxCellWords = 3, 5

	isRunningText := func(cell string) bool { return wordCount(cell) > maxListLineWords }
	tableRows, hasHeadings := 0, false
	for _, line := range lines {
		if strings.TrimSpace(line) == "" || isTableRule(line) {
			continue
		}

		cells := splitCells(strings.TrimRight(line, "\t"))
		hasHeadings = hasHeadings || hasNameColumn(cells)
		if !hasHeadings && slices.ContainsFunc(cells, isRunningText) { // minutes that are laid out as a table
			return nil
		}

		// Tabs before a single text, or after the number or bullet of a list entry, only indent that text.
		isIndentedLine := strings.HasPrefix(line, "\t") && countFilled(cells) == 1
		startsWithListMark := listMarkPattern().MatchString(strings.ToLower(strings.TrimSpace(line)))
		isListEntry := startsWithListMark && countFilled(cells) == 2 && !strings.Contains(line, "|")
		isIndentedText := isIndentedLine || isListEntry
		if len(cells) > 1 && (hasHeadings || !isIndentedText) {
			tableRows++
		} else if len(rows) > 0 && (wordCount(line) > maxCellWords || statesResult(line)) {
			return nil
		}
		rows = append(rows, cells)
	}

	isMostlyTable := 5*tableRows >= 4*(len(rows)-1) // one line, such as a title, is not counted
	if tableRows < minRows || !isMostlyTable {
		return nil
	}
	return rows
}

func isTableRule(line string) bool {
	return strings.Contains(line, "|") && strings.Contains(line, "-") && strings.Trim(line, "|-: ") == ""
}

func splitCells(line string) []string {
	if trimmed := strings.TrimSpace(line); strings.HasPrefix(trimmed, "|") && strings.Count(trimmed, "|") > 2 {
		return cleanRow(strings.Split(strings.TrimSuffix(trimmed[1:], "|"), "|"))
	}
	return cleanRow(strings.Split(line, "\t"))
}

func cleanRow(row []string) []string {
	cells := make([]string, len(row))
	for i, cell := range row {
		oneLine := strings.Join(splitLines(cell), " ")
		cells[i] = strings.Join(strings.Fields(oneLine), " ")
	}

	for len(cells) > maxColumns && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	return cells
}

func stringAt(list []string, index int) string {
	if index < 0 || index >= len(list) {
		return ""
	}
	return list[index]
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
