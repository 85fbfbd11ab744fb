package pages

import (
	"slices"

	apiv1 "tavolo/proto/tavolo/api/v1"
)

// FirstPage returns the first page of the report of a department, with its role beside the survey.
func FirstPage(lang string, in ReportInput, table3 *apiv1.GetTable3Response) Doc {
	doc := Report(lang, in)
	act := slices.IndexFunc(doc.Blocks, func(b Block) bool { return b.Section != nil && b.Section.ID == "act" })
	t := territoryReport{report{locale(lang), in}, TerritoryInput{ReportInput: in, Table3: table3}}
	doc.Blocks = slices.Insert(doc.Blocks[:act+1], act, t.surveySection())
	return doc
}

// TerritoryFirstPage returns the report of a territory without its annexes.
func TerritoryFirstPage(lang string, in TerritoryInput) Doc {
	doc := TerritoryReport(lang, in)
	doc.Blocks = doc.Blocks[:len(doc.Blocks)-1]
	return doc
}
