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
	p := t.Protect(threshold)
	if threshold <= 0 {
		return p, nil
	}
	if err := Compare(p, earlier, threshold); err != nil {
		return nil, err
	}

	return p, nil
}

// Compare is Next for a table whose hidden cells are already decided. It only checks what the releases reveal
// together.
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

// isolates checks the difference of two releases as a table of its own. A cell that is hidden in either release is
// hidden in it.
func (t *Table) isolates(old *Table, threshold int) bool {
	d := &Table{Names: t.Names, lines: t.lines, Cells: slices.Clone(t.Cells)}
	few := func(n int) bool { return n != 0 && n < threshold && n > -threshold }
	for i := range d.Cells {
		c, was := &d.Cells[i], old.Cells[i]
		c.Count -= was.Count
		c.Structural = c.Structural && was.Structural
		c.Hidden = c.Hidden || was.Hidden
		d.signed = d.signed || c.Count < 0
		if !c.Hidden && few(c.Count) {
			return true
		}
	}

	for _, l := range d.lines {
		hidden, sum := 0, 0
		for _, i := range l.parts {
			if d.Cells[i].Hidden {
				hidden++
				sum += d.Cells[i].Count
			}
		}
		if hidden > 0 && !d.Cells[l.total].Hidden && few(sum) {
			return true
		}
	}

	for i, c := range d.Cells {
		if !c.Hidden || !d.determined(i) {
			continue
		}
		if few(c.Count) || t.Cells[i].Hidden != old.Cells[i].Hidden {
			return true
		}
	}

	return false
}
