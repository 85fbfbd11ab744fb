package minutesdraft

import (
	"archive/zip"
	"bytes"
	"math"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
)

// maxWorkbookBytes limits the decompressed parts of a workbook together.
const maxWorkbookBytes = 2 * maxUnpackedBytes

func openExcel(archive *zip.Reader, data []byte, wanted string) (*document, error) {
	if err := checkWorkbookSize(archive); err != nil {
		return nil, err
	}

	// excelize unpacks a part above UnzipXMLSizeLimit into the temporary folder, where it would stay if the reader is
	// killed. With equal limits there is no such part.
	book, err := excelize.OpenReader(bytes.NewReader(data), excelize.Options{
		UnzipSizeLimit: maxWorkbookBytes, UnzipXMLSizeLimit: maxWorkbookBytes, ShortDatePattern: "yyyy-mm-dd",
	})
	if err != nil {
		return nil, errBroken
	}
	defer func() { _ = book.Close() }()
	dropFarEmptyCells(book)
	useNeutralFormats(book)

	var sheets []sheet
	for _, name := range book.GetSheetList() {
		if isVisible, err := book.GetSheetVisible(name); err == nil && !isVisible {
			continue
		}

		visible, err := readExcelSheet(book, name)
		if err != nil {
			return nil, errBroken
		}
		sheets = append(sheets, visible)
	}
	return selectSheet(sheets, wanted)
}

// The ids of Excel's built-in number formats in which cells are read.
const (
	formatGeneral    = 0
	formatDay        = 14 // ShortDatePattern
	formatMonth      = 17 // Mar-26
	formatHour       = 20 // 16:30
	formatDayAndHour = 22
)

// useNeutralFormats replaces the number formats of a workbook, so that cells are read as values: 2026-03-04 and 123456
// instead of 3/4/2026 and 123,456.00. Raw values would not do, because only its format tells a date from a number.
func useNeutralFormats(book *excelize.File) {
	if book.Styles == nil || book.Styles.CellXfs == nil {
		return
	}

	neutralByID := map[int]int{
		14: formatDay, 15: formatDay, 16: formatDay, 17: formatMonth,
		18: formatHour, 19: formatHour, 20: formatHour, 21: formatHour, 46: formatHour, 22: formatDayAndHour,
	}
	if custom := book.Styles.NumFmts; custom != nil {
		for _, format := range custom.NumFmt {
			neutralByID[format.NumFmtID] = neutralFormat(format.FormatCode)
		}
		book.Styles.NumFmts = nil
	}

	for _, style := range book.Styles.CellXfs.Xf {
		if style.NumFmtID != nil {
			*style.NumFmtID = neutralByID[*style.NumFmtID]
		}
	}
}

// formatLiteralPattern matches the texts, colours and currencies of a number format, whose letters are no placeholders.
var formatLiteralPattern = lazy(`"[^"]*"|[\\_*].|\[[^\]]{3,}\]`)

func neutralFormat(code string) int {
	placeholders := strings.ToLower(formatLiteralPattern().ReplaceAllString(code, ""))
	hasDay, hasHour := strings.Contains(placeholders, "d"), strings.Contains(placeholders, "h")
	switch {
	case hasDay && hasHour:
		return formatDayAndHour
	case hasDay:
		return formatDay
	case hasHour:
		return formatHour
	case strings.ContainsAny(placeholders, "my"): // Excel stores a month as its first day, which was not entered
		return formatMonth
	}
	return formatGeneral
}

// checkWorkbookSize can trust the declared sizes, because archive/zip reads no more than that.
func checkWorkbookSize(archive *zip.Reader) error {
	total := 0
	for _, part := range archive.File {
		size := int(min(part.UncompressedSize64, math.MaxInt32))
		if size > maxUnpackedBytes {
			return TooLarge(size, maxUnpackedBytes)
		}
		total += size
	}

	if total > maxWorkbookBytes {
		return TooLarge(total, maxWorkbookBytes)
	}
	return nil
}

