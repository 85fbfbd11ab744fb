package disclosure

import (
	"slices"

	"tavolo/pkg/domain/decider"
)

// This file protects a table that is published repeatedly. Two releases that are each safe can, when compared, reveal
// the few people who were added in between.

// Next prepares the next release of a table that is published repeatedly: it returns t with its small counts hidden.
// earlier must hold all versions that were published before, for any period.
//
// It returns an error if a reader could learn a small or hidden count by comparing the versions. The caller should then
// keep publishing the last version.
func Next(t *Table, earlier []*Table, threshold int) (*Table, error) {
	redacted := t.Protect(threshold)
	if threshold <= 0 {
		return redacted, nil
	}
	if err := Compare(redacted, earlier, threshold); err != nil {
		return nil, err
	}

	return redacted, nil
}

// Compare checks that the table t is safe to publish after its earlier versions. It returns an error if a version has
// different cells, or if the difference between a version and t would reveal a small or hidden count. t must already
// have its small counts hidden; see Protect.
func Compare(t *Table, earlier []*Table, threshold int) error {
	for _, old := range earlier {
		if !slices.Equal(old.Names, t.Names) {
			return decider.Refuse("disclosure/other-table")
		}
		if t.differenceRevealsCount(old, threshold) {
			return decider.Refuse("disclosure/difference")
		}
	}

	return nil
}

func (t *Table) differenceRevealsCount(old *Table, threshold int) bool {
	difference := t.minus(old) // a table of the change in each cell since the old version
	isSmall := func(n int) bool { return n != 0 && -threshold < n && n < threshold }

	// A visible total gives away the sum of the hidden cells in its row or column.
	for _, line := range difference.lines {
		_, hiddenSum := difference.hiddenParts(&line)
		if !difference.Cells[line.total].Hidden && isSmall(hiddenSum) {
			return true
		}
	}

	for i, cell := range difference.Cells {
		if cell.Hidden && !difference.isDetermined(i) {
			continue
		}
		// If one version shows the cell, a reader can add or subtract its change to get the other version's hidden
		// count.
		if isSmall(cell.Count) || t.Cells[i].Hidden != old.Cells[i].Hidden {
			return true
		}
	}

	return false
}

// minus hides a cell of the result if either table hides it. Unlike counts, differences can be negative.
func (t *Table) minus(old *Table) *Table {
	difference := &Table{Names: t.Names, lines: t.lines, Cells: slices.Clone(t.Cells)}
	for i := range difference.Cells {
		cell, oldCell := &difference.Cells[i], old.Cells[i]
		cell.Count -= oldCell.Count
		cell.Hidden = cell.Hidden || oldCell.Hidden
		difference.allowsNegative = difference.allowsNegative || cell.Count < 0
	}
	return difference
}
