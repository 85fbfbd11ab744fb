// Package disclosure decides which counts of people may be published outside a workspace (figures.md, small cells).
//
//	Protect   hides cells of a table of counts, so that no small one can be read or computed from the totals
//	Next      does the same for a table that was released before, and refuses it if two releases isolate a few people
//	Tallies   reports whether the ballots of constituencies may be shown
//
// A cell below the threshold is hidden. So is a zero, unless it is structural: no person could be counted there. Then
// other cells are hidden until no hidden value follows from the shown ones. The reader is assumed to know the totals,
// that counts are not negative and, for a table of one row, how this package works (see DESIGN.md for two-way
// tables). Percentages are computed from shown counts only.
//
// Departments are not people: their counts have a threshold of their own, and none in the national table.
//
// The callers decide which tables there are, and keep the earlier releases.
package disclosure

import (
	"slices"
	"strconv"

	"tavolo/pkg/decider"
)

// Thresholds. Counts below them are hidden.
const (
	// People is the default for counts of people. A department can set one from ThresholdLeast to ThresholdMost.
	People         = 5
	ThresholdLeast = 3
	ThresholdMost  = 10
	// RegionalDepartments is for departments in regional tables. The national table has no threshold: the survey
	// itself published cells of 4 and 1.
	RegionalDepartments = 3
)

// CheckThreshold refuses a threshold for people that a department may not set.
func CheckThreshold(threshold int) error {
	if threshold < ThresholdLeast || threshold > ThresholdMost {
		return decider.Refuse("disclosure/threshold", "found", strconv.Itoa(threshold),
			"least", strconv.Itoa(ThresholdLeast), "most", strconv.Itoa(ThresholdMost))
	}
	return nil
}

// Thresholds for people that applied to a group, in ascending order. The last one applies now. Empty: only People.
//
// Counts are hidden for each threshold in turn, so that a higher one only hides more. Hidden for the last one alone,
// other cells could cover the small ones, and both tables together would reveal them.
type Thresholds []int

// ThresholdsOf returns the thresholds that a message contains.
func ThresholdsOf(numbers []uint32) (thresholds Thresholds) {
	for _, n := range numbers {
		thresholds = append(thresholds, int(n))
	}
	return thresholds
}

// Numbers returns the thresholds for a message: none if only People applies.
func (t Thresholds) Numbers() (numbers []uint32) {
	if len(t) == 1 && t[0] == People {
		return nil
	}
	for _, n := range t {
		numbers = append(numbers, uint32(n))
	}
	return numbers
}

// Current returns the threshold that applies now.
func (t Thresholds) Current() int {
	if len(t) == 0 {
		return People
	}
	return t[len(t)-1]
}

// AtLeast returns the thresholds with a higher one added. A lower one changes nothing.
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

// Cell is a count, or a total.
type Cell struct {
	Count int
	// Structural: no person could be counted here, so that a zero reveals nothing. The cell is always shown, and
	// never helps to hide another one.
	Structural bool
	Hidden     bool
}

// Table is a table of counts with its totals. Make it with OneWay or TwoWay.
type Table struct {
	// Cells includes the totals. A two-way table has its cells row by row, each row followed by its total, with the
	// totals of the columns as the last row.
	Cells []Cell
	// Names of the cells. They are stable, because releases are compared by them.
	Names []string
	lines []sumLine
	// signed: the counts are differences and can be negative.
	signed bool
}

// sumLine is a sum that every reader knows: the parts add up to the total.
type sumLine struct {
	total int
	parts []int
	// partsArePositive is the sign of the line's balance: parts minus total, or the reverse. It is chosen so that each
	// cell of a two-way table raises the balance of one of its lines and lowers that of the other.
	partsArePositive bool
}

// Total names the total of a one-way table; in a two-way one it names the total of a row or a column.
const Total = "total"