// farEmptyCellPattern matches a cell without content in the column AAA or beyond, which is far beyond maxColumns.
var farEmptyCellPattern = lazy(`<c (?:[^<>]* )?r="[A-Z]{3}\d+"[^<>]*(?:/>|></c>)`)

// dropFarEmptyCells removes what is left of formatting whole rows. excelize would allocate every cell to the left of
// such a cell, which takes 3 MB for each row.
func dropFarEmptyCells(book *excelize.File) {
	book.Pkg.Range(func(name, part any) bool {
		path, _ := name.(string)
		if content, isBytes := part.([]byte); isBytes && strings.HasPrefix(path, "xl/worksheets/") {
			book.Pkg.Store(name, farEmptyCellPattern().ReplaceAll(content, nil))
		}
		return true
	})
}

// readExcelSheet stops just beyond maxRows and maxColumns.
func readExcelSheet(book *excelize.File, sheetName string) (sheet, error) {
	iterator, err := book.Rows(sheetName)
	if err != nil {
		return sheet{}, err
	}
	defer func() { _ = iterator.Close() }()

	var rows [][]string
	filledRows, hasHiddenRows := 0, false
	for iterator.Next() && filledRows <= maxRows {
		row, err := iterator.Columns()
		if err != nil {
			return sheet{}, err
		}
		if row = cleanRow(row); !isEmptyRow(row) {
			filledRows++
			hasHiddenRows = hasHiddenRows || iterator.GetRowOpts().Hidden
		}
		rows = append(rows, row)
		if len(row) > maxColumns {
			return sheet{name: sheetName, rows: slices.DeleteFunc(rows, isEmptyRow)}, nil
		}
	}
	if filledRows == 0 {
		return sheet{}, nil
	}

	merged, err := book.GetMergeCells(sheetName)
	if err != nil {
		return sheet{}, err
	}
	repeatMergedText(rows, merged)

	// In a symbol font, a single letter can be a checkbox or a tick.
	for r, row := range rows {
		for c, cell := range row {
			if sign := []rune(cell); len(sign) == 1 && couldBeBox(sign[0]) {
				row[c] = toUnicode(cellFont(book, sheetName, c+1, r+1), cell)
			}
		}
	}
	return sheet{name: sheetName, rows: slices.DeleteFunc(rows, isEmptyRow), hasHiddenRows: hasHiddenRows}, nil
}

func isEmptyRow(row []string) bool { return countFilled(row) == 0 }

// repeatMergedText copies the text of each cell that is merged over several rows into the lower rows.
func repeatMergedText(rows [][]string, merged []excelize.MergeCell) {
	for _, area := range merged {
		// Excel counts rows and columns from 1, so rows[firstRow] is the second row of the area.
		column, firstRow, err := excelize.CellNameToCoordinates(area.GetStartAxis())
		_, lastRow, endErr := excelize.CellNameToCoordinates(area.GetEndAxis())
		if err != nil || endErr != nil || column > maxColumns || firstRow > len(rows) {
			continue
		}
		text := stringAt(rows[firstRow-1], column-1)
		for r := firstRow; text != "" && r < min(lastRow, len(rows)); r++ {
			for len(rows[r]) < column {
				rows[r] = append(rows[r], "")
			}
			rows[r][column-1] = text
		}
	}
}

func couldBeBox(c rune) bool {
	for font := range dingbats {
		if _, ok := dingbat(font, c); ok {
			return true
		}
	}
	return false
}

func cellFont(book *excelize.File, sheet string, column, row int) string {
	cell, err := excelize.CoordinatesToCellName(column, row)
	if err != nil {
		return ""
	}
	id, err := book.GetCellStyle(sheet, cell)
	if err != nil {
		return ""
	}
	style, err := book.GetStyle(id)
	if err != nil || style.Font == nil {
		return ""
	}
	return style.Font.Family
}
