package report

import (
	"maps"
	"slices"

	"tavolo/pkg/formats/doc"
	"tavolo/pkg/readmodel/evidence"
	"tavolo/pkg/wording/overviewtext"
	apiv1 "tavolo/proto/tavolo/api/v1"
	eventv1 "tavolo/proto/tavolo/event/v1"
)

// This file words the list "To look into" on a report's first page. It gives facts, and no verdict.

// maxNamedInSummary is the number of departments above which the summary only counts them. Naming the first few would
// single them out by the alphabet.
const maxNamedInSummary = 5

// concern is a fact about one department. kind is the code of a caution, or one of the constants below.
type concern struct{ kind, text string }

const noSayKind, changedKind, waitKind = "no_say", "changed", "wait"

// concernCountKeys count the departments that have a kind of fact other than a caution.
var concernCountKeys = map[string]string{
	noSayKind: "page/report-no-say-count", changedKind: "page/report-changed-count", waitKind: "page/report-waiting",
}

func (r report) concerns(d overviewtext.Department) []concern {
	concerns := []concern{{noSayKind, r.noSayInPlans(d)}}
	for _, caution := range r.input.factsOf(d.ID).GetCautions() {
		concerns = append(concerns, concern{caution.Code, r.cautionFact(caution)})
	}
	concerns = append(concerns, concern{changedKind, r.changedOutcomesOf(d.ID)}, concern{waitKind, r.openWaits(d)})
	return slices.DeleteFunc(concerns, func(c concern) bool { return c.text == "" })
}

func (r report) noSayInPlans(d overviewtext.Department) string {
	parts := overviewtext.PartsOn(eventv1.Matter_MATTER_PLANS, d.Page())
	mayHaveHadSay := slices.ContainsFunc(parts, func(part *apiv1.RowPart) bool { return part.Kind != string(evidence.WordNone) })
	if mayHaveHadSay {
		return ""
	}
	return r.counted("page/report-no-say", decisionsIn(parts))
}

func (r report) departmentConcerns(d overviewtext.Department) (lines []doc.Line) {
	for _, c := range r.concerns(d) {
		lines = append(lines, doc.Plain(c.text))
	}
	return lines
}

func (r report) territoryConcerns(departments []overviewtext.Department) []doc.Line {
	var byDepartment [][]concern
	var unknown uint32
	for _, d := range departments {
		byDepartment = append(byDepartment, r.concerns(d))
		if d.Gap == overviewtext.NotInFile || d.Gap == overviewtext.SignedEarlier || r.input.factsOf(d.ID).GetCautionsUnknown() {
			unknown++
		}
	}

	lines := r.concernLines(departments, byDepartment)
	if unknown > 0 {
		lines = append(lines, r.Plain("page/report-cautions-unknown", "n", unknown))
	}
	return lines
}

// concernLines has a line for each department, and then counts the kinds of fact that too many of them have.
func (r report) concernLines(departments []overviewtext.Department, byDepartment [][]concern) (lines []doc.Line) {
	counted := map[string]int{}
	for _, c := range slices.Concat(byDepartment...) {
		counted[c.kind]++
	}
	maps.DeleteFunc(counted, func(_ string, n int) bool { return n <= maxNamedInSummary })

	for i, d := range departments {
		var texts []string
		for _, c := range byDepartment[i] {
			if counted[c.kind] == 0 {
				texts = append(texts, c.text)
			}
		}
		if len(texts) > 0 {
			lines = append(lines, doc.Strong(nameOf(d)+".").Add(" "+sentences(texts...)))
		}
	}
	return append(lines, r.concernCounts(counted)...)
}

func (r report) concernCounts(departmentsByKind map[string]int) (lines []doc.Line) {
	var cautions []string
	for _, kind := range slices.Sorted(maps.Keys(departmentsByKind)) {
		if n := departmentsByKind[kind]; concernCountKeys[kind] != "" {
			lines = append(lines, r.Plain(concernCountKeys[kind], "n", n))
		} else {
			cautions = append(cautions, r.Quoted(r.textWriter().CautionName(kind))+" "+r.Say("page/report-in-departments", "n", n))
		}
	}

	if len(cautions) > 0 {
		lines = append(lines, r.Plain("page/report-cautioned", "list", r.List(cautions)))
	}
	return lines
}
