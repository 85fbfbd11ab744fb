package disclosure

import (
	"slices"

	"tavolo/pkg/decider"
)

// This file protects a table that is published repeatedly: two releases that are safe alone can together reveal who
// joined in between.

// Next protects a table that was released before. It refuses the table if a reader of both releases could learn
// something about fewer people than the threshold, or the value of a cell that one of them hides. earlier has all
// releases of the same table, of any period or state of the record. After a refusal the caller continues to publish
// the last release.
func Next(t *Table, earlier []*Table, threshold int) (*Table, error) {
	protected := t.Protect(threshold)
	if threshold <= 0 {
		return protected, nil
	}
	if err := Compare(protected, earlier, threshold); err != nil {
		return nil, err
	}

	return protected, nil
}

// Compare is Next for a table whose hidden cells are already decided. It only checks the releases together.
func Compare(t *Table, earlier []*Table, threshold int) error {
	for _, old := range earlier {
		if !slices.Equal(old.Names, t.Names) {
			return decider.Refuse("disclosure/other-table")
		}
		if t.isolates(old, threshold) {
			return decider.Refuse("disclosure/difference")
		}
	}

	return nil
}

// isolates reports whether the difference of two releases reveals a small or hidden count. It checks the difference
// as a table of its own, in which a cell is hidden if either release hides it.
func (t *Table) isolates(old *Table, threshold int) bool {
	difference := &Table{Names: t.Names, lines: t.lines, Cells: slices.Clone(t.Cells)}
	isSmall := func(n int) bool { return n != 0 && n < threshold && n > -threshold }
	for i := range difference.Cells {
		c, oldCell := &difference.Cells[i], old.Cells[i]
		c.Count -= oldCell.Count
		c.Structural = c.Structural && oldCell.Structural
		c.Hidden = c.Hidden || oldCell.Hidden
		difference.signed = difference.signed || c.Count < 0
		if !c.Hidden && isSmall(c.Count) {
			return true
		}
	}

	for _, l := range difference.lines {
		hidden, sum := difference.hiddenParts(&l)
		if hidden > 0 && !difference.Cells[l.total].Hidden && isSmall(sum) {
			return true
		}
	}

	for i, c := range difference.Cells {
		if !c.Hidden || !difference.isDetermined(i) {
			continue
		}
		if isSmall(c.Count) || t.Cells[i].Hidden != old.Cells[i].Hidden {
			return true
		}
	}

	return false
}
