package export

// This file fixes the columns of the two tables that a citation's checksum covers (docs/rules/figures.md,
// "Citations"). A column that is added to one of them needs a new version of the figures.

// citedDecisions leaves the columns up to "session_kind" and, from version 4 on, those of the matter.
func (e *Evaluation) citedDecisions(decisions Table) Table {
	last := decisions.columnIndex("session_kind")
	return decisions.withColumns(func(i int, name string) bool {
		return i <= last || !e.beforeMatters && (name == "matter" || name == "matter_assumed")
	})
}

func table3BeforeMatters(table3 Table) Table {
	last := table3.columnIndex("declared_percent")
	return table3.withColumns(func(i int, _ string) bool { return i <= last })
}

// withColumns returns a copy of the table that has only some of its columns.
func (t *Table) withColumns(keep func(i int, name string) bool) Table {
	kept := Table{Name: t.Name, Labels: t.Labels, Rows: make([][]any, len(t.Rows))}
	for i, column := range t.Columns {
		if !keep(i, column.Name) {
			continue
		}

		kept.Columns = append(kept.Columns, column)
		for n, row := range t.Rows {
			kept.Rows[n] = append(kept.Rows[n], row[i])
		}
	}
	return kept
}
