// Package disclosure implements statistical disclosure control: it decides which counts of people may be published
// outside a workspace without identifying anyone (docs/rules/figures.md, "Small cells").
//
//	Protect   hides cells of a table of counts, so that no small one can be read or computed from the totals
//	Next      does the same for a table that was released before, and refuses it if two releases isolate a few people
//	CanShowTallies reports whether the ballots of constituencies may be shown
//
// A cell below the threshold is hidden. This includes zeros, except structural zeros (categories that cannot contain
// anyone). Further cells are then hidden until no hidden value can be computed from the visible ones. The reader is
// assumed to know the totals and that counts are not negative. For a table of one row, the reader may also know this
// algorithm; see DESIGN.md for two-way tables. Percentages are computed from visible counts only.
//
// Counts of departments have a lower threshold than counts of people, and none in the national table.
//
// Callers define the tables, and store their earlier releases.
package disclosure

import (
	"slices"
	"strconv"

	"tavolo/pkg/domain/decider"
)

// Privacy thresholds. A count below its threshold is hidden.
const (
	// People is a privacy threshold: by default, a count of fewer than 5 people is not published.
	People = 5
	// ThresholdLeast is the minimum: a department cannot set its privacy threshold below this value.
	ThresholdLeast = 3
	// ThresholdMost is the maximum: a department cannot set its privacy threshold above this value.
	ThresholdMost = 10
	// RegionalDepartments is the privacy threshold for counts of departments in regional tables. The national table has
	// no threshold, because it repeats a survey that published counts as small as 4 and 1.
	RegionalDepartments = 3
)

// CheckThreshold returns an error if a department may not choose this privacy threshold for counts of people.
func CheckThreshold(threshold int) error {
	if threshold < ThresholdLeast || threshold > ThresholdMost {
		return decider.Refuse("disclosure/threshold", "found", strconv.Itoa(threshold),
			"least", strconv.Itoa(ThresholdLeast), "most", strconv.Itoa(ThresholdMost))
	}
	return nil
}

// Thresholds is the history of a group's privacy threshold, in ascending order. Counts of people below a threshold are
// hidden. The last threshold is current. An empty list means the default threshold of 5 people.
//
// A table is protected with each threshold in turn, so whatever an earlier threshold hid stays hidden. Otherwise a new
// table could show a cell that the old one hid, and comparing the two could reveal small counts.
type Thresholds []int

// ThresholdsOf converts the thresholds in a protobuf message to Thresholds.
func ThresholdsOf(numbers []uint32) (thresholds Thresholds) {
	for _, n := range numbers {
		thresholds = append(thresholds, int(n))
	}
	return thresholds
}

// Numbers returns the privacy thresholds as the plain numbers that a protobuf message stores. It returns nil if only
// the default threshold applies.
func (t Thresholds) Numbers() (numbers []uint32) {
	if len(t) == 1 && t[0] == People {
		return nil
	}
	for _, n := range t {
		numbers = append(numbers, uint32(n))
	}
	return numbers
}

// Current returns the privacy threshold that applies now. Counts of fewer people are hidden.
func (t Thresholds) Current() int {
	if len(t) == 0 {
		return People
	}
	return t[len(t)-1]
}

// AtLeast raises the current privacy threshold to threshold, by appending it to the history t. If the current threshold
// is already that high, it returns t unchanged.
func (t Thresholds) AtLeast(threshold int) Thresholds {
	if threshold <= t.Current() {
		return t
	}
	return append(slices.Clip(t.orDefault()), threshold)
}

func (t Thresholds) orDefault() Thresholds {
	if len(t) == 0 {
		return Thresholds{People}
	}
	return t
}

// Cell is one count or total in a Table.
type Cell struct {
	Count int
	// Structural is true for a zero in a category that cannot contain anyone. Such a zero reveals nothing, so it is
	// always shown and is never hidden to protect another cell.
	Structural bool
	// Hidden is true if the count must not be published.
	Hidden bool
}

// Table is a table of counts with its totals. Create it with OneWay or TwoWay.
type Table struct {
	// Cells holds the counts and the totals. A two-way table is stored row by row, each row followed by its total, and
	// the column totals form the last row.
	Cells []Cell
	// Names holds each cell's name. Names must be stable, because published versions are compared cell by cell.
	Names []string
	// lines lists the rows and columns, each as a sum of cells.
	lines []sumLine
	// allowsNegative is true if the counts are differences between two tables, which can be negative.
	allowsNegative bool
}

// sumLine is a row or a column of a table: the cells at the indexes in parts add up to the cell at index total. A
// reader can use this equation to compute hidden cells.
type sumLine struct {
	// total is the index of the cell that holds the line's total.
	total int
	// parts holds the indexes of the cells that add up to the total.
	parts []int
	// partsArePositive says how the equation is written: parts - total = 0 if true, and total - parts = 0 if false. It
	// is set so that a cell has opposite signs in the equations of its row and of its column.
	partsArePositive bool
}

// Total is the name of a one-way table's total. A two-way table uses it in names such as "row/total".
const Total = "total"