// OneWay returns a table of one row with its total. structural names the categories to which no person could belong.
func OneWay(names []string, counts []int, structural ...string) *Table {
	t := &Table{}
	sum := 0
	l := sumLine{total: len(names)}
	for i, name := range names {
		t.add(name, Cell{Count: counts[i], Structural: counts[i] == 0 && slices.Contains(structural, name)})
		l.parts = append(l.parts, i)
		sum += counts[i]
	}

	t.add(Total, Cell{Count: sum})
	t.lines = []sumLine{l}
	t.markStructuralTotals()

	return t
}

// TwoWay returns a table with the totals of its rows and columns. A cell is named row/column. structural names the
// cells to which no person could belong.
func TwoWay(rows, columns []string, counts [][]int, structural ...string) *Table {
	t := &Table{}
	width := len(columns) + 1
	columnTotals := make([]int, width)
	for i, row := range rows {
		sum := 0
		for j, column := range columns {
			name := row + "/" + column
			t.add(name, Cell{Count: counts[i][j], Structural: counts[i][j] == 0 && slices.Contains(structural, name)})
			sum += counts[i][j]
			columnTotals[j] += counts[i][j]
		}
		columnTotals[len(columns)] += sum
		t.add(row+"/"+Total, Cell{Count: sum})
	}

	for j, column := range append(slices.Clone(columns), Total) {
		t.add(Total+"/"+column, Cell{Count: columnTotals[j]})
	}

	for i := range len(rows) + 1 {
		l := sumLine{total: i*width + len(columns), partsArePositive: i < len(rows)}
		for j := range columns {
			l.parts = append(l.parts, i*width+j)
		}
		t.lines = append(t.lines, l)
	}

	for j := range width {
		l := sumLine{total: len(rows)*width + j, partsArePositive: j == len(columns)}
		for i := range rows {
			l.parts = append(l.parts, i*width+j)
		}
		t.lines = append(t.lines, l)
	}

	t.markStructuralTotals()
	return t
}

// markStructuralTotals marks the totals of lines in which all cells are structural.
func (t *Table) markStructuralTotals() {
	for _, l := range t.lines {
		if !slices.ContainsFunc(l.parts, func(i int) bool { return !t.Cells[i].Structural }) {
			t.Cells[l.total].Structural = true
		}
	}
}

func (t *Table) add(name string, c Cell) {
	t.Names, t.Cells = append(t.Names, name), append(t.Cells, c)
}

// cells returns the cells of a line, the total last.
func (l *sumLine) cells() []int { return append(slices.Clone(l.parts), l.total) }

// Shown returns a count by its name. ok is false if the count is hidden or there is no such cell.
func (t *Table) Shown(name string) (count int, ok bool) {
	i := slices.Index(t.Names, name)
	if i < 0 || t.Cells[i].Hidden {
		return 0, false
	}
	return t.Cells[i].Count, true
}

// Protect returns a copy of the table that hides all counts that a threshold forbids. 0 hides nothing.
func (t *Table) Protect(threshold int) *Table {
	protected := &Table{Cells: slices.Clone(t.Cells), Names: t.Names, lines: t.lines, signed: t.signed}
	if threshold <= 0 {
		return protected
	}

	for i := range protected.Cells {
		c := &protected.Cells[i]
		c.Hidden = c.Hidden || (!c.Structural && c.Count < threshold)
	}

	for protected.hideOneMore(threshold) { // until the table is safe
	}

	return protected
}

// hideOneMore hides one more cell if that is needed, and reports whether it did.
func (t *Table) hideOneMore(threshold int) bool {
	for _, l := range t.lines {
		if !t.lineIsSafe(&l, threshold) && t.hideNextCell(&l) {
			return true
		}
	}

	for i := range t.Cells {
		if !t.Cells[i].Hidden || !t.isDetermined(i) {
			continue
		}
		for _, containsCell := range []bool{true, false} { // first in the lines of the cell, then in the others
			for _, l := range t.lines {
				if slices.Contains(l.cells(), i) == containsCell && t.hideNextCell(&l) {
					return true
				}
			}
		}
	}

	return false
}

