package report

import (
	"strings"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	apiv1 "tavolo/proto/tavolo/api/v1"
)

// This file words a caution. The views choose which ones a department has (docs/rules/figures.md, "Cautions").

func (r report) cautionName(caution *apiv1.Caution) string {
	return r.textWriter().CautionName(caution.Code) + "."
}

// cautionEntry begins an entry in a department's list.
func (r report) cautionEntry(caution *apiv1.Caution) doc.Line {
	switch {
	case caution.Years != nil:
		return doc.Strong(r.Say("page/years-cautions", "period", r.periodOf(caution), "list", r.cautionName(caution)))
	case r.input.isReport() && evidence.CautionCode(caution.Code) == evidence.FewUsers:
		// "Only one, or at most 15%" would give away the count that a report prints as "fewer than 5 of 11".
		return doc.Strong(r.cautionName(caution))
	}
	return doc.Strong(r.cautionName(caution)).Add(" " + r.textWriter().DescribeWarning(caution))
}

// cautionFact is safe to publish, whoever reads it: see cautionEntry, and "Bands" in docs/rules/readers.md.
func (r report) cautionFact(caution *apiv1.Caution) (fact string) {
	switch writer, code := r.textWriter(), evidence.CautionCode(caution.Code); {
	case code == evidence.Outvoted, code == evidence.Abstained:
		fact = writer.DescribeWarning(&apiv1.Caution{Code: caution.Code})
	case code == evidence.FewUsers, caution.Share == nil:
		fact = r.cautionName(caution)
	default:
		fact = writer.DescribeWarning(caution)
	}

	if caution.Years != nil {
		fact = r.Say("page/caution-of-years", "text", strings.TrimSuffix(fact, "."), "period", r.periodOf(caution))
	}
	if caution.AnsweredAt != nil {
		fact = sentences(fact, r.Say("page/caution-is-answered", "day", r.Date(caution.AnsweredAt)))
	}
	return fact
}

// cautionsCell names a department's cautions in a territory's table, with a line for each period.
func (r report) cautionsCell(department string) (cell doc.Line) {
	var namesByPeriod orderedLists
	facts := r.input.factsOf(department)
	for _, caution := range facts.GetCautions() {
		namesByPeriod.add(r.periodOf(caution), r.cautionName(caution))
	}
	if changed := r.changedOutcomesOf(department); changed != "" {
		namesByPeriod.add(r.forPeriod(r.input.From, r.input.To), changed)
	}

	for _, period := range namesByPeriod.keys {
		text := r.Say("page/years-cautions", "period", period, "list", strings.Join(namesByPeriod.lists[period], " "))
		cell = stacked(cell, doc.Line{{Text: text, Strong: true, Class: "cautioned"}})
	}
	if facts.GetCautionsUnknown() {
		cell = stacked(cell, quiet(r.Say("page/years-cautions-not-in-file")))
	}
	return cell
}

func (r report) periodOf(caution *apiv1.Caution) string {
	if caution.Years == nil {
		return r.forPeriod(r.input.From, r.input.To)
	}
	return r.forPeriod(daysOf(caution.Years))
}

// daysOf returns the first and the last day as yyyy-mm-dd, or "" for the whole record.
func daysOf(years *apiv1.YearSpan) (from, to string) {
	if years.Last == 0 {
		return "", ""
	}
	return doc.Itoa(years.First) + "-01-01", doc.Itoa(years.Last) + "-12-31"
}

// forPeriod takes days as yyyy-mm-dd, or "" for an open end.
func (r report) forPeriod(from, to string) string {
	first, beginsYear := strings.CutSuffix(from, "-01-01")
	last, endsYear := strings.CutSuffix(to, "-12-31")
	switch {
	case from == "" && to == "":
		return r.Say("page/years-in-record")
	case !beginsYear || !endsYear:
		return r.Say("page/years-in-period", "days", r.DayRange(from, to))
	case first == last:
		return r.Say("page/years-in-year", "year", first)
	}
	return r.Say("page/years-in-years", "first", first, "last", last)
}

// orderedLists keeps its keys, and the values of each, in the order in which they came.
type orderedLists struct {
	keys  []string
	lists map[string][]string
}

func (o *orderedLists) add(key, value string) {
	if o.lists == nil {
		o.lists = map[string][]string{}
	}
	if o.lists[key] == nil {
		o.keys = append(o.keys, key)
	}
	o.lists[key] = append(o.lists[key], value)
}
