package draft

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

	var sheets []sheet
	for _, name := range book.GetSheetList() {
		rows, err := excelRows(book, name)
		if err != nil {
			return nil, errBroken
		}
		sheets = append(sheets, sheet{name, rows})
	}

	doc := selectSheet(sheets, wanted)
	if len(doc.rows) == 0 {
		return nil, errNoText
	}
	return doc, nil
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

// excelRows stops just beyond maxRows and maxColumns.
func excelRows(book *excelize.File, sheetName string) ([][]string, error) {
	iterator, err := book.Rows(sheetName)
	if err != nil {
		return nil, err
	}
	defer func() { _ = iterator.Close() }()

	var rows [][]string
	filledRows := 0
	for iterator.Next() && filledRows <= maxRows {
		row, err := iterator.Columns()
		if err != nil {
			return nil, err
		}
		if row = cleanRow(row); !isEmptyRow(row) {
			filledRows++
		}
		rows = append(rows, row)
		if len(row) > maxColumns {
			return slices.DeleteFunc(rows, isEmptyRow), nil
		}
	}
	if filledRows == 0 {
		return nil, nil
	}

	merged, err := book.GetMergeCells(sheetName)
	if err != nil {
		return nil, err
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
	return slices.DeleteFunc(rows, isEmptyRow), nil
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
