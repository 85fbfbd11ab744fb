package doc

import (
	"regexp"
	"slices"
	"strings"

	"tavolo/pkg/text/locale"
)

// This file puts the flat paragraphs of a person's notes together as lists and tables. web/client/src/meeting/wallnotes.tsx
// does the same for the projector.

// TypedKind says what a TypedLine is.
type TypedKind int

// The kinds of TypedLine.
const (
	TypedText TypedKind = iota
	TypedBullet
	TypedNumber
	// TypedRow has tabs between its cells.
	TypedRow
)

// TypedLine is a paragraph that a person wrote, with its place among its neighbours.
type TypedLine struct {
	Line
	Kind              TypedKind
	Depth, BlankLines int
	// FirstNumber begins a numbered list. 0: the line continues its list, or is number 1.
	FirstNumber int
	Numbering   locale.Numbering
}

// IsPoint reports whether the line belongs to a list.
func (l TypedLine) IsPoint() bool { return l.Kind == TypedBullet || l.Kind == TypedNumber }

// Below returns how many of the lines that follow a point are its sub-points and continuations.
func (l TypedLine) Below(following []TypedLine) int {
	n := 0
	for l.IsPoint() && n < len(following) {
		if next := following[n]; next.Depth <= l.Depth || next.BlankLines > 0 || next.Kind == TypedRow {
			break
		}
		n++
	}
	return n
}

// Follows reports whether the line continues the list or the table of an earlier one.
func (l TypedLine) Follows(earlier TypedLine) bool {
	isSibling := l.Kind == TypedRow || l.Depth == earlier.Depth && l.FirstNumber == 0
	return l.Kind == earlier.Kind && l.BlankLines == 0 && isSibling
}

// ProsePart is a list, a table, or else a paragraph.
type ProsePart struct {
	BlankLines int
	Outline    *Outline
	Grid       *Grid
	Text       Line
	// Indent is the number of steps by which Text is indented.
	Indent int
	// FollowsText is set for a paragraph directly after a paragraph or a list, outside any list. It gets space above it.
	FollowsText bool
}

// Outline is a list whose points can have lists of their own.
type Outline struct {
	// FirstNumber is 0 for a list with bullets.
	FirstNumber int
	Numbering   locale.Numbering
	Points      []Point
}

// Point is an entry of an Outline.
type Point struct {
	Text  Line
	Below []ProsePart
}

// Grid is a table that a person wrote. All its rows have the same length.
type Grid struct {
	// Heading is nil unless the first row names the columns.
	Heading []Line
	Rows    [][]Line
	// HasFigures says of each column whether it is aligned to the right.
	HasFigures []bool
}

// Prose returns what a person wrote as one block, or as none if there are no lines.
func Prose(lines []TypedLine) []Block {
	if len(lines) == 0 {
		return nil
	}
	return []Block{{Prose: nest(lines, 0)}}
}

// nest closes up levels that are missing between a point and the one above it.
func nest(lines []TypedLine, depth int) (parts []ProsePart) {
	for len(lines) > 0 {
		part := ProsePart{BlankLines: lines[0].BlankLines}
		switch {
		case lines[0].IsPoint():
			part.Outline, lines = takeOutline(lines)
		case lines[0].Kind == TypedRow:
			part.Grid, lines = takeGrid(lines)
		default:
			part.Text, part.Indent, lines = lines[0].Line, lines[0].Depth-depth, lines[1:]
			part.FollowsText = depth == 0 && part.BlankLines == 0 && len(parts) > 0 && parts[len(parts)-1].Grid == nil
		}
		parts = append(parts, part)
	}
	return parts
}

func takeOutline(lines []TypedLine) (outline *Outline, rest []TypedLine) {
	first, outline := lines[0], &Outline{}
	if first.Kind == TypedNumber {
		outline.FirstNumber, outline.Numbering = max(1, first.FirstNumber), first.Numbering
	}

	for len(lines) > 0 && (outline.Points == nil || lines[0].Follows(first)) {
		end := 1 + lines[0].Below(lines[1:])
		outline.Points = append(outline.Points, Point{Text: lines[0].Line, Below: nest(lines[1:end], first.Depth+1)})
		lines = lines[end:]
	}
	return outline, lines
}

// maxGridColumns also limits the cells with which short rows are filled up.
const maxGridColumns = 30

func takeGrid(lines []TypedLine) (grid *Grid, rest []TypedLine) {
	first, grid, columns := lines[0], &Grid{}, 0
	for len(lines) > 0 && (grid.Rows == nil || lines[0].Follows(first)) {
		cells := lines[0].split("\t", maxGridColumns)
		grid.Rows, columns, lines = append(grid.Rows, cells), max(columns, len(cells)), lines[1:]
	}
	for i, row := range grid.Rows {
		grid.Rows[i] = append(row, make([]Line, columns-len(row))...)
	}

	top, below := grid.Rows[0], grid.Rows[1:]
	namesFigures := !slices.ContainsFunc(top, isFigure) && slices.Contains(figureColumns(below, columns), true)
	if len(below) > 0 && (namesFigures || isAllStrong(top)) {
		grid.Heading, grid.Rows = top, below
	}
	grid.HasFigures = figureColumns(grid.Rows, columns)

	return grid, lines
}

var figurePattern = regexp.MustCompile(`^\(?[-+−–€$£ ]*[0-9][0-9.,' ]*(?:[€$£%]|(?i:euro?))?\)?$`)

func isFigure(cell Line) bool { return figurePattern.MatchString(textLine(cell)) }

// isNil reports whether a cell is empty, or has the dash with which accounts say so.
func isNil(cell Line) bool { return strings.Trim(textLine(cell), "-–—/€ ") == "" }

func figureColumns(rows [][]Line, columns int) []bool {
	hasFigures := make([]bool, columns)
	for i := range hasFigures {
		hasFigures[i] = slices.ContainsFunc(rows, func(row []Line) bool { return isFigure(row[i]) }) &&
			!slices.ContainsFunc(rows, func(row []Line) bool { return !isFigure(row[i]) && !isNil(row[i]) })
	}
	return hasFigures
}

func isAllStrong(row []Line) bool {
	pieces := slices.DeleteFunc(slices.Concat(row...), func(p Piece) bool { return strings.TrimSpace(p.Text) == "" })
	return len(pieces) > 0 && !slices.ContainsFunc(pieces, func(p Piece) bool { return !p.Strong })
}

// strongHeading is for formats that do not set a heading in bold by themselves.
func (g *Grid) strongHeading() (cells []Line) {
	for _, cell := range g.Heading {
		cell = slices.Clone(cell)
		for i := range cell {
			cell[i].Strong = true
		}
		cells = append(cells, cell)
	}
	return cells
}

// split is strings.SplitN for a line whose pieces keep their formatting. A negative limit is none.
func (l Line) split(separator string, limit int) []Line {
	lines := []Line{nil}
	for _, piece := range l {
		for i, text := range strings.SplitN(piece.Text, separator, limit-len(lines)+1) {
			if i > 0 {
				lines = append(lines, nil)
			}
			if piece.Text = text; text != "" {
				lines[len(lines)-1] = append(lines[len(lines)-1], piece)
			}
		}
	}
	return lines
}
