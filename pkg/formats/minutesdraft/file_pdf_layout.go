package minutesdraft

import (
	"cmp"
	"math"
	"slices"
	"strings"
)

// Distances in em, that is, as multiples of the font size.
const (
	wordGapEm        = 0.14 // a wider gap between two characters is a space
	guessedGapEm     = 0.04 // likewise where PDFium guesses a space, because an italic f reaches into the gap
	cellGapEm        = 2.0  // a wider gap between two characters separates table cells
	paragraphGapEm   = 1.9  // a larger distance between two lines usually separates paragraphs
	maxLineSpacingEm = 2.6  // the largest distance between two lines of one paragraph
)

// Limits that tell a wrapped line of a paragraph from a short line.
const (
	minFullLineShare   = 0.7  // a line is full if it ends beyond this share of the page width
	minProseWidthShare = 0.35 // lines of paragraphs, even in columns, are wider than this share of the page
)

// character is one character of upright text on a PDF page. Its position, width and font size are in points.
type character struct {
	text              string
	x, y, width, size float64
	endsWord          bool // as PDFium guesses
}

// pdfLine is a line of a PDF page: the characters at about the same height.
type pdfLine struct {
	y, fontSize float64
	characters  []character

	cells          []pdfCell
	firstWordWidth float64 // in points
}

// pdfCell is a run of text without a wide gap, such as a table cell. Its horizontal position is in points.
type pdfCell struct {
	text        string
	left, right float64
}

func layOutPage(characters []character, width float64) (texts []string) {
	lines, rightEdge := groupLines(characters), 0.0
	for _, line := range lines {
		rightEdge = max(rightEdge, line.right())
	}

	var columns []pdfCell
	for i, line := range lines {
		inTable := len(line.cells) > 1 && len(columns) > 1
		if !inTable {
			columns = findColumns(lines[i:])
		}

		text := alignCells(line.cells, columns)
		switch {
		case i > 0 && line.continues(lines[i-1], width, rightEdge):
			texts[len(texts)-1] = joinLines(texts[len(texts)-1], text)
		case i > 0 && !inTable && lines[i-1].y-line.y > paragraphGapEm*line.fontSize:
			texts = append(texts, "", text)
		default:
			texts = append(texts, text)
		}
	}

	return texts
}

// continues reports whether a line belongs to the same paragraph as the line above. width is the page width, and
// rightEdge is where the longest line of the page ends.
func (l *pdfLine) continues(above *pdfLine, width, rightEdge float64) bool {
	distance := (above.y - l.y) / l.fontSize
	isInTable := len(above.cells) > 1 || len(l.cells) > 1
	changesFontSize := math.Abs(above.fontSize-l.fontSize) > l.fontSize/8
	if isInTable || changesFontSize || distance > maxLineSpacingEm {
		return false
	}

	textAbove, text := above.cells[0].text, l.cells[0].text
	if listMarkPattern().MatchString(text) && !finalLinkingWordPattern().MatchString(textAbove) {
		return false
	}

	endIfWordAppended := above.right() + wordGapEm*l.fontSize + l.firstWordWidth // if l's first word were above
	aboveIsFull := above.right() > minFullLineShare*width && endIfWordAppended > rightEdge
	aboveIsLong := above.right()-above.cells[0].left > minProseWidthShare*width
	isMidSentence := !endsSentence(textAbove) && (startsLower(text) || finalLinkingWordPattern().MatchString(textAbove))
	return (aboveIsFull && distance <= paragraphGapEm) || (aboveIsLong && isMidSentence)
}

func groupLines(characters []character) (lines []*pdfLine) {
	slices.SortStableFunc(characters, func(a, b character) int { return cmp.Compare(b.y, a.y) })
	for _, c := range characters {
		switch {
		case len(lines) > 0 && lines[len(lines)-1].isSuperscriptOf(c):
			lines[len(lines)-1].y = c.y
		case len(lines) == 0 || lines[len(lines)-1].y-c.y > c.size/3: // clearly below the current line
			lines = append(lines, &pdfLine{y: c.y})
		}

		last := lines[len(lines)-1]
		last.characters = append(last.characters, c)
	}

	for _, line := range lines {
		line.splitCells()
	}
	return slices.DeleteFunc(lines, func(line *pdfLine) bool { return len(line.cells) == 0 })
}

