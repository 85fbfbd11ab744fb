package draft

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

// Distances as multiples of the font size.
const (
	wordGap      = 0.2
	cellGap      = 2.5
	paragraphGap = 1.9
)

// minFullLine is the minimum length of a full line, as a share of the page width.
const minFullLine = 0.7

// pdfLine has the characters at about the same height.
type pdfLine struct {
	y, size    float64
	characters []character
}

// pdfCell is a run of text without a wide gap.
type pdfCell struct {
	text        string
	left, right float64
}

// layOutPage combines the characters of a page into lines. Tabs separate the cells of tables, and a line that only
// continues a full line is joined to it.
func layOutPage(characters []character, width float64) (lines []string) {
	all, edge := groupLines(characters), 0.0
	for _, line := range all {
		edge = max(edge, line.right())
	}

	var columns []pdfCell // the fullest row of the current table
	for i, line := range all {
		cells, firstWord := line.cells()
		isApart := i > 0 && all[i-1].y-line.y > paragraphGap*line.size
		continues := i > 0 && !isApart && len(columns) < 2 && len(cells) == 1 &&
			all[i-1].right() > minFullLine*width && all[i-1].right()+wordGap*line.size+firstWord > edge

		inTable := len(cells) > 1 && len(columns) > 1
		if len(cells) >= len(columns) || len(cells) == 1 {
			columns = cells
		}

		text := alignCells(cells, columns)
		switch {
		case continues:
			lines[len(lines)-1] += " " + text
		case isApart && !inTable:
			lines = append(lines, "", text)
		default:
			lines = append(lines, text)
		}
	}

	return lines
}

// groupLines returns the lines of a page from top to bottom, each from left to right.
func groupLines(characters []character) (lines []*pdfLine) {
	slices.SortStableFunc(characters, func(a, b character) int { return cmp.Compare(b.y, a.y) })
	for _, c := range characters {
		if len(lines) == 0 || lines[len(lines)-1].y-c.y > c.size/3 {
			lines = append(lines, &pdfLine{y: c.y, size: c.size})
		}

		last := lines[len(lines)-1]
		last.size, last.characters = max(last.size, c.size), append(last.characters, c)
	}

	for _, line := range lines {
		slices.SortStableFunc(line.characters, func(a, b character) int { return cmp.Compare(a.x, b.x) })
	}
	return lines
}

func (l *pdfLine) right() float64 {
	last := l.characters[len(l.characters)-1]
	return last.x + last.width
}

// cells returns the cells of a line and the width of its first word.
func (l *pdfLine) cells() (cells []pdfCell, firstWord float64) {
	var text strings.Builder
	left, right, inFirstWord := l.characters[0].x, l.characters[0].x, true

	for _, c := range l.characters {
		gap := c.x - right
		if gap > cellGap*l.size {
			cells, left = append(cells, pdfCell{strings.TrimSpace(text.String()), left, right}), c.x
			text.Reset()
		} else if gap > wordGap*l.size && c.text != " " && !strings.HasSuffix(text.String(), " ") {
			text.WriteByte(' ')
		}

		if inFirstWord = inFirstWord && c.text != " " && gap <= wordGap*l.size; inFirstWord {
			firstWord = c.x + c.width - left
		}
		text.WriteString(c.text)
		right = c.x + c.width
	}

	return append(cells, pdfCell{strings.TrimSpace(text.String()), left, right}), firstWord
}

// alignCells joins the cells of a row. A PDF has no empty cells, so each cell of a shorter row goes to the nearest
// column.
func alignCells(cells, columns []pdfCell) string {
	distance := func(cell, column pdfCell) float64 {
		return math.Max(0, math.Max(cell.left-column.right, column.left-cell.right))
	}

	texts, column := make([]string, len(columns)), 0
	for i, cell := range cells {
		lastFree := len(columns) - (len(cells) - i)
		for column < lastFree && distance(cell, columns[column+1]) < distance(cell, columns[column]) {
			column++
		}
		texts[column] = cell.text
		column++
	}

	return strings.Join(texts, "\t")
}
