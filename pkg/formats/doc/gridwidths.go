package doc

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// This file fits a person's table on paper without breaking a number: first by smaller type, and then by continuing
// its columns in a further table. The units are those of columns.go.

// longWord is the most letters that a column makes room for, unless they include a digit.
const longWord = 14

func widthPerHalfPoint(text string) int {
	narrow := strings.Count(text, ",") + strings.Count(text, ".") + strings.Count(text, " ")
	return letterWidthPerHalfPoint * (2*utf8.RuneCountInString(text) - narrow) / 2
}

func staysWhole(cell Line) bool { return isFigure(cell) && len(textLine(cell)) <= wordLengthCap }

// leastWidth returns the width per half-point that a cell needs, and whether a word may break at that width.
func leastWidth(cell Line) (width int, breaksWord bool) {
	if staysWhole(cell) {
		return widthPerHalfPoint(textLine(cell)), false
	}

	for word := range strings.FieldsSeq(textLine(cell)) {
		whole, most := widthPerHalfPoint(word), longWord*letterWidthPerHalfPoint
		if strings.ContainsAny(word, "0123456789") {
			most = wordLengthCap * letterWidthPerHalfPoint
		}
		width, breaksWord = max(width, min(whole, most)), breaksWord || whole > most
	}
	return width, breaksWord
}

// measure returns for each column its least width per half-point, and the letters of its longest cell.
func (g *Grid) measure() (least, letters []int) {
	const minLetters = 3
	least = slices.Repeat([]int{letterWidthPerHalfPoint}, len(g.HasFigures))
	letters = slices.Repeat([]int{minLetters}, len(g.HasFigures))

	for _, row := range append([][]Line{g.Heading}, g.Rows...) {
		for i, cell := range row {
			width, _ := leastWidth(cell)
			least[i], letters[i] = max(least[i], width), max(letters[i], utf8.RuneCountInString(textLine(cell)))
		}
	}
	return least, letters
}

func sumOf(numbers []int) (sum int) {
	for _, n := range numbers {
		sum += n
	}
	return sum
}

func fittingFontSize(least []int) int { return (textWidth - len(least)*cellMargins) / sumOf(least) }

// columnWidths makes the table only as wide as its cells need.
func (g *Grid) columnWidths() (widths []int, fontSize int) {
	least, letters := g.measure()
	for i, count := range letters {
		widths = append(widths, cellMargins+(count+1)*letterWidthPerHalfPoint*bodyFontSize)
		letters[i] = min(count, cellLengthCap)
	}
	if sumOf(widths) <= textWidth {
		return widths, bodyFontSize
	}

	fontSize = min(bodyFontSize, fittingFontSize(least))
	spare := textWidth - len(least)*cellMargins - sumOf(least)*fontSize
	for i := range widths {
		widths[i] = cellMargins + least[i]*fontSize + spare*letters[i]/sumOf(letters)
	}
	return widths, fontSize
}

// Parts halves a table until each part fits the page. Every part begins with the first column, which names the rows.
func (g *Grid) Parts() []*Grid {
	least, _ := g.measure()
	if fittingFontSize(least) >= minFontSize {
		return []*Grid{g}
	}

	middle := 1 + len(least)/2
	return append(g.part(1, middle).Parts(), g.part(middle, len(least)).Parts()...)
}

func (g *Grid) part(from, to int) *Grid {
	part := &Grid{HasFigures: slices.Concat(g.HasFigures[:1], g.HasFigures[from:to])}
	if g.Heading != nil {
		part.Heading = slices.Concat(g.Heading[:1], g.Heading[from:to])
	}
	for _, row := range g.Rows {
		part.Rows = append(part.Rows, slices.Concat(row[:1], row[from:to]))
	}
	return part
}

// ReducedPoints returns the size of type in which a browser prints the table, or 0 for that of the text around it.
func (g *Grid) ReducedPoints() int {
	const roomyFontSize, mostPoints = 30, 10 // the page has larger type and wider cells than the files
	least, _ := g.measure()
	if size := fittingFontSize(least); size < roomyFontSize || len(least) > 6 {
		return min(size/2+1, mostPoints) // its cells then have less padding
	}
	return 0
}

// CellClass returns the CSS classes of a cell.
func (g *Grid) CellClass(column int, cell Line) string {
	var classes []string
	if g.HasFigures[column] {
		classes = append(classes, "figures")
	}
	if _, breaksWord := leastWidth(cell); breaksWord {
		classes = append(classes, "long-word")
	} else if staysWhole(cell) {
		classes = append(classes, "unbroken")
	}
	return strings.Join(classes, " ")
}