// isSuperscriptOf reports whether l is only a superscript, such as the "th" of "8th", of the line in which c stands.
func (l *pdfLine) isSuperscriptOf(c character) bool {
	const maxLetters, maxSize, maxRise = 12, 0.8, 0.55 // size and rise are multiples of the character's font size

	isOrdinaryText := func(raised character) bool {
		isLowerCaseOrSpace := raised.text == " " || startsLower(raised.text)
		return raised.size > maxSize*c.size || !isLowerCaseOrSpace
	}
	isSlightlyAbove := l.y-c.y <= maxRise*c.size
	return len(l.characters) <= maxLetters && isSlightlyAbove && !slices.ContainsFunc(l.characters, isOrdinaryText)
}

func (l *pdfLine) right() float64 { return l.cells[len(l.cells)-1].right }

// A wide gap separates cells even if it is filled with spaces, because typists align columns that way.
func (l *pdfLine) splitCells() {
	slices.SortStableFunc(l.characters, func(a, b character) int { return cmp.Compare(a.x, b.x) })

	var text strings.Builder
	var cell pdfCell
	endCell := func() {
		if cell.text = text.String(); cell.text != "" {
			l.cells = append(l.cells, cell)
		}
		text.Reset()
	}

	afterSpace, inFirstWord, spaceGapEm := false, true, wordGapEm
	for _, c := range l.characters {
		if c.text == " " {
			afterSpace = true
			continue
		}

		l.fontSize = max(l.fontSize, c.size)
		switch gap := c.x - cell.right; {
		case text.Len() == 0:
			cell.left = c.x
		case gap > cellGapEm*l.fontSize:
			endCell()
			cell.left, inFirstWord = c.x, false
		case afterSpace || gap > spaceGapEm*c.size:
			text.WriteByte(' ')
			inFirstWord = false
		}

		text.WriteString(c.text)
		cell.right, afterSpace = c.x+c.width, false
		spaceGapEm = wordGapEm
		if c.endsWord {
			spaceGapEm = guessedGapEm
		}
		if inFirstWord {
			l.firstWordWidth = cell.right - cell.left
		}
	}

	endCell()
}

// findColumns returns the column positions of the table that starts at lines[0]. They are the cells of the row with the
// most cells. If the first column has no heading, it is added before the heading cells.
func findColumns(lines []*pdfLine) []pdfCell {
	headings, columns := lines[0].cells, lines[0].cells
	if len(headings) < 2 {
		return headings
	}

	for _, row := range lines {
		if len(row.cells) < 2 {
			break
		}
		if len(row.cells) >= len(columns) {
			columns = row.cells
		}
	}

	firstColumnLacksHeading := columns[0].right < headings[0].left && columns[1].right > headings[0].left
	if len(columns) == len(headings) && firstColumnLacksHeading {
		return append([]pdfCell{columns[0]}, headings...)
	}
	return columns
}

// A PDF does not record empty cells, so each cell of an incomplete row is put in the nearest column.
func alignCells(cells, columns []pdfCell) string {
	distance := func(cell, column pdfCell) float64 {
		return math.Max(0, math.Max(cell.left-column.right, column.left-cell.right))
	}

	texts, column := make([]string, len(columns)), 0
	for i, cell := range cells {
		lastAllowedColumn := len(columns) - (len(cells) - i) // the remaining cells need the columns after this one
		for column < lastAllowedColumn && distance(cell, columns[column+1]) < distance(cell, columns[column]) {
			column++
		}
		texts[column] = cell.text
		column++
	}

	return strings.Join(texts, "\t")
}
