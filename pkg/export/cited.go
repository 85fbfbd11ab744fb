package export

// citedDecisions returns the columns of the table "decisions" that a citation's checksum covers (docs/rules/figures.md,
// "Citations"). A change to them changes the checksum of every citation.
func citedDecisions(decisions Table) Table {
	var indexes []int
	for i := range decisions.columnIndex("session_kind") + 1 {
		indexes = append(indexes, i)
	}
	for _, name := range []string{"matter", "matter_assumed", "label"} {
		indexes = append(indexes, decisions.columnIndex(name))
	}

	cited := Table{Name: decisions.Name, Labels: decisions.Labels, Rows: make([][]any, len(decisions.Rows))}
	for _, i := range indexes {
		cited.Columns = append(cited.Columns, decisions.Columns[i])
		for n, row := range decisions.Rows {
			cited.Rows[n] = append(cited.Rows[n], row[i])
		}
	}
	return cited
}