// OneWay returns a table with one row of counts and their total. structuralZeros names the categories that cannot
// contain anyone, so that their zeros need not be hidden.
func OneWay(names []string, counts []int, structuralZeros ...string) *Table {
	table := &Table{}
	sum := 0
	rowEquation := sumLine{total: len(names)}
	for i, name := range names {
		isStructuralZero := counts[i] == 0 && slices.Contains(structuralZeros, name)
		table.add(name, Cell{Count: counts[i], Structural: isStructuralZero})
		rowEquation.parts = append(rowEquation.parts, i)
		sum += counts[i]
	}

	table.add(Total, Cell{Count: sum})
	table.lines = []sumLine{rowEquation}
	table.markStructuralTotals()

	return table
}

// TwoWay returns a table of counts with the totals of its rows and columns. Each cell is named "row/column".
// structuralZeros names the cells that cannot contain anyone, so that their zeros need not be hidden.
func TwoWay(rows, columns []string, counts [][]int, structuralZeros ...string) *Table {
	table := &Table{lines: twoWayLines(len(rows), len(columns))}
	columnTotals, grandTotal := make([]int, len(columns)), 0
	for i, row := range rows {
		rowTotal := 0
		for j, column := range columns {
			name, count := row+"/"+column, counts[i][j]
			isStructuralZero := count == 0 && slices.Contains(structuralZeros, name)
			table.add(name, Cell{Count: count, Structural: isStructuralZero})
			rowTotal += count
			columnTotals[j] += count
		}
		table.add(row+"/"+Total, Cell{Count: rowTotal})
		grandTotal += rowTotal
	}

	for j, column := range columns {
		table.add(Total+"/"+column, Cell{Count: columnTotals[j]})
	}
	table.add(Total+"/"+Total, Cell{Count: grandTotal})

	table.markStructuralTotals()
	return table
}

// twoWayLines returns a sum equation for each row and each column of a table, including the totals row and column.
//
// The signs are chosen so that every cell is added in one of its two equations and subtracted in the other.
// isDetermined can then treat the cell as a directed edge between its row and its column.
func twoWayLines(rowCount, columnCount int) (lines []sumLine) {
	totalsRow, totalsColumn := rowCount, columnCount
	cellIndex := func(row, column int) int { return row*(columnCount+1) + column }

	for row := range rowCount + 1 {
		// The row's equation is "cells - total = 0". For the totals row, the signs are reversed.
		equation := sumLine{total: cellIndex(row, totalsColumn), partsArePositive: row != totalsRow}
		for column := range columnCount {
			equation.parts = append(equation.parts, cellIndex(row, column))
		}
		lines = append(lines, equation)
	}

	for column := range columnCount + 1 {
		// The column's equation is "total - cells = 0". For the totals column, the signs are reversed.
		equation := sumLine{total: cellIndex(totalsRow, column), partsArePositive: column == totalsColumn}
		for row := range rowCount {
			equation.parts = append(equation.parts, cellIndex(row, column))
		}
		lines = append(lines, equation)
	}

	return lines
}

// markStructuralTotals marks the total of a row or column as a structural zero (a count that can only be zero) if all
// of its cells are structural zeros.
func (t *Table) markStructuralTotals() {
	canBeNonZero := func(i int) bool { return !t.Cells[i].Structural }
	for _, line := range t.lines {
		if !slices.ContainsFunc(line.parts, canBeNonZero) {
			t.Cells[line.total].Structural = true
		}
	}
}

func (t *Table) add(name string, c Cell) {
	t.Names, t.Cells = append(t.Names, name), append(t.Cells, c)
}

func (l *sumLine) contains(cell int) bool { return cell == l.total || slices.Contains(l.parts, cell) }

// Shown returns the count in the cell with the given name. ok is false if the cell is hidden or does not exist.
func (t *Table) Shown(name string) (count int, ok bool) {
	i := slices.Index(t.Names, name)
	if i < 0 || t.Cells[i].Hidden {
		return 0, false
	}
	return t.Cells[i].Count, true
}

// Protect returns a copy of the table in which all counts below the threshold are hidden, together with the further
// cells from which they could be computed. A threshold of 0 hides nothing.
func (t *Table) Protect(threshold int) *Table {
	protected := &Table{Cells: slices.Clone(t.Cells), Names: t.Names, lines: t.lines, allowsNegative: t.allowsNegative}
	if threshold <= 0 {
		return protected
	}

	for i, cell := range protected.Cells {
		if cell.Count < threshold && !cell.Structural { // a structural zero can only be zero, so it reveals nothing
			protected.Cells[i].Hidden = true
		}
	}

	for protected.hideOneMore(threshold) {
	}

	return protected
}

// hideOneMore hides another cell if a reader could still compute a hidden count. It reports whether it hid a cell.
func (t *Table) hideOneMore(threshold int) bool {
	for _, line := range t.lines {
		if !t.lineIsSafe(&line, threshold) && t.hideNextCell(&line) {
			return true
		}
	}

	// A reader may also compute a hidden cell by combining several rows and columns.
	for i, cell := range t.Cells {
		if !cell.Hidden || !t.isDetermined(i) {
			continue
		}
		for _, line := range t.lines {
			if line.contains(i) && t.hideNextCell(&line) {
				return true
			}
		}
		for _, line := range t.lines { // its own row and column have nothing left to hide
			if t.hideNextCell(&line) {
				return true
			}
		}
	}

	return false
}

