package report

import (
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/internal/overview"
)

// FactsInText returns the visits that contradict a department's record, and the lines of facts of its overview.
// groups has the titles that the caller knows, by id.
func FactsInText(
	loc doc.Locale, list *apiv1.ListHeadlinesResponse, headline *apiv1.Headline, groups map[string]string,
) (lines []string) {
	figures := overview.Figures{Words: overview.NewWriter(loc, list, ""), Headline: headline}
	figures.Words.Groups = groups
	for _, warning := range figures.Warnings() {
		lines = append(lines, doc.PlainText(warning))
	}
	for _, fact := range figures.Facts() {
		lines = append(lines, fact.Name+". "+doc.PlainText(fact.Values[0]))
	}
	return lines
}

// RolesInText returns a row for each matter, and the overview's closing sentences. A row has the matter, its word, its
// number of decisions and their counts.
func RolesInText(loc doc.Locale, list *apiv1.ListHeadlinesResponse, headline *apiv1.Headline) (rows [][]string, closing string) {
	figures := overview.Figures{Words: overview.NewWriter(loc, list, ""), Headline: headline}
	for _, row := range headline.GetFirstPage().GetRows() {
		word := figures.Words.Word(row.Word)
		cells := []string{figures.Words.Title(row.Matter), word, "", ""}
		if row.Decisions > 0 {
			cells[2], cells[3] = loc.Say("page/basis-decisions", "n", row.Decisions), overview.RoleCounts(loc, row)
		}
		rows = append(rows, cells)
	}
	return rows, doc.PlainText(figures.Closing())
}
