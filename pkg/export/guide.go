package export

import "slices"

// An evaluation's tables give different answers to the survey's question, so its codebook says which to use.

const evaluationName = "tavolo_evidence"

// currentTables are the tables behind today's pages, in the codebook's order. All others are earlier figures.
var currentTables = []string{
	"table3", "matters", "decisions", marksName, "requests", "visits", "cautions", "findings", "received",
}

// tableGroup is a part of the guide to an evaluation's tables.
type tableGroup struct {
	title  Labels
	tables []Table
}

// guide returns nil for any other document than an evaluation.
func (d *Document) guide() []tableGroup {
	if d.Name != evaluationName {
		return nil
	}

	current, earlier := tableGroup{title: LabelsFor("codebook/current")}, tableGroup{title: LabelsFor("codebook/earlier")}
	for _, table := range d.Tables {
		if slices.Contains(currentTables, table.Name) {
			current.tables = append(current.tables, table)
		} else {
			earlier.tables = append(earlier.tables, table)
		}
	}
	slices.SortFunc(current.tables, func(a, b Table) int {
		return slices.Index(currentTables, a.Name) - slices.Index(currentTables, b.Name)
	})
	return slices.DeleteFunc([]tableGroup{current, earlier}, func(g tableGroup) bool { return len(g.tables) == 0 })
}

// guideParagraphs returns the guide as plain text that is also Markdown.
func (d *Document) guideParagraphs(lang string) (paragraphs []string) {
	for i, group := range d.guide() {
		if i == 0 {
			paragraphs = append(paragraphs, LabelsFor("codebook/answer").In(lang))
		}
		paragraphs = append(paragraphs, group.title.In(lang))
		for _, table := range group.tables {
			paragraphs = append(paragraphs, "* "+table.Name+": "+d.advice(table, lang))
		}
	}
	return paragraphs
}

// advice says what a table of an evaluation is for or, for earlier figures, how it misleads.
func (d *Document) advice(table Table, lang string) string {
	if d.Name != evaluationName {
		return ""
	}
	return LabelsFor("guide/" + table.Name).In(lang)
}

func (d *Document) tablesInCodebookOrder() (tables []Table) {
	if d.Name != evaluationName {
		return d.Tables
	}

	for _, group := range d.guide() {
		tables = append(tables, group.tables...)
	}
	return tables
}