func (t *Table) lineIsSafe(line *sumLine, threshold int) bool {
	hiddenCells, hiddenSum := t.hiddenParts(line)
	if t.Cells[line.total].Hidden {
		return hiddenCells > 0 // with every part visible, a reader could add them up to get the hidden total
	}
	if hiddenCells == 0 {
		return true
	}

	// A reader gets hiddenSum by subtracting the visible cells from the total. That sum must not be small itself, and
	// must not reveal the cells. For example, two counts below 5 with the sum 8 must both be 4.
	maxBelowThreshold := threshold - 1
	sumRevealsCells := hiddenCells == 1 || hiddenSum == hiddenCells*maxBelowThreshold
	return hiddenSum >= threshold && !sumRevealsCells
}

func (t *Table) hiddenParts(line *sumLine) (cellCount, sum int) {
	for _, i := range line.parts {
		if t.Cells[i].Hidden {
			cellCount++
			sum += t.Cells[i].Count
		}
	}
	return cellCount, sum
}

// hideNextCell returns false if no cell is left to hide. It chooses the cell by position, because choosing by size
// would tell readers something about the hidden counts.
func (t *Table) hideNextCell(line *sumLine) bool {
	isHidden := func(i int) bool { return t.Cells[i].Hidden }
	// Try the line's cells (parts) from the first hidden one onward, wrapping around. Try the line's total last.
	start := max(slices.IndexFunc(line.parts, isHidden), 0)
	cellsInHidingOrder := slices.Concat(line.parts[start:], line.parts[:start], []int{line.total})
	for _, i := range cellsInHidingOrder {
		if cell := &t.Cells[i]; !cell.Hidden && !cell.Structural { // readers know that a structural cell is zero
			cell.Hidden = true
			return true
		}
	}

	return false
}

// isDetermined reports whether a reader can compute a hidden cell from the visible ones. The reader can do so if the
// cell could be neither one higher nor one lower.
//
// Changing the cell by one breaks the equations of its row and its column: one is then off by +1, and the other by -1.
// The changed value is possible if adjusting other hidden cells can repair both equations.
func (t *Table) isDetermined(cell int) bool {
	plusLine, minusLine := t.rowAndColumnBySign(cell) // the cell is added in one equation and subtracted in the other
	if couldBeHigher := t.canRebalance(plusLine, minusLine, cell); couldBeHigher {
		return false
	}

	couldBeLower := t.canLower(cell) && t.canRebalance(minusLine, plusLine, cell) // other cells can offset it
	return !couldBeLower
}

// canLower reports whether a reader must consider that a hidden count is one lower. A count of people cannot drop below
// zero, but a difference between two tables can (allowsNegative).
func (t *Table) canLower(cell int) bool { return t.allowsNegative || t.Cells[cell].Count > 0 }

// noLine is the index that stands for a missing row or column. For example, a cell of a one-way table has no column. A
// missing line puts no constraint on its cells.
const noLine = -1

// rowAndColumnBySign returns the indexes in t.lines of a cell's row and column, for tracing the effect of changing the
// cell. Each line is an equation such as "a + b - total = 0". The cell is added in plusLine and subtracted in
// minusLine. A line that does not exist is noLine.
func (t *Table) rowAndColumnBySign(cell int) (plusLine, minusLine int) {
	plusLine, minusLine = noLine, noLine
	for i, line := range t.lines {
		if !line.contains(cell) {
			continue
		}
		isCellAdded := line.partsArePositive
		if cell == line.total { // a total has the opposite sign of its parts
			isCellAdded = !isCellAdded
		}
		if isCellAdded {
			plusLine = i
		} else {
			minusLine = i
		}
	}

	return plusLine, minusLine
}

// canRebalance reports whether the table's sums can still hold after fixedCell is changed by 1. The change leaves a
// surplus of 1 in the row or column fromLine, and a deficit of 1 in toLine. Other hidden cells must make up for both.
// It searches breadth-first for a path between the two: each hidden cell is an edge between its row and its column.
func (t *Table) canRebalance(fromLine, toLine, fixedCell int) bool {
	visited, queue := map[int]bool{fromLine: true}, []int{fromLine}
	visit := func(line int) {
		if !visited[line] {
			visited[line] = true
			queue = append(queue, line)
		}
	}

	for len(queue) > 0 {
		currentLine := queue[0]
		queue = queue[1:]
		if currentLine == toLine {
			return true
		}

		for i, cell := range t.Cells {
			if !cell.Hidden || i == fixedCell {
				continue
			}
			// Raising cell i adds 1 to plusLine and subtracts 1 from minusLine, so the excess moves on to plusLine.
			plusLine, minusLine := t.rowAndColumnBySign(i)
			if currentLine == minusLine {
				visit(plusLine)
			}
			if currentLine == plusLine && t.canLower(i) { // lowering the cell does the reverse
				visit(minusLine)
			}
		}
	}

	return false
}
