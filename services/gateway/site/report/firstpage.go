package report

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
	"tavolo/services/gateway/site/doc"
)

// FirstPage returns the first page of the report of a department, with its role beside the survey.
func FirstPage(loc doc.Locale, input Input, table3 *apiv1.GetTable3Response) doc.Document {
	document := departmentReport(loc, input)
	act := slices.IndexFunc(document.Blocks, func(b doc.Block) bool { return b.Section != nil && b.Section.ID == "act" })
	t := territoryReport{report{loc, input}, TerritoryInput{Input: input, Table3: table3}}
	document.Blocks = slices.Insert(document.Blocks[:act+1], act, t.surveySection())
	return document
}

// TerritoryFirstPage returns the report of a territory without its annexes.
func TerritoryFirstPage(loc doc.Locale, input TerritoryInput) doc.Document {
	document := buildTerritoryReport(loc, input)
	document.Blocks = document.Blocks[:len(document.Blocks)-1]
	return document
}