// lineIsSafe reports whether the hidden cells of a line cannot be computed from it. Either no cell is hidden, or
// several are. If the total is shown, the sum of the hidden cells must not be a small number, nor the largest sum that
// small cells can have (two cells with the sum 8 under a threshold of 5 can only be 4 and 4).
func (t *Table) lineIsSafe(l *sumLine, threshold int) bool {
	hidden, sum := t.hiddenParts(l)
	if t.Cells[l.total].Hidden {
		return hidden > 0
	}

	sumRevealsNothing := sum >= threshold && sum != hidden*(threshold-1)
	return hidden == 0 || (hidden > 1 && sumRevealsNothing)
}

// hiddenParts returns the number of hidden parts of a line, and the sum of their counts.
func (t *Table) hiddenParts(l *sumLine) (hidden, sum int) {
	for _, i := range l.parts {
		if t.Cells[i].Hidden {
			hidden++
			sum += t.Cells[i].Count
		}
	}
	return hidden, sum
}

// hideNextCell hides one more part of a line: the next one after the first hidden part, in the order of the table and
// from its end on to its beginning. If no part is left, it hides the total. The choice depends on the position and
// not on the size, because a choice by size would reveal how large the hidden count can be. It reports whether there
// was a cell to hide.
func (t *Table) hideNextCell(l *sumLine) bool {
	first := max(slices.IndexFunc(l.parts, func(i int) bool { return t.Cells[i].Hidden }), 0)
	for _, i := range slices.Concat(l.parts[first:], l.parts[:first], []int{l.total}) {
		if c := &t.Cells[i]; !c.Hidden && !c.Structural {
			c.Hidden = true
			return true
		}
	}

	return false
}

// isDetermined reports whether a hidden cell has only one possible value, given the shown ones and no negative count.
//
// Lines are the nodes of a network and hidden cells its edges. A cell can be one more or one less if the surplus that
// this makes in one line can be passed on, over other hidden cells, to the line that lacks it. A cell that is lowered
// on the way must be above zero.
func (t *Table) isDetermined(cell int) bool {
	grows, shrinks := t.linesAround(cell)
	if t.canPassSurplus(grows, shrinks, cell) { // one more here
		return false
	}
	return !t.canLower(cell) || !t.canPassSurplus(shrinks, grows, cell) // one less
}

// canLower reports whether the cell can be lowered. Differences always can.
func (t *Table) canLower(cell int) bool { return t.signed || t.Cells[cell].Count > 0 }

// openEnd is the end of edges whose cell is in one line only. It takes any surplus.
const openEnd = -1

// linesAround returns the two lines of a cell: the one whose balance grows when the cell is raised, and the one whose
// balance shrinks.
func (t *Table) linesAround(cell int) (grows, shrinks int) {
	grows, shrinks = openEnd, openEnd
	for n, l := range t.lines {
		isPart, isTotal := slices.Contains(l.parts, cell), l.total == cell
		switch {
		case !isPart && !isTotal:
		case isPart == l.partsArePositive:
			grows = n
		default:
			shrinks = n
		}
	}

	return grows, shrinks
}

// canPassSurplus reports whether a surplus in one line can be passed on to another, over hidden cells but exceptCell.
// Raising a cell moves the surplus from the line that shrinks to the one that grows; lowering it does the reverse.
func (t *Table) canPassSurplus(from, to, exceptCell int) bool {
	seen, queue := map[int]bool{from: true}, []int{from}
	for len(queue) > 0 {
		current := queue[0]
		queue = queue[1:]

		if current == to {
			return true
		}

		for i, c := range t.Cells {
			if !c.Hidden || i == exceptCell {
				continue
			}

			grows, shrinks := t.linesAround(i)
			if current == shrinks && !seen[grows] {
				seen[grows] = true
				queue = append(queue, grows)
			}

			if current == grows && t.canLower(i) && !seen[shrinks] {
				seen[shrinks] = true
				queue = append(queue, shrinks)
			}
		}
	}

	return false
}
