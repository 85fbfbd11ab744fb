package report

import (
	"tavolo/pkg/formats/doc"
	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/web/pages/internal/tabs"
)

// loadTerritoryTab gets the texts and totals of a report, also for a reader who may know more.
func loadTerritoryTab(s *tabs.Selection, request *apiv1.GetFactsRequest) (report, error) {
	s.Filter.Period.ForOutsiders, s.Filter.Period.ForEvaluators = true, true
	return loadReport(s, request)
}

// TerritoryOverview returns a territory's tables for the terminal.
func TerritoryOverview(loc doc.Locale, input Input) doc.Document {
	input.isPrinted = true
	r := report{loc, input}
	document := doc.Document{Kind: r.subtitle("page/territory-report"), Title: doc.UserText(input.Name)}
	document.Add(append(r.dateLines(), r.overviewInTerminal(r.departments())...)...)
	return document
}
