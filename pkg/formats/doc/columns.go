package doc

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// These constants determine the column widths of tables in Word files. Lengths are in twentieths of a point. Word
// splits a word that is wider than its column, so each column is first made wide enough for its longest word.
const (
	textWidth   = 9638 // the page's width between its margins, 17 cm
	cellMargins = 170  // the left and right padding of a cell together
	// letterWidthPerHalfPoint is a generous estimate of a bold letter's width for each half-point of font size. The
	// unit is a twentieth of a point.
	letterWidthPerHalfPoint = 6
	// bodyFontSize and minFontSize are in half-points.
	bodyFontSize, minFontSize = 22, 14
	// wordLengthCap and cellLengthCap limit the lengths, in letters, that are used to size a column. Longer words such as
	// URLs may be split, and longer cells wrap.
	wordLengthCap, cellLengthCap = 24, 60
)

// columnWidths returns the width of each column in a Word file, and the largest font size at which no word has to be
// split. Each column gets room for its longest word. The remaining space is shared in proportion to the columns'
// longest cells.
func (t *Table) columnWidths() (widths []int, fontSize int) {
	columnCount := len(t.Columns)
	maxWordLengths, maxCellLengths := make([]int, columnCount), make([]int, columnCount)
	for _, row := range slices.Concat([][]Line{t.headings()}, t.Rows) {
		for i := range min(len(row), columnCount) {
			text := textLine(row[i])
			maxCellLengths[i] = max(maxCellLengths[i], min(utf8.RuneCountInString(text), cellLengthCap))
			for word := range strings.FieldsSeq(text) {
				maxWordLengths[i] = max(maxWordLengths[i], min(utf8.RuneCountInString(word), wordLengthCap))
			}
		}
	}

	wordLengthSum, cellLengthSum := 1, 1 // not 0, because both are divisors below
	for i := range columnCount {
		wordLengthSum += maxWordLengths[i]
		cellLengthSum += maxCellLengths[i]
	}

	availableWidth := textWidth - columnCount*cellMargins
	fittingSize := availableWidth / (wordLengthSum * letterWidthPerHalfPoint)
	fontSize = min(bodyFontSize, max(minFontSize, fittingSize))
	spareWidth := max(0, availableWidth-wordLengthSum*letterWidthPerHalfPoint*fontSize)
	for i := range columnCount {
		wordWidth := maxWordLengths[i] * letterWidthPerHalfPoint * fontSize
		shareOfSpare := spareWidth * maxCellLengths[i] / cellLengthSum
		widths = append(widths, cellMargins+wordWidth+shareOfSpare)
	}

	return widths, fontSize
}
