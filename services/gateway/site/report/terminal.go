package report

import (
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
	"tavolo/services/gateway/site/internal/overview"
)

// FactsInText returns the visits that contradict a department's record, and the lines of facts of its overview.
func FactsInText(loc doc.Locale, list *apiv1.ListHeadlinesResponse, headline *apiv1.Headline) (lines []string) {
	figures := overview.Figures{Words: overview.NewWriter(loc, list, ""), Headline: headline}
	for _, warning := range figures.Warnings() {
		lines = append(lines, doc.PlainText(warning))
	}
	for _, fact := range figures.Facts() {
		lines = append(lines, fact.Name+". "+doc.PlainText(fact.Values[0]))
	}
	return lines
}

// RolesInText returns the counts of each matter, and the overview's closing sentences.
func RolesInText(loc doc.Locale, list *apiv1.ListHeadlinesResponse, headline *apiv1.Headline) (matters []doc.Fact, closing string) {
	figures := overview.Figures{Words: overview.NewWriter(loc, list, ""), Headline: headline}
	for _, row := range headline.GetFirstPage().GetRows() {
		matters = append(matters, doc.Fact{Name: figures.Words.Title(row.Matter), Values: []doc.Line{doc.Plain(overview.RoleCounts(loc, row))}})
	}
	return matters, doc.PlainText(figures.Closing())
}
