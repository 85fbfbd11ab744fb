package draft

import (
	"bytes"
	"slices"
	"strings"

	"github.com/xuri/excelize/v2"
)

// openExcel reads one sheet of a workbook.
func openExcel(data []byte, wanted string) (*document, error) {
	book, err := excelize.OpenReader(bytes.NewReader(data), excelize.Options{
		UnzipSizeLimit: 2 * maxUnpacked, UnzipXMLSizeLimit: maxUnpacked, ShortDatePattern: "yyyy-mm-dd",
	})
	if err != nil {
		return nil, errBroken
	}
	defer func() { _ = book.Close() }()
	var all []sheet
	for _, name := range book.GetSheetList() {
		rows, err := excelRows(book, name)
		if err != nil {
			return nil, errBroken
		}
		all = append(all, sheet{name, rows})
	}
	d := selectSheet(all, wanted)
	if len(d.rows) == 0 {
		return nil, errNoText
	}
	return d, nil
}

func excelRows(book *excelize.File, name string) ([][]string, error) {
	all, err := book.Rows(name)
	if err != nil {
		return nil, err
	}
	defer func() { _ = all.Close() }()
	var rows [][]string
	filledRows := 0
	for all.Next() && filledRows <= maxRows {
		row, err := all.Columns()
		if err != nil {
			return nil, err
		}
		if row = cleanRow(row); strings.Join(row, "") != "" {
			filledRows++
		}
		rows = append(rows, row)
	}
	if filledRows == 0 {
		return nil, nil
	}
	merged, err := book.GetMergeCells(name)
	if err != nil {
		return nil, err
	}
	for _, m := range merged {
		column, first, err := excelize.CellNameToCoordinates(m.GetStartAxis())
		_, last, endErr := excelize.CellNameToCoordinates(m.GetEndAxis())
		if err != nil || endErr != nil || column > maxColumns || first > len(rows) {
			continue
		}
		text := cellAt(rows[first-1], column-1)
		for r := first; text != "" && r < min(last, len(rows)); r++ {
			for len(rows[r]) < column {
				rows[r] = append(rows[r], "")
			}
			rows[r][column-1] = text
		}
	}
	for r, row := range rows {
		for c, cell := range row {
			if sign := []rune(cell); len(sign) == 1 && couldBeBox(sign[0]) {
				row[c] = toUnicode(fontOf(book, name, c+1, r+1), cell)
			}
		}
	}
	return slices.DeleteFunc(rows, func(r []string) bool { return strings.Join(r, "") == "" }), nil
}

// couldBeBox reports whether a character is a box or a tick in one of the symbol fonts.
func couldBeBox(c rune) bool {
	for font := range dingbats {
		if _, ok := dingbat(font, c); ok {
			return true
		}
	}
	return false
}

func fontOf(book *excelize.File, sheet string, column, row int) string {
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
