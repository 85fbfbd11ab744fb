package export

import "slices"

// An evaluation's tables answer different questions, so its codebook says what each is for.

const evaluationName = "tavolo_evidence"

// codebookOrder begins with the tables that answer the survey's question.
var codebookOrder = []string{
	"table3", "matters", "decisions", marksName, "requests", "visits", "cautions", "findings", "received",
	"roles", "departments", "votes", "ballots", "events",
}

// guideParagraphs returns the guide to an evaluation's tables as plain text that is also Markdown. Any other document
// has none.
func (d *Document) guideParagraphs(lang string) []string {
	if d.Name != evaluationName {
		return nil
	}

	paragraphs := []string{LabelsFor("codebook/answer").In(lang)}
	for _, table := range d.tablesInCodebookOrder() {
		paragraphs = append(paragraphs, "* "+table.Name+": "+d.advice(table, lang))
	}
	return paragraphs
}

// advice says what a table of an evaluation is for.
func (d *Document) advice(table Table, lang string) string {
	if d.Name != evaluationName {
		return ""
	}
	return LabelsFor("guide/" + table.Name).In(lang)
}

func (d *Document) tablesInCodebookOrder() []Table {
	if d.Name != evaluationName {
		return d.Tables
	}
	return slices.SortedFunc(slices.Values(d.Tables), func(a, b Table) int {
		return slices.Index(codebookOrder, a.Name) - slices.Index(codebookOrder, b.Name)
	})
}
